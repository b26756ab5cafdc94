using Lepton.Model;
using Lepton.Scheduling.Placement.Granting;

namespace Lepton.Scheduling.Placement;

/// <summary>In whose name a region is asked to put others off.</summary>
internal readonly record struct Claim(string Queue, int Priority);

/// <summary>Whether a full region could make room for tasks by putting others off, by its own word. On which nodes, and whether, it decides itself.</summary>
internal static class YieldingRoom
{
    public static bool Has(Peer peer, Demand demand, int tasks, Claim claim)
    {
        if (peer.Summary is not { Yields.IsDefaultOrEmpty: false } summary) return false;
        var (free, yields) = (peer.Free, false);
        foreach (var yielding in summary.Yields)
        {
            if (!Counts(yielding, claim)) continue;
            free += yielding.Capacity;
            yields = true;
        }

        return yields
            && free.Fits(new Capacity(demand.Capacity.MilliCpu * tasks, demand.Capacity.MemoryBytes * tasks))
            && (!demand.NeedsDevices || HasDevices(peer, summary, demand, tasks, claim));
    }

    public static bool Counts(Yielding yielding, Claim claim) =>
        yielding.Queue == claim.Queue && yielding.Above < claim.Priority;

    private static bool HasDevices(Peer peer, RegionSummary summary, Demand demand, int tasks, Claim claim)
    {
        foreach (var ask in demand.DeviceAsks())
        {
            foreach (var pool in summary.Devices.OrEmpty())
            {
                if (!DeviceFit.CouldEverFit(ask, pool)) continue;
                var milli = pool.FreeMilli - peer.SentDeviceMilli;
                foreach (var yielding in summary.Yields)
                {
                    if (Counts(yielding, claim) && yielding.Device == DeviceName.Of(pool.Model, pool.MigProfile)) milli += yielding.DeviceMilli;
                }

                if (milli >= (long)tasks * ask.Count * ask.ShareMilli) return true;
            }
        }

        return false;
    }
}
