using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Coordinating;

/// <summary>What a plan is judged by: how much waits, how much works, what it costs.</summary>
internal static class WorldMeasures
{
    /// <summary>A plan has paid when it brought so much of what was expected.</summary>
    private const double Enough = 0.5;

    /// <summary>The world as regions describe it.</summary>
    public static WorldMeasure Of(ImmutableArray<WorldReport> reports)
    {
        var waiting = reports.SelectMany(report => report.Work)
            .Where(work => work.What.On is null)
            .Sum(work => work.Pieces * work.What.Milli);
        var loads = reports.SelectMany(report => report.Pools.Select(pool => new PoolLoad(
            report.Region, pool.Devices, pool.Milli, pool.Milli - pool.FreeMilli, 0)));
        return Of([.. loads], waiting, reports);
    }

    /// <summary>The same world once a plan is carried out.</summary>
    public static WorldMeasure Expected(WorldMeasure was, PlanDraft draft, ImmutableArray<WorldReport> reports)
    {
        var less = draft.Before.Sum(load => load.WaitingMilli) - draft.After.Sum(load => load.WaitingMilli);
        return Of(draft.After, Math.Max(0, was.WaitingMilli - less), reports) with { Terms = draft.Expected };
    }

    /// <summary>By the objective. A stored plan of 0.2.0 has none: waiting counts, or else money.</summary>
    public static bool HasPaidOff(WorldMeasure was, WorldMeasure expected, WorldMeasure became)
    {
        if (was.Terms?.Total - became.Terms?.Total is { } gain)
        {
            return gain >= Enough * (was.Terms!.Total - expected.Terms!.Total);
        }

        var waiting = was.WaitingMilli - expected.WaitingMilli;
        return waiting > 0
            ? was.WaitingMilli - became.WaitingMilli >= Enough * waiting
            : was.UsdPerHour - became.UsdPerHour >= Enough * (was.UsdPerHour - expected.UsdPerHour);
    }

    /// <summary>The devices that work of a class holds in a region.</summary>
    public static string DevicesIn(RegionId region, WorkClass what, ImmutableArray<PoolLoad> pools)
    {
        var there = pools
            .Where(pool => pool.Region == region && what.Devices.Contains(pool.Devices)).Select(pool => pool.Devices).ToList();
        return what.On is { } same && there.Contains(same) ? same : there.FirstOrDefault(what.On ?? WorkClass.Cpu);
    }

    private static WorldMeasure Of(ImmutableArray<PoolLoad> loads, long waiting, ImmutableArray<WorldReport> reports)
    {
        var prices = reports
            .SelectMany(
                report => report.Pools.Select(pool => (Key: (report.Region, pool.Devices), pool.UsdMicrosPerHour)))
            .ToDictionary(price => price.Key, price => price.UsdMicrosPerHour ?? 0);
        var usd = loads.Sum(
            load => load.RunningMilli / 1000.0 * prices.GetValueOrDefault((load.Region, load.Devices)) / 1e6);
        var devices = loads.Where(load => load.Devices != WorkClass.Cpu).ToList();
        if (devices.Count == 0) devices = [.. loads];
        var all = devices.Sum(load => load.Milli);
        return new WorldMeasure(waiting, all == 0 ? 0 : devices.Sum(load => load.RunningMilli) / (double)all, usd);
    }
}
