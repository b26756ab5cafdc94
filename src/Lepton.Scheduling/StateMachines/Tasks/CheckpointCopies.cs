using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Tasks;

/// <summary>Has the newest checkpoint of a buddy job's task copied to a second region, one set at a time.</summary>
/// <remarks>It is a struct, because every task has one and few use it.</remarks>
internal struct CheckpointCopies
{
    /// <summary>The set that is being copied; null: none.</summary>
    private CheckpointStep? _asked;
    private string? _refused;

    /// <summary>The copied sets that the task may go on from, newest first.</summary>
    public static ImmutableArray<CheckpointStep> Usable(TaskRow row) => row.CopiedCheckpoints.IsDefaultOrEmpty
        ? default
        : row.CopiedCheckpoints.RemoveAll(set => row.Attempts.Any(
            attempt => attempt.End is { DiscardsCheckpoint: true } && attempt.RestoredFrom == set.Reference));

    /// <summary>Leaves out the sets that are newer than the one that an attempt goes back to.</summary>
    public static ImmutableArray<CheckpointStep> Before(RunSpec run, ImmutableArray<CheckpointStep> copied) =>
        copied.IsDefaultOrEmpty || run.IsSetupOnly ? copied
        : run.RestoreFrom is null ? []
        : copied.Any(set => set.Reference == run.RestoreFrom)
            ? [.. copied.SkipWhile(set => set.Reference != run.RestoreFrom)]
        : copied;

    /// <summary>Asks for the newest set, unless one is being copied.</summary>
    public void Follow(TaskRow? row, Effects effects)
    {
        if (row is null || !row.Task.IsBuddy()) return;
        var usable = row.Phase == TaskPhase.Succeeded ? [] : CheckpointStep.Of(row);
        if (_asked is { } asked)
        {
            // The region of a set that an attempt has not gone on from may be lost.
            var isGivenUp = row.Current is { End: null } current && current.RestoredFrom != asked.Reference
                && BuddyFiles.Set(asked.Reference).Region != current.Region;
            if (!isGivenUp && row.Phase != TaskPhase.Succeeded) return;
        }

        _asked = null;
        effects.Drop(static (_, message) => message is KeepFiles);
        if (usable is not [var newest, ..] || newest.Reference == _refused) return;
        if (row.CopiedCheckpoints.OrEmpty().Any(set => set.Reference == newest.Reference)) return;
        _asked = newest;
        var mirror = BuddyRoutes.Mirror(row.Task.Owner, row.Task.Owner);
        effects.Send(mirror, new KeepFiles([BuddyFiles.Set(newest.Reference)]), SendMode.Owed);
    }

    /// <summary>The mirror has answered. The result is the row that names the set.</summary>
    public TaskRow Take(TaskRow row, Reply reply, Effects effects)
    {
        if (_asked is not { } set) return row;
        _asked = null;
        if (reply is Ack)
        {
            var sets = row.CopiedCheckpoints.OrEmpty().Prepend(set).Take(CheckpointStep.SetsKept);
            row = row with { CopiedCheckpoints = [.. sets] };
            var copied = new TaskCopied(new AttemptId(row.Task, row.Attempt), Usable(row));
            if (row.Phase == TaskPhase.Pending)
            {
                effects.Send(Address.Of(row.Task.Owner), copied, SendMode.UntilAnswered);
            }
        }
        else
        {
            _refused = set.Reference;
        }

        effects.Save();
        Follow(row, effects);
        return row;
    }
}
