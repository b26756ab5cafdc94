using Lepton.Model;
using Lepton.Scheduling.Devices;
using Lepton.Scheduling.Placement.Granting;

namespace Lepton.Scheduling.Placement;

/// <summary>What an empty node could run, whatever is on it now.</summary>
internal static class NodeFit
{
    /// <summary>True when the empty node could run the task.</summary>
    public static bool CouldEverFit(TaskShape shape, NodeEntry node) =>
        shape.Suits(node) && IsLargeEnough(shape, node);

    /// <summary>True when the empty node has what is asked, whatever else is against it.</summary>
    public static bool IsLargeEnough(TaskShape shape, NodeEntry node) =>
        node.Total.Fits(shape.Demand.Capacity) && (!shape.NeedsDevices || DeviceFit.CouldEverFit(shape, node));

    /// <summary>How many such tasks a node could run at once when it is empty. Of several ways to fill a need for devices the one that allows most counts.</summary>
    public static long MostOn(TaskShape shape, NodeEntry node, bool withOccupied = true)
    {
        var asked = shape.Demand.Capacity;
        var most = Math.Min(Times(node.Total.MilliCpu, asked.MilliCpu), Times(node.Total.MemoryBytes, asked.MemoryBytes));
        if (!shape.NeedsDevices) return most;
        long devices = 0;
        foreach (var way in shape.Ways)
        {
            long milli = 0;
            foreach (var group in node.Devices.Groups)
            {
                if (group.Misfit(way.Ask) != DeviceMisfit.None) continue;
                var occupied = withOccupied ? 0 : group.Devices.Count(device => device.IsOccupied);
                milli += DeviceAsk.Whole * Math.Max(0, group.LargeEnoughFor(way.Ask) - occupied);
            }

            devices = Math.Max(devices, Times(milli, (long)way.Ask.Count * way.Ask.ShareMilli));
        }

        return Math.Min(most, devices);
    }

    /// <summary>How much of a demand a capacity covers, in its scarcest part.</summary>
    public static double Covers(Capacity asked, Capacity has) => Math.Min(Share(has.MilliCpu, asked.MilliCpu), Share(has.MemoryBytes, asked.MemoryBytes));

    private static long Times(long has, long asked) => asked <= 0 ? int.MaxValue : has / asked;

    private static double Share(long has, long asked) => asked <= 0 ? double.MaxValue : (double)has / asked;
}
