using System.Numerics;
using Lepton.Simulation.Renting;

namespace Lepton.Benchmarks.Spot.Regions;

/// <summary>The least cost of a job in several regions for somebody who knows the whole trace.</summary>
/// <remarks>
/// A dynamic programme over ticks. Its state is the machine, or the region of the checkpoint, and the slack that was
/// used: a tick without a machine uses its length, and a launch the cold start. Cost: O(ticks × zones² × slack).
/// </remarks>
internal static class RegionHindsight
{
    private const double Never = double.PositiveInfinity;

    public static double LeastUsd(TracedJob job)
    {
        var unit = (long)BigInteger.GreatestCommonDivisor(job.Tick.Ticks, TracedJob.ColdStart.Ticks);
        var (length, cold) = ((int)(job.Tick.Ticks / unit), (int)(TracedJob.ColdStart.Ticks / unit));
        var work = (int)((job.Work.Ticks + unit - 1) / unit);
        var (slack, regions, least) = ((job.DeadlineTicks * length) - work, job.Regions, Never);
        var free = regions.ToDictionary(region => region, _ => Unreached(slack));
        var machines = job.Zones.Select(zone => (Zone: zone, IsSpot: true))
            .Concat(job.Zones.DistinctBy(zone => zone.Region).Select(zone => (Zone: zone, IsSpot: false)))
            .Select(one => (one.Zone, one.IsSpot, Costs: Unreached(slack))).ToLookup(one => one.Zone.Region);
        var arrived = Unreached(slack);
        for (var tick = 0; tick < job.DeadlineTicks; tick++)
        {
            // With this much slack used, or less, the job ends within the tick, which is free.
            var ends = Math.Clamp(((tick + 1) * length) - work + 1, 0, slack + 1);
            foreach (var region in regions)
            {
                Array.Fill(arrived, Never);
                if (tick * length <= slack) arrived[tick * length] = 0;
                foreach (var from in regions) Lower(arrived, free[from], job.EgressUsd(from, region));
                foreach (var (zone, isSpot, costs) in machines[region])
                {
                    if (isSpot && !zone.HasSpot(tick))
                    {
                        Array.Fill(costs, Never);
                        continue;
                    }

                    Lower(costs.AsSpan(cold), arrived, 0);
                    foreach (var cost in costs.AsSpan(Math.Max(0, ends - length)..ends)) least = Math.Min(least, cost);
                    var usd = (isSpot ? zone.SpotUsd(tick) : zone.OnDemandUsd) * job.Tick.TotalHours;
                    for (var used = 0; used <= slack; used++) costs[used] += usd;
                }
            }

            foreach (var (region, idle) in free)
            {
                Array.Copy(idle, 0, idle, length, idle.Length - length);
                Array.Fill(idle, Never, 0, length);
                foreach (var machine in machines[region]) Lower(idle, machine.Costs, 0);
            }
        }

        return least;
    }

    private static void Lower(Span<double> costs, ReadOnlySpan<double> others, double plus)
    {
        var (at, more) = (0, new Vector<double>(plus));
        for (; at + Vector<double>.Count <= costs.Length; at += Vector<double>.Count)
        {
            var other = new Vector<double>(others[at..]) + more;
            Vector.MinNative(new Vector<double>(costs[at..]), other).CopyTo(costs[at..]);
        }

        for (; at < costs.Length; at++) costs[at] = Math.Min(costs[at], others[at] + plus);
    }

    private static double[] Unreached(int slack) => [.. Enumerable.Repeat(Never, slack + 1)];
}
