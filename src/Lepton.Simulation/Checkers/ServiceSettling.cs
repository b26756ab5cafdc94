using Lepton.Model;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Checkers;

/// <summary>Once faults stop, every region runs what a service wants, or truly has no room for it.</summary>
internal sealed class ServiceSettling(VirtualWorld world, ServiceUsers users)
{
    /// <summary>Returns what has not settled, or null if all has.</summary>
    public string? Unsettled() => !users.IsAtRest
        ? "a change is not acknowledged"
        : users.Services.Select(Unsettled).FirstOrDefault(why => why is not null);

    private string? Unsettled(ServiceId service)
    {
        var rows = world.Silos.ToDictionary(
            silo => silo.Region, silo => silo.Disk.Read(ServiceRow.KeyOf(service))?.Value.Row as ServiceRow);
        if (rows.ContainsValue(null) || rows.Values.DistinctBy(row => row!.Definition.Version).Count() > 1)
        {
            return $"the regions differ on {service}";
        }

        foreach (var (region, row) in rows)
        {
            if (row!.Definition.IsRemoved && !row.IsRetired) return $"{service} is not retired in {region}";
            if (!row.Definition.Regions.Contains(region) && !row.Replicas.IsEmpty) return Said(region, row);
            var live = world.SiloOf(region).Disk.Scan("job/").Select(record => record.Value.Row).OfType<JobRow>()
                .Where(job => job.EndedAt is null && job.Spec.Groups[0].Template.Replica?.Service == service.Name);
            if (live.FirstOrDefault(job => row.Replicas.All(replica => replica.Job != job.Job)) is { } orphan)
            {
                return $"{orphan.Job} is no replica of {service}, and has not ended";
            }
        }

        foreach (var region in rows.Values.First()!.Definition.Regions)
        {
            var row = rows[region]!;
            // The regions after one without room wait for it.
            if (row.Replicas.Any(one => !one.IsPlaced && !one.IsStopping && Places(region, one.Members) == 0))
            {
                return null;
            }

            var isWhole = row.Replicas.Length == row.Definition.Rules.Min && row.Replicas.All(Serves);
            if (!isWhole || row.Settled != row.Definition.Current) return Said(region, row);
        }

        return null;
    }

    public bool Serves(Replica replica) =>
        replica is { IsReady: true, IsStopping: false, News: { } news }
        && world.AgentOf(news.Node.ToString())!.Serves(news.Attempt);

    /// <summary>Returns how many more replicas of so many members fit into a region.</summary>
    public int Places(RegionId region, int members)
    {
        var places = 0L;
        foreach (var record in world.SiloOf(region).Disk.Scan("node/"))
        {
            if (record.Value.Row is not NodeRow { Phase: NodePhase.Ready, Spec: { } spec } node) continue;
            if (spec.Taints.OrEmpty().Any(taint => taint.Effect == TaintEffect.NoSchedule)) continue;
            var free = spec.Capacity.MilliCpu - node.Grants.Sum(grant => grant.Demand.MilliCpu);
            places += free / ServiceUsers.ReplicaSize.MilliCpu;
        }

        // A node on standby is no room.
        return world.SiloOf(region).Settings is { StandbyNodes: 0, StandbyPercent: 0 } ? (int)(places / members) : 0;
    }

    private static string Said(RegionId region, ServiceRow row) =>
        $"{row.Definition.Service} in {region} wants {row.Desired}, has failed {row.Failures} times, and has: "
        + string.Join(", ", row.Replicas.Select(replica => $"{replica.Job} {State(replica, row)}"));

    private static string State(Replica replica, ServiceRow row) =>
        (replica.Revision == row.Definition.Current ? "new " : "old ")
        + (replica.IsStopping ? "stopping" : replica.IsReady ? "ready" : replica.IsPlaced ? "placed" : "pending");
}
