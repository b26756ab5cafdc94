using System.Diagnostics;
using Lepton.Benchmarks.LongRuns;
using Lepton.Cli.Drills;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Moves;

/// <summary>Two silos with default settings, each with one agent that has an emulated GPU.</summary>
/// <param name="link">Carries the files between the regions; null: they go directly.</param>
internal sealed class TwoRegions(LongLink? link, CancellationToken cancel) : IAsyncDisposable
{
    public const string Source = "east", Target = "west";

    public static readonly string[] Names = [Source, Target];

    private const int SiloPort = 1, GatewayPort = 2, Relayed = 3;

    private readonly int _ports = ReservedPorts.Block(8);
    private readonly Dictionary<string, HttpClient> _http = [];

    public DrillFolder Folder { get; } = new(Directory.CreateTempSubdirectory("lepton-bench-").FullName);

    public Dictionary<string, Process> Processes { get; } = [];

    public HttpLepton In(string region) => new(_http[region]);

    public async Task Start()
    {
        foreach (var name in Names)
        {
            var port = PortOf(name);
            link?.Relay(port + Relayed, port);
            _http[name] = HttpLepton.NewHttpClient(new Uri($"http://127.0.0.1:{port}/"));
            var fleet = from other in Names
                        let at = PortOf(other) + (other == name || link is null ? 0 : Relayed)
                        select $"{{region: {other}, http: 'http://127.0.0.1:{at}/', "
                            + $"gateway: '127.0.0.1:{PortOf(other) + GatewayPort}'}}";
            await File.WriteAllTextAsync(
                Folder.PathOf($"{name}.yaml"),
                $"region: {name}\ndataFolder: {name}\nsiloPort: {port + SiloPort}\nfleet: [{string.Join(',', fleet)}]",
                cancel);
            StartSilo(name);
            Processes[$"agent {name}"] = Folder.Start($"agent-{name}.log",
            [
                "dotnet", BuiltPrograms.Agent, "--region", name, "--name", "n01", "--cpus", "2", "--devices",
                "emulated:1xH100", "--gateway", $"127.0.0.1:{port + GatewayPort}", "--data", $"http://127.0.0.1:{port}",
                "--state", Folder.PathOf($"node-{name}"),
            ]);
        }

        await Until("the nodes", async () =>
            (await In(Source).ListRegionsAsync(cancel)).Items.Count(region => region.ReadyNodes == 1) == 2);
    }

    /// <summary>Kills a silo with SIGKILL, and starts it again.</summary>
    public async Task Crash(string region)
    {
        Processes[$"silo {region}"].Kill();
        await Processes[$"silo {region}"].WaitForExitAsync(cancel);
        StartSilo(region);
    }

    public async Task<NodeDetail?> NodeOf(string region) =>
        (await In(region).ListNodesAsync(new NodeFilter { Region = region }, cancel)).Items.FirstOrDefault();

    public async Task Until(string what, Func<Task<bool>> holds)
    {
        var last = "";
        for (var watch = Stopwatch.StartNew(); watch.Elapsed.TotalMinutes < 10; await Task.Delay(250, cancel))
        {
            try
            {
                if (await holds()) return;
            }
            catch (LeptonException notYet)
            {
                last = notYet.Message;
            }
        }

        throw new TimeoutException($"It has waited 10 minutes for {what}. {last}{Folder.EndOf($"{Target}.log")}");
    }

    public ValueTask DisposeAsync()
    {
        foreach (var http in _http.Values) http.Dispose();
        return Folder.DisposeAsync();
    }

    private int PortOf(string region) => _ports + (region == Source ? 0 : 4);

    private void StartSilo(string name) => Processes[$"silo {name}"] =
        Folder.Start($"{name}.log", ["dotnet", BuiltPrograms.Silo, Folder.PathOf($"{name}.yaml")]);
}
