using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Benchmarks.Silos;

/// <summary>Real processes and a gang that run until they are released. Each waits for a lock on one file.</summary>
internal sealed class HeldWork : IDisposable
{
    public const int GangSize = 4;

    private readonly OneRegion _region;
    private readonly FileStream _gate;
    private readonly int _count;
    private string _job = "";

    private HeldWork(OneRegion region, int processes)
    {
        (_region, _count) = (region, processes + GangSize);
        _gate = new FileStream(region.PathOf("gate"), FileMode.Create, FileAccess.ReadWrite, FileShare.None);
    }

    private HttpLepton Client => _region.Clients[0];

    /// <summary>Returns when all of it runs.</summary>
    public static async Task<HeldWork> Start(OneRegion region, int processes, CancellationToken cancel)
    {
        var work = new HeldWork(region, processes);
        var run = $"run: {{command: [flock, --shared, '{work._gate.Name}', 'true']}}";
        var spec = $$"""
            apiVersion: lepton.dev/v1
            kind: Job
            name: bench-outage
            resources: {cpus: 1, memory: 64MiB}
            tasks:
              - name: single
                split: {by: count, count: {{processes}} }
                {{run}}
              - name: gang
                gang: {{GangSize}}
                {{run}}
            """;
        work._job = (await work.Client.SubmitAsync(spec, new SubmitOptions(), cancel)).Job;
        await work.UntilAllRun(null, cancel);
        return work;
    }

    public async Task<IReadOnlyList<TaskSummary>> List(CancellationToken cancel) =>
        [.. (await Client.ListTasksAsync(new TaskFilter { Job = _job, Limit = _count }, cancel)).Items];

    /// <summary>Waits until every task runs, and none of them on <paramref name="notOn"/>.</summary>
    public Task UntilAllRun(string? notOn, CancellationToken cancel) => _region.Until(
        async () => (await List(cancel)).Count(task => task.State == "Running" && task.Node != notOn) == _count,
        cancel);

    /// <summary>Lets the processes end, and counts what the region has recorded of them.</summary>
    public async Task<Losses> Finish(CancellationToken cancel)
    {
        await _gate.DisposeAsync();
        await _region.Until(async () => (await Client.GetJobAsync(_job, cancel)).EndedAt is not null, cancel);
        var losses = new Losses(0, 0, 0, 0);
        for (var index = 0; index < _count; index++)
        {
            var task = await Client.GetTaskAsync($"{_job}/{index}", cancel);
            var row = (await Client.GetGrainAsync("Task", task.Id, cancel: cancel)).Stored!.Value;
            losses = new Losses(
                losses.Attempts + task.Attempts.Count(a => a.StartedAt is not null && a.End != "Completed"),
                losses.Retries + row.GetProperty("retries").GetInt32(),
                Math.Max(losses.PausedSeconds, task.Attempts.Sum(attempt => attempt.PausedSeconds ?? 0)),
                losses.Unfinished + (task.State == "Succeeded" ? 0 : 1));
        }

        return losses;
    }

    public void Dispose() => _gate.Dispose();

    /// <summary>What an outage has cost. The pause is that of the task that was paused longest.</summary>
    public sealed record Losses(int Attempts, int Retries, double PausedSeconds, int Unfinished);
}
