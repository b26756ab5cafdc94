using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server.Services;

/// <summary>Works out the next definition of a service from what a person asks. Each says what it has done.</summary>
internal static class ServiceChanges
{
    private const string Unchanged = "nothing has changed";

    /// <param name="spec">Its <see cref="JobSpec.Source"/> is the text of its revision.</param>
    /// <returns>A definition of null: nothing changes.</returns>
    public static (ServiceDefinition? Next, string Note) Apply(
        ServiceDefinition next, JobSpec spec, ServiceRules rules, ImmutableArray<RegionId> regions)
    {
        var current = next.Find(next.Current);
        var isSame = current?.Spec.Source == spec.Source && Equals(next.Residency, spec.Residency)
            && ReadsSame(current.Spec.Groups[0].Template, spec.Groups[0].Template, regions);
        if (isSame && rules == next.Rules && regions.SequenceEqual(next.Regions)) return Start(next);
        var named = next.Revisions.Select(revision => revision with { Models = new(next.ModelsOf(revision.Id)) });
        next = RequireFleetMax(
            next with { Revisions = [.. named], Rules = rules, Regions = regions, IsStopped = false });
        next = WithOwnModels(isSame ? next : next.WithRevision(spec));
        if (isSame) return (next, "the settings have changed; no replica restarts");
        if (current is null) return (next with { Owner = next.ChangedBy }, "the service is new");
        return (next, RollsOut(next));
    }

    public static (ServiceDefinition? Next, string Note) Scale(ServiceDefinition next, ServiceScale scale)
    {
        const int most = ServiceRules.MostReplicas;
        if (scale is { Min: null, Max: null } or { Min: < 0 or > most } or { Max: < 1 or > most }
            || scale.Min > scale.Max)
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"min is {scale.Min?.ToString() ?? "missing"} and max is {scale.Max?.ToString() ?? "missing"}.",
                $"Give a min from 0 or a max from 1, up to {most}, and no min above the max. "
                + "`lepton service stop` ends all replicas.");
        }

        var min = scale.Min ?? Math.Min(next.Rules.Min, scale.Max!.Value);
        var rules = next.Rules with { Min = min, Max = scale.Max ?? Math.Max(next.Rules.Max, min) };
        return (RequireFleetMax(next with { Rules = rules }), "the next submit of its spec sets the replicas anew");
    }

    public static (ServiceDefinition? Next, string Note) Restart(ServiceDefinition next)
    {
        next = next.WithRevision(next.Find(next.Current)!.Spec, isRestart: true) with { IsStopped = false };
        return (WithOwnModels(next), RollsOut(next));
    }

    public static (ServiceDefinition? Next, string Note) Stop(ServiceDefinition next) => next.IsStopped
        ? (null, Unchanged)
        : (next with { IsStopped = true }, "its replicas end when they have drained");

    public static (ServiceDefinition? Next, string Note) Start(ServiceDefinition next) =>
        next.IsStopped ? (next with { IsStopped = false }, "its replicas start again") : (null, Unchanged);

    /// <summary>A repeated promotion changes nothing. One that comes after a rollback is refused.</summary>
    public static (ServiceDefinition? Next, string Note) Promote(ServiceDefinition next)
    {
        if (next.HasCanary) return (next.Promoted(), $"revision {next.Find(next.Current)!.Number} is promoted");
        if (!next.IsRolledBack) return (null, "it has no canary");
        throw LeptonException.Of(
            ProblemCodes.Conflict,
            $"Service {next.Service} was rolled back, and has no canary.",
            $"See: lepton service history {next.Service.Name}");
    }

    /// <summary>Notes in a new revision to which one a rollback returns.</summary>
    /// <param name="settled">The last revision that all replicas of each region have run.</param>
    public static ServiceDefinition WithPredecessor(
        ServiceDefinition next, ServiceDefinition before, IEnumerable<ServiceVersion?> settled)
    {
        if (next.Current != next.Version) return next;
        var hasServed = !before.HasCanary && (before.IsRolledBack || settled.Contains(before.Current));
        var good = hasServed ? before.Current : ServiceMap.Previous(before)?.Id;
        return next.WithCurrent(added => added with { Predecessor = good ?? default });
    }

    /// <summary>Makes a new revision a canary, if the rules ask for one and an earlier revision has run.</summary>
    /// <param name="settled">The last revision that all replicas of each region have run.</param>
    public static (ServiceDefinition Next, string Note) WithCanary(
        ServiceDefinition next, string note, IEnumerable<ServiceVersion?> settled)
    {
        if (next.Rules.Canary is not { } canary)
        {
            var ends = next.Stable != default && next.Current != next.Version;
            return (next.Promoted(), ends ? "the canary is promoted, as the spec asks for none" : note);
        }

        if (next.Find(next.Version) is not { } added) return (next, note);
        var stable = next.HasCanary || added.IsRestart
            ? next.Find(next.Stable)
            : next.Revisions.LastOrDefault(revision => revision.Failure is null && settled.Contains(revision.Id));
        return stable is null ? (next, note) : (
            next with { Stable = stable.Id },
            $"revision {added.Number} is a canary for {canary.Percent} % of the requests");
    }

    public static (ServiceDefinition? Next, string Note) RollBack(ServiceDefinition next, int? number)
    {
        var revision = number is null
            ? ServiceMap.Previous(next)
            : next.Revisions.FirstOrDefault(kept => kept.Number == number);
        if (revision is null)
        {
            throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"Service {next.Service} has no {(number is null ? "earlier good revision" : $"revision {number}")}.",
                $"It has: {string.Join(", ", next.Revisions.Select(kept => kept.Number))}.");
        }

        return revision.Id == next.Current
            ? (null, $"revision {revision.Number} is the current one")
            : (next.BackTo(revision), $"all regions go back to revision {revision.Number}");
    }

    private static ServiceDefinition WithOwnModels(ServiceDefinition next) =>
        next.WithCurrent(revision => revision with { Models = new(next.Rules.Callers?.Models ?? []) });

    private static ServiceDefinition RequireFleetMax(ServiceDefinition next) =>
        next.Rules is var rules && !(rules.FleetMax < rules.Min * next.Regions.Length)
            ? next
            : throw LeptonException.Of(
                ProblemCodes.InvalidSpec,
                $"replicas.fleetMax is {rules.FleetMax}, but each of {next.Regions.Length} regions runs at least "
                + $"{rules.Min}.",
                "Raise it, lower replicas.min, or name fewer regions in placement.regions.");

    /// <summary>A changed object makes a new revision, as does a region in which the old one cannot run.</summary>
    private static bool ReadsSame(TaskTemplate old, TaskTemplate now, ImmutableArray<RegionId> regions) =>
        old.Inputs.OrEmpty().Select(i => i.ContentKey).SequenceEqual(now.Inputs.OrEmpty().Select(i => i.ContentKey))
        && regions.All(region => DataRoute.IsOpen(old.Routes, region));

    private static string RollsOut(ServiceDefinition next) =>
        $"revision {next.Revisions[^1].Number} rolls out in {string.Join(", then ", next.Regions)}";
}
