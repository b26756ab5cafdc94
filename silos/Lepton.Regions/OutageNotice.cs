using System.Globalization;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Orleans;
using Orleans.Runtime;

namespace Lepton.Regions;

/// <summary>Announces an outage to the region before its silo stops, and says what became of that.</summary>
internal static class OutageNotice
{
    private const int NamedAtMost = 5;

    /// <summary>A region answers within 25 s, unless its store or its silo is in trouble.</summary>
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(28);

    /// <summary>Returns sentences for the operator.</summary>
    /// <param name="goneWithin">How long the silo takes to stop, at most.</param>
    public static async Task<string> Give(IGrainFactory grains, RegionConfiguration region, TimeSpan goneWithin)
    {
        var times = region.Times;
        var shortLease = $"a lease of {times.NodeLease.TotalSeconds:0} s, after which `disconnect` applies";
        if (times.OutageLease == TimeSpan.Zero) return $"Running tasks have {shortLease}.";
        try
        {
            var asked = grains.GetGrain<IRegionGrain>(region.Region)
                .Ask(new AnnounceOutage(times.OutageLease, goneWithin));
            if (await asked.WaitAsync(s_limit) is OutageAnnounced done) return Words(done, shortLease);
        }
        catch (Exception failure)
            when (failure is TimeoutException or OrleansException or StoreUnavailableException)
        {
            return $"The outage could not be announced: {failure.Message} Running tasks may have only {shortLease}.";
        }

        return $"The region was too busy to announce the outage. Running tasks have {shortLease}.";
    }

    private static string Words(OutageAnnounced done, string shortLease)
    {
        if (done.Until is not { } until) return "No task runs.";
        var time = until.UtcDateTime.ToString("u", CultureInfo.InvariantCulture);
        var words = $"Running tasks continue until {time}.";
        if (!done.Unleased.IsEmpty) words += $" Tasks on {Named(done.Unleased)} have only {shortLease}.";
        return done.UnleasedRegions.IsEmpty
            ? words
            : $"{words} `disconnect` applies to tasks shared with {Named(done.UnleasedRegions)}, which did not agree.";
    }

    private static string Named<T>(IReadOnlyList<T> all) => string.Join(", ", all.Take(NamedAtMost))
        + (all.Count > NamedAtMost ? $" and {all.Count - NamedAtMost} more" : "");
}
