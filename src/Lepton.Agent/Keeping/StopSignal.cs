using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>Asks the processes of one attempt to end, each group of them once.</summary>
/// <remarks>The workers of a program that handles SIGTERM are asked only when it has left them behind.</remarks>
internal sealed class StopSignal(FirstSignal? first = null)
{
    private readonly HashSet<int> _asked = [];
    private readonly HashSet<int> _readers = [];
    private readonly HashSet<int> _workers = [];
    private readonly HashSet<int> _unaskedWorkers = [];
    private readonly HashSet<int> _scripts = [];
    private bool _hasBegun;

    /// <summary>Asks the group of a process, and the groups of its session that it has started.</summary>
    public void Send(int pid, int group, int session)
    {
        lock (_asked)
        {
            if (IsDeferred(pid, group, session)) return;
            var isLeftBehind = _unaskedWorkers.Remove(pid) && _asked.Contains(group);
            if (_asked.Contains(group) && !isLeftBehind) return;
            var family = Family.Below(pid);
            int[] all = [pid, .. family.Select(process => process.Pid)];
            var (spared, workers) = (PipeReaders.Among(all), TermHandlers.WorkersAmong(family));
            var launchers = Torchrun.Among(family).FindAll(launcher => !workers.Contains(launcher.Pid));
            _scripts.UnionWith(all.Where(TermHandlers.IsScriptWithHandler));
            _readers.UnionWith(spared);
            _workers.UnionWith(workers);
            _unaskedWorkers.ExceptWith(all);
            _unaskedWorkers.UnionWith(workers);

            // 'timeout' and shells with job control give what they start a group of its own.
            family.RemoveAll(process => process.Session != session || Wrappers.IsFileSystem(process.Pid));
            spared.UnionWith([.. Wrappers.Around(family), .. workers, .. launchers.Select(launcher => launcher.Pid)]);
            if (isLeftBehind)
            {
                var left = family.Select(process => process.Pid).Prepend(pid).Except(spared).Except(_readers);
                foreach (var each in left) Native.Kill(each, Native.SigTerm);
            }

            foreach (var each in isLeftBehind ? [] : family.Select(process => process.Group).Prepend(group))
            {
                // For kill, lower numbers mean the caller's own group, or everybody.
                if (each > 1 && _asked.Add(each)) Ask(each, spared);
            }

            foreach (var launcher in launchers) launcher.Stop(this);
        }
    }

    /// <summary>A handler often saves and exits with 143, which is also the code of a death by SIGTERM.</summary>
    public bool WasHandled(ChildEnd end)
    {
        if (end.Code == 128 + Native.SigTerm && first?.IsIdle(end.Pid) == true) return true;
        lock (_asked) return end is { HasExited: true, Code: 128 + Native.SigTerm } && _scripts.Contains(end.Pid);
    }

    /// <summary>A shell, a sleep or an abandoned worker saves nothing, so its death spoils no checkpoint.</summary>
    public bool IsBystander(int pid)
    {
        lock (_asked) return _workers.Contains(pid) || Wrappers.IsShell(pid) || Wrappers.IsSleep(pid);
    }

    /// <summary>It was not asked, because it only passes on what another one prints.</summary>
    public bool IsReader(int pid)
    {
        lock (_asked) return _readers.Contains(pid);
    }

    /// <summary>Somebody is still in a group that was asked.</summary>
    public bool IsAnybodyLeft()
    {
        lock (_asked) return _asked.Any(group => Native.Kill(-group, 0));
    }

    /// <summary>Sends the first signal once, and returns whether SIGTERM has to wait for its receivers.</summary>
    private bool IsDeferred(int pid, int group, int session)
    {
        if (first is null || _hasBegun) return first?.IsPending == true;
        _hasBegun = true;
        if (ProcStat.Read(pid) is not { } leader) return false;
        List<ProcStat> family = [leader, .. Family.Below(pid)];
        return first.Send(family, then: () =>
        {
            if (Torchrun.IsAlive(leader)) Send(pid, group, session);
            else foreach (var left in family.Where(Torchrun.IsAlive).Take(1)) Send(left.Pid, left.Group, left.Session);
        }) is not null;
    }

    private static void Ask(int group, HashSet<int> spared)
    {
        // All are found before the first is asked: what a program starts to save its work must not be.
        List<int> targets = spared.Any(pid => Native.GroupOf(pid) == group)
            ? [.. ProcFile.Pids().Where(pid => !spared.Contains(pid) && Native.GroupOf(pid) == group)]
            : [-group];
        foreach (var target in targets) Native.Kill(target, Native.SigTerm);
        Native.Kill(-group, Native.SigCont);        // a stopped process gets its SIGTERM only when it goes on
    }
}
