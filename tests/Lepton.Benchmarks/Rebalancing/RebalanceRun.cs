using System.Diagnostics;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Benchmarks.Rebalancing;

/// <summary>One policy on a fleet of its own, from the first task to the last end.</summary>
internal sealed class RebalanceRun(MovePolicy policy, Crowd crowd)
{
    private const int LongSeconds = 120;
    private const int BoundSeconds = 30;
    private static readonly TimeSpan TellEvery = TimeSpan.FromSeconds(10);

    /// <summary>What has just begun is not moved; local fleets wait so long.</summary>
    private static readonly TimeSpan LeftAlone = TimeSpan.FromSeconds(12);

    private readonly long _began = Stopwatch.GetTimestamp();
    private long _told;

    public async Task Measure(CancellationToken cancel)
    {
        Tell($"{crowd.Regions} regions start, each with room for {crowd.Slots} tasks");
        await using var fleet = await BenchFleet.Start(crowd.Slots, crowd.Regions, policy.Mode, cancel: cancel);
        var work = new CrowdedWork(fleet, crowd);
        var names = fleet.Regions.Select(region => region.Plan.Region.Value).ToList();
        for (var i = 0; i < Crowd.Crowded; i++)
        {
            // What long work says of itself, as trainings do; it ends sooner, and so does the measurement.
            string[] anywhere = [names[i], .. names.Where(n => n != names[i])];
            await work.Submit(i, "anywhere", crowd.Slots, LongSeconds, "4h", anywhere, cancel);
        }

        var full = Crowd.Crowded * crowd.Slots;
        await Until(
            async () =>
            {
                if (await work.Count("Succeeded", cancel) > 0)
                {
                    throw new TimeoutException($"Work of {LongSeconds} s ended before {Crowd.Crowded} regions were full. The machine may be busy.");
                }

                return await work.Count("Running", cancel) is var running && running == full
                    ? null : $"{running:N0} of {full:N0} tasks that may run anywhere run";
            },
            cancel);
        Tell($"{Crowd.Crowded} regions are full");
        await Task.Delay(LeftAlone, cancel);
        for (var i = 0; i < Crowd.Crowded; i++)
            await work.Submit(i, "bound", crowd.Bound, BoundSeconds, $"{BoundSeconds}s", [names[i]], cancel);
        Tell($"{Crowd.Crowded * crowd.Bound:N0} tasks came that may run in these regions only");

        var least = double.MaxValue;
        await Until(
            async () =>
            {
                // Once something has ended it is no matter of placement any more.
                if (await work.Load(cancel) is var (load, all) && all == crowd.Work) least = Math.Min(least, load);
                return await work.Count("Pending", cancel) is var waiting && waiting == 0 ? null : $"{waiting:N0} tasks wait";
            },
            cancel);
        Tell("nobody waits");
        await Until(async () => await work.Open(cancel) is var open && open == 0 ? null : $"{open} of 6 jobs are not over", cancel);
        await Print(fleet, work, least, cancel);
    }

    private async Task Print(BenchFleet fleet, CrowdedWork work, double least, CancellationToken cancel)
    {
        var bound = await work.All("bound", cancel);
        var anywhere = await work.All("anywhere", cancel);
        var waits = bound.Select(task => (task.StartedAt!.Value - task.SubmittedAt).TotalSeconds).ToList();
        var plans = await fleet.Lepton.ListPlansAsync(cancel);
        foreach (var plan in plans.Items)
        {
            Tell($"plan {plan.Number}: {plan.State}, {plan.Pieces} moves, {plan.Moves.Sum(m => m.Arrived)} arrived, "
                + $"{plan.Moves.Sum(m => m.Stayed)} stayed {plan.Moves.FirstOrDefault(m => m.Why is not null)?.Why}");
        }

        Line("bound_wait_seconds_mean", waits.Average(), "s");
        Line("bound_wait_seconds_max", waits.Max(), "s");
        Line("worst_overload", least, "");
        Line("plans", plans.Items.Length, "");
        Line("moves", anywhere.Count(task => task.Attempt > 1), "");
        Line("tasks_lost", bound.Concat(anywhere).Count(task => task.State != "Succeeded"), "");
        Line("accepted_twice", await work.EndedTwice(anywhere, cancel), "");

        void Line(string metric, double value, string unit) => Figure.Print(
            "rebalance", metric, value, unit,
            ("policy", policy.Name), ("mode", policy.Mode), ("regions", crowd.Regions), ("tasks", crowd.Work), ("slots", crowd.Slots),
            ("max_flow_bound", crowd.MaxFlowBound), ("moves_per_hour", RegionServer.MovesPerHour), ("load", ProcessTimes.Load()),
            ("how", $"real silos and agents; {Crowd.Crowded} regions are full of work that may run anywhere when bound work comes; {policy.How}"));
    }

    /// <param name="left">What there is to wait for; null: nothing.</param>
    private async Task Until(Func<Task<string?>> left, CancellationToken cancel)
    {
        while (await left() is { } words)
        {
            if (Stopwatch.GetElapsedTime(_told) >= TellEvery) Tell(words);
            await Task.Delay(500, cancel);
        }
    }

    private void Tell(string words)
    {
        _told = Stopwatch.GetTimestamp();
        Console.Error.WriteLine($"{policy.Name}, {Stopwatch.GetElapsedTime(_began).TotalSeconds,3:0} s: {words}");
    }
}
