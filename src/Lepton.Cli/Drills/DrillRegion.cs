using System.Diagnostics;
using System.Globalization;
using Lepton.Cli.Fleets;
using Lepton.Client;
using Lepton.Linux;

namespace Lepton.Cli.Drills;

/// <summary>One region of a drill: a silo process and an agent. Disposing kills it and deletes its data.</summary>
/// <param name="programs">The folder of <c>lepton.dll</c>.</param>
internal sealed class DrillRegion(DrillSite site, DrillFolder folder, string programs) : IAsyncDisposable
{
    private readonly HttpClient _http = site.Connect(site.Http);
    private readonly Dictionary<string, Process> _running = [];
    private readonly Dictionary<string, string[]> _commands = [];

    public DrillSite Site => site;

    public string Name => site.Region;

    /// <summary>This region's API, never another one in its place.</summary>
    public HttpLepton Lepton => field ??= new HttpLepton(_http);

    public void StartSilo(string regionFile, params string[] options)
    {
        File.WriteAllText(folder.PathOf("region.yaml"), regionFile);
        Start("silo", LocalProgram.FindSilo(programs), [folder.PathOf("region.yaml"), .. options]);
    }

    /// <param name="slots">How many tasks of one core it has room for.</param>
    public void StartAgent(int slots) => Start("agent", LocalProgram.FindAgent(programs),
    [
        "--region", Name, "--name", "n01", "--gateway", site.Gateway, "--data", site.Http.ToString().TrimEnd('/'),
        "--state", folder.PathOf("node"), "--devices", "none", "--address", "127.0.0.1",
        "--cpus", slots.ToString(CultureInfo.InvariantCulture), "--memory", $"{slots}GiB",
    ]);

    /// <param name="what"><c>silo</c> or <c>agent</c>.</param>
    public int PidOf(string what) => _running[what].Id;

    /// <summary>Kills the silo or the agent with SIGKILL, and starts it again.</summary>
    public async Task Restart(string what)
    {
        _running.Remove(what, out var process);
        process!.Kill();
        await process.WaitForExitAsync();
        _running[what] = folder.Start($"{what}.log", _commands[what]);
    }

    public async Task<bool> IsReady(CancellationToken cancel)
    {
        try
        {
            using var answer = await _http.GetAsync(new Uri("readyz", UriKind.Relative), cancel);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !cancel.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <exception cref="DrillFailedException">Its silo or its agent has ended by itself.</exception>
    public void RequireAlive()
    {
        foreach (var (what, process) in _running.Where(running => running.Value.HasExited))
        {
            throw new DrillFailedException(
                $"The {what} of {Name} ended with exit code {process.ExitCode}.{folder.EndOf($"{what}.log")}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        _running.Clear();
        await folder.DisposeAsync();
        _http.Dispose();
    }

    private void Start(string what, string program, string[] arguments) => _running[what] = folder.Start(
        $"{what}.log", _commands[what] = [.. site.Enter, .. DotnetProgram.Command(program), .. arguments]);
}
