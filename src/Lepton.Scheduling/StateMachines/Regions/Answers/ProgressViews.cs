using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>Tells users how far tasks and jobs are, and when they will probably end.</summary>
internal static class ProgressViews
{
    /// <summary>One question sums up at most this many tasks and gangs, so that lists do not delay planning.</summary>
    private const int MostUnits = 5_000;

    private const double LongestSeconds = 10 * 365 * 86_400.0;

    public static ProgressView? Of(IAnswersView state, TaskId task, Moment now)
    {
        var transfer = state.Placed.Find(task) is { } placed ? placed.Move.CopyAhead ?? placed.Fetch
            : state.Prefetches.Find(task) is { IsDownloading: true } prefetch ? prefetch.State.Progress
            : null;
        if (transfer is { Kind: TransferKind.Inputs, Refusal: null }) transfer = null;
        return WithTransfer(StepsOf(state, task, now), transfer);
    }

    /// <summary>The step is the reported one, so that a program that hangs does not seem to advance.</summary>
    private static ProgressView? StepsOf(ISpeedView state, TaskId task, Moment now)
    {
        var placed = state.Placed.Find(task);
        if (placed is null ? state.Queue.Find(task)?.Done is null : placed.IsSetup) return null;
        var work = placed is null ? state.WorkOf(task) : state.WorkOf(placed, now);
        var live = placed is null ? null : state.LeaderOf(placed).Reports.Progress;
        var steps = (live ?? work.Done.Progress) is { } last
            ? last with { Total = last.Total ?? work.Template.Speed?.Steps, StepsPerSecond = live?.StepsPerSecond }
            : null;
        if (placed is null || (placed.StartedAt is null && live is null)) return View(steps, null, now);
        if (state.LeaderOf(placed).Reports.StalledSince is { } since)
        {
            return new(steps is null ? null : steps with { StepsPerSecond = null }, null) { StalledSince = since };
        }

        var on = state.AllocationOf(state.LeaderOf(placed)) ?? work.On("");
        return View(steps, state.Estimator.SecondsLeft(work, on, now.At), now);
    }

    /// <summary>Null unless the task or its gang is stalled.</summary>
    public static (string Evidence, string Next)? ExplainStall(IWorkView state, PlacedTask placed, Moment now)
    {
        if (state.LeaderOf(placed).Reports.StalledSince is not { } since) return null;
        var next = placed.Template.Progress is null
            ? "read its log, or inspect it with `lepton exec`; set progress.timeout to restart stalled attempts"
            : "wait: the attempt is ended when its progress.timeout has passed";
        return ($"no progress for {Wording.Seconds(now.At - since)}: it is stalled", next);
    }

    public static ImmutableArray<ProgressView?> OfJobs(IAnswersView state, ImmutableArray<TaskId> tasks, Moment now)
    {
        var (views, budget) = (new List<ProgressView?>(), MostUnits);
        foreach (var job in tasks.Select(task => state.Queue.Find(task.Job)))
        {
            var units = job?.Groups.Sum(group => group.Group.Count / MembersOf(group));
            var isShown = units == 1 || units <= budget;
            if (isShown) budget -= units!.Value;
            views.Add(isShown ? Of(state, job!, now) : null);
        }

        return [.. views];
    }

    /// <summary>Sums up the unfinished groups. The end is known only if that of each is.</summary>
    private static ProgressView? Of(IAnswersView state, QueuedJob job, Moment now)
    {
        var groups = job.Groups.Where(group => !group.HasEnded()).Select(group => Of(state, group, now)).ToList();
        var end = groups.TrueForAll(view => view?.End is not null) ? groups.Max(view => view!.End) : null;
        return WithStall(View(Sum(groups), (end - now.At)?.TotalSeconds, now), groups);
    }

    /// <summary>Tasks that have ended or not yet reported are taken to be as long as the others.</summary>
    private static ProgressView? Of(IAnswersView state, FreshGroup group, Moment now)
    {
        var (job, open, units) = (group.Owner, new List<ProgressView?>(), 0);
        for (var index = group.Group.First; index < group.Group.End; index += MembersOf(group), units++)
        {
            if (job.PlaceOf(index) is TaskPlace.Settled or TaskPlace.Withdrawn) continue;
            open.Add(Of(state, new TaskId(job.Job, index), now));
        }

        var left = (open.Max(view => view?.End) - now.At)?.TotalSeconds;
        var (steps, allRun) = (Sum(open), open.TrueForAll(view => view?.End is not null));
        if (steps?.Total is not { } total) return WithStall(View(steps, allRun ? left : null, now), open);
        var reporting = open.Count(view => view?.Steps is not null);
        var each = total / reporting;
        steps = steps with
        {
            Step = steps.Step + (each * (units - open.Count)), Total = total + (each * (units - reporting)),
        };
        return WithStall(View(steps, allRun || left is null ? left : WithWaiting(open, each, now), now), open);
    }

    /// <summary>The seconds until the last task ends, if each waiting one follows the next that ends.</summary>
    private static double? WithWaiting(List<ProgressView?> open, long stepsOfEach, Moment now)
    {
        if (open.Average(view => view?.Steps?.StepsPerSecond) is not (> 0 and var rate)) return null;
        var startup = open.Average(view => view?.Steps?.Startup?.TotalSeconds) ?? 0;
        var running = open.Select(view => (view?.End - now.At)?.TotalSeconds).OfType<double>();
        var ends = new PriorityQueue<double, double>(running.Select(end => (end, end)));
        foreach (var steps in open.Where(view => view?.End is null).Select(view => view?.Steps))
        {
            var end = ends.Dequeue() + startup + (Math.Max(0, steps?.Total - steps?.Step ?? stepsOfEach) / rate);
            ends.Enqueue(end, end);
        }

        return ends.UnorderedItems.Max(item => item.Priority);
    }

    /// <summary>A sum has no estimated end while one of its parts is stalled.</summary>
    private static ProgressView? WithStall(ProgressView? sum, List<ProgressView?> parts) => WithTransfer(
        parts.Min(part => part?.StalledSince) is { } since ? new(sum?.Steps, null) { StalledSince = since } : sum,
        FetchProgress.Sum(parts.Select(part => part?.Transfer)));

    private static ProgressView? WithTransfer(ProgressView? view, FetchProgress? transfer) =>
        transfer is null ? view : (view ?? new(null, null)) with { Transfer = transfer };

    private static StepProgress? Sum(List<ProgressView?> views)
    {
        var all = views.Select(view => view?.Steps).OfType<StepProgress>().ToList();
        return all.Count <= 1 ? all.FirstOrDefault() : new(all.Sum(one => one.Step), all.Max(one => one.At))
        {
            Total = all.TrueForAll(one => one.Total is not null) ? all.Sum(one => one.Total) : null,
            StepsPerSecond = all.Sum(one => one.StepsPerSecond) is > 0 and var rate ? rate : null,
        };
    }

    private static int MembersOf(FreshGroup group) => Math.Max(1, group.Group.Template.GangSize);

    private static ProgressView? View(StepProgress? steps, double? secondsLeft, Moment now) =>
        secondsLeft is >= 0 and < LongestSeconds ? new(steps, now.At.AddSeconds(secondsLeft.Value))
        : steps is null ? null
        : new(steps, null);
}
