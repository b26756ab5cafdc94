using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Grains.Queries;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Orleans.Concurrency;

namespace Lepton.Grains.Costs;

/// <summary>Reads what runs and what ended within a span from the store; wakes no grain of it.</summary>
[StatelessWorker]
public sealed class LedgerGrain(IRegionStore store, RegionSettings settings, IRegionGateway gateway)
    : Grain, ILedgerGrain
{
    public async Task<SpentBook> Spent(SpentQuery query)
    {
        if (query.FromLedger) return await OfLedger(query);
        var tally = await Tally(query);
        tally.Running = await Running(query);
        var isWhole = await ForEach(query, tally.Meet);
        return new SpentBook(tally.Lines, isWhole);
    }

    /// <summary>The ledger has the sums, and the rows of tasks say what runs at the end of the span.</summary>
    private async Task<SpentBook> OfLedger(SpentQuery query)
    {
        var sums = new SpentSums();
        if (query.CopyOf is null) await AddRunning(query, sums);
        foreach (var home in query.StandsInFor.OrEmpty()) await AddRunning(query with { Apart = home }, sums);
        var ledger = JobSource.Of(query.CopyOf, store, settings.Region, GrainFactory);
        var asOf = await LedgerReader.Read(ledger.Store, ledger.Owner, query, sums.Add);
        return new SpentBook(sums.Lines, true) { AsOf = asOf };
    }

    private async Task AddRunning(SpentQuery query, SpentSums sums)
    {
        if (query.AsksForCalls) return;
        var running = await Tally(query with { From = query.To - TimeSpan.FromSeconds(1) });
        await RowsOf(query).ForEachLive(running.Meet);
        foreach (var line in running.Lines.Where(line => line.Running > 0))
        {
            sums.Add(new() { Key = line.Key, UsdMicrosPerHour = line.UsdMicrosPerHour, Running = line.Running });
        }
    }

    /// <summary>Asks this region, and those that run its tasks, what running attempts have used so far.</summary>
    private async Task<Dictionary<AttemptId, AttemptUsage>> Running(SpentQuery query)
    {
        var own = await GrainFactory.GetGrain<IRegionGrain>(settings.Region.Value).Ask(AskRegion.AtWork) as RegionView;
        var hosts = (own?.Peers.OrEmpty() ?? [])
            .Where(peer => !peer.IsSilent && (peer.TasksSent > 0 || IsOfStandIn(query)));
        var others = await Task.WhenAll(
            hosts.Select(peer => gateway.Ask(Address.Of(peer.Region), AskRegion.AtWork, CancellationToken.None)));
        return others.Append(own).OfType<RegionView>()
            .SelectMany(view => view.Activity.OrEmpty())
            .SelectMany(node => node.Usage.OrEmpty())
            .DistinctBy(running => running.Attempt)
            .ToDictionary(running => running.Attempt, running => running.Usage);
    }

    private async Task<SpentTally> Tally(SpentQuery query)
    {
        var view = await GrainFactory.GetGrain<IRegionGrain>(settings.Region.Value).Ask(AskRegion.Now) as RegionView;
        var prices = (view?.Peers.OrEmpty() ?? []).Where(p => p.Summary?.Prices is not null).ToDictionary(p => p.Region, p => p.Summary!.Prices!);
        prices[settings.Region] = view?.Summary.Prices ?? settings.Prices;
        if (IsOfStandIn(query))
        {
            // A stand-in has the prices of its home, also when that has left the fleet.
            var standIn = GrainFactory.GetMachine(BuddyRoutes.At(settings.Region, Address.Of(query.Apart!.Value)));
            if (await standIn.Ask(AskRegion.Now) is RegionView { Summary.Prices: { } own })
            {
                prices.TryAdd(query.Apart.Value, own);
            }
        }

        var models = (view?.Nodes.OrEmpty() ?? []).SelectMany(n => n.Devices.OrEmpty())
            .DistinctBy(d => d.Device.Uuid).ToDictionary(d => d.Device.Uuid, d => d.Device.Model, StringComparer.Ordinal);
        var pools = (view?.Peers.OrEmpty() ?? []).Where(p => p.Summary is not null)
            .ToDictionary(p => p.Region, p => p.Summary!.Devices.OrEmpty());
        if (view is not null) pools[settings.Region] = view.Summary.Devices.OrEmpty();
        var histories = prices.ToDictionary(region => region.Key, region => PriceHistory.Of(region.Value));
        if (view?.PriceHistory is { } history) histories[settings.Region] = history;
        foreach (var peer in await RepricedPeers(view, query.From)) histories[peer.Summary.Region] = peer.PriceHistory!;
        var flights = await GrainFactory.GetGrain<IRegionGrain>(settings.Region.Value).Ask(new AskFlights());
        var known = ((flights as FlightStates)?.Items ?? []).Where(one => one.IsStarting || one.StartedAt is not null);
        return new SpentTally(query, histories, models, pools)
        {
            Starts = known.ToDictionary(one => one.Task, one => one.StartedAt),
        };
    }

    /// <summary>Asks the regions whose prices have changed since a time for their earlier prices.</summary>
    private async Task<IEnumerable<RegionView>> RepricedPeers(RegionView? own, DateTimeOffset since)
    {
        var answers = await Task.WhenAll(
            from peer in own?.Peers.OrEmpty() ?? []
            where !peer.IsSilent && peer.Summary?.PricesSince > since
            select gateway.Ask(Address.Of(peer.Region), AskRegion.Now, CancellationToken.None));
        return answers.OfType<RegionView>().Where(view => view.PriceHistory is not null);
    }

    public async Task<ImmutableArray<ForetoldRun>> Runs(SpentQuery query, int most)
    {
        var (runs, tally) = (new List<ForetoldRun>(), await Tally(query));
        await ForEach(query, (task, job) =>
        {
            foreach (var run in task.Attempts.OrEmpty())
            {
                if (run is not { ExpectedRun: { } expected, End.Cause: AttemptEndCause.Completed }) continue;
                if (run.End is not { StartedAt: not null, EndedAt: var ended }) continue;
                if (ended < query.From || ended > query.To || !tally.Matches(task, job, run)) continue;
                var took = KeptRun.Whole(task.Done, run.End)!.Value;
                runs.Add(new ForetoldRun(task.Task, NameOf(task, job), ended, expected, took));
            }
        });
        return [.. runs.OrderByDescending(r => r.EndedAt).Take(most)];
    }

    public async Task<ImmutableArray<ForetoldWait>> Starts(SpentQuery query, int most)
    {
        var (starts, tally) = (new List<ForetoldWait>(), await Tally(query));
        await ForEach(query, (task, job) =>
        {
            foreach (var run in task.Attempts.OrEmpty())
            {
                if (run is not { Foretold: { } said, End.StartedAt: { } at }) continue;
                if (at < query.From || at > query.To || !tally.Matches(task, job, run)) continue;
                starts.Add(new ForetoldWait(task.Task, NameOf(task, job), at, said.Start - said.SaidAt, at - said.SaidAt));
            }
        });
        return [.. starts.OrderByDescending(s => s.StartedAt).Take(most)];
    }

    public async Task<ImmutableArray<PredictedSpeed>> Speeds(SpentQuery query, int most)
    {
        var reply = await GrainFactory.GetGrain<IRegionGrain>(settings.Region.Value).Ask(new AskSpeedScores());
        var scores = ((reply as SpeedScores)?.Items ?? [])
            .Where(score => score.At >= query.From && score.At <= query.To).ToLookup(score => score.Attempt.Task);
        if (scores.Count == 0) return [];
        var (speeds, tally) = (new List<PredictedSpeed>(), await Tally(query));
        await ForEach(query, (task, job) => speeds.AddRange(
            from one in scores[task.Task]
            where task.Attempts.OrEmpty().Any(run => run.Number == one.Attempt.Number && tally.Matches(task, job, run))
            select new PredictedSpeed(task.Task, NameOf(task, job), one.Model, one.At, one.Predicted, one.Measured)));
        return [.. speeds.OrderByDescending(speed => speed.At).Take(most)];
    }

    public async Task<ImmutableArray<QuotedCost>> Quotes(SpentQuery query, int most)
    {
        var (jobs, tally) = (new Dictionary<JobId, QuotedCost>(), await Tally(query));
        await ForEach(query, (task, job) =>
        {
            if (job is not { Phase: JobPhase.Succeeded, Spec.Quote: { } quote, Paid: { } paid }) return;
            if (job.EndedAt is not { } at || at < query.From || at > query.To) return;
            if (jobs.ContainsKey(task.Task.Job)) return;
            if (!task.Attempts.OrEmpty().Any(run => tally.Matches(task, job, run))) return;
            jobs[task.Task.Job] = new(
                task.Task.Job, job.Spec.Name, at, quote.Expected, quote.Likely, quote.Ceiling, quote.LatestEnd,
                paid.UsdMicros);
        });
        return [.. jobs.Values.OrderByDescending(job => job.EndedAt).Take(most)];
    }

    private bool IsOfStandIn(SpentQuery query) => query.Apart is { } home && home != settings.Region;

    private static string NameOf(TaskRow task, JobRow job) => job.Spec.Groups.Length == 1
        ? job.Spec.Name
        : $"{job.Spec.Name}/{job.Spec.GroupOf(task.Task.Index).Name}";

    private Task<bool> ForEach(SpentQuery query, Action<TaskRow, JobRow> take) => RowsOf(query).ForEach(take);

    private TaskRows RowsOf(SpentQuery query) =>
        new(JobSource.Of(query.Apart, store, settings.Region, GrainFactory).Store, query);
}
