using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>
/// The dead-man's switch of the dead-man's switch: one small shell that stops or pauses tasks at their deadline should
/// the keeper not do it, because it was killed, was stopped or hangs. The keeper starts another when it ends.
/// </summary>
internal sealed class Guard(string stateFolder)
{
    private const string Path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private readonly string _script = Script();
    private TimeSpan _startedAt = -s_pause;

    /// <summary>0: there is none.</summary>
    public int Pid { get; private set; }

    /// <summary>To be called by the thread that reaps.</summary>
    public void Start(KeeperBook book)
    {
        var wait = _startedAt + s_pause - Native.BootTime();
        if (wait > TimeSpan.Zero) Thread.Sleep(wait);        // one that cannot live is not started all the time
        _startedAt = Native.BootTime();
        var error = Spawn.Start(
            "/bin/sh", ["sh", "-c", _script, "lepton-guard", stateFolder, Frame.Text(Environment.ProcessId)], [$"PATH={Path}", .. Engine()], "/", "/dev/null", -1, out var pid);
        Pid = error == 0 ? pid : 0;
        if (error == 0) book.Helps(pid);
        else Console.Error.WriteLine($"No guard could be started (error {error}): tasks end at their deadline only while the keeper lives.");
    }

    public void End()
    {
        if (Pid > 0) Native.Kill(-Pid, Native.SigKill);
    }

    /// <summary>What the container engine's program finds its daemon by.</summary>
    private static IEnumerable<string> Engine() => ClientVariables.Make().Where(v => v.Key != "PATH").Select(v => $"{v.Key}={v.Value}");

    private static string Script()
    {
        using var resource = typeof(Guard).Assembly.GetManifestResourceStream("guard.sh") ?? throw new InvalidOperationException("The guard's script is missing in the assembly.");
        using var reader = new StreamReader(resource);
        return reader.ReadToEnd();
    }
}
