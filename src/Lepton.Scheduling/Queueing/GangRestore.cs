using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Queueing;

/// <summary>The checkpoints from which the members of a gang resume: those of the newest step that all have.</summary>
/// <param name="References">One for each member; null: it begins anew.</param>
/// <param name="Note">Why the members may be at different steps, or begin anew; null: they are at one step.</param>
internal sealed record GangRestore(IReadOnlyList<string?> References, string? Note = null)
{
    public static GangRestore Of(QueuedJob job, IReadOnlyList<(int Index, WaitingTask? Before)> members)
    {
        // An elastic gang changes its size, so every member reads the set of the first.
        if (job.GroupOf(members[0].Index).Group.Template.IsElasticGang)
        {
            return new([.. Enumerable.Repeat(job.CheckpointOf(members[0].Index, members[0].Before), members.Count)]);
        }

        return Of([.. members.Select(SetsOf)]);

        ImmutableArray<CheckpointStep> SetsOf((int Index, WaitingTask? Before) member) =>
            member.Before is { Steps: { IsDefault: false } steps } ? steps
            : job.CheckpointOf(member.Index, member.Before) is { } reference ? [new CheckpointStep(reference, 0)]
            : [];
    }

    /// <param name="members">The sets of each member, newest first.</param>
    public static GangRestore Of(IReadOnlyList<ImmutableArray<CheckpointStep>> members)
    {
        var savers = members.Where(sets => !sets.IsEmpty).ToList();
        var newest = new GangRestore([.. members.Select(sets => sets.IsEmpty ? null : sets[0].Reference)]);
        if (savers.Count == 0 || (savers.Count == 1 && !members[0].IsEmpty)) return newest;

        if (savers.Count < members.Count && savers.TrueForAll(sets => sets is [{ Step: > 0 }]))
        {
            const string Anew = "the gang begins anew, as not all of its members had saved their first checkpoint";
            return new(new string?[members.Count], Anew);
        }

        if (savers.TrueForAll(sets => sets[0].Step == 0))
        {
            const string Unknown = "each member resumes from its own checkpoint. They are matched by step only if "
                + "their manifests name one";
            return savers.Count == 1 ? newest : newest with { Note = Unknown };
        }

        foreach (var step in savers[0].Select(set => set.Step))
        {
            if (!savers.TrueForAll(sets => sets.Any(set => set.Step == step))) continue;
            return new([.. members.Select(sets => sets.FirstOrDefault(set => set.Step == step).Reference)]);
        }

        var (least, most) = (savers.Min(sets => sets[0].Step), savers.Max(sets => sets[0].Step));
        var note = FormattableString.Invariant(
            $"the members have no checkpoint of a common step. Each resumes from its newest: steps {least} to {most}");
        return newest with { Note = note };
    }
}
