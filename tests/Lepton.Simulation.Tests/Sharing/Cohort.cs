using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Simulation.Replaying;
using Lepton.Simulation.Sharing;

namespace Lepton.Simulation.Tests.Sharing;

/// <summary>Builds a region whose queues are in the cohort <c>all</c>, and runs jobs there in virtual time.</summary>
internal sealed class Cohort(params QueueSettings[] queues)
{
    public const int Grace = 30;

    private static readonly RegionId s_region = new("us-east");

    private readonly List<(NodeId, NodeSpec)> _nodes = [];
    private readonly List<RecordedJob> _jobs = [];

    public bool FairSharePreemption { get; init; }

    public static QueueSettings Queue(string name, int gpus, string parent = "all", string kind = "gpu") =>
        new() { Name = name, Parent = parent, Quotas = [new QuotaSettings(kind, gpus * 1000L)] };

    public Cohort Nodes(int count, int gpus, string model = "H100", string? rack = null)
    {
        for (; count > 0; count--)
        {
            var (name, labels) = ($"n{_nodes.Count:D3}", ImmutableSortedDictionary<string, string>.Empty);
            var spec = SharingWorld.Node(name, gpus, model);
            _nodes.Add((new(s_region, name), rack is null ? spec : spec with { Labels = labels.Add("rack", rack) }));
        }

        return this;
    }

    /// <summary>Submits a job at a second. Its tasks never end unless they have a run time.</summary>
    public Cohort Job(
        int at, string queue, int tasks, int gpus = 1, int priority = 50, Func<int, int>? seconds = null,
        Func<TaskTemplate, TaskTemplate>? change = null, string? user = null)
    {
        var template = SharingWorld.Template(gpus, TimeSpan.FromSeconds(Grace));
        _jobs.Add(SharingWorld.Job(
            SharingWorld.Spec(queue, priority, tasks, change?.Invoke(template) ?? template) with { User = user },
            SharingWorld.Start.AddSeconds(at),
            index => seconds is null ? null : TimeSpan.FromSeconds(seconds(index))));
        return this;
    }

    /// <summary>Returns each job's outcome after so many seconds, in the order of the submits.</summary>
    public Outcome[] After(int seconds)
    {
        var all = new QueueSettings { Name = "all", FairSharePreemption = FairSharePreemption };
        var region = new RegionSettings { Region = s_region, Fleet = [s_region], Queues = [all, .. queues] };
        var replay = new Replay(
            new RecordedWork(region, [.. _nodes], [.. _jobs]), new TimerDelay(TimeSpan.Zero, 0, TimeSpan.Zero), 1);
        replay.AdvanceTo(SharingWorld.Start.AddSeconds(seconds), TestContext.Current.CancellationToken);
        return [.. replay.Jobs.Select(job => new Outcome(job))];
    }

    internal sealed class Outcome(ReplayedJob job)
    {
        public NodeId[] Nodes { get; } =
        [
            .. job.Tasks.Where(task => task.Attempt is { On: not [], Stop: null }).Select(task => task.Attempt!.Node),
        ];

        public int Running => Nodes.Length;

        public int Stops => job.Tasks.SelectMany(task => task.Started).Count(attempt => attempt.Stop is not null);

        /// <summary>The seconds until its last task first started; infinite if one has not.</summary>
        public double Wait => job.Tasks.Max(
            task => (task.FirstStartedAt - task.ReadyAt)?.TotalSeconds ?? double.PositiveInfinity);
    }
}
