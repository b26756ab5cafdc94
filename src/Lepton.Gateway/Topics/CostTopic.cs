using System.Collections.Immutable;
using Lepton.Client.Costs;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Gateway;
using Lepton.Model;

namespace Lepton.Client.Cluster;

/// <summary>Reports the cost of work and the accuracy of its estimates. Each region reports its own jobs.</summary>
internal sealed class CostTopic(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    FleetPicture fleet,
    PeerAsker peers,
    OwnGrains ownGrains)
{
    /// <summary>One region reports at most this many attempts.</summary>
    private const int RunsOfRegion = 5000;

    private const int RunsShown = 1000;

    /// <summary>A month of many jobs takes longer to read than a list.</summary>
    private static readonly TimeSpan s_ledgerPatience = TimeSpan.FromSeconds(20);

    public async Task<CostReport> GetCostAsync(CostFilter filter, CancellationToken cancel)
    {
        var to = filter.To ?? time.GetUtcNow();
        if (filter.From >= to)
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"The span begins at {filter.From:u} and ends at {to:u}.",
                "Give a longer one.");
        }

        ImmutableArray<string> by = [.. filter.By.Select(Key)];
        var whole = filter with { By = by, To = to };
        if (filter.Owner is { } owner) return await CostOf(directory.RegionNamed(owner), whole, cancel);
        var (parts, missing) = await OfAll(region => CostOf(region, whole, cancel));
        var items = parts.SelectMany(p => p.Items).GroupBy(i => string.Join('\n', i.Key.Values)).Select(CostMap.Sum);
        return CostMap.Report(filter.From, to, by, items, parts.Any(p => p.Truncated), missing);
    }

    public async Task<Feedback> GetFeedbackAsync(
        DateTimeOffset from, string? filter, string? owner, CancellationToken cancel)
    {
        if (owner is not null) return await FeedbackOf(directory.RegionNamed(owner), from, filter, cancel);
        var (parts, missing) = await OfAll(region => FeedbackOf(region, from, filter, cancel));
        var runs = parts.SelectMany(p => p.Points).OrderByDescending(p => p.EndedAt);
        var told = parts.Select(p => p.Starts).OfType<StartFeedback>().ToList();
        var starts = told.SelectMany(s => s.Points).OrderByDescending(s => s.StartedAt);
        return FeedbackMap.Of([.. runs], told.Count == 0 ? null : [.. starts], from, RunsShown, missing);
    }

    private static string Key(string given) =>
        SpentQuery.ByKeys.FirstOrDefault(k => string.Equals(k, given, StringComparison.OrdinalIgnoreCase))
        ?? throw LeptonException.Of(
            ProblemCodes.BadParameter,
            $"Cost cannot be grouped by '{given}'.",
            $"Use one of: {string.Join(", ", SpentQuery.ByKeys)}.");

    private async Task<CostReport> CostOf(RegionId region, CostFilter filter, CancellationToken cancel)
    {
        if (region != directory.Self)
        {
            var own = filter with { Owner = region.Value };
            return await peers.Ask(region, (peer, c) => peer.GetCostAsync(own, c), cancel, s_ledgerPatience);
        }

        var query = Spent(filter.From, filter.To!.Value, filter.Filter) with { By = filter.By };
        var book = await ownGrains.Read(g => g.GetGrain<ILedgerGrain>(0).Spent(query));
        var items = book.Lines.Select(line => CostMap.Of(line, filter.By));
        return CostMap.Report(filter.From, query.To, filter.By, items, !book.IsWhole, null);
    }

    private async Task<Feedback> FeedbackOf(
        RegionId region, DateTimeOffset from, string? filter, CancellationToken cancel)
    {
        if (region != directory.Self)
        {
            return await peers.Ask(
                region, (peer, c) => peer.GetFeedbackAsync(from, filter, region.Value, c), cancel, s_ledgerPatience);
        }

        var query = Spent(from, time.GetUtcNow(), filter);
        var runs = await ownGrains.Read(g => g.GetGrain<ILedgerGrain>(0).Runs(query, RunsOfRegion));
        var starts = await ownGrains.Read(g => g.GetGrain<ILedgerGrain>(0).Starts(query, RunsOfRegion));
        return FeedbackMap.Of([.. runs.Select(CostMap.Of)], [.. starts.Select(CostMap.Of)], from, RunsOfRegion, null);
    }

    private SpentQuery Spent(DateTimeOffset from, DateTimeOffset to, string? filter) => new()
    {
        From = from,
        To = to,
        Terms = FilterText.Terms(filter, SpentQuery.TermKeys),
        Team = caller.ShownTeam(),
    };

    /// <summary>Asks all regions, and fails only if none answers.</summary>
    private async Task<(List<T> Parts, ImmutableArray<MissingRegion>? Missing)> OfAll<T>(Func<RegionId, Task<T>> ask)
        where T : class
    {
        var failures = new List<(RegionId Region, LeptonException Why)>();
        var answers = await Task.WhenAll(directory.RegionIds().Select(async region =>
        {
            try
            {
                return await ask(region);
            }
            catch (LeptonException e) when (ProblemCodes.IsTransient(e.Code))
            {
                lock (failures) failures.Add((region, e));
                return null;
            }
        }));
        var parts = answers.OfType<T>().ToList();
        if (parts.Count == 0) throw failures[0].Why;
        return (parts, failures.Count == 0 ? null : [.. failures.Select(f => fleet.Missing(f.Region, f.Why.Message))]);
    }
}
