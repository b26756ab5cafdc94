using Lepton.Client;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Server;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;

namespace Lepton.Benchmarks.Fleets;

/// <summary>Fills the store of a stopped region with copies of the one job that has ended in it.</summary>
internal static class PastWork
{
    /// <summary>The copies lie in the past day. Their tasks get other nodes and run times.</summary>
    public static async Task Copy(RegionConfiguration region, int copies, int nodes, CancellationToken cancel)
    {
        await using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var codec = new StoredMachineCodec(services.GetRequiredService<Serializer>());
        IRegionStore store = region.ToPostgres() is { } postgres
            ? await PostgresRegionStore.Open(postgres, codec, TimeProvider.System, cancel)
            : new SqliteRegionStore(region.ToStore(), codec);
        await using var closing = (IAsyncDisposable)store;
        var job = (JobRow)(await store.Scan(new("job/", false), cancel).SingleAsync(cancel)).Value.Row;
        var tasks = await store.Scan(new("task/", false), cancel).Select(r => (TaskRow)r.Value.Row).ToListAsync(cancel);
        var together = new ParallelOptions
        {
            MaxDegreeOfParallelism = Math.Max(2, 2_000 / tasks.Count), CancellationToken = cancel,
        };
        await Parallel.ForAsync(0, copies, together, async (number, stop) =>
        {
            var random = new Random(number);
            var at = job.SubmittedAt - TimeSpan.FromHours(24 - (22.0 * number / copies));
            var copy = job with { Job = JobIds.Random(region.Id, at), SubmittedAt = at, EndedAt = at.AddHours(1) };
            var rows = tasks.Select(task => Copy(task, copy, Enrolment.NameOf(random.Next(nodes)), random.NextDouble()))
                .Select(task => new RowWrite(TaskRow.KeyOf(task.Task), 0, new(task, [])));
            _ = await store.Write([new(JobRow.KeyOf(copy.Job), 0, new(copy, [])), .. rows], stop)
                ?? throw new InvalidOperationException($"Job {copy.Job} is in the store already.");
        });
    }

    private static TaskRow Copy(TaskRow task, JobRow job, string node, double hours)
    {
        var (began, ended) = (job.SubmittedAt, job.SubmittedAt.AddHours(hours));
        var attempt = task.Current! with
        {
            Node = new NodeId(job.Job.Owner, node),
            LeasedAt = began,
            End = task.Current.End! with { StartedAt = began, EndedAt = ended },
        };
        return task with
        {
            Task = new(job.Job, task.Task.Index), SubmittedAt = began, EndedAt = ended, Attempts = [attempt],
        };
    }
}
