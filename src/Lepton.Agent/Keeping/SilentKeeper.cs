using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>What an agent does about a keeper that does not answer.</summary>
internal static class SilentKeeper
{
    /// <summary>Silence after which a keeper is looked at, and after which it is given up. Busy machines are slow, and tasks are lost with it.</summary>
    public static readonly TimeSpan LookAfter = TimeSpan.FromSeconds(6), EndAfter = TimeSpan.FromSeconds(30);

    /// <summary>Somebody has stopped it: it goes on where it was. False: that is not the reason.</summary>
    public static bool Wake(int pid) => ProcStat.Read(pid) is { State: 'T' } && Native.Kill(pid, Native.SigCont);

    /// <summary>
    /// Ends it for good. What it was just about to start goes with it: on a disk that hangs, a program could begin much later, when its task runs
    /// elsewhere. Tasks that run are left alone.
    /// </summary>
    public static void End(int pid)
    {
        Native.Kill(pid, Native.SigStop);
        foreach (var child in Family.Below(pid))
        {
            if (child.Parent == pid && ProgramOf(child.Pid) == ProgramOf(pid) && ProcFile.Variable(child.Pid, ProcessIdentity.Marker) is null)
                Native.Kill(child.Pid, Native.SigKill);
        }

        Native.Kill(pid, Native.SigKill);
    }

    /// <summary>The keeper that was started for this socket; null: it is gone.</summary>
    /// <param name="socketPath">As it was told.</param>
    public static int? Find(string socketPath)
    {
        foreach (var pid in ProcFile.Pids())
        {
            if (ProcFile.Arguments(pid) is [.., KeeperProgram.Verb, _, var socket] && socket == socketPath) return pid;
        }

        return null;
    }

    private static string? ProgramOf(int pid) => new FileInfo($"/proc/{Frame.Text(pid)}/exe").LinkTarget;
}
