using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Lepton.EndToEnd.Tests.Answers;

[IntegrationTier]
public sealed class MapCommandTests(SharedFleet shared) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-e2e-map-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Local_lines_are_mapped_in_another_region_and_a_retry_completes_them()
    {
        var fleet = await shared.Ready();
        var words = Enumerable.Range(0, 200).Select(i => $"word {i}").ToList();
        await File.WriteAllLinesAsync(Path.Combine(_folder, "words.txt"), words);
        await File.WriteAllTextAsync(Path.Combine(_folder, "upper.py"), """
            import json, os, sys
            for line in sys.stdin:
                request = json.loads(line)
                fails = request["item"] == os.environ["BAD"]
                answer = {"error": "bad word"} if fails else {"result": request["item"].upper()}
                print(json.dumps({"index": request["index"], **answer}), flush=True)
            """);

        var (exit, output, error) = await CommandLine.Run(
            fleet, _folder, "map", "--lines", "words.txt", "--workers", "2", "--cpus", "0.1", "--region", "eu-west",
            "-e", "BAD=word 7", "python3", "upper.py");

        Assert.True(exit == 1, error);
        Assert.Equal(words.Select(word => word == "word 7" ? null : word.ToUpperInvariant()), Results(output));
        Assert.Contains("199 of 200 items, 1 failed", error, StringComparison.Ordinal);
        var job = Regex.Match(error, @"lepton retry (\S+) --failed").Groups[1].Value;
        var retry = await CommandLine.RunHere(
            fleet.Server, "retry", job, "--failed", "--set", "run.env.BAD=none", "-o", "name");
        (exit, output, error) = await CommandLine.RunHere(fleet.Server, "map", "results", retry.Output.Trim());
        Assert.True(exit == 0, retry.Error + error);
        Assert.Equal(words.Select(word => word.ToUpperInvariant()), Results(output));
    }

    private static IEnumerable<string?> Results(string output) =>
        output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(l => (string?)JsonNode.Parse(l)!["result"]);
}
