using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Uploads the checkpoint folder as a program has left it, and chooses what a restart tries first.</summary>
internal sealed class LastState(
    RunSpec run, CheckpointFolder files, SaveTracker saves, CheckpointSender sender, CheckpointUploads uploads)
{
    /// <inheritdoc cref="AttemptEnd.LeftFiles"/>
    public string? LeftFiles { get; private set; }

    /// <summary>When the program wrote the save that was uploaded here; null if there was no new one.</summary>
    public DateTimeOffset? WrittenAt { get; private set; }

    /// <summary>Null if the program has not ended in the middle of a save, as far as can be seen.</summary>
    public TornSave? Torn { get; private set; }

    /// <summary>Keeps the folder of a program that has succeeded. All of it counts.</summary>
    public async Task KeepResult(AttemptEnd end, DateTimeOffset now, CancellationToken cancel)
    {
        var set = saves.Look(files.ReadAll(now));
        if (set is { Parts: [], Logs: [] }) return;
        var isSave = !saves.IsKnown(set);
        var hasRemoved = files.History?.Removed().Count > 0 || !saves.HasSameSaves(set);
        if (isSave || hasRemoved || HasMore(set)) await Use(set, isSave, end, cancel);
    }

    /// <summary>Keeps the folder of a program that has failed or was stopped.</summary>
    /// <param name="signal">Null if the program was not stopped.</param>
    public async Task Keep(
        AttemptEnd end, AtSignal? signal, bool isOrderly, DateTimeOffset now, CancellationToken cancel)
    {
        CheckpointSet? used = null;
        try
        {
            var set = saves.Look(files.Read(now, isEnding: true));
            var isSave = !saves.IsKnown(set);
            Torn = isSave ? Judge(set, end, signal, isOrderly) : null;
            if (Torn is { IsUsed: false })
            {
                await SendHeld(end, cancel);
            }
            else if (isSave || (!(set.Parts is [] && await SendHeld(end, cancel)) && IsWorthResuming(set, end)))
            {
                if (isSave || sender.HasOutputs() || HasMore(set)) await Use(set, isSave, end, cancel);
                used = set;
            }
            else if (set is { Parts: [], Logs: [] } || (set.Manifest is null && !HasMore(set)))
            {
                return;
            }
        }
        catch (Exception wrong) when (CheckpointSet.IsFault(wrong))
        {
            // A manifest may name files that the program has just removed.
            Torn = new(wrong.Message);
            await SendHeld(end, cancel);
        }

        if (Torn is { IsUsed: true }) LeftFiles = uploads.Last!.Reference;
        if (used is { Manifest: null }) return;
        var all = files.ReadAll(now);
        if (all.Parts.Count + all.Logs.Count > (used?.Parts.Count ?? 0)) await KeepForDownload(all, end, cancel);
    }

    /// <summary>Uploads files that no restart uses.</summary>
    public async Task KeepForDownload(CheckpointSet all, AttemptEnd end, CancellationToken cancel)
    {
        using var left = sender.Snapshot(all, end.EndedAt, null, null, isFinal: true);
        LeftFiles = (await sender.Send(left, end.Cause, cancel)).Reference;
    }

    private TornSave? Judge(CheckpointSet set, AttemptEnd end, AtSignal? signal, bool isOrderly)
    {
        if (set.Manifest is null)
        {
            var older = Held()?.Set ?? uploads.Sent ?? files.Restored;
            var save = new InterruptedSave(files, saves.Watch, older, signal, isOrderly, end.ExitCode);
            return save.Find(set, end.EndedAt);
        }

        return !isOrderly && set.NewerThanManifest is { } newer
            ? new($"'{newer}' was written to after its manifest")
            : null;
    }

    /// <summary>Whether a restart gets a folder that has no new save, but may have newer logs.</summary>
    private bool IsWorthResuming(CheckpointSet set, AttemptEnd end)
    {
        var logs = saves.NewLogs(set);
        var mayBeState = logs.Any(log => files.MayBeState(log) && !LogFiles.HasLogName(log.Name));
        if ((mayBeState && run.Gang is null) || saves.HasNewState(set)) return true;

        // A program that cannot load its checkpoint must not push the one before out of reach with its logs.
        var hasCrashed = end.Cause is AttemptEndCause.ExitNonZero or AttemptEndCause.Stalled;
        var hasRun = uploads.Last is not null || end.RunTime >= CrashLoop.HealthyAfter;
        if (set.Parts.Count > 0 || set.Manifest is not null) return !hasCrashed || hasRun || !HasMore(set);

        // Logs alone replace no save. In a gang, a member without a save shows that its first save is incomplete.
        return set.Logs.Any(log => !LogFiles.IsOfTracker(log.Name)) && saves.HasSameSaves(set)
            && (run.Gang is null || (uploads.Last is null && run.Template.CheckpointFolder is null));
    }

    private bool HasMore(CheckpointSet set) =>
        saves.NewLogs(set, withTrackers: true).Any() || sender.MayHaveMissed(set);

    private async Task Use(CheckpointSet set, bool isSave, AttemptEnd end, CancellationToken cancel)
    {
        saves.Watch.Pause();
        var (save, took) = isSave ? (saves.Watch.Save, saves.TimeToSave(set)) : (uploads.Last?.Save, null);
        using var last = sender.Snapshot(set, end.EndedAt, save, took, isFinal: true);
        await uploads.Send(last, end.Cause, cancel);
        if (isSave) WrittenAt = set.WrittenAt;
    }

    /// <summary>The newest set that was complete while the program ran, if it is not uploaded yet.</summary>
    private SetSnapshot? Held() =>
        uploads.Unsent.FirstOrDefault(one => one.WasContinued != true && !sender.HasLost(one));

    private async Task<bool> SendHeld(AttemptEnd end, CancellationToken cancel)
    {
        if (Held() is not { } held || saves.IsKnown(held.Set)) return false;
        await uploads.Send(held, end.Cause, cancel);
        WrittenAt = held.Set.WrittenAt;
        return true;
    }
}
