using System.Diagnostics;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Benchmarks.LongRuns;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Serving;

/// <summary>Regions with sign-in, whose agents and peers come by HTTPS with certificates.</summary>
/// <param name="gpus">The emulated GPUs of each node.</param>
/// <param name="settings">A further line of each region file.</param>
internal sealed class ServingFleet(int gpus, string settings, CancellationToken cancel) : IAsyncDisposable
{
    public static readonly string[] Regions = ["us-east", "eu-west", "ap-south"];

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(4);

    private readonly string _home = Directory.CreateTempSubdirectory("lepton-bench-serve-").FullName;
    private readonly int _ports = ReservedPorts.Block(12);
    private readonly KeptProcess[] _silos = [.. Regions.Select(region => new KeptProcess(region))];
    private readonly List<(int Region, KeptProcess Process)> _agents = [];

    /// <summary>An admin's client of each region.</summary>
    public List<HttpLepton> Admins { get; } = [];

    /// <summary>The CPU time of the first region's silo and agents.</summary>
    public double CpuMs => _agents.Where(agent => agent.Region == 0).Select(agent => agent.Process).Append(_silos[0])
        .Sum(process => ProcessTimes.CpuMs(process.Pid!.Value));

    /// <summary>The first region has two nodes and the second has one, each with one GPU.</summary>
    public static Task<ServingFleet> Start(CancellationToken cancel) => Start([2, 1], 1, "", cancel);

    /// <param name="nodes">The number of nodes in each region.</param>
    public static async Task<ServingFleet> Start(int[] nodes, int gpus, string settings, CancellationToken cancel)
    {
        var fleet = new ServingFleet(gpus, settings, cancel);
        try
        {
            await fleet.AddRegion(0, nodes[0], "--first");
            for (var region = 1; region < nodes.Length; region++)
            {
                var invited = await fleet.Admins[0].InviteAsync(new("region", Name: Regions[region]), cancel);
                await fleet.AddRegion(region, nodes[region], "--join", invited.Invitation);
            }

            await fleet.Until("all nodes", async () => nodes.Sum()
                == (await fleet.Admins[0].ListNodesAsync(new(), cancel)).Items.Count(node => node.State == "Ready"));
            // The owner's key changes with each start of a silo.
            var lasting = await fleet.Admins[0].CreateKeyAsync(new() { Role = "admin", Team = "default" }, cancel);
            fleet.Admins[0] = new HttpLepton(fleet.Server(0), lasting.Token);
            return fleet;
        }
        catch
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    public Uri Server(int region) => new($"http://127.0.0.1:{Port(region, 2)}/");

    public string PathOf(string name) => Path.Combine(_home, name);

    public void StartSilo(int region, params string[] arguments) => _silos[region].Keep(
        PathOf($"silo-{region}.log"), BuiltPrograms.Silo, [PathOf($"silo-{region}.yaml"), .. arguments]);

    public int HttpsPort(int region) => Port(region, 3);

    public Task StopSilo(int region) => _silos[region].Stop();

    public void KillSilo(int region) => _silos[region].Kill();

    public void KillAgents(int region) => _agents.FindAll(a => a.Region == region).ForEach(a => a.Process.Kill());

    public async Task Until(string what, Func<Task<bool>> holds)
    {
        for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < s_patience;)
        {
            try
            {
                if (await holds()) return;
            }
            catch (Exception away) when (away is LeptonException or HttpRequestException)
            {
                // The silo is starting.
            }

            await Task.Delay(200, cancel);
        }

        var said = Directory.GetFiles(_home, "*.log").SelectMany(log => File.ReadLines(log).TakeLast(10));
        throw new TimeoutException($"Waited in vain for {what}.\n{string.Join('\n', said)}");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _agents.Select(agent => agent.Process).Concat(_silos))
        {
            process.Kill();
            process.Dispose();
        }

        // Replicas outlive their agents.
        while (Proc.OfHome(_home) is [_, ..] left)
        {
            foreach (var pid in left) Proc.Signal(pid, Proc.SigKill);
            await Task.Delay(100, CancellationToken.None);
        }

        Directory.Delete(_home, recursive: true);
    }

    private async Task AddRegion(int region, int nodes, params string[] arguments)
    {
        var (name, owner) = (Regions[region], PathOf($"data-{region}/owner-key.json"));
        await File.WriteAllTextAsync(PathOf($"silo-{region}.yaml"), $$"""
            region: {{name}}
            siloPort: {{Port(region, 0)}}
            dataFolder: data-{{region}}
            signIn: {required: true}
            {{settings}}
            https: {listen: "127.0.0.1:{{Port(region, 3)}}"}
            fleet:
              - region: {{name}}
                gateway: "127.0.0.1:{{Port(region, 1)}}"
                http: "{{Server(region)}}"
                https: "https://127.0.0.1:{{Port(region, 3)}}/"
            """, cancel);
        StartSilo(region, arguments);
        await Until($"the key of {name}", () => Task.FromResult(File.Exists(owner)));
        var key = (string)JsonNode.Parse(await File.ReadAllTextAsync(owner, cancel))!["key"]!;
        Admins.Add(new HttpLepton(Server(region), key));
        for (var node = 0; node < nodes; node++)
        {
            var invitation = "";
            await Until("an invitation", async () =>
                (invitation = (await Admins[region].InviteAsync(new(), cancel)).Invitation).Length > 0);
            _agents.Add((region, new KeptProcess($"{name}/n{node}")));
            _agents[^1].Process.Keep(
                PathOf($"{name}-n{node}.log"), BuiltPrograms.Agent, "--join", invitation, "--name", $"n{node}",
                "--state", PathOf($"{name}-n{node}"), "--cpus", "8", "--memory", "8GiB",
                "--devices", $"emulated:{gpus}xH100", "--team-isolation", "none");
        }
    }

    private int Port(int region, int of) => _ports + (region * 4) + of;
}
