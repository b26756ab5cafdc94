using System.Diagnostics;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Benchmarks.LongRuns;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Silos;

/// <summary>
/// One region as an operator runs it: the silo's own program, once on SQLite or several times on PostgreSQL, and agents
/// beside them. Gone with everything when disposed.
/// </summary>
internal sealed class OneRegion : IAsyncDisposable
{
    public const string Region = "us-east";

    private const int PortsOfSilo = 4;

    private static readonly TimeSpan s_startsWithin = TimeSpan.FromMinutes(8);

    private readonly string _home = Directory.CreateTempSubdirectory("lepton-bench-silos-").FullName;
    private readonly List<KeptProcess> _silos = [];
    private readonly List<KeptProcess> _agents = [];
    private readonly List<string[]> _agentArguments = [];
    private readonly int _ports;

    private OneRegion(int silos) => _ports = ReservedPorts.Block(silos * PortsOfSilo);

    public IReadOnlyList<HttpLepton> Clients { get; private set; } = [];

    /// <param name="agents">Spread over the silos.</param>
    /// <param name="slots">Tasks that each agent has room for.</param>
    /// <param name="shared">What the files of several silos say of store and cluster; null: one silo on SQLite.</param>
    /// <param name="without">Silos that have no agent: here each agent knows one way only, and the first silos are to be killed.</param>
    /// <param name="cancel">Gives up.</param>
    /// <param name="enrol">Fills the identity folder of a region with HTTPS; null: it has none.</param>
    public static async Task<OneRegion> Start(
        int silos, int agents, int slots, string? shared, int without, CancellationToken cancel,
        Action<string>? enrol = null)
    {
        var region = new OneRegion(silos);
        try
        {
            enrol?.Invoke(region.PathOf("data/identity"));
            region.Clients =
                [.. Enumerable.Range(0, silos).Select(i => new HttpLepton(HttpLepton.NewHttpClient(new Uri($"http://127.0.0.1:{region.Port(i, 2)}"), TimeSpan.FromSeconds(10))))];
            for (var i = 0; i < silos; i++)
            {
                var file = Path.Combine(region._home, $"silo-{i}.yaml");
                await File.WriteAllTextAsync(file, region.TextOf(i, shared, enrol is not null), cancel);
                if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
                region._silos.Add(new KeptProcess($"silo {i}"));
                region.StartSilo(i);
                // One after the other: the region's machines live at the first, and that is the one whose loss costs most.
                var client = region.Clients[i];
                await region.Until(async () => (await client.GetVersionAsync(cancel)).Region == Region, cancel);
            }

            for (var i = 0; i < agents; i++) region.AddAgent(i, without + (i % (silos - without)), slots);
            await region.Until(
                async () => (await region.Clients[0].ListNodesAsync(new NodeFilter(), cancel)).Items.Count(n => n.State == "Ready") == agents, cancel);
            return region;
        }
        catch
        {
            await region.DisposeAsync();
            throw;
        }
    }

    public double SiloCpuMs => _silos.Sum(silo => silo.Pid is { } pid ? ProcessTimes.CpuMs(pid) : 0);

    public double AgentCpuMs => _agents.Sum(agent => agent.Pid is { } pid ? ProcessTimes.CpuMs(pid) : 0);

    public string Logs => string.Join('\n', Directory.GetFiles(_home, "*.log").Select(File.ReadAllText));

    public int PidOf(int silo) => _silos[silo].Pid ?? throw new InvalidOperationException($"Silo {silo} has ended.");

    public int AgentPid(int agent) => _agents[agent].Pid ?? throw new InvalidOperationException("It has ended.");

    public Uri Http(int silo) => new($"http://127.0.0.1:{Port(silo, 2)}/");

    public Uri Https(int silo) => new($"https://127.0.0.1:{Port(silo, 3)}/");

    /// <summary>kill -9.</summary>
    public void Kill(int silo) => _silos[silo].Kill();

    /// <summary>SIGTERM.</summary>
    public Task Stop(int silo) => _silos[silo].Stop();

    /// <summary>Starts a silo unless it runs.</summary>
    public void StartSilo(int silo) => _silos[silo].Keep(
        Path.Combine(_home, $"silo-{silo}.log"), BuiltPrograms.Silo, Path.Combine(_home, $"silo-{silo}.yaml"));

    public void KillAgent(int number) => _agents[number].Kill();

    /// <summary>SIGTERM, which leaves its tasks running.</summary>
    public Task StopAgent(int number) => _agents[number].Stop();

    public void StartAgent(int number) =>
        _agents[number].Keep(Path.Combine(_home, $"agent-{number}.log"), BuiltPrograms.Agent, _agentArguments[number]);

    /// <summary>A place for the caller's files, which goes with the region.</summary>
    public string PathOf(string name) => Path.Combine(_home, name);

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _agents.Concat(_silos))
        {
            process.Kill();
            process.Dispose();
        }

        // The keeper of an agent's tasks ends with the agent, a moment later, and writes until then.
        for (var tries = 0; Directory.Exists(_home); tries++)
        {
            try
            {
                Directory.Delete(_home, recursive: true);
            }
            catch (IOException) when (tries < 50)
            {
                await Task.Delay(100);
            }
        }
    }

    public async Task Until(Func<Task<bool>> holds, CancellationToken cancel)
    {
        for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < s_startsWithin; await Task.Delay(100, cancel))
        {
            try
            {
                if (await holds()) return;
            }
            catch (LeptonException)
            {
                // It is starting.
            }
        }

        throw new TimeoutException($"The region has not got there after {s_startsWithin}. {Logs}");
    }

    public void AddAgent(int number, int silo, int slots)
    {
        _agents.Add(new KeptProcess($"agent {number}"));
        _agentArguments.Add([
            "--region", Region, "--name", $"n{number}", "--gateway", $"127.0.0.1:{Port(silo, 1)}", "--data", $"http://127.0.0.1:{Port(silo, 2)}",
            "--state", Path.Combine(_home, $"agent-{number}"), "--cpus", $"{slots}", "--memory", $"{slots}GiB", "--devices", "none",
            "--on-stop", "keep"]);
        StartAgent(number);
    }

    private int Port(int silo, int of) => _ports + (silo * PortsOfSilo) + of;

    private string TextOf(int silo, string? shared, bool hasHttps) =>
        $$"""
        region: {{Region}}
        siloPort: {{Port(silo, 0)}}
        dataFolder: data
        fleet:
          - region: {{Region}}
            gateway: "127.0.0.1:{{Port(silo, 1)}}"
            http: "{{Http(silo)}}"
        {{(hasHttps ? $"    https: '{Https(0)}'\nhttps: {{listen: '{Https(silo).Authority}'}}" : "")}}
        {{shared}}
        """;
}
