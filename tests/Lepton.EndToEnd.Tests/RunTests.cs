using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>
/// <c>lepton run</c> and <c>files</c> as their users meet them: a program of one's own, in a folder of one's own, on a
/// fleet of several regions.
/// </summary>
[IntegrationTier]
public sealed class RunTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-e2e-run-").FullName;
    private readonly SharedFleet _shared;

    public RunTests(SharedFleet shared)
    {
        _shared = shared;
        Directory.CreateDirectory(Path.Combine(_folder, "lib"));
        File.WriteAllText(Path.Combine(_folder, "lib", "words"), "hello from $LEPTON_REGION");
        File.WriteAllText(Path.Combine(_folder, "main.sh"), "eval echo $(cat lib/words) \"$@\"; ls; exit 7\n");
        File.WriteAllText(Path.Combine(_folder, "large.bin"), "");
        File.WriteAllText(Path.Combine(_folder, ".leptonignore"), "*.bin\n");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_program_of_ones_own_runs_in_any_region_and_ends_as_it_does_here()
    {
        var fleet = await _shared.Ready();
        foreach (var region in (string[])["us-east", "eu-west"])
        {
            var (exit, output, error) = await Lepton(fleet, "run", "--region", region, "--", "sh", "main.sh", "a b");
            Assert.True(exit == 7, error);
            Assert.Equal($"hello from {region} a b\nlib\nmain.sh\n", output);
        }

        var (alone, why, _) = await Lepton(fleet, "run", "--no-files", "--", "sh", "main.sh");
        Assert.NotEqual(7, alone);
        Assert.Contains("main.sh", why, StringComparison.Ordinal);

        await File.WriteAllTextAsync(Path.Combine(_folder, "job.yaml"), """
            apiVersion: lepton.dev/v1
            kind: Job
            name: both
            files: .
            placement: {regions: [eu-west]}
            tasks:
              - name: many
                split: {by: count, count: 2}
                run: {script: '(sh main.sh "$LEPTON_INDEX" || [ $? = 7 ]) | sed -n 1p'}
            """);
        var submitted = await Lepton(fleet, "submit", "job.yaml", "--follow");
        Assert.True(submitted.Exit == 0, submitted.Error);
        Assert.Equal(
            ["0| hello from eu-west 0", "1| hello from eu-west 1"],
            submitted.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order());
    }

    /// <summary>The example for PyTorch, with a small program in place of PyTorch.</summary>
    [Fact]
    public async Task Members_of_a_gang_meet()
    {
        await using var fleet = new Fleet();
        fleet.StartUp("--regions", "1", "--nodes", "2", "--cpus", "2");
        await fleet.Eventually("both nodes to be ready", async client =>
            (await client.ListRegionsAsync()).Items is [{ ReadyNodes: 2 }]);
        var (exit, output, error) = await Lepton(
            fleet, "submit", RepositoryRoot.PathOf("infra", "examples", "gangs", "train.yaml"), "--follow",
            "--set", "run.command=[python3, meet.py]", "--set", "resources={cpus: 1, memory: 64MiB}", "--set", "gang.size=4", "--set", "outputs=[]");
        Assert.True(exit == 0, error);
        var lines = output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(4, lines.Length);
        Assert.All(lines, line => Assert.EndsWith("the sum of all ranks is 6", line, StringComparison.Ordinal));
    }

    private Task<(int Exit, string Output, string Error)> Lepton(Fleet fleet, params string[] arguments) =>
        CommandLine.Run(fleet, _folder, arguments);
}
