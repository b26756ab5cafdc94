using System.Diagnostics;
using Lepton.Cli.Drills;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Releases;

/// <summary>Two regions that are each other's buddy, and a witness. All begin on the last release.</summary>
/// <param name="release">The folder of that release.</param>
/// <param name="hasHttps">False: the regions talk through their Orleans gateways.</param>
internal sealed class MixedFleet(string release, bool hasHttps) : IAsyncDisposable
{
    public const string East = "us-east";
    public const string West = "eu-west";
    public const string Witness = "witness";

    public static readonly string[] Regions = [East, West];
    private static readonly string[] s_voters = [East, West, Witness];

    private readonly int _ports = ReservedPorts.Block(4 * s_voters.Length);
    private readonly Dictionary<string, Process> _running = [];
    private readonly HashSet<string> _upgraded = [];

    public DrillFolder Folder { get; } = new(Directory.CreateTempSubdirectory("lepton-mixed-").FullName);

    /// <summary>Further lines of each region's file.</summary>
    public string Settings { get; init; } = "";

    public string Logs => string.Concat(
        Directory.GetFiles(Folder.Path, "*.log").Order().Select(log => $"\n{log}:\n{File.ReadAllText(log)}"));

    public static string Other(string region) => region == East ? West : East;

    public Uri Server(string region) => new($"http://127.0.0.1:{Port(region, 0)}/");

    public HttpLepton At(string region) => new(Server(region)) { FailsOver = false };

    public async Task Start()
    {
        foreach (var voter in s_voters) await File.WriteAllTextAsync(Folder.PathOf($"{voter}.yaml"), FileOf(voter));
        StartSilo(East, hasHttps ? ["--first"] : []);
        foreach (var voter in s_voters[1..])
        {
            var request = new InvitationRequest(voter == Witness ? "witness" : "region", Name: voter);
            StartSilo(voter, hasHttps ? ["--join", (await Ask(East, c => c.InviteAsync(request))).Invitation] : []);
        }

        foreach (var region in Regions) StartAgent(region);
        await Settle();
    }

    public void StartSilo(string region, params string[] options) => Run(
        $"{region}-silo",
        [
            _upgraded.Contains(region) ? Programs.Silo : $"{release}/local/silo/Lepton.Silo.dll",
            Folder.PathOf($"{region}.yaml"), .. region == Witness ? options.Append("--seat-only") : options,
        ]);

    public Task StopSilo(string region) => Stop($"{region}-silo");

    /// <summary>Follows the manual: first the silo, then the agent.</summary>
    public async Task Upgrade(string region)
    {
        await StopSilo(region);
        _upgraded.Add(region);
        StartSilo(region);
        if (region == Witness) return;
        var version = await Ask(region, c => c.GetVersionAsync());
        Assert.DoesNotContain(LastRelease.Version, version.Version, StringComparison.Ordinal);
        await Settle();
        await Stop($"{region}-agent");
        StartAgent(region);
        await Eventually($"the new agent of {region}", region, async c => (await c.ListNodesAsync(new())).Items.Any(
            node => node.Region == region
                && node.AgentVersion?.StartsWith(LastRelease.Version, StringComparison.Ordinal) == false));
    }

    /// <summary>Waits until each region holds its own jobs, has its buddy, and sees both nodes.</summary>
    public async Task Settle()
    {
        foreach (var region in Regions)
        {
            await Holds(region, region, Other(region));
            await Eventually($"{region} to see both nodes", region, async c =>
                (await c.ListRegionsAsync()).Items.Count(one => one is { State: "Ready", ReadyNodes: 1 }) == 2);
        }
    }

    public Task Holds(string holder, string home, string? buddy) =>
        Eventually($"{holder} to hold the jobs of {home} with {buddy ?? "no buddy"}", holder, async c =>
            (await c.GetGrainAsync("Mirror", home, holder)).Stored is { } row
            && row.TryGetProperty("holding", out var holding)
            && holding.GetProperty("holder").GetString() == holder
            && (holding.TryGetProperty("buddy", out var name) ? name.GetString() : null) == buddy);

    public Task Eventually(string what, string region, Func<ILepton, Task<bool>> holds)
    {
        TestContext.Current.TestOutputHelper!.WriteLine($"{DateTime.UtcNow:T} Waiting for {what}.");
        return Fleet.Eventually(what, At(region), HoldsWhileAllRun, () => Logs);

        Task<bool> HoldsWhileAllRun(ILepton client)
        {
            foreach (var (name, _) in _running.Where(one => one.Value.HasExited)) Assert.Fail($"{name} ended.{Logs}");
            return holds(client);
        }
    }

    /// <summary>Repeats a call until it is answered.</summary>
    public async Task<T> Ask<T>(string region, Func<ILepton, Task<T>> call)
    {
        T answer = default!;
        await Eventually($"{typeof(T).Name} from {region}", region, async c => (answer = await call(c)) is not null);
        return answer;
    }

    public ValueTask DisposeAsync()
    {
        TestContext.Current.TestOutputHelper?.WriteLine(Logs);
        return Folder.DisposeAsync();
    }

    private void StartAgent(string region) => Run(
        $"{region}-agent",
        [
            _upgraded.Contains(region) ? Programs.Agent : $"{release}/local/agent/Lepton.Agent.dll",
            "--region", region, "--name", "n01", "--gateway", $"127.0.0.1:{Port(region, 1)}",
            "--data", $"{Server(region)}", "--state", Folder.PathOf($"{region}-node"), "--address", "127.0.0.1",
            "--devices", "none", "--cpus", "32", "--memory", "32GiB", "--on-stop", "keep",
        ]);

    private void Run(string name, string[] command) =>
        _running.Add(name, Folder.Start($"{name}.log", ["dotnet", .. command]));

    private Task Stop(string name)
    {
        _running.Remove(name, out var process);
        Programs.Signal(process!.Id, Programs.SigTerm);
        return process.WaitForExitAsync().WaitAsync(Fleet.Patience);
    }

    private int Port(string region, int number) => _ports + (4 * Array.IndexOf(s_voters, region)) + number;

    /// <summary>The leases outlast the restart of an agent on a busy machine.</summary>
    private string FileOf(string region) => $$"""
        region: {{region}}
        siloPort: {{Port(region, 2)}}
        dataFolder: {{region}}
        times: {nodeLease: 45s, delegationLease: 3m}
        {{(hasHttps ? $"https: {{listen: '127.0.0.1:{Port(region, 3)}'}}" : "")}}
        {{(region == Witness ? "" : $"buddies: [{Other(region)}]")}}
        {{(region == Witness ? "" : Settings)}}
        fleet: [{{string.Join(", ", s_voters.Select(EntryOf))}}]
        """;

    private string EntryOf(string region) =>
        $"{{region: {region}, http: '{Server(region)}', gateway: '127.0.0.1:{Port(region, 1)}'"
        + (hasHttps ? $", https: 'https://127.0.0.1:{Port(region, 3)}/'" : "")
        + (region == Witness ? ", seatOnly: true}" : "}");
}
