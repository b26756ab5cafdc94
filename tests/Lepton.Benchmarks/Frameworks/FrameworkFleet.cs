using System.Diagnostics;
using Lepton.Benchmarks.LongRuns;
using Lepton.Benchmarks.Training;
using Lepton.Cli.Drills;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Frameworks;

/// <summary>A fleet of <c>lepton up</c>: two regions, each with two agents that have one cpu.</summary>
internal sealed class FrameworkFleet : IAsyncDisposable
{
    public static readonly string[] Regions = ["us-east", "eu-west"];

    private const int SigStop = 19;

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(10);

    private readonly DrillFolder _folder = new(Directory.CreateTempSubdirectory("lepton-bench-").FullName);
    private readonly int _port = ReservedPorts.Block(12);
    private readonly HttpClient _http;
    private readonly CancellationToken _cancel;

    public FrameworkFleet(CancellationToken cancel)
    {
        (_http, _cancel) = (HttpLepton.NewHttpClient(new Uri($"http://127.0.0.1:{_port}/")), cancel);
        Lepton = new HttpLepton(_http);
    }

    public HttpLepton Lepton { get; }

    public string PaceFile => _folder.PathOf("pace");

    /// <param name="environment">Its programs come first on the PATH of tasks.</param>
    /// <param name="hasVolume">The agents have a volume for shared checkpoint folders.</param>
    public async Task Start(string environment, bool hasVolume)
    {
        // An empty folder would look like a volume that is not mounted.
        Directory.CreateDirectory(_folder.PathOf("volume/mounted"));
        string[] volume = ["--volume", $"saves={_folder.PathOf("volume")}", "--checkpoint-volume", "saves"];
        _folder.Start("fleet.log",
        [
            "env", $"PATH={environment}/bin:{Environment.GetEnvironmentVariable("PATH")}", "dotnet", BuiltPrograms.Cli,
            "up", "--regions", string.Join(',', Regions), "--nodes", "2", "--cpus", "1", "--devices", "none", "--home",
            _folder.PathOf("home"), "--port", $"{_port}", "--gateway-port", $"{_port + 4}",
            "--silo-port", $"{_port + 8}", .. hasVolume ? volume : [],
        ]);
        await UntilReady();
    }

    public async Task UntilReady()
    {
        foreach (var region in Regions)
        {
            await Until(
                $"the nodes of {region}", async () => (await Lepton.GetRegionAsync(region, _cancel)).ReadyNodes == 2);
        }
    }

    /// <summary>Runs the command line, and returns its last line.</summary>
    public async Task<string> Run(params string[] words)
    {
        File.Delete(_folder.PathOf("cli.log"));
        var cli = _folder.Start(
            "cli.log", ["dotnet", BuiltPrograms.Cli, "--server", $"{_http.BaseAddress}", "-q", .. words]);
        await cli.WaitForExitAsync(_cancel);
        return cli.ExitCode == 0
            ? File.ReadLines(_folder.PathOf("cli.log")).LastOrDefault("")
            : throw new TrainingFailedException($"lepton {words[0]} has failed.{_folder.EndOf("cli.log")}");
    }

    /// <summary>Kills the tasks of a node and silences its agent, until the node is declared lost.</summary>
    public async Task Lose(string node, Func<Task> declaredLost)
    {
        var state = _folder.PathOf($"home/regions/{node.Replace("/", "/agent-", StringComparison.Ordinal)}");
        var (all, tasks) = (Proc.OfHome(state), Proc.OfHome($"LEPTON_OUTPUT_DIR={state}/"));
        if (tasks.Count == 0) throw new TrainingFailedException($"No task runs in {state}.");
        foreach (var pid in all) Proc.Signal(pid, SigStop);
        foreach (var pid in tasks) Proc.Signal(pid, Proc.SigKill);
        await declaredLost();

        // The fleet starts another agent.
        foreach (var pid in all.Except(tasks)) Proc.Signal(pid, Proc.SigKill);
    }

    public async Task Until(string what, Func<Task<bool>> holds)
    {
        var last = "";
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < s_patience; await Task.Delay(500, _cancel))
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

        throw new TrainingFailedException($"It has waited {s_patience.TotalMinutes} minutes for {what}. {last}");
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return _folder.DisposeAsync();
    }
}
