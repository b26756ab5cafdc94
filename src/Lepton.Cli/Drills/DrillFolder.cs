using System.Diagnostics;

namespace Lepton.Cli.Drills;

/// <summary>A folder and the processes that run in it. Disposing kills them all with SIGKILL, and deletes it.</summary>
/// <remarks>
/// A shell does that when its input closes, so it also happens if this process is killed. It knows the processes by
/// their TMPDIR, which agents hand on to their keepers and tasks.
/// </remarks>
internal sealed class DrillFolder : IAsyncDisposable
{
    private const string Sweeper = """
        trap '' INT TERM HUP QUIT
        exec >/dev/null 2>&1
        read -r _
        while pids=$(grep -lsF "TMPDIR=$1/" /proc/[0-9]*/environ | cut -d/ -f3); [ -n "$pids" ]; do kill -9 $pids; done
        rm -rf "$1"
        """;

    /// <summary>What would lead a program to another fleet, or through a proxy.</summary>
    private static readonly string[] s_foreign = ["LEPTON_", "HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY"];

    private readonly Process _sweeper;
    private readonly List<Process> _started = [];
    private bool _isGone;

    public DrillFolder(string path)
    {
        Path = path;
        _sweeper = Process.Start(
            new ProcessStartInfo("/bin/sh", ["-c", Sweeper, "sh", path]) { RedirectStandardInput = true })!;
        Directory.CreateDirectory(PathOf("tmp"));
    }

    public string Path { get; }

    public string PathOf(string name) => System.IO.Path.Combine(Path, name);

    /// <summary>Starts a command that sees none of the user's settings. It belongs to the folder.</summary>
    /// <param name="log">The file in the folder that gets its output.</param>
    public Process Start(string log, IEnumerable<string> command)
    {
        string[] words = ["-c", "log=$1; shift; exec \"$@\" </dev/null >>\"$log\" 2>&1", "sh", PathOf(log), .. command];
        var start = new ProcessStartInfo("/bin/sh", words) { WorkingDirectory = Path };
        foreach (var name in start.Environment.Keys.Where(IsForeign).ToList()) start.Environment.Remove(name);
        foreach (var name in (string[])["TMPDIR", "XDG_CONFIG_HOME", "XDG_STATE_HOME"])
        {
            start.Environment[name] = PathOf("tmp");
        }

        _started.Add(Process.Start(start)!);
        return _started[^1];
    }

    /// <summary>The end of a log, as indented lines that follow a sentence.</summary>
    public string EndOf(string log) =>
        File.Exists(PathOf(log)) ? string.Concat(File.ReadLines(PathOf(log)).TakeLast(5).Select(l => $"\n  {l}")) : "";

    public async ValueTask DisposeAsync()
    {
        if (_isGone) return;
        _isGone = true;

        // These go first, so that none of them reports the end of its children.
        foreach (var process in _started) process.Kill();
        _sweeper.StandardInput.Close();
        foreach (var process in _started.Append(_sweeper))
        {
            await process.WaitForExitAsync();
            process.Dispose();
        }
    }

    private static bool IsForeign(string variable) =>
        s_foreign.Any(start => variable.StartsWith(start, StringComparison.OrdinalIgnoreCase));
}
