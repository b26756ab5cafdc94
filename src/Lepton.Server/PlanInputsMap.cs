using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>The reports that a plan was made from, as the API tells them, and back.</summary>
public static class PlanInputsMap
{
    public static PlanInputs Of(WorldPlan plan, RegionId madeBy) => new()
    {
        Number = plan.Number.ToString(),
        Seed = plan.Seed,
        Margin = plan.Margin,
        Most = plan.Most,
        LambdaSeconds = plan.Goal?.LambdaSeconds,
        TargetUtilisation = plan.Goal?.Target,
        Regions = [.. plan.Reports.Select(Of)],
        Moves = PlanMap.Of(plan, madeBy).Moves,
    };

    public static ImmutableArray<WorldReport> Reports(PlanInputs inputs) => [.. inputs.Regions.Select(Of)];

    /// <summary>A move as the API tells it, to hold one plan against another.</summary>
    public static PlanMoveDetail Of(PlanMove move) => PlanMap.Of(move);

    private static PlanRegion Of(WorldReport report) => new()
    {
        Region = report.Region.Value,
        At = report.At,
        Pools = [.. report.Pools.Select(Of)],
        Work = [.. report.Work.Select(Of)],
        Links = [.. report.Links.Links.Select(
            l => new PlanLink(l.To.Value, l.RoundTripMs, l.MegabitPerSecond, l.EgressUsdMicrosPerGb))],
    };

    private static PlanRegionPool Of(PoolReport p) =>
        new(p.Devices, p.Milli, p.FreeMilli, p.UsdMicrosPerHour) { ReservedMilli = p.ReservedMilli };

    private static PoolReport Of(PlanRegionPool p) =>
        new(p.Devices, p.Milli, p.FreeMilli, p.UsdMicrosPerHour) { ReservedMilli = p.ReservedMilli ?? 0 };

    private static PlanWork Of(WorkCount work) => new()
    {
        Owner = work.What.Owner.Value,
        Region = work.What.Region.Value,
        Regions = [.. work.What.Regions.Select(region => region.Value)],
        Devices = work.What.Devices,
        On = work.What.On,
        Milli = work.What.Milli,
        Members = work.What.Members,
        Queue = work.What.Queue,
        Pieces = work.Pieces,
        MayMove = work.MayMove,
        Left = work.Left,
        Lost = work.Lost,
        CheckpointBytes = work.CheckpointBytes,
        Speeds = work.Speeds,
        Kind = work.What.Kind,
        Startup = work.Startup,
        OptimizesCost = work.OptimizesCost,
    };

    private static WorldReport Of(PlanRegion region)
    {
        var links = region.Links.Select(l => new Link(
            new RegionId(region.Region), new RegionId(l.To),
            l.RoundTripMs, l.MegabitPerSecond, l.EgressUsdMicrosPerGb));
        return new WorldReport(
            new RegionId(region.Region),
            region.At,
            [.. region.Pools.Select(Of)],
            [.. region.Work.Select(Of)],
            new LinkTable([.. links]));
    }

    private static WorkCount Of(PlanWork work)
    {
        var what = new WorkClass
        {
            Owner = new RegionId(work.Owner),
            Region = new RegionId(work.Region),
            Regions = [.. work.Regions.Select(region => new RegionId(region))],
            Devices = work.Devices,
            On = work.On,
            Milli = work.Milli,
            Members = work.Members,
            Queue = work.Queue,
            Kind = work.Kind ?? 0,
        };
        return new WorkCount(what, work.Pieces, work.MayMove, work.Left, work.Lost, work.CheckpointBytes)
        {
            Speeds = work.Speeds?.ToImmutableSortedDictionary(StringComparer.Ordinal),
            Startup = work.Startup ?? TimeSpan.Zero,
            OptimizesCost = work.OptimizesCost ?? false,
        };
    }
}
