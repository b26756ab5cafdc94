using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>Derives what the silo that owns a job must know. An older one would store the job without it.</summary>
internal static class JobNeeds
{
    private static readonly ImmutableArray<(string Name, Func<JobSpec, bool> Applies)> Needs =
    [
        (Ability.SoftDeadline, job => job.Groups.Any(group => group.Template.SoftDeadline is not null)),
    ];

    /// <summary>All abilities of a silo of this version.</summary>
    public static ImmutableArray<string> All { get; } =
        [.. TaskNeeds.All, .. Needs.Select(need => need.Name), .. Ability.OfEverySilo];

    public static ImmutableArray<string> OfOwner(JobSpec job) =>
    [
        .. job.Groups.SelectMany(group => TaskNeeds.OfSilo(group.Template))
            .Union(Needs.Where(need => need.Applies(job)).Select(need => need.Name)),
    ];
}
