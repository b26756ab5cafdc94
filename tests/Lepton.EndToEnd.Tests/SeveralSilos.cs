using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>
/// One region of several Lepton.Silo processes, each with its file, and an agent at each: they share a PostgreSQL, a data
/// folder, and a place where they find each other.
/// </summary>
internal sealed class SeveralSilos : IAsyncDisposable
{
    public const string Region = "us-east";

    private readonly int _ports;
    private readonly Process?[] _silos;
    private readonly List<Process> _agents = [];
    private readonly StringBuilder _output = new();
    private readonly string _store;

    private SeveralSilos(int count, string store)
    {
        _store = store;
        _silos = new Process?[count];
        _ports = ReservedPorts.Block(count * 4);
        Home = Directory.CreateTempSubdirectory("lepton-several-").FullName;
    }

    public string Home { get; }

    private bool HasHttps { get; init; }

    /// <summary>Port of the https address, where something leads to all silos, also people who sign in; 0: the address is that of the first silo.</summary>
    private int Front { get; init; }

    /// <summary>The first silo is at 127.0.0.1 unless it needs a private address, which must be another.</summary>
    private int FirstHost { get; init; }

    /// <summary>Where each silo listens for other machines.</summary>
    public IEnumerable<int> HttpsPorts => Enumerable.Range(0, _silos.Length).Select(silo => Port(silo, 3));

    public string Output
    {
        get
        {
            lock (_output) return _output.ToString();
        }
    }

    /// <param name="count">Silos.</param>
    /// <param name="store">Their common one.</param>
    /// <param name="cluster">What the section <c>cluster</c> of the file says.</param>
    /// <param name="hasHttps">Other machines reach the region, and the silos have an address each, as on machines of their own.</param>
    /// <param name="front">Port of something that leads to all of them.</param>
    /// <param name="allPrivate">The first silo has a private address too.</param>
    public static async Task<SeveralSilos> Start(
        int count,
        TestPostgres store,
        string cluster = "",
        bool hasHttps = false,
        int front = 0,
        bool allPrivate = false)
    {
        var region = new SeveralSilos(count, store.ConnectionString)
        {
            HasHttps = hasHttps, Front = front, FirstHost = allPrivate ? 2 : 1,
        };
        for (var i = 0; i < count; i++)
        {
            await File.WriteAllTextAsync(region.FileOf(i), region.TextOf(i, cluster));
            if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(region.FileOf(i), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        try
        {
            for (var i = 0; i < count; i++) region.StartSilo(i);
            if (front > 0) await region.Key("data");
            for (var i = 0; i < count; i++)
            {
                await region.Eventually($"silo {i}", i, async c => (await c.GetVersionAsync()).Region == Region);
            }
        }
        catch
        {
            await region.DisposeAsync();
            throw;
        }

        return region;
    }

    public ILepton Client(int silo, TimeSpan? timeout = null) => Client("data", Port(silo, 2), timeout);

    public Uri Server(int silo) => new($"http://127.0.0.1:{Port(silo, 2)}");

    public System.Net.IPEndPoint Gateway(int silo) => new(System.Net.IPAddress.Loopback, Port(silo, 1));

    public Uri? NeighbourServer { get; private set; }

    /// <summary>An Orleans client as in the private network. The first silo has no such address.</summary>
    public OrleansLepton App(int silo, string key) => new(Region, $"127.0.0.{silo + FirstHost}:{Port(silo, 1)}", key)
    {
        Authority = Path.Combine(Home, "data", "identity", "authority.pem"),
    };

    /// <summary>What opens a region to whoever may read its folder.</summary>
    public string? KeyOf(string folder)
    {
        var file = Path.Combine(Home, folder, "owner-key.json");
        if (!File.Exists(file)) return null;
        using var owner = JsonDocument.Parse(File.ReadAllText(file));
        return owner.RootElement.GetProperty("key").GetString();
    }

    public void StartSilo(int silo) => _silos[silo] = Run(Programs.Silo, FileOf(silo));

    public void StartAgent(int silo) => _agents.Add(Run(
        Programs.Agent, "--region", Region, "--name", $"n{silo}", "--gateway", $"127.0.0.1:{Port(silo, 1)}", "--data", $"http://127.0.0.1:{Port(silo, 2)}",
        "--state", Path.Combine(Home, $"agent-{silo}"), "--cpus", "2", "--memory", "1GiB",
        "--team-isolation", "none"));

    /// <summary>An agent as on another machine: it knows the https address only.</summary>
    public void StartMachine(string name, string invitation) => _agents.Add(Run(
        Programs.Agent, "--join", invitation, "--name", name, "--state", Path.Combine(Home, $"machine-{name}"),
        "--cpus", "2", "--memory", "1GiB", "--team-isolation", "none"));

    /// <summary>Another region on SQLite, which joins by an invitation. It ends with this one.</summary>
    public async Task<ILepton> StartNeighbour(string name, string invitation)
    {
        var ports = ReservedPorts.Block(4);
        var file = Path.Combine(Home, $"{name}.yaml");
        File.WriteAllText(
            file,
            $$"""
            region: {{name}}
            siloPort: {{ports}}
            dataFolder: {{name}}
            log: warning
            signIn: {required: true}
            fleet:
              - {region: {{name}}, gateway: "127.0.0.1:{{ports + 1}}", http: "http://127.0.0.1:{{ports + 2}}/", https: "https://127.0.0.1:{{ports + 3}}/"}
            """);
        _agents.Add(Run(Programs.Silo, file, "--join", invitation));
        await Key(name);
        NeighbourServer = new Uri($"http://127.0.0.1:{ports + 2}");
        return Client(name, ports + 2);
    }

    public void Signal(int silo, int signal) => Programs.Signal(_silos[silo]!.Id, signal);

    /// <summary>How it ended.</summary>
    public async Task<int> Exit(int silo)
    {
        using var limit = new CancellationTokenSource(Fleet.Patience);
        await _silos[silo]!.WaitForExitAsync(limit.Token);
        return _silos[silo]!.ExitCode;
    }

    public Task Eventually(string what, int silo, Func<ILepton, Task<bool>> holds) => Fleet.Eventually(what, Client(silo), holds, () => Output);

    public ValueTask DisposeAsync()
    {
        for (var left = Programs.OfHome(Home); left.Count > 0; left = Programs.OfHome(Home))
        {
            foreach (var pid in left) Programs.Signal(pid, Programs.SigKill);
        }

        foreach (var process in _silos.OfType<Process>().Concat(_agents)) process.Dispose();
        Directory.Delete(Home, recursive: true);
        return ValueTask.CompletedTask;
    }

    /// <summary>It is there when the silo starts to serve.</summary>
    private async Task Key(string folder)
    {
        using var limit = new CancellationTokenSource(Fleet.Patience);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (KeyOf(folder) is null && await pace.WaitForNextTickAsync(limit.Token)) { }
    }

    private HttpLepton Client(string folder, int port, TimeSpan? timeout = null) =>
        new(HttpLepton.NewHttpClient(new Uri($"http://127.0.0.1:{port}"), timeout)) { Token = KeyOf(folder) };

    private int Port(int silo, int of) => _ports + (silo * 4) + of;

    private string FileOf(int silo) => Path.Combine(Home, $"silo-{silo}.yaml");

    /// <summary>A machine that stalls for some seconds takes neither a silo nor a node out of these regions.</summary>
    private string TextOf(int silo, string cluster) =>
        $$"""
        region: {{Region}}
        siloPort: {{Port(silo, 0)}}
        dataFolder: data
        log: warning
        store:
          postgres: env:LEPTON_TEST_STORE
        cluster:
          {{cluster}}
          address: 127.0.0.{{(HasHttps ? silo + FirstHost : 1)}}
          probeTimeout: 5s
        times: {nodeLease: 2m}
        fleet:
          - region: {{Region}}
            gateway: "127.0.0.1:{{Port(silo, 1)}}"
            http: "http://127.0.0.1:{{Port(silo, 2)}}/"
        {{(HasHttps ? $"    https: \"https://127.0.0.1:{(Front > 0 ? Front : Port(0, 3))}/\"\nhttps: {{listen: \"127.0.0.1:{Port(silo, 3)}\"}}" : "")}}
        {{(Front > 0 ? "signIn: {required: true}" : "")}}
        {{(Front > 0 && silo + FirstHost > 1 ? $"privateAddress: 127.0.0.{silo + FirstHost}" : "")}}
        """;

    private Process Run(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [program, .. arguments]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["LEPTON_TEST_STORE"] = _store;
        var process = new Process { StartInfo = start };
        process.OutputDataReceived += (_, line) => Keep(line.Data);
        process.ErrorDataReceived += (_, line) => Keep(line.Data);
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    private void Keep(string? line)
    {
        lock (_output) _output.AppendLine(line);
    }
}
