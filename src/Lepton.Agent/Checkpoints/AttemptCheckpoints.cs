using Lepton.Agent.Attempts;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Checkpoints;

/// <summary>
/// Keeps the checkpoints of one attempt: whole sets while it runs, as often as its spec says, and the folder when it
/// has ended. The folder is also watched while a set is being uploaded.
/// </summary>
internal sealed class AttemptCheckpoints(
    Assignment assignment,
    CheckpointFolder files,
    RegionId region,
    CheckpointSender sender,
    CheckpointWrites writes,
    SaveReports reports,
    TimeProvider clock,
    ILogger log)
{
    /// <summary>Sets in a row that are not kept before the log of the task says so.</summary>
    private const int FailuresToTell = 3;

    private static readonly TimeSpan s_startIsSeenWithin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_lookPerFile = TimeSpan.FromMicroseconds(200);
    private static readonly TimeSpan s_lookIfEmpty = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_firstSearch = TimeSpan.FromSeconds(5);

    private DateTimeOffset _startedAt, _dueAt, _searchAt;
    private int _count, _failures;
    private bool _hasExited;
    private bool _isContinued;
    private AtSignal? _signal;
    private Task _stopScan = Task.CompletedTask;
    private DateTimeOffset? _writtenAt;

    /// <summary>The outputs and metrics that came with the restored checkpoint.</summary>
    public EarlierResults Earlier => sender.Earlier;

    private TimeSpan? Every => assignment.Run.Template.UploadsSavesEvery;

    /// <summary>Its spec says that it saves, so a folder that stays empty is worth a search.</summary>
    private bool IsMeantToSave => assignment.Run.Template.CheckpointEvery is not null;

    /// <summary>The region lacks the folder as the program has left it.</summary>
    public bool IsUnsent { get; private set; }

    private bool IsMember => assignment.Run.Gang is not null;

    private CheckpointUploads Uploads { get; } = new(sender, reports, assignment.Run.Gang is not null);

    private SaveTracker Saves => field ??= new(assignment, files, sender, Uploads, reports, clock, _startedAt);

    private SaveWatch Watch => Saves.Watch;

    private KeptCheckpoint? Last => Uploads.Last;

    /// <summary>Most tasks never save, so their empty folders are looked at less often.</summary>
    private TimeSpan Pause =>
        _count == 0 && !IsMeantToSave ? s_lookIfEmpty : Saves.LookEvery + (s_lookPerFile * _count);

    private bool IsIdle =>
        _signal is null && Watch.IncompleteSince is null && Uploads.Delayed is null && !Uploads.Unsent.Any();

    private SharedSaves? Shared =>
        field ??= files.Members is { } members ? new(assignment.Run, members, sender, Uploads, reports, clock) : null;

    public void Begin(DateTimeOffset startedAt)
    {
        _startedAt = startedAt;
        _searchAt = clock.GetUtcNow() + s_firstSearch;
        if (Every is { } every) _dueAt = DueAfter(clock.GetUtcNow(), every);
    }

    /// <summary>Lets go of all files.</summary>
    public void Close()
    {
        Uploads.Close();
        files.Close();
    }

    /// <summary>Leaves the files from which the task will resume in the node's cache.</summary>
    public void KeepOnNode()
    {
        if (_isContinued) sender.KeepOnNode();
    }

    /// <summary>Sends sets until the attempt is over.</summary>
    public async Task WhileRunning(CancellationToken over)
    {
        if (Every is null && !TaskPaths.AreNeeded(assignment.Run.Template)) return;
        var polling = new IdlePolling();
        while (await Passed(Pause, over))
        {
            if (files.Members is { Rank: 0 } members
                && !polling.IsDue(clock.GetUtcNow(), _count, members.Open, IsIdle, Every)) continue;
            await Step(over);
        }

        await Uploaded();
    }

    /// <summary>Waits for the upload in progress, however it ends.</summary>
    public Task Uploaded() => Task.WhenAny(Uploads.Running ?? Task.CompletedTask);

    /// <summary>Looks into the folder once, and begins an upload that is due.</summary>
    public async Task Step(CancellationToken over)
    {
        try
        {
            if (Shared is { IsFirst: false }) await Shared.Follow(null, over);
            else if (Every is { } every) await KeepSaves(every, over);
            else _count = ReadNow().Parts.Count;
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested || _hasExited)
        {
            // The exit of the program has cancelled the upload, and its set is still held.
        }
        catch (Exception failure) when (CheckpointSet.IsFault(failure) || failure is StoreUnavailableException)
        {
            if (Every is null) return;
            AttemptEvents.CheckpointWaits(log, assignment.Attempt, failure);
            if (failure is InvalidDataException or StoreUnavailableException && ++_failures == FailuresToTell)
                reports.NotKept(CheckpointProblem.UploadFails, failure.Message);
            _dueAt = clock.GetUtcNow() + (Saves.LookEvery * 2);
        }
    }

    private async Task KeepSaves(TimeSpan every, CancellationToken over)
    {
        var set = Saves.Look(ReadNow());
        var now = clock.GetUtcNow();
        _count = set.Parts.Count + set.Logs.Count;
        if (now >= _searchAt && IsMeantToSave && ExpectsSave(set))
        {
            _searchAt = now + s_firstSearch + ((now - _startedAt) / 10);
            reports.FindSavesElsewhere();
        }

        Saves.HoldIfComplete(set, _signal);
        if (await Uploads.Collect(Saves.TakeChange()))
        {
            (_writtenAt, _failures) = (Last!.SavedAt, 0);
            Shared?.Announce();
        }

        if (now < _dueAt || !Uploads.MayStart) return;
        _dueAt = DueAfter(now, every);
        Uploads.Start(over);
    }

    private CheckpointSet ReadNow() => files.Read(clock.GetUtcNow(), isEnding: _signal is not null || _hasExited);

    /// <summary>Notes what is being written before the signal, and watches whether a gang member then saves.</summary>
    /// <returns>The scan of the folder, which the signal must wait for. The caller may be the heartbeat loop.</returns>
    public Task WatchStop(AttemptEndCause cause, Task exited, IAttemptReports grace)
    {
        if (IsMember) BackgroundTask.Observe(writes.WatchStop(cause, exited, grace));
        _signal = new(files.FileClock.GetUtcNow(), clock.GetUtcNow(), [], []);
        return _stopScan = Task.Run(ScanBeforeSignal);
    }

    private void ScanBeforeSignal()
    {
        try
        {
            files.Members?.Beat();
            _signal = _signal! with { Parts = ReadNow().Parts };
            var written = _signal.Parts.Except((Uploads.Newest ?? files.Restored).Parts);
            _signal = _signal with { Open = [.. written.Where(IsOpenHere)] };
            if (_signal.Open.Count > 0) _signal = _signal with { WriteOnly = files.WriteOnly() };
        }
        catch (Exception failure) when (CheckpointSet.IsFault(failure))
        {
            AttemptEvents.CheckpointWaits(log, assignment.Attempt, failure);
        }
    }

    private bool IsOpenHere(CheckpointPart part) =>
        files.Members?.Own.Open.Contains(part.State.Inode) ?? files.IsOpen(part);

    /// <summary>Tells the other members of a shared folder which files the program has left unfinished.</summary>
    public async Task Exited(AttemptEnd end, bool isOrderly)
    {
        await _stopScan;
        _hasExited = true;
        if (files.Members is not { Own.Phase: MemberPhase.Running } members) return;
        var atSignal = _signal?.Open.Where(part => !isOrderly || files.IsUnchanged(part)) ?? [];
        var unfinished = atSignal.Select(part => part.State.Inode).Concat(isOrderly ? [] : members.Own.Open);
        Shared!.Exited(end, wasStopped: _signal is not null, [.. unfinished]);
    }

    /// <summary>Tells the log, before it is closed, if the program has saved outside its folder.</summary>
    public void FindSavesElsewhere()
    {
        try
        {
            if (IsMeantToSave && ExpectsSave(files.Read())) reports.FindSavesElsewhere();
        }
        catch (Exception failure) when (CheckpointSet.IsFault(failure))
        {
            AttemptEvents.CheckpointWaits(log, assignment.Attempt, failure);
        }
    }

    /// <summary>Keeps the folder as it stands, and names its sets in the attempt's end.</summary>
    /// <param name="isOrderly">The command has exited by itself, with 0 or after it was asked to.</param>
    /// <param name="cancel">The time for keeping is over.</param>
    public async Task<AttemptEnd> AddTo(AttemptEnd end, bool isOrderly, CancellationToken cancel)
    {
        await Exited(end, isOrderly);
        string? note;
        var (before, isSuccess) = (Last, end.Cause == AttemptEndCause.Completed);
        var state = new LastState(assignment.Run, files, Saves, sender, Uploads);
        try
        {
            await KeepLast(state, end, isOrderly, cancel);
            IsUnsent = false;
            note = state.Torn is not { } torn ? null
                : torn.IsUsed ? $"its last checkpoint may be incomplete: {torn.Why}"
                : $"its last checkpoint is not used for a restart, but `lepton checkpoints` has it: {torn.Why}";
        }
        catch (Exception failure)
            when (CheckpointSet.IsFault(failure) || failure is StoreUnavailableException or OperationCanceledException)
        {
            note = "the checkpoint was not kept: " + (cancel.IsCancellationRequested
                ? $"the agent had to leave before region '{region}' had all of it"
                : failure.Message);

            // The folder may hold the result of the program. Of a shared one, the first member keeps the files.
            IsUnsent = Shared is not { IsFirst: false };
            if (isSuccess) end = end with { Cause = AttemptEndCause.Internal };
        }

        _writtenAt = state.WrittenAt ?? _writtenAt;
        if (Shared is { IsFirst: true }) Shared.Announce();
        var profile = Last?.Profile
            ?? (assignment.Run.Resumes ? new(files.Restored.Parts.Sum(part => part.State.SizeBytes)) : null);
        _isContinued = !isSuccess && profile is not null;
        var grace = note is null ? null : GraceNeeded(end, isOrderly);
        if (grace is not null) note += $". Set preemption.graceSeconds: {grace}";
        var isBehind = note is not null && (state.Torn is not { IsUsed: true } || Last == before);
        var lastSet = isBehind ? new SetEnd(null, Watch.IncompleteSince ?? end.EndedAt, WasChanged: true)
            : new SetEnd(null, end.EndedAt, WasChanged: false) { IsIdle = end.ExitCode == 0 || Watch.IsEmpty };
        if (isBehind && Last == before) lastSet = reports.Change ?? lastSet;
        if (isBehind && Last is null && Watch.Written.ToList() is [_, ..] open)
        {
            var areSmall = open.Sum(part => part.State.SizeBytes) < LogFiles.SmallBytes;
            lastSet = lastSet with { IsIdle = areSmall && open.Count(part => !files.IsText(part)) < 2 };
        }

        return end with
        {
            Checkpoint = profile is null ? null : profile with { Restore = files.RestoreTime },
            GraceSecondsNeeded = grace,
            CheckpointRef = Last?.Reference,
            LeftFiles = state.LeftFiles,
            CheckpointStep = Last?.Step ?? 0,
            CheckpointContent = Last?.Content,
            CheckpointWrittenAt = _writtenAt,
            CheckpointSave = Last?.Save,
            LastSet = IsMember ? lastSet with { Reference = _writtenAt is null ? null : Last?.Reference } : null,
            SavedToVolume = isSuccess
                ? null
                : await writes.OnVolumeSince((end.StartedAt ?? end.EndedAt) - s_startIsSeenWithin),
            Message = note is null ? end.Message : end.Message.Length == 0 ? note : $"{end.Message}; {note}",
        };
    }

    private async Task KeepLast(LastState state, AttemptEnd end, bool isOrderly, CancellationToken cancel)
    {
        var isResult = end.Cause == AttemptEndCause.Completed && !assignment.Run.Template.IsWorkspace();
        if (Shared is { IsFirst: false })
        {
            var isAfterFirst = files.Members![0]?.Phase == MemberPhase.Done;
            await Shared.FollowToEnd(end.Cause, cancel);
            _writtenAt = Last?.SavedAt;

            // A member that is stopped because the first has ended may still save.
            if (isAfterFirst && _signal is { } signal && ReadNow() is var set && set.Parts.Except(signal.Parts).Any())
            {
                await state.KeepForDownload(set, end, cancel);
            }

            return;
        }

        if (Shared is not null)
        {
            while (Shared.AwaitsExit && await Passed(Saves.LookEvery, cancel)) await Step(cancel);
            await Uploaded();
            files.Members!.Change(own => own with { IsUploadingLast = true });
            isOrderly &= !isResult;
            isResult = Shared.HaveSucceeded();
            if (Watch.ChangedAt > end.EndedAt) end = end with { EndedAt = clock.GetUtcNow() };
        }

        var now = clock.GetUtcNow();
        await (isResult ? state.KeepResult(end, now, cancel) : state.Keep(end, _signal, isOrderly, now, cancel));
    }

    /// <summary>The grace period to set, if the program was still saving when its own ran out.</summary>
    private int? GraceNeeded(AttemptEnd end, bool isOrderly)
    {
        var grace = assignment.Run.Template.Grace;
        if (isOrderly || _signal?.SeenAt is not { } at || end.EndedAt - at < grace * 0.9 || !HasWrittenSince(at))
        {
            return null;
        }

        var seconds = Math.Max(3 * grace.TotalSeconds, 2 * Last?.Profile?.Save?.TotalSeconds ?? 0);
        return (int)Math.Min(Math.Ceiling(Math.Max(1, seconds) / 10) * 10, TimeSpan.SecondsPerHour);
    }

    /// <summary>The times of files are coarse.</summary>
    private bool HasWrittenSince(DateTimeOffset at) => Watch.ChangedAt > at - s_startIsSeenWithin;

    /// <summary>The members of a gang upload at the same moments, so that they keep sets of the same steps.</summary>
    private DateTimeOffset DueAfter(DateTimeOffset now, TimeSpan every) =>
        IsMember ? now + every - TimeSpan.FromTicks(now.UtcTicks % every.Ticks) : now + every;

    private async Task<bool> Passed(TimeSpan pause, CancellationToken over)
    {
        var passed = Task.Delay(pause, clock, over);
        await Task.WhenAny(passed, Uploads.Running is { IsCompleted: false } upload ? upload : passed);
        return !over.IsCancellationRequested;
    }

    /// <summary>Other members of a gang than the first often save nothing, or to a temporary folder.</summary>
    private bool ExpectsSave(CheckpointSet set) => set.Parts.Count == 0 && Last is null
        && assignment.Run is { Resumes: false, Template.CheckpointPath: null } run
        && !run.Template.IsWorkspace() && !(run.Task.Index > run.Gang?.First) && run.Template.DecidesEnd(0);
}
