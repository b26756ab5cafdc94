using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Queueing;

/// <summary>The checkpoints of one member of a gang.</summary>
/// <param name="Steps">Those that can be restored, newest first.</param>
/// <param name="Spans">See <see cref="SetSpan.Of"/>. Empty if the member has not run yet.</param>
internal sealed record MemberSets(ImmutableArray<CheckpointStep> Steps, ImmutableArray<SetSpan> Spans)
{
    public string? Newest => Steps.FirstOrDefault().Reference;

    /// <summary>False if the member writes manifests, or 0.3.0 has stored its sets.</summary>
    public bool HasTimes => Steps.IsEmpty || (!Spans.IsDefault && Steps.All(set => set.Step == 0));

    /// <param name="reference">The set that an earlier job has left for the member, if any.</param>
    public static MemberSets Given(string? reference) => new(reference is null ? [] : [new(reference, 0)], []);

    public List<SetSpan> UsableIn(long start) =>
    [
        .. Spans.OrEmpty().Where(span => span.Start == start
            && (span.Reference is null || Steps.Any(set => set.Reference == span.Reference))),
    ];

    /// <summary>The set that the member was given at a start, or the newest if that one is not usable.</summary>
    public string? GivenIn(long start) =>
        UsableIn(start).Find(span => span.Save is null) is { } given ? given.Reference : Newest;
}
