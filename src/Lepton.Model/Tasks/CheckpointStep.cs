using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>A checkpoint of a gang member, with the step that its manifest names; 0: it names none.</summary>
[GenerateSerializer, Immutable, Alias("CheckpointStep")]
internal readonly record struct CheckpointStep([property: Id(0)] string Reference, [property: Id(1)] long Step)
{
    /// <summary>A member that outlives a lost one saves once more, so members keep one set more than others.</summary>
    public const int SetsKept = KeptCheckpoint.SetsKept + 1;

    /// <summary>The sets from which a gang member may resume, newest first.</summary>
    /// <remarks>Sets beyond the step to which an attempt went back belong to an abandoned run.</remarks>
    public static ImmutableArray<CheckpointStep> Of(TaskRow row)
    {
        var steps = new Dictionary<string, long>(StringComparer.Ordinal);
        var abandonedFor = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var attempt in row.Attempts.OrEmpty().Where(one => one is { IsSetupOnly: false, WasSetup: false }))
        {
            var from = attempt.RestoredFrom is { } began ? steps.GetValueOrDefault(began) : -1;
            foreach (var (later, _) in steps.Where(set => set.Value > from))
            {
                abandonedFor.TryAdd(later, from);

                // The gang has only tried the earlier step, and none of its members has saved since.
                var wasTrial = attempt.End?.Restore >= RestoreVerdict.Cleared && abandonedFor[later] == from;
                if (wasTrial) abandonedFor.Remove(later);
            }

            if (attempt.End is { CheckpointRef: { } last } end) Saved(last, end.CheckpointStep);
            foreach (var set in attempt.Checkpoints.OrEmpty()) Saved(set.Reference, set.Step);
        }

        var usable = row.CheckpointsNewestFirst().Except(abandonedFor.Keys).Take(SetsKept);
        return [.. usable.Select(reference => new CheckpointStep(reference, steps.GetValueOrDefault(reference)))];

        void Saved(string reference, long step)
        {
            steps[reference] = step;
            abandonedFor.Remove(reference);
        }
    }
}
