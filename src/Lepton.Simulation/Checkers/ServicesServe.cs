using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>
/// A service stays within its residency and its bounds, loses no acknowledged change, and gives a replica that serves
/// up for an update only when one that really answers has taken over.
/// </summary>
internal sealed class ServicesServe(IWorldView world) : IChecker
{
    private readonly HashSet<JobId> _answered = [];
    private readonly List<ServiceDefined> _acknowledged = [];
    private readonly HashSet<ServiceDefinition> _stored = new(ReferenceEqualityComparer.Instance);

    public void Observe(SimulationEvent happened)
    {
        switch (happened)
        {
            case ReplicaAnswers answers:
                _answered.Add(answers.Attempt.Task.Job);
                break;
            case ServiceDefined defined:
                _acknowledged.Add(defined);
                break;
            case StoreWentBack back:
                _acknowledged.RemoveAll(defined => defined.By == back.Region);
                break;
            case RowWritten { After.Value.Row: ServiceRow after } written:
                _stored.Add(after.Definition);
                Check(written.Region, after);
                if (written.Before?.Value.Row is ServiceRow before) Check(written.Region, before, after);
                break;
            default: break;
        }
    }

    public void End()
    {
        foreach (var (definition, _) in _acknowledged)
        {
            foreach (var region in world.Regions)
            {
                var row = world.Read(region, ServiceRow.KeyOf(definition.Service))?.Value.Row as ServiceRow;
                if (!definition.Version.IsNewerThan(row?.Definition.Version ?? default)) continue;
                Broken(region, definition, $"has never heard of the acknowledged version {definition.Version}");
            }
        }
    }

    private void Check(RegionId region, ServiceRow row)
    {
        var (service, live) = (row.Definition, row.Replicas.Where(replica => !replica.IsStopping).ToList());
        if (!service.Allows(region) && service.Revisions.Length > 0) Broken(region, service, "keeps its spec");
        if (!RunsIn(service, region) && live.Count > 0) Broken(region, service, "runs replicas, and must not");
        var current = live.Count(replica =>
            replica.Revision == row.Revision && replica is { LeavesSince: null, UnreadySince: null, IsOutlier: false });
        if (current > service.Rules.Max) Broken(region, service, $"runs {current} of at most {service.Rules.Max}");
        if (live.Find(replica => replica.IsReady && !_answered.Contains(replica.Job)) is { } mute)
        {
            Broken(region, service, $"takes {mute.Job} for ready, which has never answered");
        }
    }

    private void Check(RegionId region, ServiceRow before, ServiceRow after)
    {
        var service = after.Definition;
        if (before.Definition.Version.IsNewerThan(service.Version)) Broken(region, service, "has gone back");
        var stopped = after.Replicas.Where(r => r is { IsStopping: true, IsReady: true }).Select(r => r.Job).ToList();
        var served = before.Replicas.Where(replica => replica.IsReady && !replica.IsStopping).ToList();
        // A replica that has ceased to be ready in the same write is no fault of the update.
        var isGivenUp = served.Exists(old => old.Revision != after.Revision && after.Replicas.Any(
            now => now.Job == old.Job && now is { IsStopping: true, IsReady: true, LeavesSince: null }));
        var left = served.Concat(after.Replicas.Where(replica => replica.IsReady))
            .Select(replica => replica.Job)
            .Distinct()
            .Count(job => !stopped.Contains(job));
        if (isGivenUp && left < Math.Min(before.Desired, after.Desired) && !WasRemovedBetween(region, before, after))
        {
            Broken(region, service, $"stops an older replica, and {left} of {after.Desired} are left that serve");
        }
    }

    /// <summary>One write may hold a removal from the region and the definition that follows it.</summary>
    private bool WasRemovedBetween(RegionId region, ServiceRow before, ServiceRow after) => _stored.Any(one =>
        one.Service == after.Definition.Service && !RunsIn(one, region)
        && one.Version.IsNewerThan(before.Definition.Version) && after.Definition.Version.IsNewerThan(one.Version));

    private static bool RunsIn(ServiceDefinition service, RegionId region) =>
        service.Regions.Contains(region) && !service.IsStopped;

    private void Broken(RegionId region, ServiceDefinition service, string what) =>
        world.Violate(Rules.ServicesServe, $"Of service {service.Service}, {region} {what}.", $"{service.Service}");
}
