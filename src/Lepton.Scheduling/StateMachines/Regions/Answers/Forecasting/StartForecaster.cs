using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Answers.Forecasting;

/// <summary>Estimates when waiting work starts and ends: by a forecast, corrected by its past errors.</summary>
internal sealed class StartForecaster(IAnswersView state, RegionSearches searches, RoomWords reservations)
{
    /// <summary>The jobs of one forecast have similar errors, so only its newest ones are checked.</summary>
    private const int CheckedJobs = 4;

    /// <summary>Checks are this far apart, and further after a forecast of many steps.</summary>
    private const double CheckSeconds = 30, StepsPerSecond = 200;

    private DateTimeOffset _checkAt, _checkedUntil;
    private long _steps, _entered;

    /// <summary>The estimate of a waiting task, or of its gang.</summary>
    public StartEstimate? Of(TaskShape shape, TaskId task, Moment now)
    {
        if (state.Queue.LineOf(task) is not { } line || state.Queue.Find(task)?.Claim is not null) return null;
        if (WaitingWork.Of(state, line, now, task) is not [.., var own] work) return null;
        if (own.Parallelism == 0) work[^1] = own with { Parallelism = int.MaxValue };
        return Last(line, work, shape, task, Math.Max(1, reservations.GangOf(task).Count()), now);
    }

    /// <summary>The estimate of the first task or gang of a job that would have this place in its queue.</summary>
    /// <param name="fitsNow">It fits on free nodes, which the work ahead has left.</param>
    public StartEstimate? Of(JobSpec spec, QueueKey place, TaskShape shape, in Workload work, bool fitsNow, Moment now)
    {
        var line = new QueueLine(place with { Rank = 0 }, spec.Queue, spec.User, new()) { Rank = place.Rank };
        var own = WaitingWork.Of(state, shape, work, now) with { From = work.Template.StartAfter?.UtcTicks ?? 0 };
        if (fitsNow) return Estimate(now.At.Ticks, 0, now.At.Ticks + own.Run?.Ticks, now);
        return Last(line, [own], shape, new(state.Nobody, 0), work.LeastMembers, now);
    }

    /// <summary>The estimates of the jobs that have no placed task. All of them share one forecast.</summary>
    /// <param name="tasks">One task of each job.</param>
    public ImmutableArray<StartEstimate?> OfJobs(ImmutableArray<TaskId> tasks, Moment now)
    {
        var jobs = tasks.Select(task => state.Queue.Find(task.Job)).ToList();
        var found = ForecastJobs(jobs.OfType<QueuedJob>().Distinct(), now);
        return [.. jobs.Select(job => job?.Line is { } line && found.TryGetValue(line, out var all) && all.Count > 0
            ? Estimate(all.Min(one => one.First), all.Min(one => one.Work.From), EndOf(job, all), now)
            : null)];
    }

    /// <summary>Now and then notes the forecasts of new jobs, so that their errors are known when they start.</summary>
    public void Check(Moment now)
    {
        if (now.At < _checkAt || state.Queue.Count == 0 || state.Queue.Entered == _entered) return;
        var jobs = state.Queue.Jobs.Where(job => job.SubmittedAt >= _checkedUntil && IsWaiting(job))
            .OrderByDescending(job => job.SubmittedAt).Take(CheckedJobs).ToList();
        (_entered, _checkedUntil, _steps) = (state.Queue.Entered, now.At, state.Queue.Jobs.Count);
        foreach (var (line, all) in ForecastJobs(jobs, now))
        {
            if (all is not [{ Work.From: 0, First: var first }, ..] || first <= now.At.Ticks) continue;
            if (TimeOf(first) is { } start) state.StartErrors.Expect(line.Own!.Job, start, now.At);
        }

        _checkAt = now.At.AddSeconds(Math.Max(jobs.Count == 0 ? 0 : CheckSeconds, _steps / StepsPerSecond));
    }

    private static bool IsWaiting(QueuedJob job) => job is { UnderWay: 0, Line.Count: > 0 };

    private static DateTimeOffset? TimeOf(long? ticks) =>
        ticks < DateTimeOffset.MaxValue.Ticks / 2 ? new DateTimeOffset(ticks.Value, TimeSpan.Zero) : null;

    private static long? EndOf(ForecastStarts starts) =>
        starts.Work.Run is { } run ? NodeForecast.After(starts.Last, run.Ticks) : null;

    /// <summary>The end of a job is known only if all its remaining tasks wait, and have a known run time.</summary>
    private static long? EndOf(QueuedJob job, List<ForecastStarts> all) =>
        all.TrueForAll(one => one.Work.Run is not null)
        && job.Line!.Count + job.Groups.Sum(group => group.Settled) == job.TaskCount
            ? all.Max(EndOf)
            : null;

    private StartEstimate? Last(
        QueueLine line, List<WaitingWork> work, TaskShape shape, TaskId task, int members, Moment now)
    {
        if (shape.HasRoles || shape.Neighbours is not null)
        {
            if (reservations.StartOf(shape, task, members, null, now) is not { } first) return null;
            work[^1] = work[^1] with { FitsFrom = first.UtcTicks };
        }

        return Forecast(new() { [line] = work }, now).GetValueOrDefault(line) is [.., var own]
            ? Estimate(own.Last, own.Work.From, EndOf(own), now)
            : null;
    }

    /// <summary>Only the wait after <paramref name="notBefore"/> is uncertain.</summary>
    private StartEstimate? Estimate(long start, long notBefore, long? end, Moment now)
    {
        if (TimeOf(start) is not { } at) return null;
        var from = notBefore > now.At.Ticks ? new DateTimeOffset(Math.Min(start, notBefore), TimeSpan.Zero) : now.At;
        var range = state.StartErrors.Around(at, from);
        return range with { End = TimeOf(end) + (range.Expected - at) };
    }

    private Dictionary<QueueLine, List<ForecastStarts>> ForecastJobs(IEnumerable<QueuedJob> jobs, Moment now) =>
        Forecast(jobs.Where(IsWaiting).ToDictionary(job => job.Line!, job => WorkOf(job, now)), now);

    private List<WaitingWork> WorkOf(QueuedJob job, Moment now) => WaitingWork.Of(state, job.Line!, now);

    private Dictionary<QueueLine, List<ForecastStarts>> Forecast(
        Dictionary<QueueLine, List<WaitingWork>> asked, Moment now)
    {
        if (asked.Count == 0 || !state.Reservations.IsNumbered) return [];
        var learned = new Dictionary<RunTimeKey, RunTimeEstimate?>();
        searches.Times.KnownBound = RunOf;
        var nodes = new NodeForecast(searches.Times, state.QueueUsage.Kinds.Count, now.At.Ticks);
        var quotas = new QuotaForecast(
            state.QueueUsage.Quotas, state.Placed.Values, one => searches.Times.EndOf(one, now.At.Ticks), now.At.Ticks);
        searches.Times.KnownBound = null;
        var found = new QueueForecast(state, searches, nodes, quotas, now).Run(asked);
        _steps += nodes.Steps;
        return found;

        // A running task takes the median of its kind, and after that as long as its bound.
        TimeSpan? RunOf(PlacedTask placed)
        {
            RunTimeEstimate? runs = null;
            if (placed.Learns is { } key && !learned.TryGetValue(key, out runs))
            {
                learned[key] = runs = RunTimes.OfClass(state.RunTimes.Predict(key, now.At));
            }

            var (bound, median) = (RunTimes.BoundOf(placed.Template, runs), runs?.Median);
            return median < bound && median > now.At - (placed.StartedAt ?? placed.Since) ? median : bound;
        }
    }
}
