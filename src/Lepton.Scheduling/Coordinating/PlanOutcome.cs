using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Coordinating;

/// <summary>Measures a plan that has ended against the terms that it expected.</summary>
/// <remarks>
/// Run time and money are those of the work that the plan saw, with the moves that arrived and at the speeds known
/// now. So jobs that were submitted or ended since then do not change them.
/// </remarks>
internal static class PlanOutcome
{
    public static WorldMeasure Measure(WorldPlan plan, ImmutableArray<WorldReport> reports)
    {
        var now = WorldMeasures.Of(reports);
        if (plan is not { Was.Terms: { } was, Expected.Terms: { } expected, Goal: { } goal }) return now;
        var (run, money, moves) = (was.Run, was.Money, 0.0);
        foreach (var move in plan.Moves)
        {
            var (what, forecast) = (move.What, move.Forecast!);
            var back = Arrivals(move, reports).Select(work => work.Speeds?.GetValueOrDefault(what.On!));
            var before = move.Arrived * forecast.Left.TotalSeconds;
            var after = before * (back.FirstOrDefault(speed => speed > 0) ?? (1 / forecast.Speed));
            if (!forecast.OptimizesCost) run += after - before;
            var usd = (after * Price(move.To, forecast.Model)) - (before * Price(what.Region, what.On!));
            money += usd * what.Milli / 1000 * WorldPicture.SecondsPerUsd;
            moves += move.CostSeconds * move.Begun / move.Pieces;
        }

        var share = (double)plan.Moves.Sum(move => move.Arrived) / plan.Pieces;
        if (plan.Was.WaitingMilli - plan.Expected.WaitingMilli is > 0 and var hoped)
        {
            share = Math.Clamp((double)(plan.Was.WaitingMilli - now.WaitingMilli) / hoped, 0, share);
        }

        var waiting = was.Waiting + (share * (expected.Waiting - was.Waiting));
        var utilisation = new PlanLayout(new WorldPicture(reports, plan.Margin, goal)).Terms().Utilisation;
        return now with { Terms = new(run, waiting, utilisation, money, moves) };

        double Price(RegionId region, string model) => reports.Concat(plan.Reports.OrEmpty())
            .Where(report => report.Region == region).SelectMany(report => report.Pools)
            .FirstOrDefault(pool => pool.Devices == model)?.UsdMicrosPerHour / 3.6e9 ?? 0;
    }

    /// <summary>Whether some moved work has yet to report its rate on another model.</summary>
    public static bool AwaitsRates(WorldPlan plan, ImmutableArray<WorldReport> reports) => plan.Moves.Any(move =>
        move.Arrived > 0 && move.Forecast?.Model != move.What.On && Arrivals(move, reports).Any(w => w.AwaitsRate));

    private static IEnumerable<WorkCount> Arrivals(PlanMove move, ImmutableArray<WorldReport> reports)
    {
        var key = (move.What with { Region = move.To, On = move.Forecast?.Model }).Key;
        return reports.Where(report => report.Region == move.What.Owner).SelectMany(report => report.Work)
            .Where(work => (move.What.Kind == 0 || work.What.Kind == move.What.Kind) && work.What.Key == key);
    }
}
