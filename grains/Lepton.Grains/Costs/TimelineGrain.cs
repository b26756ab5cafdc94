using Lepton.Contracts;
using Lepton.Grains.Queries;
using Lepton.Model;
using Orleans.Concurrency;

namespace Lepton.Grains.Costs;

/// <summary>Reads attempts from the store. The region adds the nodes and starts that are not stored yet.</summary>
[StatelessWorker]
internal sealed class TimelineGrain(IRegionStore store, RegionSettings settings) : Grain, ITimelineGrain
{
    private const int MostAttempts = 20_000;

    public async Task<NodeRuns> Read(SpentQuery query)
    {
        var (rows, _, live) = JobSource.Of(query.Apart, store, settings.Region, GrainFactory);
        var flights = ((await live.Ask(new AskFlights()) as FlightStates)?.Items ?? []).ToDictionary(one => one.Task);
        var (runs, jobs) = (new List<NodeRun>(), new Dictionary<JobId, JobHeading>());
        var isWhole = await new TaskRows(rows, query, MostAttempts).ForEach((task, job) =>
        {
            jobs.TryAdd(job.Job, new(job.Job, job.Spec.Name, task.Tenant, job.Spec.Queue));
            var flight = flights.GetValueOrDefault(task.Task);
            runs.AddRange(task.Attempts.OrEmpty().Select(run => Of(task, job, run, flight)).OfType<NodeRun>()
                .Where(run => !(run.EndedAt < query.From)));
        });
        var newest = runs.OrderByDescending(run => run.EndedAt ?? query.To).Take(MostAttempts).ToList();
        return new(
            [.. newest.Select(run => run.Task.Job).Distinct().Select(job => jobs[job])],
            [.. newest],
            isWhole && newest.Count == runs.Count);
    }

    /// <summary>Null for an attempt that has not started, or has only set up its node.</summary>
    private static NodeRun? Of(TaskRow task, JobRow job, AttemptRecord run, FlightState flight)
    {
        var (node, start) = run.End is null
            ? (run.Node ?? flight.Node, flight.StartedAt ?? (flight.IsStarting ? null : run.ChargedFrom))
            : (run.Node, run.ChargedFrom);
        if (run.IsSetupOnly || node is null || start is null) return null;
        var devices = SpentTally.Devices(run, job.Spec.TemplateOf(task.Task.Index).Demand);
        return new(task.Task, node.Value, devices, start.Value, run.ChargedUntil, run.End?.Cause);
    }
}
