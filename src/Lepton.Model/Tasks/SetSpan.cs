using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>The time for which the checkpoint folder of a gang member held one set.</summary>
/// <param name="Start">See <see cref="AttemptRecord.GangStart"/>.</param>
/// <param name="Members">See <see cref="AttemptRecord.Members"/>.</param>
/// <param name="Reference">Null if the member had no files of its own.</param>
/// <param name="Save">Null for what the attempt started with.</param>
[GenerateSerializer, Immutable, Alias("SetSpan")]
internal sealed record SetSpan(
    [property: Id(0)] long Start,
    [property: Id(1)] int Members,
    [property: Id(2)] string? Reference,
    [property: Id(3)] SaveTime? Save,
    [property: Id(4)] DateTimeOffset Until,
    [property: Id(5)] bool WasChanged)
{
    /// <summary>The program has exited with 0 by itself, so it had nothing more to save.</summary>
    [Id(6)] public bool HasCompleted { get; init; }

    /// <inheritdoc cref="SetEnd.IsIdle"/>
    [Id(7)] public bool IsIdle { get; init; }

    /// <summary>The spans of a member, oldest first. Unset if it is of no gang, or its sets have no times.</summary>
    public static ImmutableArray<SetSpan> Of(TaskRow row)
    {
        List<SetSpan>? spans = null;
        foreach (var attempt in row.Attempts.OrEmpty().Where(attempt => attempt.GangStart != 0))
        {
            var sets = attempt.Checkpoints.OrEmpty().Select(set => (set.Reference, set.Save, At: set.SavedAt)).ToList();
            if (attempt.End is { CheckpointRef: { } last } end && !sets.Exists(set => set.Reference == last))
            {
                sets.Add((last, end.CheckpointSave, end.EndedAt));
            }

            // A restored set is sent again with newer outputs or logs.
            var restored = attempt.HasForeignSet ? null : attempt.RestoredFrom;
            if (sets is [(var resent, null, _)] && attempt.End is { CheckpointWrittenAt: null, LastSet: not null }
                && attempt.Checkpoints.IsDefaultOrEmpty)
            {
                (restored, sets) = (resent, []);
            }

            if (sets.Exists(set => set.Save is null))
            {
                spans = null;
                continue;
            }

            var ends = sets.Select(set => set.Save!.Previous).Append(attempt.End?.LastSet).OfType<SetEnd>().ToList();
            (spans ??= []).Add(Span(restored, null, attempt.LeasedAt, sets.Count > 0));
            spans.AddRange(sets.Select((set, i) => Span(set.Reference, set.Save, set.At, i < sets.Count - 1)));

            SetSpan Span(string? reference, SaveTime? save, DateTimeOffset seenAt, bool hasNext)
            {
                var known = ends.Find(one => one.Reference == (save is null ? null : reference));
                var (until, wasChanged) = known is null ? (seenAt, hasNext) : (known.At, known.WasChanged);
                return new(attempt.GangStart, attempt.Members, reference, save, until, wasChanged)
                {
                    IsIdle = known is { IsIdle: true },
                    HasCompleted = attempt.End
                        is { Cause: AttemptEndCause.Completed } or { LastSet.HasCompleted: true },
                };
            }
        }

        return spans is null ? default : [.. spans];
    }
}
