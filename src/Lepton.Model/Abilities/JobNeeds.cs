using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>Derives what the silo that owns a job must know. An older one would store the job without it.</summary>
internal static class JobNeeds
{
    private static readonly ImmutableArray<(string Name, Func<JobSpec, bool> Applies)> Needs =
    [
        (Ability.After, job => job.After is not null),
        (Ability.Budget, job => job.Budget is not null),
        (Ability.MapOutputsTo, job => job.Groups.Any(g => g.Template is { Map: not null, OutputsTo: not null })),
        (Ability.MinSucceeded, job => job.Groups.Any(group => group.MinSucceeded > 0)),
        (Ability.Notify, job => !job.Notify.IsDefaultOrEmpty),
        (Ability.OutputsTo, job => job.Groups.Any(group => group.Template.OutputsTo is not null)),
        (Ability.Schedule, job => job.Schedule is not null),
        (Ability.ServiceFleetMax, job => job.Service?.FleetMax is not null),
        (Ability.ServicePaths, job => job.Service?.Callers?.Paths is not null),
        (Ability.ServiceRules, job => job.Service is { NeedsAbility: true }),
        (Ability.SoftDeadline, job => job.Groups.Any(group => group.Template.SoftDeadline is not null)),
        (Ability.Speed, job => job.Groups.Any(group => group.Template.Speed is not null)),
        (Ability.Update, job => job.Hold is not null),
    ];

    /// <summary>All abilities of a silo of this version.</summary>
    public static ImmutableArray<string> All { get; } =
        [.. TaskNeeds.All.Union(Needs.Select(need => need.Name)), Ability.MapSegments, Ability.SpotOffers];

    public static ImmutableArray<string> OfOwner(JobSpec job) =>
    [
        .. job.Groups.SelectMany(group => TaskNeeds.OfSilo(group.Template))
            .Union(Needs.Where(need => need.Applies(job)).Select(need => need.Name)),
    ];
}
