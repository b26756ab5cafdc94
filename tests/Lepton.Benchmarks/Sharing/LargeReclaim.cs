using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Simulation.Replaying;
using Lepton.Simulation.Sharing;

namespace Lepton.Benchmarks.Sharing;

/// <summary>An owner takes its GPUs back from tasks of one GPU that fill a region, while other tasks wait.</summary>
internal static class LargeReclaim
{
    public const int GpusPerNode = 8;

    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(120);

    /// <summary>The waiting tasks are in so many jobs, of four sizes and three priorities.</summary>
    private const int WaitingJobs = 1000;

    /// <param name="isGang">The owner submits one gang of whole nodes, instead of an array of single GPUs.</param>
    /// <returns>
    /// The virtual seconds from the submit to the last start, null if there is none; and the victims.
    /// </returns>
    public static (double? Seconds, int Victims, double CpuSeconds) Run(int nodes, int gpus, int waiting, bool isGang)
    {
        var (region, all, submit) = (new RegionId("us-east"), nodes * GpusPerNode, SharingWorld.Start.AddMinutes(2));
        var settings = new RegionSettings
        {
            Region = region,
            Fleet = [region],
            Queues = [new() { Name = "all" }, Queue("owner", gpus), Queue("borrower", all - gpus), Queue("other", 0)],
        };
        var (size, count) = isGang ? (GpusPerNode, gpus / GpusPerNode) : (1, gpus);
        var wanted = SharingWorld.Template(size, Grace) with { GangSize = isGang ? count : 0 };
        ImmutableArray<RecordedJob> jobs =
        [
            Job("borrower", 50, all, SharingWorld.Template(1, Grace), SharingWorld.Start),
            .. Enumerable.Range(0, WaitingJobs).Select(job => Job(
                job % 2 == 0 ? "borrower" : "other",
                25 * (job % 3),
                waiting / WaitingJobs,
                SharingWorld.Template(1 << (job / 2 % 4), Grace),
                submit.AddSeconds(-20))),
            Job("owner", 50, count, wanted, submit),
        ];
        var replay = new Replay(
            new RecordedWork(
                settings,
                [.. Enumerable.Range(0, nodes).Select(
                    n => (new NodeId(region, $"n{n:D5}"), SharingWorld.Node($"n{n}", GpusPerNode)))],
                jobs),
            new TimerDelay(TimeSpan.Zero, 0, TimeSpan.Zero),
            1);
        replay.AdvanceTo(submit, default);
        var cpu = ThreadTime.Seconds();
        do replay.AdvanceTo(replay.Now.AddSeconds(10), default);
        while (replay.Now < submit.AddMinutes(10)
            && Array.Exists(replay.Jobs[^1].Tasks, task => task.Started.Count == 0));
        var owner = replay.Jobs[^1].Tasks;
        return (
            Array.Exists(owner, task => task.Started.Count == 0)
                ? null
                : (owner.Max(task => task.FirstStartedAt) - submit)?.TotalSeconds,
            replay.Jobs.SelectMany(job => job.Tasks).SelectMany(task => task.Started).Count(
                attempt => attempt.Stop is not null),
            ThreadTime.Seconds() - cpu);
    }

    private static QueueSettings Queue(string name, int gpus) =>
        new() { Name = name, Parent = "all", Quotas = [new QuotaSettings("gpu", gpus * 1000L)] };

    private static RecordedJob Job(string queue, int priority, int count, TaskTemplate template, DateTimeOffset at) =>
        SharingWorld.Job(SharingWorld.Spec(queue, priority, count, template), at, _ => null);
}
