using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Keeping;

/// <summary>
/// All attempts of one keeper, from their start to the moment at which nothing of them lives. Called by several threads; what takes long (starting a
/// program from a slow disk) is done outside of the lock.
/// </summary>
internal sealed partial class KeeperBook(Lease lease, Audience audience)
{
    private readonly object _gate = new();
    private readonly Dictionary<string, Kept> _byId = new(StringComparer.Ordinal);
    private readonly Dictionary<int, Kept> _byPid = [];        // leaders that are not reaped
    private readonly Dictionary<int, Kept> _bySession = [];    // attempts of which somebody may live
    private readonly List<Kept> _leaderless = [];
    private readonly List<int> _orphans = [];
    private readonly HashSet<int> _helpers = [];
    private readonly Dictionary<int, (int Code, long Starts)> _early = [];     // ends of children that nobody has put down yet
    private readonly StartTimes _startTimes = new(StartTimes.AskKernel);
    private long _starts;
    private int _starting;
    private bool _hadContainers;
    private bool _hasServed;

    /// <summary>Called when no agent is there and nothing runs: all that is known is on the disk.</summary>
    public required Action Idle { get; init; }

    /// <summary>An agent wants to hear everything from now on, and first how things stand.</summary>
    public void Join(Listener agent, Frame welcome)
    {
        lock (_gate)
        {
            agent.Send(welcome);
            foreach (var kept in _byId.Values) agent.Send(kept.IsOver ? kept.Ended() : kept.Runs());
            agent.Send(new Frame("all", []));
            audience.Add(agent);
            _hasServed = true;
        }
    }

    public void Answer(Listener agent, Frame frame)
    {
        lock (_gate) agent.Send(frame);
    }

    public void Part(Listener agent)
    {
        lock (_gate)
        {
            audience.Remove(agent);
            _hasServed = true;
            LeaveWhenIdle();
        }
    }

    /// <summary>Starts an attempt; what becomes of it is told.</summary>
    public void Start(Frame frame)
    {
        var kept = new Kept(frame["id"], frame["folder"], TimeSpan.FromMilliseconds(frame.Number("grace") ?? 0), frame["client"] == "1" ? Unmarked(frame.Environment) : null);
        if (kept.Client is null) kept = kept with { StopSignal = new(FirstSignal.Of(frame.Environment)) };
        if (frame.Number("then") is { } then && (DisconnectAction)then != DisconnectAction.Stop)
        {
            var time = TimeSpan.FromMilliseconds(frame.Number("for") ?? 0);
            kept = kept with { Then = (DisconnectAction)then, For = time };
        }

        long since;
        lock (_gate)
        {
            if (_byId.TryGetValue(kept.Id, out var known))
            {
                Tell(known.IsOver ? known.Ended() : known.Runs());
                return;
            }
            _byId[kept.Id] = kept;
            _hadContainers |= kept.Client is not null;
            if (frame["rehearsal"] != "1" && !(lease.Left() > Ahead))
            {
                // Nothing begins without a lease, or behind its end.
                kept.LeaseRanOut = true;
                End(kept);
                return;
            }
            since = ++_starts;
            _starting++;
        }
        var log = Path.Combine(kept.Folder, "log");
        var mask = frame["secrets"] is { Length: > 0 } secrets ? new SecretMask(secrets.Split('\0')) : null;
        var bars = new Bars.BarFilter(kept.Folder, Native.BootTime);
        var pipe = LogPump.Shared.Follow(LogPipe.Make(kept.Folder, mask, bars.Take));
        var output = pipe is null && mask is not null ? LogPipe.Nowhere : log;
        if (output != log) Complain(log, "this log is left out, as no named pipe could be made to hide secrets in it");
        var before = StartTimes.Now;
        var start = Command.Start(frame.Command, frame.Environment, frame["work"], output, pipe?.TaskEnd);
        var ticks = start.Pid > 0 ? _startTimes.Of(start.Pid, before, StartTimes.Now) : before;
        if (start.Pid > 0) kept.Pipe = pipe;
        else LogPump.Shared.Finish(pipe);
        if (start.Code is not null) Complain(log, start.Why);
        var pid = start.Pid > 0 ? start.Pid : Kept.NoPid;
        var descriptor = start.Pid > 0 || start.Code is not null
            ? SessionRecord.Begin(Path.Combine(kept.Folder, "pid"), pid, ticks, kept.Id, out var endAt, kept.Policy)
            : endAt = -1;
        lock (_gate)
        {
            _starting--;
            kept = kept with { Pid = pid, StartTicks = ticks, Descriptor = descriptor, EndAt = endAt, Code = start.Code };
            if (start.Pid == 0 && start.Code is null)
            {
                _byId.Remove(kept.Id);
                Tell(new Frame("failed", [("id", kept.Id), ("why", start.Why)]));
                return;
            }
            _byId[kept.Id] = kept;
            Tell(kept.Runs());
            if (start.Pid == 0) End(kept);
            else Follow(kept, since);
        }
    }

    public void Forget(string id)
    {
        lock (_gate)
        {
            if (_byId.TryGetValue(id, out var kept) && kept.IsOver) _byId.Remove(id);
        }
    }

    /// <summary>Takes in all children that have ended. True: a helper was among them.</summary>
    public bool Reap(int helper)
    {
        lock (_gate)
        {
            var found = false;
            while (NativeProcesses.NextEnded(wait: false, out _) is { } end)
            {
                found |= end.Pid == helper;
                Reap(end);
            }
            Settle();
            return found;
        }
    }

    /// <summary>A process that the keeper has started for itself.</summary>
    public void Helps(int pid)
    {
        lock (_gate) _helpers.Add(pid);
    }

    private void Follow(Kept kept, long since)
    {
        _bySession[kept.Pid] = kept;
        if (_early.Remove(kept.Pid, out var end) && end.Starts >= since)
        {
            LeaderGone(kept, end.Code);
            Settle();
        }
        else
        {
            _byPid[kept.Pid] = kept;
            Consider(kept);
        }
        if (_starting == 0) _early.Clear();
    }

    private void Reap(ChildEnd end)
    {
        // Before it is reaped: until then its number, and that of its group, is nobody else's.
        if (_byPid.Remove(end.Pid, out var kept)) LeaderGone(kept, end.Code);
        else if (!_helpers.Remove(end.Pid)) OtherGone(end);
        if (kept is not null && kept.StopSignal.WasHandled(end)) kept.OthersEndedInOrder ??= true;
        NativeProcesses.Reap(end.Pid);
    }

    private void OtherGone(ChildEnd end)
    {
        if (_starting > 0) _early[end.Pid] = (end.Code, _starts);
        if (!_leaderless.Exists(kept => kept.IsAsked) || ProcStat.Read(end.Pid) is not { } stat) return;
        if (OwnerOf(stat) is not { IsAsked: true } owner || owner.StopSignal.IsReader(end.Pid)) return;
        if (end.Code <= 128 || owner.StopSignal.WasHandled(end)) owner.OthersEndedInOrder ??= true;
        else if (!owner.StopSignal.IsBystander(end.Pid)) owner.OthersEndedInOrder = false;
    }

    private void LeaderGone(Kept kept, int code)
    {
        (kept.Code, kept.IsLeaderGone) = (code, true);
        _leaderless.Add(kept);
        if (kept.IsAsked) return;       // the others have their grace
        kept.IsKilled = true;
        Native.Kill(-kept.Pid, Native.SigKill);
    }

    /// <summary>
    /// Ends attempts of which nobody lives. Everybody left behind by a command is a child of this process now; so where there are none, nothing of any
    /// ended command lives, whatever it did to its session and its environment.
    /// </summary>
    private void Settle()
    {
        if (_leaderless.Count == 0) return;
        Family.Orphans(_orphans);
        _orphans.RemoveAll(pid => _helpers.Contains(pid) || _byPid.ContainsKey(pid));
        var left = new HashSet<Kept>(ReferenceEqualityComparer.Instance);
        foreach (var pid in _orphans)
        {
            if (ProcStat.Read(pid) is not { } stat || OwnerOf(stat) is not { IsLeaderGone: true } owner) continue;
            left.Add(owner);
            if (owner.IsKilled) Native.Kill(stat.Group > 1 ? -stat.Group : pid, Native.SigKill);
            else owner.StopSignal.Send(pid, stat.Group, stat.Session);
        }
        for (var i = _leaderless.Count - 1; i >= 0; i--)
        {
            if (left.Contains(_leaderless[i])) continue;
            var over = _leaderless[i];
            _leaderless.RemoveAt(i);
            End(over);
        }
    }

    /// <summary>
    /// By session, else by mark. Who has shed both is of the only attempt that it can be of, once there is only one. What the engine of a container
    /// runs beside it is left to the engine.
    /// </summary>
    private Kept? OwnerOf(ProcStat stat)
    {
        if (_bySession.TryGetValue(stat.Session, out var owner)) return owner;
        if (ProcFile.Variable(stat.Pid, ProcessIdentity.Marker) is { } mark)
            return _byId.TryGetValue(mark, out owner) && owner is { IsOver: false, Client: null } ? owner : null;
        if (_hadContainers) return null;
        Kept? only = null;
        foreach (var kept in _bySession.Values)
        {
            if (kept.StartTicks > stat.StartTicks) continue;
            if (only is not null) return null;
            only = kept;
        }
        return only;
    }

    private void End(Kept kept)
    {
        kept.IsOver = true;
        _bySession.Remove(kept.Pid);
        LogPump.Shared.Finish(kept.Pipe);
        if (kept.Descriptor >= 0) SessionRecord.Finish(kept.Descriptor, kept.EndAt, kept.End);
        Tell(kept.Ended());
        LeaveWhenIdle();
    }

    private void LeaveWhenIdle()
    {
        if (_hasServed && audience.IsEmpty && _starting == 0 && _bySession.Count == 0) Idle();
    }

    private void Tell(Frame frame)
    {
        audience.Tell(frame);
        if (!audience.Flush() && _wakeAt - Native.BootTime() > s_flushEvery) Monitor.PulseAll(_gate);
    }

    private static void Complain(string log, string why)
    {
        try
        {
            File.AppendAllText(log, $"{ExplainedBy}{why}\n");
        }
        catch (Exception full) when (full is IOException or UnauthorizedAccessException)
        {
            // The exit code alone has to do.
        }
    }

    private static List<string> Unmarked(IReadOnlyList<string> environment) =>
        [.. environment.Where(v => !v.StartsWith(ProcessIdentity.Marker + "=", StringComparison.Ordinal))];
}
