using Lepton.Agent.Checkpoints;
using Lepton.Agent.Containers;
using Lepton.Agent.Devices;
using Lepton.Agent.Gangs;
using Lepton.Agent.Keeping;
using Lepton.Agent.Logs;
using Lepton.Agent.Metrics;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>
/// One attempt from its assignment to its end: prepare, start, follow, wait, sweep, keep what is worth keeping, report. The end is reported
/// only when nothing of the attempt lives: its resources may then be used again.
/// </summary>
internal sealed partial class AttemptRun(
    Assignment assignment, AttemptFolder folder, AttemptTools tools, IAttemptReports reports) : IDisposable
{
    /// <summary>For sending outputs, where others wait for the room or a person wants the end now.</summary>
    private static readonly TimeSpan s_keepInHurry = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly CancellationTokenSource _hurried = new();
    private readonly RunMetrics _metrics = new(folder, tools.Clock);
    private readonly LogShipper? _series = tools.LeftSeries?.ShipperOf(assignment.Attempt, folder.Series);
    private readonly LogShipper _log =
        new(assignment.Attempt, folder.Log, tools.Data, tools.LeftLogs.Budget, tools.LogLimits);
    private readonly AttemptCheckpoints _checkpoints = new(tools, assignment, folder);
    private long? _oomKillsBefore;
    private StopAsked? _stop;
    private bool _isKeeping;
    private Stopper? _stopper;
    private IHeldDevices? _devices;
    private AttemptUsage? _used;
    private ContainerState? _inContainer;
    private volatile bool _tookTheDisk;

    public AttemptId Attempt => assignment.Attempt;

    private AttemptContainer? Container => assignment.Run.Template.Image is null ? null : AttemptContainer.Of(folder);

    /// <summary>Its end was reported: nothing of it lives.</summary>
    public bool IsOver { get; private set; }

    /// <summary>Prepares and starts the command, and sees it to its end.</summary>
    public Task Begin() => ToTheEnd(async () =>
    {
        var launch = await Prepared();
        if (launch is null) return Stopped(null, null);
        if (assignment.Run.RestoreFrom is not null) _checkpoints.BeginRestored();
        if (await DeviceRefusal() is { } refusal) return EndWith(AttemptEndCause.NotStarted, null, refusal);
        if (_stopped.IsCancellationRequested) return Stopped(null, null);
        var process = await tools.Keepers.Start(launch);
        _oomKillsBefore = OomKills.Recent();
        var startedAt = tools.Clock.GetUtcNow();
        reports.Started(Attempt, startedAt);
        return await Supervised(process, startedAt);
    });

    /// <summary>Takes over a process that an earlier agent started; it may have ended meanwhile.</summary>
    public Task Adopt(IAttemptProcess process) => ToTheEnd(async () =>
    {
        await Resume();
        return await Supervised(process, StartOf(process.Identity));
    });

    /// <summary>Asks the attempt to end with this cause; null grace = at once. Safe to repeat; the first cause stands.</summary>
    public void Stop(AttemptEndCause cause, TimeSpan? grace) => Stop(cause, grace, null);

    /// <summary>Ends it at once and removes what it has written: the room is needed.</summary>
    public void EndForDisk(string why)
    {
        _tookTheDisk = true;
        Stop(AttemptEndCause.Internal, null, why);
        if (!_isKeeping) return;
        _hurried.Cancel();      // copies in the region would take the same room again
        folder.GiveBack();
    }

    /// <param name="why">In words, when more is known than the cause.</param>
    private void Stop(AttemptEndCause cause, TimeSpan? grace, string? why)
    {
        lock (_gate)
        {
            _stop ??= new StopAsked(cause, why);
            _stopper?.Stop(grace);
            if (_stopper is null) _stop.Grace = grace;
            var isAtOnce = cause == AttemptEndCause.Cancelled && grace is null;
            if (_isKeeping || isAtOnce) _hurried.CancelAfter(s_keepInHurry);
        }
        _stopped.Cancel();
    }

    public void Dispose()
    {
        _stopped.Dispose();
        _hurried.Dispose();
    }

    /// <summary>When the process of an identity began, on the agent's clock.</summary>
    private DateTimeOffset StartOf(ProcessIdentity identity) =>
        tools.Clock.At(TimeSpan.FromSeconds((double)identity.StartTicks / ProcStat.TicksPerSecond));

    private async Task ToTheEnd(Func<Task<AttemptEnd>> run)
    {
        AttemptEnd end;
        try
        {
            end = await run();
        }
        catch (Exception failure)
        {
            var isDamaged = failure is PreparationException { CheckpointIsDamaged: true };
            if (failure is not PreparationException) AttemptEvents.Failed(tools.Log, Attempt, failure);
            var cause = failure switch
            {
                KeeperLostException => AttemptEndCause.NodeLost,
                PreparationException { MayWorkLater: true } => AttemptEndCause.NotStarted,
                _ => AttemptEndCause.Internal,
            };
            end = AttemptEnd.Bare(cause, DiskTrouble.Explained(failure, tools.StateFolder), tools.Clock.GetUtcNow());
            end = end with { CheckpointIsDamaged = isDamaged };
            // All members of an elastic gang read the set of the first, and only that one knows the set before.
            var follows = assignment.Run.Template.IsElasticGang && GangVariables.Of(assignment) is { IsFirst: false };
            if (isDamaged && follows && await IsStoppedWithItsGang()) end = Stopped(null, null);
            await Gone(null, isSeen: false, end.EndedAt);
        }
        end = end with { Usage = _used };
        try
        {
            folder.SaveEnd(end);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            AttemptEvents.EndNotWritten(tools.Log, Attempt, failure);
        }
        if (end.LogBytes > 0) _log.Remove();        // what is there when the attempt is forgotten still has to be brought
        IsOver = true;
        reports.Ended(Attempt, end);
    }

    /// <summary>Null when it was stopped meanwhile.</summary>
    private async Task<Launch?> Prepared()
    {
        try
        {
            folder.Create(assignment, tools.Spares);
            return await new Preparation(tools).Prepare(assignment, folder, _stopped.Token);
        }
        catch (Exception) when (_stopped.IsCancellationRequested)
        {
            return null;        // whatever went wrong, it was not wanted any more
        }
    }

    /// <summary>In words who is still on the devices granted here; null when nobody is, or when it was stopped meanwhile.</summary>
    private async Task<string?> DeviceRefusal()
    {
        try
        {
            return await tools.Devices.Refusal(assignment, _stopped.Token);
        }
        catch (OperationCanceledException) when (_stopped.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Nothing of the attempt lives, and no device lists it any more: only then is what it held free.</summary>
    /// <param name="leader">Of its session; null: it has none that is known.</param>
    /// <param name="isSeen">Its keeper has seen everybody end: only what ran elsewhere is left to look for.</param>
    /// <param name="endedAt">When the command ended.</param>
    private async Task Gone(ProcessIdentity? leader, bool isSeen, DateTimeOffset endedAt)
    {
        var group = tools.Cgroups?.Of(Attempt);
        group?.Kill();
        if (Container is { } container) await container.Removed(tools.Log);       // before the sweep: the engine's own helpers carry the mark too
        if (!isSeen) await tools.Sweeper.Gone(Attempt, leader);
        if (_devices is { } devices) _used = await devices.Release(endedAt);
    }

    private async Task<AttemptEnd> Supervised(IAttemptProcess process, DateTimeOffset startedAt)
    {
        _devices = tools.Devices.Hold(assignment, folder, process.Identity, startedAt, why => Stop(AttemptEndCause.OutOfMemory, OverrunGrace(), why));
        lock (_gate)
        {
            _stopper = new Stopper(process, Container is { } inContainer ? inContainer.AskedToStop : null);
            if (_stop is not null) _stopper.Stop(_stop.Grace);
        }
        await Follow(process);
        var endedAt = tools.Clock.GetUtcNow();
        if (Container is { } container) _inContainer = await container.Inspect();
        await Gone(process.Identity, isSeen: process.End is not null && Container is null, endedAt);
        var hasNoResults = folder.HasNoResults();
        if (!hasNoResults) ReadMetrics(isLast: true);
        if (_metrics.Remark() is { } remark) folder.AddToLog([remark]);
        if (_tookTheDisk) folder.GiveBack();
        var end = await Ended(process, startedAt, endedAt, hasNoResults);
        tools.Cgroups?.Of(Attempt).Remove();
        return end;
    }

    /// <summary>
    /// A client of an MPS server that is killed while the device works for it may leave the server and its other clients hanging: it is asked first.
    /// Null: killed at once.
    /// </summary>
    private TimeSpan? OverrunGrace()
    {
        try
        {
            var grace = assignment.Run.Template.Grace;
            if (tools.Devices.ForContainer(assignment).MpsPipes is null) return null;
            return grace < tools.MpsGrace ? grace : tools.MpsGrace;
        }
        catch (PreparationException)
        {
            return null;        // adopted, and the device is not one of this agent's any more
        }
    }

    private async Task<AttemptEnd> Ended(IAttemptProcess process, DateTimeOffset startedAt, DateTimeOffset endedAt, bool hasNoResults)
    {
        var recorded = process.End ?? folder.ReadProcessEnd();
        var (code, leaseRanOut) = recorded;
        // Where the guard has come before the keeper, only the folder tells why it was killed.
        leaseRanOut |= ExitText.SignalOf(code) == Native.SigKill && folder.ReadProcessEnd().LeaseRanOut;
        var exit = _inContainer is { HasEnded: true, ExitCode: var own } && code is not null ? own : code;
        var stop = _stop;
        var end = stop is not null ? Stopped(exit, startedAt)
            : leaseRanOut ? EndWith(AttemptEndCause.LeaseExpired, exit, "the lease of the machine ran out and its shim ended the task")
            : exit is null ? Vanished(process)
            : exit == 0 ? EndWith(AttemptEndCause.Completed, exit, "")
            : _inContainer is { OomKilled: true } ? EndWith(AttemptEndCause.OutOfMemory, exit, $"killed by the kernel in its container: more than {assignment.Run.Template.Demand.Capacity.MemoryBytes / 1048576.0:0.#} MiB of memory were used. Maybe ask for more memory.")
            : EngineFailed(exit.Value) ? EndWith(AttemptEndCause.Internal, exit, $"the container engine could not run it: {ExitText.OfEngine(exit.Value, folder.Log)}")
            : _inContainer is { IsRunning: true } ? EndWith(AttemptEndCause.NodeLost, exit, $"the container engine's client ended ({ExitText.Of(exit.Value, "run", folder.Log)}) while the container ran, and it was removed: not the program's doing. Maybe the engine was restarted.")
            : RanOutOfGroup() ? EndWith(AttemptEndCause.OutOfMemory, exit, $"killed by the kernel: more than {assignment.Run.Template.Demand.Capacity.MemoryBytes / 1048576.0:0.#} MiB of memory were used. Maybe ask for more memory.")
            : RanOutOfMemory(exit) ? EndWith(AttemptEndCause.OutOfMemory, exit, "killed while the kernel was killing for lack of memory. Maybe ask for more memory.")
            : EndWith(AttemptEndCause.ExitNonZero, exit, ExitText.Of(exit.Value, assignment.Run.Template.Command[0], folder.Log));
        if (end.Cause == AttemptEndCause.ExitNonZero && await IsStoppedWithItsGang()) end = Stopped(exit, startedAt);
        end = end with { StartedAt = startedAt, EndedAt = endedAt, Metrics = _metrics.Values };
        if (end.Cause == AttemptEndCause.ExitNonZero && DiskTrouble.OfFullDisk(folder.Path) is { } full)
            end = end with { Message = Joined(end.Message, full) };
        var outputs = new Outputs(tools, assignment, folder);
        if (!_tookTheDisk) outputs.Look(isEmpty: hasNoResults);
        var lastWords = tools.LastWords.Arrive(_log, tools.KeepingIsOver.Token);
        if (_tookTheDisk)
        {
            // What it wrote is gone, and a copy in the region would take the same room again.
            return end with { LogBytes = await lastWords };
        }

        var isOrderly = ExitText.SignalOf(exit) is null && (exit == 0 || (exit is not null && stop is not null));
        // A shell dies at once, and the program below it saves.
        isOrderly |= ExitText.SignalOf(exit) == Native.SigTerm && recorded.OthersEndedInOrder && Container is null;
        if (GoesOn(end.Cause)) end = await WithCheckpoint(end, isOrderly);       // first: the next one begins with it
        end = await WithOutputs(end, outputs);
        if (exit == 0 && stop is null && GoesOn(end.Cause))
        {
            // Stopped while outputs were kept.
            if (_stop is { } late) end = end with { Cause = late.Cause };
            if (_stop is { Why: { } why }) end = end with { Message = Joined(end.Message, why) };
            if (GoesOn(end.Cause)) end = await WithCheckpoint(end, isOrderly);
        }

        return end with { LogBytes = await lastWords };
    }

    /// <summary>It failed by itself: was that because another member of its gang was gone?</summary>
    private async Task<bool> IsStoppedWithItsGang()
    {
        if (GangNews.Within(assignment, tools) is not { Ticks: > 0 } time) return false;
        var news = Task.Delay(time, tools.Clock, _stopped.Token).ContinueWith(static _ => { }, TaskScheduler.Default);
        // Whoever follows the log sees at once why it failed.
        await Task.WhenAll(news, ShipLog(_log, _stopped.Token));
        return _stop is not null;
    }

    /// <summary>May another attempt go on where this one ended?</summary>
    private static bool GoesOn(AttemptEndCause cause) =>
        cause is not (AttemptEndCause.Completed or AttemptEndCause.Cancelled or AttemptEndCause.Superseded);

    /// <summary>Outputs are kept for as long as the region takes them, unless somebody waits for the end.</summary>
    private async Task<AttemptEnd> WithOutputs(AttemptEnd end, Outputs outputs)
    {
        using var keeping = CancellationTokenSource.CreateLinkedTokenSource(tools.KeepingIsOver.Token, _hurried.Token);
        if (end.Cause is AttemptEndCause.Preempted or AttemptEndCause.Migrated or AttemptEndCause.Superseded
            or AttemptEndCause.Resized or AttemptEndCause.LeaseExpired or AttemptEndCause.DeviceFault) keeping.CancelAfter(s_keepInHurry);
        lock (_gate) _isKeeping = true;
        var kept = await outputs.Keep(end, keeping.Token);

        // An attempt that was interrupted is followed by one that writes them again.
        var isFinished = end.Cause is AttemptEndCause.Completed or AttemptEndCause.ExitNonZero
            or AttemptEndCause.TimedOut or AttemptEndCause.OutOfMemory;
        var where = isFinished && !_tookTheDisk ? outputs.SetAside() : null;
        return where is null ? kept : kept with { Message = Joined(kept.Message, where) };
    }

    private async Task<AttemptEnd> WithCheckpoint(AttemptEnd end, bool isOrderly)
    {
        var (reference, note) = await _checkpoints.KeepLast(isOrderly, end.EndedAt, tools.KeepingIsOver.Token);
        return end with { CheckpointRef = reference, Message = note is null ? end.Message : Joined(end.Message, note) };
    }

    /// <summary>The engine's client came back with its own code, not with one of the command: there is no container, or one that never ran and not for lack of the program.</summary>
    private bool EngineFailed(int exit) =>
        assignment.Run.Template.Image is not null && (_inContainer is null ? exit == 125 : _inContainer.NeverRan && (exit is not (126 or 127) || ExitText.LacksDevice(folder.Log)));

    /// <summary>The kernel killed in the attempt's own control group.</summary>
    private bool RanOutOfGroup() => tools.Cgroups?.Of(Attempt) is { RanOutOfMemory: true };

    /// <summary>Killed by SIGKILL, not by us, and the kernel killed somebody for lack of memory since the start: as good as it gets without a control group.</summary>
    private bool RanOutOfMemory(int? exit) =>
        ExitText.SignalOf(exit) == Native.SigKill && _oomKillsBefore is { } before && OomKills.Count() > before;

    private AttemptEnd Vanished(IAttemptProcess process) => process.Identity.BootId != ProcessIdentity.ThisBoot
        ? EndWith(AttemptEndCause.NodeLost, null, "the machine was restarted")
        : process is KeptProcess { HasLostKeeper: true }
        ? EndWith(AttemptEndCause.NodeLost, null, "the process that keeps the tasks of the machine ended or hung, and the task was asked to end: not the program's doing")
        : EndWith(AttemptEndCause.NodeLost, null, "the processes of the task vanished without an exit code: not the program's doing. Maybe the machine was out of memory, or somebody killed them.");

    private AttemptEnd Stopped(int? exit, DateTimeOffset? startedAt) => EndWith(
        _stop?.Cause ?? AttemptEndCause.Internal,
        exit,
        _stop?.Why ?? (startedAt is null ? "stopped before it was started" : ExitText.OfStopped(_stop?.Cause, exit, assignment.Run.Template.TimeLimit)));

    private AttemptEnd EndWith(AttemptEndCause cause, int? exit, string message) =>
        AttemptEnd.Bare(cause, message, tools.Clock.GetUtcNow()) with { ExitCode = exit, Signal = ExitText.SignalOf(exit) };

    private static string Joined(string message, string note) => message.Length == 0 ? note : $"{message}; {note}";

    private sealed class StopAsked(AttemptEndCause cause, string? why)
    {
        public AttemptEndCause Cause => cause;

        public string? Why => why;

        public TimeSpan? Grace { get; set; }
    }
}
