using Lepton.Model;

namespace Lepton.Scheduling.Queueing.FairShare;

/// <summary>What a demand counts as in the kinds that queues share.</summary>
/// <remarks>
/// Devices count under their kind (<c>gpu</c>) and, where only one model will do, under that model too. Of several ways to fill a need the largest
/// counts; of a range its lower end. Once a task has its devices, these count: see <see cref="QueueUsage.Granted"/>.
/// </remarks>
internal static class Amounts
{
    public static long[] Of(Demand demand, ResourceKinds kinds)
    {
        var devices = demand.DeviceAsks();
        var most = 0L;
        foreach (var ask in devices) most = Math.Max(most, (long)ask.Count * ask.ShareMilli);
        int? kind = devices.IsEmpty ? null : kinds.NumberOf(kinds.KindOf(devices[0]).ToString());
        int? model = OnlyModel(devices) is { } name ? kinds.NumberOf(name) : null;
        // A quota that names the model as earlier versions did holds for it too.
        int? earlier = OnlyModel(devices) is { } known && ModelName.Earlier(known) is { } former ? kinds.NumberOf(former) : null;
        var amounts = new long[kinds.Count];
        (amounts[ResourceKinds.Cpu], amounts[ResourceKinds.Memory]) = (demand.Capacity.MilliCpu, demand.Capacity.MemoryBytes);
        if (kind is { } k) amounts[k] = most;
        if (model is { } m) amounts[m] = most;
        if (earlier is { } e) amounts[e] = most;
        return amounts;
    }

    /// <summary>With so many thousandths of devices like this one.</summary>
    public static long[] Of(Capacity capacity, Device device, long milli, ResourceKinds kinds)
    {
        var (kind, model) = (kinds.NumberOf(device.Kind.ToString()), kinds.NumberOf(device.Model));
        var earlier = ModelName.Earlier(device.Model) is { } former ? kinds.NumberOf(former) : model;
        var amounts = new long[kinds.Count];
        (amounts[ResourceKinds.Cpu], amounts[ResourceKinds.Memory]) = (capacity.MilliCpu, capacity.MemoryBytes);
        amounts[kind] = amounts[model] = amounts[earlier] = milli;
        return amounts;
    }

    /// <summary>All there is of each kind on a node.</summary>
    public static void AddAll(NodeSpec spec, ResourceKinds kinds, List<long> totals)
    {
        Add(totals, ResourceKinds.Cpu, spec.Capacity.MilliCpu);
        Add(totals, ResourceKinds.Memory, spec.Capacity.MemoryBytes);
        foreach (var device in spec.Devices.OrEmpty())
        {
            if (device.MigMode) continue;       // its instances are what is placed on
            Add(totals, kinds.NumberOf(device.Kind.ToString()), DeviceAsk.Whole);
            if (kinds.NumberOf(device.Model) is var model && kinds.IsModel(model)) Add(totals, model, DeviceAsk.Whole);
            kinds.Learn(device.Model, device.Kind);
            if (ModelName.Earlier(device.Model) is not { } earlier) continue;
            Add(totals, kinds.NumberOf(earlier), DeviceAsk.Whole);
            kinds.Learn(earlier, device.Kind);
        }
    }

    /// <summary>What so many of the same count as.</summary>
    public static long[] Times(long[] amounts, int times) =>
        times == 1 ? amounts : [.. amounts.Select(amount => amount * times)];

    public static long[] Sum(IEnumerable<long[]> parts)
    {
        long[] sum = [];
        foreach (var part in parts)
        {
            if (part.Length > sum.Length) Array.Resize(ref sum, part.Length);
            Add(sum, part, 1);
        }

        return sum;
    }

    /// <summary>Adds a multiple of some amounts to a sum, in the kinds that both have.</summary>
    public static void Add(long[] sum, long[] amounts, int times)
    {
        for (var kind = 0; kind < Math.Min(sum.Length, amounts.Length); kind++) sum[kind] += times * amounts[kind];
    }

    /// <summary>How often some amounts fit into what is free.</summary>
    public static int Fitting(long[] each, long[] free, int most)
    {
        long times = most;
        for (var kind = 0; kind < each.Length; kind++)
        {
            if (each[kind] > 0) times = Math.Min(times, kind < free.Length ? free[kind] / each[kind] : 0);
        }

        return (int)Math.Max(0, times);
    }

    private static void Add(List<long> totals, int kind, long amount)
    {
        while (totals.Count <= kind) totals.Add(0);
        totals[kind] += amount;
    }

    private static string? OnlyModel(System.Collections.Immutable.ImmutableArray<DeviceAsk> asks)
    {
        string? only = null;
        foreach (var ask in asks)
        {
            if (ask.Models.IsDefault || ask.Models.Length != 1 || (only is not null && only != ask.Models[0])) return null;
            only = ask.Models[0];
        }

        return only;
    }
}
