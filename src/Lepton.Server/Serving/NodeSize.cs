using System.Globalization;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>A size of node, as a task that takes it whole must ask for it.</summary>
/// <param name="MilliCpu">The cores of such a node.</param>
/// <param name="Usable">The cores and memory that a task can reserve there.</param>
internal sealed record NodeSize(long MilliCpu, Capacity Usable, IReadOnlyList<Device> Devices)
{
    /// <summary>A rented machine offers less memory than its type names, as kernel and reserve take a part.</summary>
    private const double SurelyOffered = 0.75;

    /// <summary>The sizes of a region's nodes, and of the machines that its pools can rent.</summary>
    public static IEnumerable<NodeSize> In(RegionView region)
    {
        foreach (var node in region.Nodes.Where(node => node.Phase != NodePhase.Lost))
        {
            var usable = node.Total - (node.Cluster?.Taken ?? Capacity.Zero);
            yield return new(node.Total.MilliCpu, usable, [.. node.Devices.OrEmpty().Select(view => view.Device)]);
        }

        foreach (var type in region.Summary.Rentable.OrEmpty())
        {
            var (cores, memory) = type.Node.Capacity;
            yield return new(cores, new(cores, (long)(memory * SurelyOffered)), type.Node.Devices.OrEmpty());
        }
    }

    /// <summary>The task as it would fill each size that is large enough, the smallest first.</summary>
    public static IEnumerable<TaskTemplate> Filling(TaskTemplate task, IEnumerable<NodeSize> sizes) =>
        from size in sizes
        where size.Usable.Fits(task.Demand.Capacity) && !size.Devices.Any(device => device.MigMode)
        from way in size.WaysOf(task.Demand)
        group size.Usable by (way.Rank, way.Ask, size.Devices.Count, size.MilliCpu) into alike
        orderby alike.Key.Rank, alike.Key.Count, alike.Key.MilliCpu
        select task with
        {
            // Every task reserves some cpu, so one that reserves all of it is alone.
            Demand = task.Demand with
            {
                Capacity = new(alike.Max(one => one.MilliCpu), alike.Min(one => one.MemoryBytes)),
                Asks = alike.Key.Ask is { } ask ? [ask] : [],
                Ordered = false,
            },
            Constraints =
            [
                .. task.Constraints.OrEmpty(),
                Exactly("cpus", alike.Key.MilliCpu / 1000m),
                Exactly(NodeRule.DeviceCount, alike.Key.Count),
            ],
        };

    private static NodeRule Exactly(string attribute, decimal value) =>
        new(attribute, NodeRuleOperator.Equal, [value.ToString("0.###", CultureInfo.InvariantCulture)]);

    /// <summary>A task that names no devices gets them too, because nobody else could use them.</summary>
    private IEnumerable<(int Rank, DeviceAsk? Ask)> WaysOf(Demand demand)
    {
        if (!demand.NeedsDevices && Devices.Count == 0) return [(0, null)];
        var asks = demand.NeedsDevices ? demand.DeviceAsks() : [new DeviceAsk { Kind = Devices[0].Kind }];
        return
            from way in asks.Index()
            let most = Devices.Where(device => Suits(way.Item, device)).CountBy(device => device.Model)
                .Select(model => model.Value).DefaultIfEmpty().Max()
            where most >= way.Item.Count
            select (demand.Ordered ? way.Index : 0, (DeviceAsk?)(way.Item with { Count = most, MaxCount = 0 }));
    }

    /// <summary>Only the model counts here. The regions judge the rest of what is asked.</summary>
    private static bool Suits(DeviceAsk ask, Device device) => ask.Models.IsDefaultOrEmpty
        ? ask.Kind == device.Kind
        : ask.Models.Intersect([device.Model, ModelName.Earlier(device.Model)], StringComparer.OrdinalIgnoreCase).Any();
}
