using Lepton.Agent.Attempts;
using Lepton.Agent.Checkpoints;
using Lepton.Agent.Environments;
using Lepton.Agent.Gangs;
using Lepton.Agent.Health;
using Lepton.Agent.Processes;
using Lepton.Agent.Runners;
using Lepton.Agent.Sessions;
using Lepton.Agent.Stalls;
using Lepton.Agent.Transfers;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Tasks;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Lifecycle;

/// <summary>
/// One attempt from its assignment to its end: prepare, start, follow, sweep, upload, report. The end is reported only
/// when nothing of the attempt lives, so its resources may then be used again.
/// </summary>
/// <remarks>
/// Features take part as hooks. Checkpoints and outputs are called by name, because each depends on how the other went.
/// </remarks>
/// <param name="gangNews">Returns how long a failure of this member may be due to another one.</param>
/// <param name="leaving">Is cancelled when the agent leaves and has no more time for uploads.</param>
internal sealed class AttemptRun(
    Assignment assignment,
    AttemptFolder folder,
    IRunner runner,
    AttemptHooks hooks,
    Preparation preparation,
    AttemptMonitor monitor,
    AttemptLog log,
    GrantedDevices devices,
    AttemptCheckpoints checkpoints,
    Outputs outputs,
    RegionCopies copies,
    WorkingFiles workingFiles,
    AttemptHealth health,
    AttemptPauses pauses,
    AttemptSessions sessions,
    StallDump stallDump,
    SpareFolders spares,
    Func<TimeSpan> gangNews,
    TimeProvider clock,
    ILogger logger,
    IAttemptReports reports,
    CancellationToken leaving) : IDisposable
{
    /// <summary>For sending outputs, where others wait for the capacity or a person wants the end now.</summary>
    private static readonly TimeSpan s_keepInHurry = TimeSpan.FromSeconds(30);

    /// <summary>For working files at such an end. The node hashes and uploads the rest afterwards.</summary>
    private static readonly TimeSpan s_holdInHurry = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan s_releaseAfter = TimeSpan.FromMilliseconds(500);

    /// <summary>Workers often fail just before the member exits that ends their gang. They wait so long.</summary>
    private static readonly TimeSpan s_lastExit = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly CancellationTokenSource _hurried = new();
    private StopAsked? _stop;
    private bool _isKeeping;
    private IExecution? _execution;
    private Task? _dump;
    private Task _signals = Task.CompletedTask;
    private volatile bool _tookTheDisk;
    private volatile bool _isHandedOver;

    public AttemptId Attempt => assignment.Attempt;

    public string Home => folder.Home;

    public AttemptPauses Pauses => pauses;

    public AttemptSessions Sessions => sessions;

    /// <summary>Its end was reported: nothing of it lives.</summary>
    public bool IsOver { get; private set; }

    /// <summary>Its folder holds its assignment.</summary>
    public bool IsRecorded { get; private set; }

    /// <summary>Whether <c>gang.endsWith</c> names this member; null if the spec lacks that field.</summary>
    private bool? EndsGang => assignment.Run is { Gang: { } gang, Template: { Gang.EndsWith: not null } task }
        ? task.DecidesEnd(Attempt.Task.Index - gang.First)
        : null;

    /// <summary>Prepares and starts the command, and sees it to its end.</summary>
    public Task Begin() => ToTheEnd(async () =>
    {
        if (assignment.Run is { IsSetupOnly: true, Template.Setup: null }) return await Fetched();
        StartExecution start;
        try
        {
            Record();
            if (await hooks.Admit(_stopped.Token) is { } needless) return needless;
            if (TaskPaths.AreNeeded(assignment.Run.Template)) folder.TakeTaskPath();
            start = await Prepare(_stopped.Token);
        }
        catch (Exception) when (_stopped.IsCancellationRequested)
        {
            return await Unstarted(Stopped(null, null));        // whatever went wrong, it was not wanted any more
        }

        if (await Refusal() is { } refusal) return await Unstarted(refusal);
        var execution = await start();
        pauses.Follow(execution);
        sessions.Follow(execution);
        var startedAt = clock.GetUtcNow();
        reports.Started(Attempt, startedAt);
        return await Supervised(execution, startedAt);
    });

    /// <summary>Does all that comes before the start of the command. The attempt's folder must exist.</summary>
    public async Task<StartExecution> Prepare(CancellationToken cancel)
    {
        var workload = await preparation.Prepare(cancel);
        sessions.Prepared(workload);
        return await runner.Prepare(workload, cancel);
    }

    /// <summary>Takes over an execution that an earlier agent started; it may have ended meanwhile.</summary>
    public Task Adopt(IExecution execution) => ToTheEnd(async () =>
    {
        (IsRecorded, monitor.HasUntimedMetrics) = (true, true);
        hooks.Adopt();
        await log.Resume();
        return await Supervised(execution, execution.StartedAt, RecordedExit(execution));
    });

    /// <summary>Asks the attempt to end. The call is safe to repeat, and the first cause stands.</summary>
    /// <param name="grace">Null kills at once.</param>
    /// <param name="why">In words, when more is known than the cause.</param>
    public void Stop(AttemptEndCause cause, TimeSpan? grace, string? why = null)
    {
        lock (_gate)
        {
            if (_stop is null && _execution is { } running)
            {
                _signals = checkpoints.WatchStop(cause, running.Exited, reports);
            }

            _stop ??= new StopAsked(cause, why);
            if (_execution is { } execution && grace is not null && hooks.Stopping(cause) is { } delay)
            {
                BackgroundTask.Observe(StopAfter(Task.WhenAll(delay, _signals), execution, grace));
            }
            else
            {
                StopExecution(grace);
            }

            if (_execution is null) _stop.Grace = grace;
            var isAtOnce = cause == AttemptEndCause.Cancelled && grace is null;

            // The results of the member that ends its gang count, even if another one has failed meanwhile.
            var mayFinish = why == AskMemberEnd.Why && EndsGang == true;
            if ((_isKeeping && !mayFinish) || isAtOnce) _hurried.CancelAfter(s_keepInHurry);
            if (!mayFinish && cause != AttemptEndCause.StoppedEarly) copies.Insists = false;
        }
        _stopped.Cancel();
    }

    /// <summary>
    /// The attempt is the next agent's. This one now closes its connections, and what fails by that is no end.
    /// </summary>
    public void HandOver() => _isHandedOver = true;

    /// <summary>Ends it at once, because it fills the disk. What it has written stays on the node.</summary>
    public void EndForDisk(string why)
    {
        // What a program has finished is a result. It stays, and is not copied to the same disk now.
        if (_execution is { Exited.IsCompleted: true })
        {
            _hurried.Cancel();
            return;
        }

        _tookTheDisk = true;
        Stop(AttemptEndCause.Internal, null, why);
    }

    public void Dispose()
    {
        _stopped.Dispose();
        _hurried.Dispose();
        hooks.Dispose();
    }

    private static async Task StopAfter(Task delay, IExecution execution, TimeSpan? grace)
    {
        await delay.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        execution.Stop(grace);
    }

    /// <summary>A stalled command gets a dump in place of its grace period. The caller holds the lock.</summary>
    private void StopExecution(TimeSpan? grace)
    {
        if (_execution is not { } execution) return;

        // Signals follow the scan of the checkpoint folder, in the order of their stops.
        var before = _signals;
        if (_stop?.Cause != AttemptEndCause.Stalled || grace is null)
        {
            BackgroundTask.Observe(_signals = StopAfter(before, execution, grace));
        }
        else
        {
            _dump ??= before.ContinueWith(_ => stallDump.RunAndKill(execution), TaskScheduler.Default).Unwrap();
        }
    }

    private async Task ToTheEnd(Func<Task<AttemptEnd>> run)
    {
        AttemptEnd end;
        try
        {
            end = await run();
        }
        catch (Exception) when (_isHandedOver)
        {
            return;
        }
        catch (Exception failure)
        {
            end = await Failed(failure);
        }

        if (_isHandedOver) return;
        end = end with { RemoteBytes = preparation.RemoteBytes };
        end = WithPeak(
            end with { Usage = devices.Used, Message = folder.Masked(end.Message), Rungs = monitor.Metrics.Rungs });

        // Snapshots may hold deleted files, whose space the end needs on a full disk.
        checkpoints.Close();
        try
        {
            folder.SaveEnd(end);
            checkpoints.KeepOnNode();
            folder.ReleaseTaskPath();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            AttemptEvents.EndNotWritten(logger, Attempt, failure);
        }

        log.RemoveIfArrived();
        hooks.Release();
        IsOver = true;
        reports.Ended(Attempt, end);
    }

    private async Task<AttemptEnd> Failed(Exception failure)
    {
        var isDamaged = failure is PreparationException { CheckpointIsDamaged: true };
        if (failure is not PreparationException) AttemptEvents.Failed(logger, Attempt, failure);
        var end = await health.OfException(failure, hasStarted: _execution is not null);
        end = end with { CheckpointIsDamaged = isDamaged && !end.IsNodeFault };
        var follows = failure is PreparationException { WaitsForGang: true };
        if (follows && await IsStoppedWithin(gangNews())) end = Stopped(null, null);
        await runner.Remove(Attempt, folder);
        await devices.Release(end.EndedAt);
        if (_execution is null || _isHandedOver) return end;

        // What the program has written is no less its only copy because the agent has failed.
        try
        {
            folder.Unsent = [.. LeftList.OfOutputs(folder).Entries.Select(entry => entry.Name)];
            return await WithWorkingFiles(end);
        }
        catch (Exception again)
        {
            AttemptEvents.Failed(logger, Attempt, again);
            return end;
        }
    }

    private void Record()
    {
        folder.Create(assignment, spares);
        IsRecorded = true;
    }

    /// <summary>The end of an attempt that is prepared and must not start; null: it may.</summary>
    private async Task<AttemptEnd?> Refusal() => await devices.Refusal(_stopped.Token) is { } why
        ? EndWith(AttemptEndCause.NotStarted, null, why)
        : await hooks.BeforeStart(_stopped.Token) ?? (_stopped.IsCancellationRequested ? Stopped(null, null) : null);

    /// <summary>The runner may have prepared something, such as a pod that waits for its command.</summary>
    private async Task<AttemptEnd> Unstarted(AttemptEnd end)
    {
        await runner.Remove(Attempt, folder);
        return end;
    }

    /// <summary>A set-up attempt that only fetches inputs needs no process.</summary>
    private async Task<AttemptEnd> Fetched()
    {
        try
        {
            Record();
            var hasPulled = await preparation.FetchOnly(_stopped.Token);
            folder.AddToLog([LogMarks.InputsFetched]);
            var what = hasPulled ? "The image and the inputs were fetched." : "The inputs were fetched.";
            var end = EndWith(SetupEnd.CauseOf(assignment.Run), null, what);
            return end with { LogBytes = await log.Complete(leaving) };
        }
        catch (Exception) when (_stopped.IsCancellationRequested)
        {
            return Stopped(null, null);
        }
    }

    /// <summary>When a command exited that no agent was watching; null: it still runs, or nothing tells.</summary>
    private DateTimeOffset? RecordedExit(IExecution execution)
    {
        if (!execution.Exited.IsCompleted || execution.ExitRecord is not { } file) return null;

        // A file's time follows the wall clock, which may have been set since.
        var age = TimeProvider.System.GetUtcNow() - File.GetLastWriteTimeUtc(file);
        var at = clock.GetUtcNow() - (age > TimeSpan.Zero ? age : TimeSpan.Zero);
        return at < execution.StartedAt ? execution.StartedAt : at;
    }

    /// <param name="began">When the command began; null: before the machine was last started.</param>
    private async Task<AttemptEnd> Supervised(
        IExecution execution, DateTimeOffset? began, DateTimeOffset? exited = null)
    {
        var startedAt = began ?? exited ?? clock.GetUtcNow();
        var running = new RunningAttempt(execution, new ProcessTree(execution.Session, Attempt.ToString()), Stop);
        var held = devices.Hold(running, startedAt);
        lock (_gate)
        {
            _execution = execution;
            if (_stop is not null)
            {
                _signals = checkpoints.WatchStop(_stop.Cause, execution.Exited, reports);
                StopExecution(_stop.Grace);
            }
        }

        monitor.Begin(running.Tree, startedAt);
        hooks.Started(running);
        await monitor.Follow(execution, held);
        if (_dump is not null)
        {
            await Task.WhenAll(sessions.End(), _dump).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var endedAt = exited ?? clock.GetUtcNow();
        await hooks.Exited();
        var seen = await execution.Collect();
        await devices.Release(endedAt);
        var hasNoResults = folder.HasNoResults();
        monitor.ReadLast(seen, endedAt, hasNoResults);

        var isStopped = _stop is not null;
        var end = await Judged(seen, isStopped, startedAt) with { EndedAt = endedAt };
        isStopped |= end.IsRequeue;
        using var release = ReleaseSoon(end);
        outputs.Look(hasNoResults, checkpoints.Earlier);
        if (!_tookTheDisk && MayResume(end.Cause)) checkpoints.FindSavesElsewhere();
        var logBytes = log.Complete(leaving);

        // After an end for disk space, a copy in the region would take the same space again.
        if (_tookTheDisk) outputs.SendNone();
        else end = await WithResults(end, seen, isStopped, startedAt, hasNoResults);
        copies.Insists = false;

        // Nobody resumes from a superseded attempt, but it may have saved more than the one that counts.
        var isSuperseded = end.Cause == AttemptEndCause.Superseded && !hasNoResults;
        if (outputs.SetAside(checkpoints.IsUnsent || _tookTheDisk || isSuperseded) is { } where)
        {
            end = end with { Message = Joined(end.Message, where) };
        }

        if (!hasNoResults) end = await WithWorkingFiles(end);
        return await hooks.Finish(end with { LogBytes = await logBytes });
    }

    /// <summary>Lets others have the devices unless the end follows at once. A failed gang restarts on them.</summary>
    private ITimer? ReleaseSoon(AttemptEnd end) =>
        assignment.Devices.IsDefaultOrEmpty || (assignment.Run.Gang is not null && end.IsFailure())
            ? null
            : TimeProvider.System.CreateTimer(
                _ => reports.Released(Attempt, new(end.EndedAt, end.Cause)),
                null,
                s_releaseAfter,
                Timeout.InfiniteTimeSpan);

    private async Task<AttemptEnd> Judged(ExecutionEnd seen, bool isStopped, DateTimeOffset startedAt)
    {
        var exit = seen.ExitCode;
        var end = isStopped ? Stopped(exit, startedAt) : EndWith(seen.Cause, exit, seen.Message);
        end = await hooks.Ended(end, new EndedExecution(seen, startedAt, _tookTheDisk), leaving);
        if (end.Cause == AttemptEndCause.ExitNonZero && EndsGang == false) await IsStoppedWithin(s_lastExit);
        if (assignment.Run.Gang is { }) end = end with { LastLines = folder.Masked(ExitText.EndOf(folder.Log)) };
        end = end with { StartedAt = startedAt, Metrics = monitor.Metrics.Values };
        if (monitor.IsMpiAlone) end = end with { Message = Joined(end.Message, MpiAlone.Note) };
        return exit == 0 ? end : end with { LogQuote = ExitText.QuoteIn(folder.Masked(end.Message), folder.Log) };
    }

    /// <summary>Uploads the checkpoint first, because the next attempt begins with it, and then the outputs.</summary>
    private async Task<AttemptEnd> WithResults(
        AttemptEnd end, ExecutionEnd seen, bool isStopped, DateTimeOffset startedAt, bool hasNoResults)
    {
        var exit = seen.ExitCode;
        var isOrderly = ExitText.SignalOf(exit) is null && (exit == 0 || (exit is not null && isStopped));
        // A shell dies at once, and the program below it saves.
        isOrderly |= seen.ChildrenEndedInOrder;
        // A program that saves to a full disk leaves a truncated checkpoint.
        isOrderly = isOrderly && (exit == 0 || !health.HadDiskFault(startedAt));
        lock (_gate)
        {
            // To cancel a workspace is how its user ends the day.
            var cause = _stop?.Cause ?? end.Cause;
            copies.Insists = cause is AttemptEndCause.Completed or AttemptEndCause.StoppedEarly
                || (cause == AttemptEndCause.Cancelled && isOrderly && assignment.Run.Template.IsWorkspace());
        }

        await checkpoints.Exited(end, isOrderly);
        var isContinued = MayResume(end.Cause) || (assignment.Run.Template.IsWorkspace()
            && end.Cause is AttemptEndCause.Completed or AttemptEndCause.Cancelled);
        if (isContinued) end = await checkpoints.AddTo(end, isOrderly, leaving);
        end = await WithOutputs(end);
        if (!isContinued && end.Cause is AttemptEndCause.Completed or AttemptEndCause.Cancelled && !hasNoResults)
        {
            using var keeping = CancellationTokenSource.CreateLinkedTokenSource(leaving, _hurried.Token);
            return await checkpoints.AddTo(end, isOrderly, keeping.Token);
        }

        if (exit != 0 || isStopped || !MayResume(end.Cause)) return end;
        if (_stop is null) end = health.JudgeDisk(end, startedAt);

        // Stopped while outputs were kept.
        if (_stop is { } late) end = end with { Cause = late.Cause };
        if (_stop is { Why: { } why }) end = end with { Message = Joined(end.Message, why) };
        if (MayResume(end.Cause)) return await checkpoints.AddTo(end, isOrderly, leaving);
        using var last = TimeToKeep(end);
        return end.Cause == AttemptEndCause.Cancelled ? await checkpoints.AddTo(end, isOrderly, last.Token) : end;
    }

    /// <summary>Files are uploaded for as long as the region takes them, unless somebody waits for the end.</summary>
    private CancellationTokenSource TimeToKeep(AttemptEnd end, TimeSpan? inHurry = null)
    {
        var keeping = CancellationTokenSource.CreateLinkedTokenSource(leaving, _hurried.Token);
        if (end.Cause is AttemptEndCause.Preempted or AttemptEndCause.Migrated or AttemptEndCause.Superseded
            or AttemptEndCause.Resized or AttemptEndCause.LeaseExpired or AttemptEndCause.DeviceFault)
        {
            keeping.CancelAfter(inHurry ?? s_keepInHurry);
        }

        return keeping;
    }

    /// <summary>They come last, so that they take no time from the checkpoint and the outputs.</summary>
    private async Task<AttemptEnd> WithWorkingFiles(AttemptEnd end)
    {
        using var keeping = TimeToKeep(end, s_holdInHurry);

        // The other members of a gang wait for the news of a failure, on devices that it still has.
        if (assignment.Run.Gang is not null && end.IsFailure()) keeping.CancelAfter(s_holdInHurry);
        return await workingFiles.Keep(end, outputs, keeping.Token);
    }

    private async Task<AttemptEnd> WithOutputs(AttemptEnd end)
    {
        using var keeping = TimeToKeep(end);
        lock (_gate) _isKeeping = true;
        return await outputs.Keep(end, keeping.Token);
    }

    /// <summary>Only the watch over devices stops an attempt for its memory; the kernel ends it by itself.</summary>
    private AttemptEnd WithPeak(AttemptEnd end)
    {
        var isOfDevice = _stop?.Cause == AttemptEndCause.OutOfMemory;
        var ranOut = end.Cause == AttemptEndCause.OutOfMemory && !isOfDevice;
        var others = ranOut || devices.Used?.PeakMemoryBytes is not null
            ? new PeakUsage(null, null, devices.Used?.PeakMemoryBytes) { RanOutOfMemory = ranOut }
            : null;
        return end with { Peak = PeakUsage.Max(monitor.Peak, others), IsDeviceMemory = isOfDevice };
    }

    /// <summary>It failed by itself: was that because another member of its gang was gone?</summary>
    private async Task<bool> IsStoppedWithin(TimeSpan time)
    {
        if (time <= TimeSpan.Zero) return false;
        var news = Task.Delay(time, clock, _stopped.Token).ContinueWith(static _ => { }, TaskScheduler.Default);
        // Whoever follows the log sees at once why it failed.
        await Task.WhenAll(news, log.ShipOutput(_stopped.Token));
        return _stop is not null;
    }

    /// <summary>Whether another attempt may continue where this one ended.</summary>
    private static bool MayResume(AttemptEndCause cause) =>
        cause is not (AttemptEndCause.Completed or AttemptEndCause.Cancelled or AttemptEndCause.Superseded
            or AttemptEndCause.SetUp or AttemptEndCause.SetupFailed);

    private AttemptEnd Stopped(int? exit, DateTimeOffset? startedAt) => EndWith(
        _stop?.Cause ?? AttemptEndCause.Internal,
        exit,
        _stop?.Why ?? (startedAt is null
            ? "stopped before it was started"
            : ExitText.OfStopped(_stop?.Cause, exit, assignment.Run.Template.TimeLimit)));

    private AttemptEnd EndWith(AttemptEndCause cause, int? exit, string message) =>
        AttemptEnd.Bare(cause, message, clock.GetUtcNow()) with
        {
            ExitCode = exit,
            Signal = ExitText.SignalOf(exit, folder.Log),
        };

    private static string Joined(string message, string note) => message.Length == 0 ? note : $"{message}; {note}";

    private sealed class StopAsked(AttemptEndCause cause, string? why)
    {
        public AttemptEndCause Cause => cause;

        public string? Why => why;

        public TimeSpan? Grace { get; set; }
    }
}
