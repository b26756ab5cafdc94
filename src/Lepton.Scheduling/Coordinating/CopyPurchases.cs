using Lepton.Model;

namespace Lepton.Scheduling.Coordinating;

/// <summary>Decides which copies are worth their price. Owners apply the rule alone, the coordinator to sums.</summary>
internal static class CopyPurchases
{
    /// <summary>A copy also serves later jobs, so it is ordered once its lack has cost this share of it.</summary>
    private const double ShareOfPrice = 0.25;

    /// <summary>Chooses among the regions that lack the same inputs; null if no copy is due.</summary>
    public static CopyDemand? Best(IEnumerable<CopyDemand> demands) => demands
        .Where(demand => demand.LostSeconds > 0 && demand.LostSeconds >= ShareOfPrice * demand.PriceSeconds)
        .MaxBy(demand => demand.LostSeconds / demand.PriceSeconds);

    /// <summary>The copies that are due for all owners together. The owner that has lost most orders each.</summary>
    public static IEnumerable<(RegionId Owner, BuyCopy Order)> Of(IEnumerable<WorldReport> reports)
    {
        var all = reports.SelectMany(report => report.CopyDemands.OrEmpty(), (report, one) => (report.Region, one));
        foreach (var alike in all.GroupBy(told => told.one.Inputs))
        {
            var sums = alike.GroupBy(told => told.one.To, told => told.one).Select(to => new CopyDemand(
                alike.Key, to.Key, to.Sum(one => one.LostSeconds), to.Average(one => one.PriceSeconds)));
            if (Best(sums) is not { } best) continue;
            var owner = alike.Where(told => told.one.To == best.To).MaxBy(told => told.one.LostSeconds).Region;
            yield return (owner, new(best.Inputs, best.To));
        }
    }
}
