using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Costs;

namespace Lepton.Server;

/// <summary>Reports the cost of work and the accuracy of its estimates. Each holder reports its own jobs.</summary>
internal sealed class CostTopic(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    FleetPicture fleet,
    PeerAsker peers,
    OwnGrains ownGrains,
    ListSources sources,
    PoolTopic pools,
    IRegionMembers? fleetMembers)
{
    /// <summary>One region reports at most this many attempts.</summary>
    private const int RunsOfRegion = 5000;

    private const int RunsShown = 1000;

    /// <summary>A region adds this to an owner to ask another one for its copy of that owner's ledger.</summary>
    private const string CopySuffix = "+copy";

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
        RegionView[] views = filter.Owner is null
            ? [.. (await fleet.OfLately(cancel)).Select(region => region.View).OfType<RegionView>()]
            : [];
        var terms = FilterText.Terms(filter.Filter, SpentQuery.TermKeys).Select(term => term.Key);
        var source = CostSource.Of(filter, [.. by, .. terms], views);

        var whole = filter with { By = by, To = to, Source = source == CostSource.Ledger ? source : null };
        if (whole.Source is not null) whole = whole with { From = UsageLine.StartOf(UsageLine.DayOf(filter.From)) };
        var team = caller.ShownTeam();
        ImmutableArray<BudgetDetail> budgets =
        [
            .. from view in views
               from state in view.Budgets.OrEmpty()
               where team is null || team == state.Budget.Team
               orderby state.Budget.Team.Value, view.Summary.Region
               select CostSource.Of(view.Summary.Region, state),
        ];

        // A report about named jobs lacks nothing for the loss of other jobs.
        var isOfAll = filter.Owner is null && !terms.Contains("job");
        var removed = (isOfAll ? fleetMembers?.RemovedRegions() : null)?.Where(one => one.Value > whole.From) ?? [];
        var report = await CostOfAll(whole, removed.ToDictionary(), cancel);
        var retained = isOfAll && whole.Source is null
            ? views.Max(view => view.KeepsJobs ? null : view.LedgerOnlyBefore)
            : null;
        if (whole.From < retained) report = report with { Truncated = true, RetainedFrom = retained };
        return report with { Source = source, Budgets = budgets.IsEmpty ? null : budgets };
    }

    public async Task<Feedback> GetFeedbackAsync(
        DateTimeOffset from, string? filter, string? owner, CancellationToken cancel)
    {
        var all = await sources.Of(owner);
        if (owner is not null && all is [var only]) return await FeedbackOf(only, from, filter, cancel);
        var (parts, missing) = await fleet.OfAll(all, source => FeedbackOf(source, from, filter, cancel));
        var runs = parts.SelectMany(p => p.Points).OrderByDescending(p => p.EndedAt);
        var told = parts.Select(p => p.Starts).OfType<StartFeedback>().ToList();
        var starts = told.SelectMany(s => s.Points).OrderByDescending(s => s.StartedAt);
        var speeds = parts.SelectMany(p => p.Speeds?.Points ?? []).OrderByDescending(s => s.At);
        var quotes = parts.SelectMany(p => p.Quotes?.Points ?? []).OrderByDescending(job => job.EndedAt);
        return FeedbackMap.Of([.. runs], told.Count == 0 ? null : [.. starts], from, RunsShown, missing) with
        {
            Speeds = FeedbackMap.OfSpeeds([.. speeds], RunsShown),
            Quotes = FeedbackMap.OfQuotes([.. quotes], RunsShown),
        };
    }

    private static string Key(string given) =>
        SpentQuery.ByKeys.FirstOrDefault(k => string.Equals(k, given, StringComparison.OrdinalIgnoreCase))
        ?? throw LeptonException.Of(
            ProblemCodes.BadParameter,
            $"Cost cannot be grouped by '{given}'.",
            $"Use one of: {string.Join(", ", SpentQuery.ByKeys)}.");

    private async Task<CostReport> CostOfAll(
        CostFilter filter, Dictionary<string, DateTimeOffset> removed, CancellationToken cancel)
    {
        if (filter is { Source: not null, Owner: { } owner })
        {
            return owner.EndsWith(CopySuffix, StringComparison.Ordinal)
                ? await OfOwnCopy(new RegionId(owner[..^CopySuffix.Length]), filter)
                : await CostOf(LedgerOf(directory.RegionNamed(owner)), filter, cancel);
        }

        var all = await sources.Of(filter.Owner);
        if (filter.Owner is not null && all is [var only]) return await CostOf(only, filter, cancel);
        var owners = all.Select(source => source.Owner).Union(removed.Keys.Select(name => new RegionId(name)));
        var (parts, missing) = filter.Source is null
            ? await fleet.OfAll(all, source => CostOf(source, filter, cancel))
            : await OfLedgers(owners, filter, cancel);
        var copied = parts.SelectMany(part => part.Missing ?? []).Select(gap => gap.Region);
        foreach (var region in removed.Keys.Except(copied).Order(StringComparer.Ordinal))
        {
            var lost = filter.Source is null
                ? "the records of its jobs. The ledger may have more: use the source ledger."
                : "its ledger, of which no region has a copy.";
            var why = FormattableString.Invariant($"It was removed at {removed[region]:u}, together with {lost}");
            missing = (missing ?? []).Add(new() { Region = region, Why = why });
        }

        var items = parts.SelectMany(p => p.Items).GroupBy(i => string.Join('\n', i.Key.Values)).Select(CostMap.Sum);
        var sum = CostMap.Report(filter.From, filter.To!.Value, filter.By, items, parts.Any(p => p.Truncated), missing);
        return sum with { WithoutIdleMachines = parts.Max(p => p.WithoutIdleMachines) };
    }

    private static ListSource LedgerOf(RegionId region) => new(region, region, region.Value, null);

    /// <summary>Reads each region's ledger, or a copy of it if the region is silent or was removed.</summary>
    private async Task<(List<CostReport> Parts, ImmutableArray<MissingRegion>? Missing)> OfLedgers(
        IEnumerable<RegionId> owners, CostFilter filter, CancellationToken cancel)
    {
        var members = directory.RegionIds().ToList();
        var (parts, missing) = await fleet.OfAll(members.ConvertAll(LedgerOf), one => CostOf(one, filter, cancel));
        var silent = (missing ?? []).ToDictionary(region => new RegionId(region.Region));
        var answering = members.Except(silent.Keys).ToList();
        foreach (var home in owners.Except(answering))
        {
            var copies = await Task.WhenAll(answering.Select(at => OfCopy(home, at, filter, cancel)));
            if (copies.OfType<CostReport>().MaxBy(copy => copy.Missing?[0].LastHeardAt) is not { } newest) continue;
            parts.Add(newest with { Truncated = false });
            if (silent.TryGetValue(home, out var gap))
            {
                silent[home] = gap with { Why = $"{gap.Why} {newest.Missing?[0].Why}" };
            }
        }

        return (parts, missing is null ? null : [.. silent.Values]);
    }

    /// <summary>Null: that region has no copy, or does not answer.</summary>
    private async Task<CostReport?> OfCopy(RegionId home, RegionId at, CostFilter filter, CancellationToken cancel)
    {
        try
        {
            return at == directory.Self
                ? await OfOwnCopy(home, filter)
                : await CostOf(new ListSource(home, at, home + CopySuffix, null), filter, cancel);
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.NotFound || ProblemCodes.IsTransient(e.Code))
        {
            return null;
        }
    }

    private async Task<CostReport> OfOwnCopy(RegionId home, CostFilter filter)
    {
        var query = Spent(filter) with { CopyOf = home };
        var book = await ownGrains.Read(g => g.GetGrain<ILedgerGrain>(0).Spent(query));
        if (book.AsOf is not { } asOf || home == directory.Self)
        {
            throw LeptonException.Of(ProblemCodes.NotFound, $"{directory.Self} has no copy of the ledger of {home}.");
        }

        var why = FormattableString.Invariant($"Its cost until {asOf:u} is read from the copy in {directory.Self}.");
        var gap = new MissingRegion { Region = home.Value, Why = why, LastHeardAt = asOf };
        var items = book.Lines.Select(line => CostMap.Of(line, filter.By));
        return CostMap.Report(filter.From, query.To, filter.By, items, false, [gap]);
    }

    private async Task<CostReport> CostOf(ListSource source, CostFilter filter, CancellationToken cancel)
    {
        if (source.At != directory.Self)
        {
            var own = filter with { Owner = source.Filter };
            return await peers.Ask(source.At, (peer, c) => peer.GetCostAsync(own, c), cancel, s_ledgerPatience);
        }

        var query = Spent(filter) with { Apart = source.Apart };
        if (query.FromLedger)
        {
            var served = (await sources.Of(owner: null)).Where(list => list.At == source.At).ToList();
            query = query with
            {
                Apart = served.Find(list => list.Owner == source.At)?.Apart,
                StandsInFor = [.. served.Select(list => list.Owner).Where(home => home != source.At)],
            };
        }

        var book = await ownGrains.Read(g => g.GetGrain<ILedgerGrain>(0).Spent(query));
        var items = book.Lines.Select(line => CostMap.Of(line, filter.By));
        var report = CostMap.Report(filter.From, query.To, filter.By, items, !book.IsWhole, null);

        // Idle machines belong to no team, so a team's report never has them.
        var lacksIdle = query is { FromLedger: false, Team: null } && await pools.HasOwn(cancel);
        return lacksIdle ? report with { WithoutIdleMachines = true } : report;
    }

    private async Task<Feedback> FeedbackOf(
        ListSource source, DateTimeOffset from, string? filter, CancellationToken cancel)
    {
        if (source.At != directory.Self)
        {
            return await peers.Ask(
                source.At, (peer, c) => peer.GetFeedbackAsync(from, filter, source.Filter, c), cancel,
                s_ledgerPatience);
        }

        var query = Spent(from, time.GetUtcNow(), filter) with { Apart = source.Apart };
        var runs = await ownGrains.Read(g => g.GetGrain<ILedgerGrain>(0).Runs(query, RunsOfRegion));
        var starts = await ownGrains.Read(g => g.GetGrain<ILedgerGrain>(0).Starts(query, RunsOfRegion));
        var speeds = (await ownGrains.Read(g => g.GetGrain<ILedgerGrain>(0).Speeds(query, RunsOfRegion)))
            .Select(s => new FeedbackSpeed(s.Task.ToString(), s.Name, s.Model, s.At, s.Predicted, s.Measured));
        var quotes = await ownGrains.Read(g => g.GetGrain<ILedgerGrain>(0).Quotes(query, RunsOfRegion));
        return FeedbackMap.Of([.. runs.Select(CostMap.Of)], [.. starts.Select(CostMap.Of)], from, RunsOfRegion, null)
            with
            {
                Speeds = FeedbackMap.OfSpeeds([.. speeds], RunsOfRegion),
                Quotes = FeedbackMap.OfQuotes([.. quotes.Select(QuoteMap.Of)], RunsOfRegion),
            };
    }

    private SpentQuery Spent(CostFilter filter) => Spent(filter.From, filter.To!.Value, filter.Filter) with
    {
        By = filter.By,
        FromLedger = filter.Source is not null,
    };

    private SpentQuery Spent(DateTimeOffset from, DateTimeOffset to, string? filter) => new()
    {
        From = from,
        To = to,
        Terms = FilterText.Terms(filter, SpentQuery.TermKeys),
        Team = caller.ShownTeam(),
    };
}
