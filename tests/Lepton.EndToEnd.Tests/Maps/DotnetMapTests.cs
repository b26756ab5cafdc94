using System.Diagnostics;
using System.IO.Compression;
using System.Net.Http.Json;
using System.Text.Json;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Maps;

/// <summary>The scoring example, and the C# of the manual's page about maps in .NET.</summary>
[IntegrationTier]
public sealed class DotnetMapTests(SharedFleet shared) : IDisposable
{
    private readonly CancellationTokenSource _limit = new(Fleet.Patience);
    private readonly List<Process> _started = [];

    [Fact]
    public async Task The_example_scores_on_the_fleet_as_it_does_itself()
    {
        var fleet = await shared.Ready();
        var address = $"http://127.0.0.1:{ReservedPorts.Block(1)}";
        var app = Start(new("dotnet", [Programs.Scoring, "--urls", address, "--lepton", $"{fleet.Server}"]));
        while (await app.StandardOutput.ReadLineAsync(_limit.Token) is { } line && !line.Contains(address)) continue;
        using var http = HttpLepton.NewHttpClient(new(address), Fleet.Patience);
        var rows = await HeldOutRows();

        using var local = await http.PostAsync("scores", new StringContent(string.Join('\n', rows)));
        using var map = await http.PostAsync("maps", new StringContent(string.Join('\n', rows.Append("1,2,3"))));
        var outcomes = await http.GetFromJsonAsync<MapOutcome<Score>[]>(map.EnsureSuccessStatusCode().Headers.Location);

        var scores = (await local.Content.ReadFromJsonAsync<Score[]>())!;
        Assert.Equal(scores.Select((score, index) => new MapOutcome<Score>(index, score, null)), outcomes![..^1]);
        Assert.Equal(new(rows.Length, null, "System.ArgumentException: A row needs 64 pixels."), outcomes[^1]);
        Assert.InRange(rows.Zip(scores).Count(pair => pair.First.EndsWith($",{pair.Second.Digit}")), 700, 797);
        await StopsAtSigterm(rows[0], scores[0]);
    }

    [Fact]
    public async Task An_Orleans_client_maps_in_another_region_and_attaches_again()
    {
        await using var lepton = new OrleansLepton("us-east", (await shared.Ready()).Gateway);
        var function = new MapFunction<string, string>("echo");
        string[] items = [.. Enumerable.Range(0, 500).Select(i => $"größe {i}")];
        const string Echo = """sed -u 's/"item":/"result":/' <"$LEPTON_MAP_REQUESTS" >"$LEPTON_MAP_ANSWERS" """;
        var options = new MapOptions
        {
            Workers = 1,
            Resources = new() { Cpus = 0.25, Memory = "64MiB" },
            Spec = new("echo") { Run = new() { Script = Echo }, Placement = new() { Regions = ["eu-west"] } },
        };

        var map = await lepton.MapAsync(function, items, options);
        var none = await lepton.MapAsync(function, Array.Empty<string>(), options);

        Assert.Equal(items, await map.ResultsAsync().ToListAsync(_limit.Token));
        Assert.Equal(items.Length, await Attach(lepton, function, map.Job.Id).WaitAsync(_limit.Token));
        Assert.Empty(await none.ResultsAsync().ToListAsync(_limit.Token));
    }

    public void Dispose()
    {
        foreach (var process in _started)
        {
            process.Kill(entireProcessTree: true);
            process.Dispose();
        }

        _limit.Dispose();
    }

    private static async Task<int> Attach(ILepton lepton, MapFunction<string, string> function, string id)
    {
        var succeeded = 0;
        var map = lepton.Map(function, id);
        var progress = new Progress<MapProgress>(now => Console.WriteLine($"{now.Succeeded} of {now.Total}"));
        await foreach (var (index, result, error) in map.OutcomesAsync(ordered: false, progress))
        {
            if (error is null) succeeded++;
            else Console.WriteLine($"{index}: {error}");
        }

        return succeeded;
    }

    private static async Task<string[]> HeldOutRows()
    {
        var file = File.OpenRead(Path.Combine(Programs.SampleFolder, "data", "digits.csv.gz"));
        using var reader = new StreamReader(new GZipStream(file, CompressionMode.Decompress));
        return (await reader.ReadToEndAsync()).TrimEnd().Split('\n')[1000..];
    }

    /// <summary>The shell holds the requests open, as an agent does, so only the signal ends the worker.</summary>
    private async Task StopsAtSigterm(string row, Score expected)
    {
        const string Agent = """
            cd "$(mktemp -d)" && mkfifo requests answers || exit 9
            LEPTON_MAP_REQUESTS=$PWD/requests LEPTON_MAP_ANSWERS=$PWD/answers dotnet "$1" >&2 &
            exec 3>requests 4<answers
            rm -r "$PWD"
            echo "$2" >&3
            head -n 1 <&4
            kill -TERM $!
            wait $!
            """;
        var request = $$$"""{"index":0,"item":{"pixels":[{{{row[..row.LastIndexOf(',')]}}}]}}""";
        var agent = Start(new("sh", ["-c", Agent, "sh", Programs.Scoring, request]));

        var answer = await agent.StandardOutput.ReadToEndAsync(_limit.Token);
        await agent.WaitForExitAsync(_limit.Token);

        Assert.Equal(0, agent.ExitCode);
        Assert.Equal(expected, JsonSerializer.Deserialize<MapOutcome<Score>>(answer, JsonSerializerOptions.Web).Result);
    }

    private Process Start(ProcessStartInfo start)
    {
        start.RedirectStandardOutput = true;
        _started.Add(Process.Start(start)!);
        return _started[^1];
    }

    private sealed record Score(int Digit, float Probability);
}
