using System.Collections.Concurrent;
using Lepton.Contracts;
using Lepton.Grains.Tests.Clusters;
using Lepton.Hosting;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;

namespace Lepton.Grains.Tests;

/// <summary>Bounds what a silo on SQLite does for a task, from the submit to the end of its job.</summary>
/// <remarks>
/// Warm-up, resends and timers only add work, so the least of several rounds counts. The bytes are those of the whole
/// process, with the agent and the client, so no other test runs beside these.
/// </remarks>
[Collection(typeof(WorkPerTaskTests))]
[CollectionDefinition(DisableParallelization = true)]
[IntegrationTier]
public sealed class WorkPerTaskTests : IDisposable
{
    private const int Tasks = 400;
    private const int MostRounds = 12;

    /// <summary>Two rounds fit on the node at once, so it refuses no offer.</summary>
    private const int MilliCpu = 10;

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-work-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public Task A_task_of_an_array_stays_within_its_bounds() =>
        Check(jobs: 1, new Work(Writes: 2.5, Calls: 6.5, Kilobytes: 75));

    [Fact]
    public Task A_single_job_stays_within_its_bounds() =>
        Check(jobs: Tasks, new Work(Writes: 4.5, Calls: 9.5, Kilobytes: 135));

    private async Task Check(int jobs, Work bound)
    {
        await using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var codec = new StoredMachineCodec(services.GetRequiredService<Serializer>());
        await using var sqlite = new SqliteRegionStore(new() { Path = Path.Combine(_folder, "region.db") }, codec);
        var (store, calls) = (new WatchedStore(sqlite), new CallCounter());
        await using var region =
            await RegionCluster.Start(store, more: silo => silo.AddSingleton<IIncomingGrainCallFilter>(calls));
        await using var agent = new InstantAgent(region.Grains);
        Work Total() => new(store.Writes.Values.Sum(), calls.Count, GC.GetTotalAllocatedBytes(precise: true) / 1e3);

        var least = new Work(double.MaxValue, double.MaxValue, double.MaxValue);
        for (var round = 1; round <= MostRounds && !least.IsWithin(bound); round++)
        {
            var submits = Enumerable.Range(0, jobs)
                .Select(i => SomeJob.Array($"A{round}-{i}", Tasks / jobs, MilliCpu))
                .ToList();
            var before = Total();
            await Task.WhenAll(submits.Select(submit => region.AskUntilAnswered(submit.Job, submit)));
            await RegionCluster.Eventually("the jobs to end", () => Task.FromResult(calls.ClosedJobs == round * jobs));
            var work = Total().With(before, (after, earlier) => Math.Round((after - earlier) / Tasks, 2));

            TestContext.Current.TestOutputHelper!.WriteLine($"Round {round}: {work}");
            Assert.Equal(round * Tasks, agent.Started.DistinctBy(attempt => attempt.Task).Count());
            least = least.With(work, Math.Min);
        }

        Assert.True(least.IsWithin(bound), $"A task takes {least}, and may take {bound}.");
    }

    private sealed record Work(double Writes, double Calls, double Kilobytes)
    {
        public Work With(Work other, Func<double, double, double> combine) =>
            new(combine(Writes, other.Writes), combine(Calls, other.Calls), combine(Kilobytes, other.Kilobytes));

        public bool IsWithin(Work bound) => With(bound, Math.Max) == bound;
    }

    /// <summary>Counts the calls to Lepton's grains. Heartbeats are left out, because time sets their number.</summary>
    private sealed class CallCounter : IIncomingGrainCallFilter
    {
        private readonly ConcurrentDictionary<JobId, bool> _closed = [];
        private int _count;

        public int Count => _count;

        public int ClosedJobs => _closed.Count;

        public Task Invoke(IIncomingGrainCallContext context)
        {
            var isOwn = context.Grain.GetType().Assembly == typeof(MachineGrain).Assembly;
            if (isOwn && context.MethodName != nameof(INodeGrain.Beat)) Interlocked.Increment(ref _count);
            if (context.Request.GetArgumentCount() > 0 && context.Request.GetArgument(0) is JobClosed closed)
            {
                _closed[closed.Job] = true;
            }

            return context.Invoke();
        }
    }
}
