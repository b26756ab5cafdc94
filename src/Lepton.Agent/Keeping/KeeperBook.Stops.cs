using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Keeping;

/// <content>Stops: asked for by an agent, or because the lease runs out.</content>
internal sealed partial class KeeperBook
{
    /// <summary>What a line in a task's log begins with when the keeper wrote it.</summary>
    public const string ExplainedBy = "lepton: ";

    /// <summary>The last kill comes so long before the deadline: at the deadline nothing lives.</summary>
    private static readonly TimeSpan Ahead = TimeSpan.FromMilliseconds(200);

    /// <summary>Within this time the keeper notices that the machine slept, or a long lease was taken back.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_flushEvery = TimeSpan.FromMilliseconds(10);

    private TimeSpan _wakeAt = TimeSpan.MaxValue;
    private TimeSpan _readAt;

    /// <summary>Ends an attempt within the grace. Safe to repeat; it can only become quicker.</summary>
    /// <param name="id">Of the attempt.</param>
    /// <param name="grace">Zero: kill now.</param>
    /// <param name="ask">Send SIGTERM; false: somebody else asks it.</param>
    public void Stop(string id, TimeSpan grace, bool ask)
    {
        lock (_gate)
        {
            if (!_byId.TryGetValue(id, out var kept) || kept.IsOver) return;
            if (kept.FrozenAt is not null) lease.Read();

            // A request to end would thaw an attempt that has no lease.
            if (grace <= TimeSpan.Zero || (kept.FrozenAt is not null && kept.FrozenAt == lease.Until)) Kill(kept);
            else Stop(kept, Native.BootTime() + grace, ask);
        }
    }

    /// <summary>Never returns: graces and leases that run out.</summary>
    public void KeepTime()
    {
        lock (_gate)
        {
            while (true)
            {
                var wait = Tick(Native.BootTime());
                _wakeAt = wait is { } time ? Native.BootTime() + time : TimeSpan.MaxValue;
                if (wait is { } limited) Monitor.Wait(_gate, limited > TimeSpan.Zero ? limited + TimeSpan.FromMilliseconds(1) : TimeSpan.Zero);
                else Monitor.Wait(_gate);
            }
        }
    }

    private void Stop(Kept kept, TimeSpan killAt, bool ask)
    {
        if (kept.IsKilled) return;
        if (!(kept.KillAt <= killAt)) kept.KillAt = killAt;
        if (ask && !kept.IsAsked)
        {
            kept.IsAsked = true;
            kept.StopSignal.Send(kept.Pid, group: kept.Pid, session: kept.Pid);
        }
        if (killAt < _wakeAt) Monitor.PulseAll(_gate);
    }

    private void Kill(Kept kept)
    {
        kept.KillAt = null;
        kept.IsKilled = true;
        if (kept is { FrozenAt: not null, Client: null }) ProcessTree.Kill([kept.Tree]);
        if (kept.IsLeaderGone) Settle();
        else if (kept.Pid != Kept.NoPid) Native.Kill(-kept.Pid, Native.SigKill);
    }

    /// <summary>Wakes the clock for a new attempt, if it would sleep through its end.</summary>
    private void Consider(Kept kept)
    {
        if (!(lease.Until - Ahead - kept.Notice < _wakeAt)) return;
        if (_wakeAt - Native.BootTime() > s_longestWait) Monitor.PulseAll(_gate);
    }

    /// <summary>Does what is due; returns how long nothing is. Null: until something happens.</summary>
    private TimeSpan? Tick(TimeSpan now)
    {
        TimeSpan? wait = _bySession.Count > 0 ? s_longestWait : null;
        if (!audience.Flush()) wait = s_flushEvery;
        if (now - _readAt >= s_longestWait / 2
            || _bySession.Values.Any(k => !k.LeaseRanOut && !(lease.Until - Ahead - k.Notice > now)))
        {
            lease.Read();
            _readAt = now;
        }

        if (lease.Until - Ahead <= now) Freeze();
        foreach (var kept in _bySession.Values.ToList())
        {
            if (!kept.LeaseRanOut && lease.Until - Ahead is { } end)
            {
                var untilDue = Judge(kept, end, now) - now;
                if (untilDue < wait) wait = untilDue;
            }
            if (kept.KillAt <= now)
            {
                if (kept is { FrozenAt: not null, Client: not null }) kept.Tree.KillContained();
                if (kept is { LeaseRanOut: true, Client: not null }) RunScript(kept, "kill");
                Kill(kept);
            }
            else if (kept.KillAt - now < wait)
            {
                wait = kept.KillAt - now;
            }
        }
        return wait;
    }

    /// <summary>Ends an attempt that may outlive the lease no longer. Returns when it is due next, if ever.</summary>
    private TimeSpan? Judge(Kept kept, TimeSpan leaseEnd, TimeSpan now)
    {
        // No agent can adopt an attempt whose folder was removed.
        var end = leaseEnd <= now && !Directory.Exists(kept.Folder) ? now : leaseEnd + kept.For;
        var isFrozen = kept.Then == DisconnectAction.Pause;
        var askAt = isFrozen ? end : end - kept.LeaseGrace;
        if (now < askAt) return isFrozen && now < leaseEnd ? leaseEnd : askAt;
        kept.LeaseRanOut = true;
        Stop(kept, end, ask: !isFrozen);
        return null;
    }

    /// <summary>Freezes the attempts that pause.</summary>
    /// <remarks>A container is paused once for each lease. Processes are stopped again, as they may wake.</remarks>
    private void Freeze()
    {
        var due = _bySession.Values
            .Where(kept => kept is { Then: DisconnectAction.Pause, IsKilled: false })
            .Where(kept => kept.Client is null || kept.FrozenAt != lease.Until)
            .ToList();
        foreach (var kept in due)
        {
            kept.FrozenAt = lease.Until;
            new PauseMark(kept.Folder).Set();
            if (kept.Client is not null) RunScript(kept, PauseMark.ScriptName);
        }

        due.RemoveAll(kept => kept.Client is not null);
        ProcessTree.Freeze(due.ConvertAll(kept => kept.Tree));
        foreach (var kept in due) new PauseMark(kept.Folder).Set();
    }

    /// <summary>A container lives outside of the session: scripts in its folder pause and end it.</summary>
    private void RunScript(Kept kept, string name)
    {
        var script = Path.Combine(kept.Folder, name);
        if (!File.Exists(script)) return;
        string[] command = ["timeout", "30", "/bin/sh", script, Frame.Text(kept.Pid)];
        if (Command.Start(command, kept.Client!, "/", "/dev/null") is { Pid: > 0 and var pid }) _helpers.Add(pid);
    }
}
