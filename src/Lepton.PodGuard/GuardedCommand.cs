using Lepton.Agent;
using Lepton.Agent.Bars;
using Lepton.Agent.Keeping;
using Lepton.Agent.Pods.Wire;
using Lepton.Agent.Processes;

namespace Lepton.PodGuard;

/// <summary>The command of a pod from its start to its end, under the node's lease.</summary>
internal sealed class GuardedCommand(string control, Lease lease)
{
    /// <summary>For <c>kill</c>, this is every process of the container but the guard.</summary>
    private const int Everybody = -1;

    private const int Killed = 128 + Native.SigKill;

    /// <summary>The guard acts so long before the deadline, because a CPU limit may hold it back for 100 ms.</summary>
    private static readonly TimeSpan s_ahead = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan s_longestWait = TimeSpan.FromMilliseconds(500);

    /// <summary>What a command leaves behind unasked gets this long to end.</summary>
    private static readonly TimeSpan s_leftoverGrace = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();
    private readonly PauseMark _mark = new(control);
    private readonly Dictionary<int, Action<int>> _sessions = [];
    private StopSignal _signal = new();
    private StartOrder? _order;
    private LogPipe? _pipe;
    private int _pid;
    private int? _code;
    private TimeSpan? _killAt, _graceAfterResume;
    private bool _isFrozen, _isKilled, _isOver, _leaseRanOut;
    private bool? _othersEndedInOrder;

    /// <summary>The answer is sent before the guard can exit, however soon the command ends.</summary>
    public void Start(StartOrder order, Action<Frame> answer)
    {
        lock (_gate)
        {
            lease.Read();
            if (_isOver || !HasLease) answer(new Frame(GuardWords.NoLease, []));
            else if (Launch(order) is { } why) answer(new Frame(GuardWords.Refused, [(GuardWords.Why, why)]));
            else answer(new Frame(GuardWords.Done, []));
        }
    }

    public void GiveUpUnlessStarted() => Change(() => _isOver |= _order is null);

    /// <summary>Starts a further command beside the task's own.</summary>
    /// <param name="ended">Gets its exit code.</param>
    public CommandStart StartSession(Func<StartOrder, CommandStart> start, Action<int> ended)
    {
        lock (_gate)
        {
            var started = new CommandStart(0, null, "the task does not run");
            if (_order is not { } order || _code is not null || _isFrozen || _isKilled) return started;
            order.User.Does(() => started = start(order));
            if (started.Pid > 0) _sessions[started.Pid] = ended;
            return started;
        }
    }

    public void EndSession(int pid) => Change(() =>
    {
        if (_sessions.ContainsKey(pid)) Native.Kill(-pid, Native.SigKill);
    });

    public void Pause() => Change(Freeze);

    public void Resume() => Change(() =>
    {
        lease.Read();
        if (!_isFrozen || _isKilled || !HasLease) return;
        _isFrozen = false;
        _mark.BeginClearing();
        Native.Kill(Everybody, Native.SigCont);
        _mark.Clear();
        if (_graceAfterResume is { } grace) Ask(grace);
    });

    /// <summary>A grace of zero kills. A paused command is asked only once it is resumed.</summary>
    public void Stop(TimeSpan grace) => Change(() => Ask(grace));

    /// <summary>The kubelet is ending the pod.</summary>
    public void Evict() => Change(() =>
    {
        _isOver |= _order is null;
        if (_order is null || _code is not null) return;
        Mark(GuardWords.EvictedFile);
        Ask(_isFrozen ? TimeSpan.Zero : _order.Grace);
    });

    /// <summary>Keeps lease and grace until nothing of the command lives. Returns its exit code.</summary>
    public int KeepTime()
    {
        lock (_gate)
        {
            while (!_isOver) Monitor.Wait(_gate, _order is null ? Timeout.InfiniteTimeSpan : Tick(_order));
            if (_order is null) return 0;
            LogPump.Shared.Finish(_pipe);
            var end = new GuardEnd(_code ?? Killed, _leaseRanOut, _othersEndedInOrder == true, MemoryGroup.HasKilled());
            end.Write(control);
            return end.Code;
        }
    }

    private bool HasLease => lease.Until - s_ahead > Native.BootTime();

    /// <summary>Returns why the command cannot be started, or null.</summary>
    private string? Launch(StartOrder order)
    {
        if (!Directory.Exists(order.Folder)) return $"The working folder '{order.Folder}' is not in the image.";
        GuardEnd.SetAside(control);
        var mask = order.Secrets.Count == 0 ? null : new SecretMask(order.Secrets);
        _pipe = LogPump.Shared.Follow(LogPipe.Make(control, mask, new BarFilter(control, Native.BootTime).Take));
        if (_pipe is null || !Mark(GuardWords.StartedFile)) return "The agent's state folder takes no more files.";

        // A command opens the pipe again when it writes to /dev/stderr. The folder keeps others away.
        if (OperatingSystem.IsLinux()) File.SetUnixFileMode(_pipe.Path, (UnixFileMode)0b110_110_110);
        CommandStart start = default;
        var variables = order.Variables([]);
        _signal = new(FirstSignal.Of(variables));
        if (!order.User.Does(() => start = Command.Start(order.Command, variables, order.Folder, "", _pipe.TaskEnd)))
        {
            return "The pod may not switch to the team's user. Leave it the capabilities SETUID and SETGID.";
        }

        if (start is { Pid: 0, Code: null }) return start.Why;
        if (start.Pid == 0) Native.Append(Path.Combine(control, LogPipe.LogName), $"lepton: {start.Why}\n");
        (_order, _pid, _code) = (order, start.Pid, start.Code);
        Threads.Start(Reap);
        Monitor.PulseAll(_gate);
        return null;
    }

    /// <summary>Does what is due, and returns how long nothing is.</summary>
    private TimeSpan Tick(StartOrder order)
    {
        lease.Read();
        var (now, leaseEnd) = (Native.BootTime(), lease.Until!.Value - s_ahead);
        var end = leaseEnd + order.For;
        var askAt = order.Pauses ? end : end - order.LeaseGrace;

        // Freezing is repeated, because a timer of the command can send SIGCONT.
        if (_isFrozen || (order.Pauses && now >= leaseEnd)) Freeze();
        if (now >= askAt && !_leaseRanOut && !_isKilled)
        {
            _leaseRanOut = _code is null;
            Ask(end - now);
        }

        if (now >= _killAt || now >= end) Kill();
        TimeSpan?[] due = [now + s_longestWait, leaseEnd, askAt, end, _killAt];
        return due.Where(at => at > now).Min()!.Value - now + TimeSpan.FromMilliseconds(1);
    }

    private void Freeze()
    {
        if (_isKilled) return;
        Native.Kill(Everybody, Native.SigStop);
        if (!_isFrozen) _mark.Set();
        _isFrozen = true;
    }

    private void Ask(TimeSpan grace)
    {
        if (grace <= TimeSpan.Zero)
        {
            Kill();
        }
        else if (_isFrozen)
        {
            if (!(_graceAfterResume < grace)) _graceAfterResume = grace;
        }
        else
        {
            if (!(_killAt < Native.BootTime() + grace)) _killAt = Native.BootTime() + grace;
            if (_code is null) _order?.User.Does(() => _signal.Send(_pid, group: _pid, session: _pid));
        }
    }

    private void Kill()
    {
        _isKilled = true;
        Native.Kill(Everybody, Native.SigKill);
    }

    /// <summary>Every orphan becomes the guard's child, so nothing lives once it has no child.</summary>
    private void Reap()
    {
        while (NativeProcesses.NextEnded(wait: true, out _) is not null) Change(ReapOne);
        Change(() => _isOver = true);
    }

    /// <summary>The child is looked for again under the lock, because a start that fails reaps its own.</summary>
    private void ReapOne()
    {
        if (NativeProcesses.NextEnded(wait: false, out _) is not { } end) return;
        var isHandled = _signal.WasHandled(end);
        if (isHandled) _othersEndedInOrder ??= true;
        if (_sessions.Remove(end.Pid, out var ended))
        {
            Native.Kill(-end.Pid, Native.SigKill);
            ended(end.Code);
        }
        else if (end.Pid == _pid && _code is null)
        {
            _code = end.Code;
            _killAt ??= Native.BootTime() + s_leftoverGrace;
            foreach (var session in _sessions.Keys) Native.Kill(-session, Native.SigKill);
        }
        else if (_code is not null && !isHandled && (end.Code <= 128 || !_signal.IsBystander(end.Pid)))
        {
            _othersEndedInOrder = _othersEndedInOrder != false && end.Code <= 128;
        }

        NativeProcesses.Reap(end.Pid);
        if (_code is not null && !_isKilled && !_isFrozen) _order!.User.Does(AskOrphans);
    }

    private void AskOrphans()
    {
        foreach (var process in ProcFile.Pids().Select(pid => ProcStat.Read(pid)).OfType<ProcStat>())
        {
            if (process is { Parent: 1, IsLiving: true }) _signal.Send(process.Pid, process.Group, process.Session);
        }
    }

    private bool Mark(string name)
    {
        var file = NativeProcesses.Create(Path.Combine(control, name), []);
        if (file >= 0) Native.Close(file);
        return file >= 0;
    }

    private void Change(Action change)
    {
        lock (_gate)
        {
            change();
            Monitor.PulseAll(_gate);
        }
    }
}
