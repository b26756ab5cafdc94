using System.Collections.Immutable;
using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling;

namespace Lepton.Simulation.World;

/// <summary>Draws buddy jobs. They may run in a region that is lost for good, and none needs it.</summary>
internal sealed class BuddyWorkload(ulong seed, Fleet fleet, BuddyPlan plan)
{
    private readonly Workload _workload = new(~seed, fleet.Without(plan.Doomed))
    {
        Pipelines = fleet.HasSetups ? new Pipelines(~seed, fleet.Regions) : null,
    };

    private SeedStream _chance = SeedStream.For(seed, "buddy workload");

    /// <summary>The result is null if the next job is a plain one.</summary>
    public ClientJob? Next(DateTimeOffset now)
    {
        if (_chance.Chance(0.25)) return null;
        var (home, buddies) = plan.Buddies.ElementAt(_chance.Next(plan.Buddies.Count));
        var job = _workload.Next(now);
        var residency = job.Spec.Residency is { } own && _chance.Chance(0.5) ? With(own, home, buddies[0]) : null;
        var groups = job.Spec.Groups.Select(
            group => group with { Template = group.Template with { Residency = residency, HasBuddy = true } });
        var spec = job.Spec with { Residency = residency, WantsBuddy = true, Groups = [.. groups] };
        var key = string.Create(CultureInfo.InvariantCulture, $"8{job.Id.Key.PadLeft(BuddyJobs.KeyLength - 1, '0')}");
        return new ClientJob(new JobId(home, key), spec, $"buddy-{job.BodyHash}", job.Satisfiable);
    }

    /// <summary>The plain tasks of a region that is lost would hold their room, paused, for a day.</summary>
    public static ClientJob Stopping(ClientJob job)
    {
        var stop = new DisconnectPolicy(DisconnectAction.Stop, DisconnectPolicy.Shortest);
        var groups = job.Spec.Groups.Select(g => g with { Template = g.Template with { Disconnect = stop } });
        return new ClientJob(job.Id, job.Spec with { Groups = [.. groups] }, job.BodyHash, job.Satisfiable);
    }

    /// <summary>It may exclude the later buddies, as if these had been added to the region file since.</summary>
    private static Residency With(Residency own, RegionId home, RegionId buddy)
    {
        ImmutableArray<RegionId> regions = [.. own.Regions.Union([home, buddy]).Order()];
        return new([.. regions.Select(region => region.Value)], regions);
    }
}
