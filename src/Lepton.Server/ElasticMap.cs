using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>The sizes of elastic tasks, as the API says them.</summary>
internal static class ElasticMap
{
    /// <summary>Some task of the job is elastic, and its size may still change.</summary>
    public static bool Changes(JobDescription job) =>
        job.EndedAt is null && job.Spec.Groups.Any(group => group.Template.Elastic is not null);

    public static JobDetail WithSizes(this JobDetail detail, JobDescription job, ImmutableArray<ElasticSize> sizes) => detail with
    {
        Groups = [.. detail.Groups.Zip(job.Spec.Groups, (shown, group) => shown with { Elastic = Of(group, sizes) })],
    };

    /// <param name="sizes">As the region of the job tells them; empty: it does not answer, or nothing is alive.</param>
    public static ElasticState? Of(TaskGroup group, ImmutableArray<ElasticSize> sizes)
    {
        if (group.Template.Elastic is not { } range) return null;
        var now = sizes.OrEmpty().FirstOrDefault(size => size.Group == group.Name);
        return new ElasticState { Min = range.Min, Max = range.Max, Size = now?.Size, Why = now?.Why };
    }
}
