namespace Lepton.Agent.Keeping;

/// <content>Stops: asked for by an agent, or because the lease runs out.</content>
internal sealed partial class KeeperBook
{
    /// <summary>What a line in a task's log begins with when the keeper wrote it.</summary>
    public const string ExplainedBy = "lepton: ";

    /// <summary>The last kill comes so long before the deadline: at the deadline nothing lives.</summary>
    private static readonly TimeSpan Ahead = TimeSpan.FromMilliseconds(200);

    /// <summary>Waits do not count time asleep: a machine that slept notices within this time what has lapsed meanwhile.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan s_flushEvery = TimeSpan.FromMilliseconds(10);

    private TimeSpan _wakeAt = TimeSpan.MaxValue;

    /// <summary>Ends an attempt within the grace. Safe to repeat; it can only become quicker.</summary>
    /// <param name="id">Of the attempt.</param>
    /// <param name="grace">Zero: kill now.</param>
    /// <param name="ask">Send SIGTERM; false: somebody else asks it.</param>
    public void Stop(string id, TimeSpan grace, bool ask)
    {
        lock (_gate)
        {
            if (!_byId.TryGetValue(id, out var kept) || kept.IsOver) return;
            if (grace <= TimeSpan.Zero) Kill(kept);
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
        if (kept.IsLeaderGone) Settle();
        else if (kept.Pid != Kept.NoPid) Native.Kill(-kept.Pid, Native.SigKill);
    }

    /// <summary>Wakes the clock for a new attempt, if it would sleep through its end.</summary>
    private void Consider(Kept kept)
    {
        if (lease.Until - Ahead - kept.LeaseGrace < _wakeAt && _wakeAt - Native.BootTime() > s_longestWait) Monitor.PulseAll(_gate);
    }

    /// <summary>Does what is due; returns how long nothing is. Null: until something happens.</summary>
    private TimeSpan? Tick(TimeSpan now)
    {
        TimeSpan? wait = _bySession.Count > 0 ? s_longestWait : null;
        if (!audience.Flush()) wait = s_flushEvery;
        if (_bySession.Values.Any(k => !k.LeaseRanOut && !(lease.Until - Ahead - k.LeaseGrace > now))) lease.Read();
        foreach (var kept in _bySession.Values.ToList())
        {
            if (!kept.LeaseRanOut && lease.Until - Ahead is { } end)
            {
                if (end - kept.LeaseGrace <= now) Lapse(kept, end);
                else if (end - kept.LeaseGrace - now < wait) wait = end - kept.LeaseGrace - now;
            }
            if (kept.KillAt <= now)
            {
                if (kept is { LeaseRanOut: true, Client: not null }) RemoveContainer(kept);
                Kill(kept);
            }
            else if (kept.KillAt - now < wait)
            {
                wait = kept.KillAt - now;
            }
        }
        return wait;
    }

    private void Lapse(Kept kept, TimeSpan end)
    {
        kept.LeaseRanOut = true;
        Stop(kept, end, ask: true);
    }

    /// <summary>A container lives outside of the session: what its folder says ends it, also when no agent does.</summary>
    private void RemoveContainer(Kept kept)
    {
        var script = Path.Combine(kept.Folder, "kill");
        if (File.Exists(script) && Command.Start(["timeout", "30", "/bin/sh", script], kept.Client!, "/", "/dev/null") is { Pid: > 0 and var pid }) _helpers.Add(pid);
    }
}
