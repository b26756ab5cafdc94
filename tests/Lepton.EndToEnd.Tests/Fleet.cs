using System.Diagnostics;
using System.Text;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>A local fleet as a person starts it: its own process, its own home folder, its own ports.</summary>
internal sealed class Fleet : IFleet, IAsyncDisposable
{
    /// <summary>How long anything on a loaded two-core machine may take before a test names it as missing.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    /// <summary>The variables by which <c>infra/test.sh</c> makes programs start faster.</summary>
    private static readonly string[] s_tuning =
    [
        "DOTNET_TC_QuickJit", "DOTNET_TC_CallCountThreshold", "DOTNET_gcServer", "DOTNET_gcConcurrent",
        "DOTNET_EnableWriteXorExecute",
    ];

    private readonly int _ports = ReservedPorts.Block(24);
    private readonly StringBuilder _output = new();
    private Process? _process;

    public Fleet()
    {
        Home = Path.Combine(Path.GetTempPath(), $"lepton-e2e-{Environment.ProcessId}-{_ports}");
        Directory.CreateDirectory(Home);
    }

    public string Home { get; }

    /// <summary>Added to the environment of the fleet's process.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    public Uri Server => new($"http://127.0.0.1:{_ports}");

    /// <summary>Orleans gateway of the first region.</summary>
    public string Gateway => $"127.0.0.1:{_ports + 16}";

    public int Pid => _process!.Id;

    public string Output
    {
        get
        {
            lock (_output) return _output.ToString();
        }
    }

    public ILepton Client() => new HttpLepton(HttpLepton.NewHttpClient(Server, Patience / 2));

    /// <summary>Starts the fleet and returns at once.</summary>
    public void Start(params string[] arguments) => Run([Programs.Local, .. Places, .. NoEngine(arguments)]);

    /// <summary>Starts it through <c>lepton up</c>, which becomes the fleet: the process stays the same.</summary>
    public void StartUp(params string[] arguments) => Run([Programs.Cli, "up", .. Places, .. NoEngine(arguments)]);

    /// <summary>Starts it by another copy of <c>lepton</c> than the one that was built here, with its own settings.</summary>
    public void StartProgram(string program, string verb, params string[] arguments) =>
        Run(program, [verb, .. Places, .. arguments], asShipped: true);

    private string[] Places => ["--home", Home, "--port", $"{_ports}", "--silo-port", $"{_ports + 8}", "--gateway-port", $"{_ports + 16}"];

    /// <summary>A fleet must not depend on the engines that this machine has.</summary>
    private static string[] NoEngine(string[] arguments) =>
        arguments.Intersect(["--containers", "--demo"]).Any() ? arguments : [.. arguments, "--containers", "none"];

    private void Run(string[] arguments) => Run("dotnet", arguments);

    private void Run(string program, string[] arguments, bool asShipped = false)
    {
        var start = new ProcessStartInfo(program) { RedirectStandardOutput = true, RedirectStandardError = true, UseShellExecute = false };
        foreach (var name in asShipped ? s_tuning : []) start.Environment.Remove(name);
        start.Environment["DOCKER_HOST"] = $"unix://{Home}/no-docker.sock";
        foreach (var (name, value) in Variables) start.Environment[name] = value;
        foreach (var argument in arguments) start.ArgumentList.Add(argument);
        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => Keep(line.Data);
        _process.ErrorDataReceived += (_, line) => Keep(line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Waits until every region answers and has a ready node.</summary>
    public Task Ready(int count = 3) => Eventually(
        "all regions to be ready",
        async client => (await client.ListRegionsAsync()).Items.Count(r => r.State == "Ready") == count);

    /// <summary>Asks again and again until it holds. What cannot be reached yet counts as not yet.</summary>
    public Task Eventually(string what, Func<ILepton, Task<bool>> holds) => Eventually(what, Client(), holds, () => Output);

    public static async Task Eventually(string what, ILepton client, Func<ILepton, Task<bool>> holds, Func<string> output)
    {
        var waited = Local.Sample.LoadAdjustedStopwatch.StartNew();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        Exception? last = null;
        while (true)
        {
            try
            {
                if (await holds(client)) return;
                last = null;
            }
            catch (LeptonException error)
            {
                last = error;
            }

            await pace.WaitForNextTickAsync();
            if (waited.Read() > Patience)
            {
                Assert.Fail(
                    $"Waited {Patience} in vain for {what}. Last error: {last?.Message ?? "none"}\n"
                    + $"{await Tasks(client)}\n{output()}");
            }
        }
    }

    /// <summary>What became of the work: the programs' own output seldom says.</summary>
    private static async Task<string> Tasks(ILepton client)
    {
        try
        {
            var said = new List<string>();
            foreach (var task in (await client.ListTasksAsync(new TaskFilter { Limit = 20 })).Items)
            {
                var attempts = (await client.GetTaskAsync(task.Id)).Attempts.Select(a => $"[{a.End}: {a.Message}]");
                said.Add($"{task.Id} {task.State} on {task.Node} {task.Evidence} {string.Join(' ', attempts)}");
            }

            return string.Join('\n', said);
        }
        catch (LeptonException error)
        {
            return $"Tasks cannot be listed: {error.Message}";
        }
    }

    public async Task<int> Exit(TimeSpan? within = null)
    {
        using var limit = new CancellationTokenSource(within ?? Patience);
        try
        {
            await _process!.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            Assert.Fail($"The fleet did not exit within {within ?? Patience}.\n{Output}");
        }

        return _process.ExitCode;
    }

    /// <summary>kill -9 of everything that belongs to this home: silos, agents, shims and tasks.</summary>
    public void KillEverything()
    {
        for (var left = Programs.OfHome(Home); left.Count > 0; left = Programs.OfHome(Home))
        {
            // All stop first. A keeper that saw its task die would record a failure of the program.
            foreach (var pid in left) Programs.Signal(pid, Programs.SigStop);
            foreach (var pid in left) Programs.Signal(pid, Programs.SigKill);
        }

        _process?.WaitForExit();
    }

    /// <summary>The agent process of a region.</summary>
    public int AgentOf(string region) =>
        Programs.OfHome(Home).Single(pid => Programs.CommandLine(pid) is var line
            && line.Contains("Lepton.Agent.dll", StringComparison.Ordinal)
            && !line.StartsWith("/bin/sh", StringComparison.Ordinal)
            && line.Contains($"--region {region} ", StringComparison.Ordinal));

    public ValueTask DisposeAsync()
    {
        KillEverything();
        _process?.Dispose();
        Directory.Delete(Home, recursive: true);
        return ValueTask.CompletedTask;
    }

    private void Keep(string? line)
    {
        lock (_output) _output.AppendLine(line);
    }
}
