using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Placement.Granting;

/// <summary>A region's devices as other regions may know them: counted by what they look like.</summary>
internal static class DevicePools
{
    /// <summary>Pools a summary names at most; the largest stay.</summary>
    private const int Limit = 64;

    /// <param name="reserved">Set for the pools that people see, in which these devices are not free.</param>
    /// <remarks>Cost: O(devices).</remarks>
    public static ImmutableArray<DevicePool> Of(
        IEnumerable<NodeEntry> nodes, bool heldIsFree = true, HashSet<DeviceEntry>? reserved = null)
    {
        var groups = nodes.Where(node => !node.Devices.IsEmpty && node.Phase != NodePhase.Lost)
            .SelectMany(node => node.Devices.Groups, (node, group) => (Node: node, Group: group));
        var pools = new List<DevicePool>();
        foreach (var kind in groups.GroupBy(one => DeviceGroup.KindOf(one.Group.Looks)))
        {
            // A pool has the size of its largest devices, as it has the newest driver of its nodes.
            var sizes = CardSizes.Classes(kind.Select(one => one.Group.Looks.MemoryBytes));
            foreach (var alike in kind.GroupBy(one => sizes[one.Group.Looks.MemoryBytes]))
            {
                var (d, profile) = (alike.First().Group.Looks, alike.First().Group.MigProfile);
                var pool = new DevicePool(
                    d.Kind, d.Model, alike.Key, profile, d.ComputeCapability, d.Emulated, 0, 0, 0, 0, 0, 0, 0, 0, null,
                    IsolationAbilities.None);
                foreach (var (node, group) in alike) pool = Add(pool, node, group, heldIsFree, reserved);
                pools.Add(pool);
            }
        }

        return
        [
            .. pools.OrderByDescending(p => p.Total).ThenBy(p => p.Model, StringComparer.Ordinal)
                .ThenBy(p => p.MigProfile, StringComparer.Ordinal).ThenBy(p => p.MemoryBytes).Take(Limit),
        ];
    }

    private static DevicePool Add(
        DevicePool pool, NodeEntry node, DeviceGroup group, bool heldIsFree, HashSet<DeviceEntry>? reserved)
    {
        var spec = node.Spec!;
        var unhealthy = 0;
        foreach (var device in group.Devices)
        {
            if (!device.IsHealthy) unhealthy++;
        }

        pool = pool with
        {
            Unhealthy = pool.Unhealthy + unhealthy,
            IsWholeOnly = group.Looks.IsWholeOnly && (pool.Total == 0 || pool.IsWholeOnly),
            Total = pool.Total + group.Devices.Length,
            MostOnNode = Math.Max(pool.MostOnNode, group.Devices.Length),
            LargestIsland = Math.Max(pool.LargestIsland, DeviceFit.MostOnOneIsland(group, freeOnly: false)),
            Driver = spec.DriverVersion is { } driver && (pool.Driver is null || DottedVersion.IsAtLeast(driver, pool.Driver)) ? driver : pool.Driver,
            Isolation = pool.Isolation | spec.Isolation,
        };
        if (node.Phase != NodePhase.Ready) return pool;
        if (node.Devices.HasForeignUse && pool.Occupied is null)
        {
            pool = pool with { Occupied = group.Devices.FirstOrDefault(one => one.IsOccupied)?.ForeignWords(node) };
        }

        if (node.IsReserved && !heldIsFree) return pool;
        var (whole, milli, share, kept) = (0, 0L, 0, 0);
        foreach (var device in group.Devices)
        {
            if (reserved?.Contains(device) == true)
            {
                kept++;
                continue;
            }

            if (device.IsFreeWhole) whole++;
            milli += device.FreeMilli;
            if (!group.Looks.IsWholeOnly) share = Math.Max(share, device.FreeMilli);
        }

        // People ask what would start now, and every task needs some cpu and memory too.
        var usable = reserved is null || node.Free is { MilliCpu: > 0, MemoryBytes: > 0 } ? whole : 0;
        var island = DeviceFit.MostOnOneIsland(group, freeOnly: true);
        return pool with
        {
            Reserved = pool.Reserved + kept,
            FreeWhole = pool.FreeWhole + whole,
            FreeMilli = pool.FreeMilli + milli,
            MostFreeOnNode = Math.Max(pool.MostFreeOnNode, usable),
            LargestFreeIsland = Math.Max(pool.LargestFreeIsland, Math.Min(island, usable)),
            LargestFreeShare = Math.Max(pool.LargestFreeShare, share),
        };
    }
}
