using System.Diagnostics;
using System.Runtime.InteropServices;
using Lepton.Client;

namespace Lepton.Tests.Shared;

/// <summary>The region of the manual's page on Slurm, run by the cluster's user on loopback.</summary>
internal sealed class SlurmRegion : IAsyncDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(10);

    private readonly int _ports = ReservedPorts.Block(4);
    private readonly HttpClient _http;
    private ServerProcess? _silo;

    public SlurmRegion(TestSlurm slurm)
    {
        _http = HttpLepton.NewHttpClient(new Uri($"http://127.0.0.1:{_ports}/"), s_patience);
        (Slurm, Client) = (slurm, new HttpLepton(_http));
    }

    /// <summary>The page's blocks of code: the region file, the spec, and the commands.</summary>
    public static string[] Page { get; } =
    [
        .. File.ReadAllText(RepositoryRoot.PathOf("infra/docs/operate/slurm.md")).Split("```")
            .Where((_, index) => index % 2 == 1).Select(block => block.Split('\n', 2)[1]),
    ];

    public TestSlurm Slurm { get; }

    public ILepton Client { get; }

    /// <summary>Copies the programs and their runtime, since the user may not be able to read root's.</summary>
    public async Task Install(string silo, string agent, string cli)
    {
        var runtime = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory());
        await Slurm.RunAsRoot("cp", "-rL", $"{runtime}/dotnet", $"{runtime}/host", $"{runtime}/shared", Slurm.Home);
        foreach (var (name, dll) in new[] { ("silo", silo), ("agent", agent), ("lepton", cli) })
        {
            await Slurm.RunAsRoot("cp", "-rL", Path.GetDirectoryName(dll)!, $"{Slurm.Home}/{name}");
            await Slurm.Install(name, $"exec ~/dotnet ~/{name}/{Path.GetFileName(dll)} \"$@\"");
        }

        await Slurm.RunAsRoot("chown", "-R", "nobody", Slurm.Home);
    }

    /// <summary>Copies Apptainer with its libraries, and writes an image to the file that it returns.</summary>
    public async Task<string> InstallApptainer()
    {
        var (from, home) = (Path.GetFullPath("../..", ApptainerImage.Program!), Slurm.Home);
        if (from == "/usr") throw new InvalidOperationException("Put conda-forge's Apptainer first on the PATH.");
        using var image = await ApptainerImage.Make();
        await image.Save($"{home}/busybox.sif");
        await Slurm.RunAsRoot("cp", "-a", from, $"{home}/apptainer");
        await Slurm.RunAsRoot("chown", "-R", "nobody", home);
        await Slurm.Run("ln -s ~/apptainer/bin/apptainer bin/");
        return $"{home}/busybox.sif";
    }

    /// <param name="times">What replaces the type's wall time.</param>
    public Task Configure(string times, string idleFor)
    {
        var https = $"127.0.0.1:{_ports + 1}";
        (string, string)[] changes =
        [
            ("10.0.0.1:8443/\"", $"{https}/\", http: \"{_http.BaseAddress}\", gateway: \"127.0.0.1:{_ports + 2}\""),
            ("pools:", $"siloPort: {_ports + 3}\nhttps: {{listen: \"{https}\"}}\ntimes: {{nodeLease: 2m}}\npools:"),
            (
                "/home/ada/lepton/agent/Lepton.Agent",
                $"agent, folder: {Slurm.Home}/nodes, arguments: [--devices, 'emulated:2xA100', --address, 127.0.0.1]"),
            ("max: 4", $"max: 4\n    listEvery: 1s\n    avoidFor: 1s\n    idleFor: {idleFor}"),
            ("wallTime: 4h", times),
        ];
        return Slurm.Run("cat >campus.yaml", changes.Aggregate(Page[0], Replace));
    }

    public static string Replace(string text, (string Old, string New) change) =>
        text.Contains(change.Old, StringComparison.Ordinal)
            ? text.Replace(change.Old, change.New, StringComparison.Ordinal)
            : throw new InvalidOperationException($"The page no longer has '{change.Old}'.");

    public async Task StartSilo()
    {
        string[] command = [.. Slurm.AsUser, "sh", "-c", "echo $$ >silo.pid; exec silo campus.yaml"];
        _silo = await ServerProcess.Start(Slurm.Home, _ports, command);
        await Until("the region", async () =>
        {
            if (_http.DefaultRequestHeaders.Authorization is null)
            {
                var key = await CommandResult.Of(
                    [.. Slurm.AsUser, "lepton", "key", "create", "--role", "admin", "--name", "ada", "--data", "data"]);
                if (key.Exit != 0) return false;
                _http.DefaultRequestHeaders.Authorization = new("Bearer", key.Output.Trim());
            }

            return (await Client.ListPoolsAsync()).Items.Any();
        });
    }

    public async Task KillSilo()
    {
        if (_silo is null) return;
        await Slurm.Run("kill -9 $(cat silo.pid) || true");
        await _silo.DisposeAsync();
        _silo = null;
    }

    /// <exception cref="TimeoutException">Its message has the logs of the silo and the agents.</exception>
    public async Task Until(string what, Func<Task<bool>> holds)
    {
        var last = "";
        for (var waited = Stopwatch.StartNew(); waited.Elapsed < s_patience; await Task.Delay(500))
        {
            try
            {
                if (await holds()) return;
            }
            catch (LeptonException starting)
            {
                last = starting.Message;
            }
        }

        var logs = await Slurm.Run("tail -n 30 server.log lepton-logs/* || true");
        throw new TimeoutException($"Waited in vain for {what}. {last}\n{logs}");
    }

    public async ValueTask DisposeAsync()
    {
        await KillSilo();
        _http.Dispose();
    }
}
