using Orleans;

namespace Lepton.Model;

/// <summary>How a device is used.</summary>
internal enum Occupancy
{
    Computing,
    Held,
    Idle,
    Free,
    Broken,
}

/// <summary>The devices of a region by their use. A GPU that is split counts as its parts.</summary>
[GenerateSerializer, Immutable, Alias("DeviceCounts")]
internal sealed record DeviceCounts(
    [property: Id(0)] int Computing,
    [property: Id(1)] int Held,
    [property: Id(2)] int Idle,
    [property: Id(3)] int Free,
    [property: Id(4)] int Broken)
{
    public static DeviceCounts Of(RegionView region, DateTimeOffset now)
    {
        var activity = region.Activity.OrEmpty().ToDictionary(node => node.Node, node => node.Devices);
        var counts = new int[Enum.GetValues<Occupancy>().Length];
        foreach (var node in region.Nodes)
        {
            var reported = activity.GetValueOrDefault(node.Node, []);
            foreach (var device in node.Devices.OrEmpty().Where(device => !device.Device.MigMode))
            {
                counts[(int)Of(node, device, reported.FirstOrDefault(one => one.Uuid == device.Device.Uuid), now)]++;
            }
        }

        return new(
            Count(Occupancy.Computing),
            Count(Occupancy.Held),
            Count(Occupancy.Idle),
            Count(Occupancy.Free),
            Count(Occupancy.Broken));

        int Count(Occupancy use) => counts[(int)use];
    }

    public static Occupancy Of(NodeView node, DeviceView device, DeviceActivity? activity, DateTimeOffset now) =>
        node.Phase == NodePhase.Lost || device.State.Phase != DevicePhase.Healthy ? Occupancy.Broken
        : device.TakenMilli == 0 ? Occupancy.Free
        : device.Device.Emulated || activity?.Load?.KernelPercent is null ? Occupancy.Held
        : activity.IdleSince is { } since && now - since >= DeviceActivity.IdleAfter ? Occupancy.Idle
        : Occupancy.Computing;
}
