using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>
/// A service stays within its residency and its bounds, loses no acknowledged change, and gives a replica that serves
/// up for an update only when one that really answers has taken over.
/// </summary>
/// <remarks>
/// Beyond <c>max</c>, a revision may have one outlier, and as many unready replicas as it should have ready ones. An
/// unready replica gets no replacement beyond <c>max</c> before it has failed its probe for 10 s.
/// </remarks>
internal sealed class ServicesServe(IWorldView world) : IChecker
{
    private static readonly TimeSpan s_unready = TimeSpan.FromSeconds(10);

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
                CheckMax(written.Region, after, written.Before?.Value.Row as ServiceRow);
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
        if (live.Find(replica => replica.IsReady && !_answered.Contains(replica.Job)) is { } mute)
        {
            Broken(region, service, $"takes {mute.Job} for ready, which has never answered");
        }
    }

    private void CheckMax(RegionId region, ServiceRow row, ServiceRow? before)
    {
        var (service, live) = (row.Definition, row.Replicas.Where(replica => !replica.IsStopping).ToList());
        var outliers = live.Count(replica => replica.IsOutlier);
        if (outliers > 1) Broken(region, service, $"replaces {outliers} outliers at once");
        var current = live.FindAll(r => r.Revision == row.Revision && r is { LeavesSince: null, IsOutlier: false });
        var started = current.Find(replica => before?.Replicas.Any(old => old.Job == replica.Job) == false);
        var unready = current.Count(replica =>
            replica.UnreadySince is { } since && !(started?.CreatedAt - since < s_unready));
        var most = service.Rules.Max + Math.Min(unready, Math.Min(row.Desired, service.Rules.Max));
        if (current.Count > most) Broken(region, service, $"runs {current.Count} of at most {most}");
    }

    private void Check(RegionId region, ServiceRow before, ServiceRow after)
    {
        var service = after.Definition;
        if (before.Definition.Version.IsNewerThan(service.Version)) Broken(region, service, "has gone back");
        var stopped = after.Replicas.Where(r => r is { IsStopping: true, IsReady: true }).Select(r => r.Job).ToList();
        var served = before.Replicas.Where(replica => replica.IsReady && !replica.IsStopping).ToList();
        // A replica that has ceased to be ready in the same write is no fault of the update, also if it has recovered.
        var isGivenUp = served.Exists(old => old.Revision != after.Revision && after.Replicas.Any(
            now => (now.Job, now.ReadySince) == (old.Job, old.ReadySince)
                && now is { IsStopping: true, IsReady: true, LeavesSince: null }));
        var ceased = after.Replicas.Where(now => now.UnreadySince is not null
            && !before.Replicas.Any(old => old.Job == now.Job && old.UnreadySince == now.UnreadySince));
        var left = served.Concat(ceased).Concat(after.Replicas.Where(replica => replica.IsReady))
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
