using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Uploads the complete sets of one attempt, one at a time. Only the newest waits for its turn.</summary>
internal sealed class CheckpointUploads(CheckpointSender sender, SaveReports reports, bool isMember)
{
    private (SetSnapshot Snapshot, Task<KeptCheckpoint> Task, CancellationTokenSource Stop)? _running;
    private SetSnapshot? _waiting;
    private bool _wasOvertaken;

    /// <summary>The newest set that the region has.</summary>
    public CheckpointSet? Sent { get; private set; }

    public KeptCheckpoint? Last { get; private set; }

    /// <summary>The newest complete set, whether the region has it or not.</summary>
    public CheckpointSet? Newest => Unsent.FirstOrDefault()?.Set ?? Sent;

    /// <summary>The sets that are held, the newest first.</summary>
    public IEnumerable<SetSnapshot> Unsent => new[] { _waiting, _running?.Snapshot }.OfType<SetSnapshot>();

    /// <summary>A save that is not uploaded yet because its names suggest more files. A stop would keep it.</summary>
    public SetSnapshot? Delayed
    {
        get;
        set
        {
            if (field != _waiting) field?.Dispose();
            field = value;
        }
    }

    /// <summary>The upload in progress; null if there is none.</summary>
    public Task? Running => _running?.Task;

    public bool MayStart => _waiting is not null && _running is null;

    public void Add(SetSnapshot snapshot)
    {
        _waiting?.Dispose();
        (_waiting, Delayed) = (snapshot, null);
        var sending = _running?.Snapshot.Set.Parts.Sum(part => part.State.SizeBytes) ?? 0;
        if (CheckpointProfile.IsLarge(sending) && !Running!.IsCompleted) reports.Lags();
    }

    public void Start(CancellationToken over)
    {
        var (snapshot, stop) = (_waiting!, CancellationTokenSource.CreateLinkedTokenSource(over));
        _running = (snapshot, Task.Run(() => sender.Send(snapshot, null, stop.Token), CancellationToken.None), stop);
        _waiting = null;
    }

    /// <summary>Reports the upload if it has ended, and ends it if its files are lost. True: a set was kept.</summary>
    /// <param name="hasChanged">The folder has changed since the last call.</param>
    public async Task<bool> Collect(bool hasChanged)
    {
        if (_running is not var (snapshot, task, stop)) return false;
        if (!task.IsCompleted && !(hasChanged && sender.HasLost(snapshot))) return false;
        await stop.CancelAsync();
        await ((Task)task).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.Dispose();
        _running = null;
        if (!task.IsCompletedSuccessfully)
        {
            sender.LearnFrom(snapshot);
            var lost = snapshot.Overwritten.FirstOrDefault();
            if (_waiting is null && lost is null) _waiting = snapshot;
            else snapshot.Dispose();
            if (lost is not null) throw SetSnapshot.Changed(lost);
        }

        var kept = await task;
        snapshot.Dispose();

        // A change may be the rest of this set. Twice in a row it is a program that saves faster than its sets travel,
        // and then the files count as they are held.
        var wasOvertaken = _wasOvertaken;
        _wasOvertaken = snapshot is { ChangedAt: not null, WasContinued: not false };
        if (_wasOvertaken && !wasOvertaken) throw new InvalidDataException("it changed while it was read");
        Keep(snapshot, kept);
        var change = isMember && snapshot is { Set.Manifest: null, ChangedAt: { } at }
            ? new SetEnd(kept.Reference, at, WasChanged: true)
            : null;
        reports.Kept(Last!, change, lags: _waiting is not null);
        return true;
    }

    /// <summary>Uploads a set at once, as after the program has ended.</summary>
    public async Task Send(SetSnapshot snapshot, AttemptEndCause? ended, CancellationToken cancel) =>
        Keep(snapshot, await sender.Send(snapshot, ended, cancel));

    /// <summary>Closes the files of the sets that were not sent.</summary>
    public void Close()
    {
        foreach (var snapshot in Unsent) snapshot.Dispose();
        _running?.Stop.Dispose();
        (_running, _waiting, Delayed) = (null, null, null);
    }

    private void Keep(SetSnapshot snapshot, KeptCheckpoint kept)
    {
        var save = isMember && snapshot is { Set.Manifest: null, Save: { } time }
            ? time with { Previous = reports.Change }
            : null;

        // A set that is sent again with newer logs keeps its measurements.
        var isResent = Last is not null && snapshot.Set.Parts is [_, ..] parts && parts.SequenceEqual(Sent!.Parts);
        (Sent, Last) = (snapshot.Set, kept with { Save = save, Profile = isResent ? Last!.Profile : kept.Profile });
    }
}
