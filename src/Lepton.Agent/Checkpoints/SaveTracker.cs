using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Follows the saves of a running program, and holds each complete one for its upload.</summary>
internal sealed class SaveTracker(
    Assignment assignment,
    CheckpointFolder files,
    CheckpointSender sender,
    CheckpointUploads uploads,
    SaveReports reports,
    TimeProvider clock,
    DateTimeOffset startedAt)
{
    private static readonly TimeSpan s_rankEndsWithin = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_changingAtMost = TimeSpan.FromSeconds(30);

    /// <summary>How often a set is uploaded again for a log that may hold state.</summary>
    private static readonly TimeSpan s_refreshEvery = TimeSpan.FromMinutes(1);

    /// <summary>
    /// A file that stays open for writing so long without a change is no set under way, but some log.
    /// </summary>
    private static readonly TimeSpan s_openAtLeast = TimeSpan.FromMinutes(10);

    private readonly DateTimeOffset _startedAt = startedAt;
    private DateTimeOffset _lookedAt = startedAt, _completedAt = startedAt, _heldAt = startedAt;
    private AtSignal? _signal;
    private bool _hasChanged;

    /// <summary>Often enough to see the pauses between the files of a set.</summary>
    public TimeSpan LookEvery =>
        TimeSpan.FromSeconds(Every is { } every ? Math.Clamp(every.TotalSeconds / 40, 0.1, 0.25) : 0.5);

    public SaveWatch Watch => field ??= new(files.Restored.Parts, _startedAt, LookEvery * 2)
    {
        Paused = continues =>
        {
            foreach (var snapshot in uploads.Unsent) snapshot.WasContinued ??= continues;
        },
    };

    private TimeSpan? Every => assignment.Run.Template.UploadsSavesEvery;

    private bool IsMember => assignment.Run.Gang is not null;

    private KeptCheckpoint? Last => uploads.Last;

    /// <summary>The times of files follow the wall clock, so only their age counts.</summary>
    public CheckpointSet Look(CheckpointSet set)
    {
        var now = clock.GetUtcNow();
        var age = files.FileClock.GetUtcNow() - set.Parts.Select(part => part.ChangedAt).DefaultIfEmpty().Max();
        var changedAt = age < TimeSpan.Zero ? now : age < now - _lookedAt ? now - age : _lookedAt;
        _lookedAt = now;
        if (!Watch.Look(set.Parts, changedAt, files.ExcludedFrom(set)))
        {
            if (reports.Change is not null && Watch.IncompleteSince is null && IsKnown(set)) reports.Changed(null);
            return set;
        }

        _hasChanged = true;
        if (uploads.Delayed is { } delayed)
        {
            // The save was complete, unless the program now adds what it lacked or renames its files.
            delayed.WasContinued = Watch.Continues();
            if (delayed.WasContinued == false && !sender.HasLost(delayed)) uploads.Add(delayed);
            uploads.Delayed = null;
        }

        foreach (var snapshot in uploads.Unsent) snapshot.ChangedAt ??= changedAt;
        if (IsMember && set.Manifest is null)
        {
            reports.Changed(IsKnown(set) ? null : new SetEnd(Last?.Reference, changedAt, WasChanged: true));
        }

        return set;
    }

    /// <summary>Whether the saves have changed since the last call.</summary>
    public bool TakeChange() => Interlocked.Exchange(ref _hasChanged, false);

    /// <param name="signal">Null unless the program is being stopped.</param>
    public void HoldIfComplete(CheckpointSet set, AtSignal? signal)
    {
        _signal = signal;
        if (IsWhole(set, _lookedAt)) Hold(set, _lookedAt);
        else if (signal is null && uploads.Delayed is null && set.Manifest is null && Watch.IsUnfinished
            && Watch.HasSettled(_lookedAt) && !IsKnown(set))
        {
            // The next save may overwrite these files before the delay ends.
            var old = (uploads.Newest ?? files.Restored).Parts.Select(one => (one.Name, one.State.Inode)).ToHashSet();
            var isSmall = Watch.Written.Sum(part => part.State.SizeBytes) < LogFiles.SmallBytes;
            var copied = Watch.Written.Where(part => isSmall || old.Contains((part.Name, part.State.Inode)));
            uploads.Delayed = sender.Snapshot(set, Watch.ChangedAt, Watch.Save, TimeToSave(set), false, copied);
        }
    }

    /// <summary>Takes a snapshot of a complete set, unless it is held or uploaded already.</summary>
    private void Hold(CheckpointSet set, DateTimeOffset now)
    {
        var isSave = !IsKnown(set) && !(uploads.Newest is { } newest && HasSameSaves(set, newest));
        if (!isSave && (uploads.Running is not null || !IsKnown(set))) return;
        var isRefresh = !isSave && !HasNewState(set);
        if (isRefresh && !(now - _heldAt >= s_refreshEvery && (Last is not null || !IsMember)
            && NewLogs(set).Any(files.MayBeState))) return;
        if (!isSave && uploads.Unsent.Any(one => one.Set.Parts.Count > set.Parts.Count)) return;

        // A refresh may hold only logs, so the work since the last save still counts as unsaved.
        var savedAt = isSave ? Watch.ChangedAt : isRefresh ? (Last?.SavedAt ?? _startedAt).AddTicks(1) : now;
        _heldAt = now;
        var snapshot = sender.Snapshot(set, savedAt, Watch.Save, TimeToSave(set), isFinal: false);
        if (set.Manifest is not null || Watch.Pattern.IsKnown) snapshot.WasContinued = false;
        uploads.Add(snapshot);
        if (!isSave || savedAt <= _completedAt) return;
        var completed = new CompletedSave(savedAt, savedAt - _completedAt);
        reports.Completed(completed);
        files.Members?.Change(own => own with { Completed = completed });
        _completedAt = savedAt;
    }

    /// <summary>The time from the first to the last write of the newest save; null if that was not seen.</summary>
    public TimeSpan? TimeToSave(CheckpointSet set) =>
        Every is null || set.Manifest is not null ? null : Watch.ChangedAt - Watch.Save?.BeganAt;

    /// <summary>Whether the region has these files, or there are none.</summary>
    public bool IsKnown(CheckpointSet set) => set switch
    {
        { Parts: [], Manifest: null } => true,
        { Manifest: not null } when uploads.Sent is null =>
            assignment.Run.Resumes && set.Parts.All(files.IsRestored),
        _ => HasSameSaves(set),
    };

    /// <summary>Whether the files differ from the newest set of the region in nothing but their logs.</summary>
    public bool HasSameSaves(CheckpointSet set) => HasSameSaves(set, uploads.Sent ?? files.Restored);

    private bool HasSameSaves(CheckpointSet set, CheckpointSet earlier) => files.ExcludedFrom(set) is var isExcluded
        && set.Parts.SequenceEqual(earlier.Parts.Where(part => !isExcluded(part.Name)));

    public IEnumerable<CheckpointPart> NewLogs(CheckpointSet set, bool withTrackers = false) =>
        set.Logs.Except((uploads.Sent ?? files.Restored).Logs)
            .Where(one => withTrackers || !LogFiles.IsOfTracker(one.Name));

    /// <summary>Some programs resume from the results that they append to a file. It then outweighs the rest.</summary>
    public bool HasNewState(CheckpointSet set) => !IsMember
        && NewLogs(set).Where(one => assignment.Run.Template.CheckpointFolder is null || !LogFiles.HasLogName(one.Name))
            .Sum(one => one.State.SizeBytes) > set.Parts.Sum(part => part.State.SizeBytes);

    /// <summary>A launcher may outlive the rank that was writing, whose file is then closed and still half.</summary>
    private bool IsUnfinished(CheckpointPart part) => files.IsOpen(part) || (!files.IsWhole(part)
        ?? (_signal is { } signal && part.ChangedAt < signal.At + s_rankEndsWithin
            && signal.Open.Exists(open => open.Name == part.Name)));

    private bool IsWhole(CheckpointSet set, DateTimeOffset now)
    {
        if (set.Manifest is not null) return set.NewerThanManifest is null;
        var forGood = Every * 10 > s_openAtLeast ? Every * 10 : s_openAtLeast;
        var isKnownToAll = !(files.Members?.KnownAt <= Watch.ChangedAt);
        if (isKnownToAll && Watch.IsComplete(now, part => now - Watch.ChangedAt <= forGood && IsUnfinished(part)))
        {
            return true;
        }

        if (now - Watch.IncompleteSince > s_changingAtMost && Watch.Writing.OrderBy(part => part.ChangedAt)
            .LastOrDefault() is { Name: { } name, State.SizeBytes: < LogFiles.SmallBytes })
        {
            var why = $"'{OutputFiles.Shown(name)}' keeps changing or stays open, so the folder is uploaded only when "
                + "the program ends";
            reports.NotKept(CheckpointProblem.NeverComplete, why);
        }

        return false;
    }
}
