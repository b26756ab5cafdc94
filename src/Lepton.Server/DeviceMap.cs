using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Server.Costs;

namespace Lepton.Server;

/// <summary>Devices and their use, from the model to the wire.</summary>
internal static class DeviceMap
{
    /// <summary>A held device on which no kernel ran for so long does not compute.</summary>
    public static readonly TimeSpan IdleAfter = DeviceActivity.IdleAfter;

    public static DeviceDetail Of(NodeView node, DeviceView v, NodeActivity? activity, DateTimeOffset now)
    {
        var own = activity?.Devices.FirstOrDefault(d => d.Uuid == v.Device.Uuid);
        return Of(v) with { Use = UseOf(node, v, own, now), Figures = Of(own) };
    }

    /// <summary>Is unset unless the region was asked what its devices do.</summary>
    public static ImmutableArray<PoolCounts> CountsOf(RegionView? region, DateTimeOffset now) =>
        region is null ? default : region.Activity.IsDefault ? region.PoolCounts : PoolCounts.Of(region, now);

    public static DeviceUseCounts? Of(DeviceCounts? n) => n is null
        ? null
        : new() { Computing = n.Computing, Held = n.Held, Idle = n.Idle, Free = n.Free, Broken = n.Broken };

    public static ImmutableArray<DevicePoolDetail> PoolsOf(RegionSummary region, ImmutableArray<PoolCounts> counts)
    {
        var pools = region.ShownDevices.IsDefault ? region.Devices.OrEmpty() : region.ShownDevices;
        return
        [
            .. pools.Select(pool => Of(pool) with
            {
                Reserved = region.ShownDevices.IsDefault ? null : pool.Reserved,
                Use = Of(PoolCounts.Of(pool, pools, counts.OrEmpty())),
            }),
        ];
    }

    public static JobDevices? Of(JobPlacement? job) =>
        job is { Devices: > 0 } ? new() { Count = job.Devices, Models = job.Models } : null;

    public static string UseOf(NodeView node, DeviceView device, DeviceActivity? activity, DateTimeOffset now) =>
        DeviceCounts.Of(node, device, activity, now) switch
        {
            Occupancy.Computing => DeviceUses.Computing,
            Occupancy.Held => DeviceUses.Held,
            Occupancy.Idle => DeviceUses.Idle,
            Occupancy.Free => DeviceUses.Free,
            _ => DeviceUses.Broken,
        };

    private static DeviceFigures? Of(DeviceActivity? activity) => activity?.Load is not { } load ? null : new()
    {
        At = load.SampledAt,
        BusyPercent = load.KernelPercent,
        MemoryUsedBytes = load.MemoryUsedBytes,
        TemperatureCelsius = load.TemperatureCelsius,
        PowerWatts = load.PowerMilliwatts / 1000.0,
        IdleSince = activity.IdleSince,
    };

    public static DeviceDetail Of(DeviceView v) => new()
    {
        Uuid = v.Device.Uuid,
        Kind = v.Device.Kind.ToString(),
        Model = v.Device.Model,
        MemoryBytes = v.Device.MemoryBytes,
        Emulated = v.Device.Emulated,
        State = v.State.Phase.ToString(),
        Why = v.State.Why,
        Repair = v.State.Phase == DevicePhase.Recovering || v.State.Repair == DeviceRepair.None ? null : v.State.Repair.ToString(),
        Check = v.State.Check is not { } check ? null : new()
        {
            Outcome = check.Outcome.ToString(),
            Message = check.Text,
            CudaError = check.Code == 0 ? null : check.Code,
            At = check.At,
        },
        ApplicationFaults = v.State.ApplicationFaults,
        Granted = v.TakenMilli / (double)DeviceAsk.Whole,
        GrantedMemoryBytes = v.TakenMemoryBytes,
        ForeignMemoryBytes = v.State.Foreign?.Bytes,
        ForeignPrograms = v.State.Foreign?.Programs,
        Island = v.Device.Island,
        Parent = v.Device.ParentUuid,
        MigProfile = v.Device.MigProfile,
        ComputeCapability = v.Device.ComputeCapability?.ToString(),
    };

    /// <summary>Of the part that is held.</summary>
    public static decimal? UsdPerHour(DeviceView device, PriceBook? prices) =>
        device.TakenMilli > 0 && prices?.Of(device.Device.Model) is { } price
            ? CostMap.Usd((double)price * device.TakenMilli / DeviceAsk.Whole)
            : null;

    public static DevicePoolDetail Of(DevicePool p) => new()
    {
        Kind = p.Kind.ToString(),
        Model = p.Model,
        MigProfile = p.MigProfile,
        MemoryBytes = p.MemoryBytes,
        ComputeCapability = p.ComputeCapability?.ToString(),
        Emulated = p.Emulated,
        Total = p.Total,
        Free = p.FreeWhole,
        Unhealthy = p.Unhealthy,
        FreeDevices = p.FreeMilli / (double)DeviceAsk.Whole,
        MostFreeOnNode = p.MostFreeOnNode,
        LargestFreeIsland = p.LargestFreeIsland,
        Driver = p.Driver,
        Isolation = Of(p.Isolation),
    };

    public static ImmutableArray<string> Of(IsolationAbilities abilities) =>
        [.. Enum.GetValues<IsolationAbilities>().Where(a => a != IsolationAbilities.None && abilities.HasFlag(a)).Select(a => a.ToString())];

    public static TaskDevices? Of(DeviceWork? work) => work is null ? null : new()
    {
        Granted = work.Granted,
        Computing = work.Computing,
        IdleSince = work.IdleSince,
    };

    public static DeviceUsage? Of(AttemptUsage? usage) => usage is null ? null : new()
    {
        DeviceSeconds = usage.DeviceSeconds,
        Joules = usage.Joules,
        BusySeconds = usage.BusySeconds,
        IdleSeconds = usage.IdleSeconds,
        PeakMemoryBytes = usage.PeakMemoryBytes,
        Emulated = usage.Emulated,
    };
}
