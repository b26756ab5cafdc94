using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling;

namespace Lepton.Simulation.World;

/// <summary>Draws queues that put short work first, and work that such queues preempt, move and resize.</summary>
internal sealed class OrderPlan(ulong seed, Fleet fleet)
{
    /// <summary>The name of jobs that differ only in their estimates, and all need the same node.</summary>
    public const string Series = "series";

    private const int SeriesLength = 8;

    private SeedStream _chance = SeedStream.For(seed, "order");
    private int _submitted;

    public QueueSettings Add(QueueSettings queue) => _chance.Chance(0.75)
        ? queue with { Order = QueueOrder.ShortestFirst, MaxWait = TimeSpan.FromSeconds(1 + _chance.Next(12)) }
        : queue;

    /// <summary>Most jobs get one priority and share a few names, so that sizes and learned speeds decide.</summary>
    public JobSpec Add(JobSpec spec) => _chance.Chance(0.3) ? spec : spec with
    {
        Priority = 50,
        Name = string.Create(CultureInfo.InvariantCulture, $"kind-{_chance.Next(3)}"),
        Groups = [.. spec.Groups.Select(group => group with { Template = Add(group.Template) })],
    };

    /// <summary>The next job of the series, or null.</summary>
    public ClientJob? NextOfSeries()
    {
        if (_submitted == SeriesLength || _chance.Chance(0.5)) return null;
        var (node, capacity) = fleet.Nodes.First(one => one.Node.Region != fleet.Buddies?.Doomed);
        var key = string.Create(CultureInfo.InvariantCulture, $"j9{++_submitted:D3}");
        var template = new TaskTemplate
        {
            Group = Series,
            Command = ["work"],
            Demand = new Demand(capacity),
            Regions = [node.Region],
            NodeSelector = fleet.LabelsOf(node),
            Avoid = [.. fleet.Nodes.Where(one => one.Node != node).Select(one => one.Node.ToString())],
            Grace = TimeSpan.FromSeconds(1),
            CheckpointEvery = TimeSpan.FromSeconds(0.5),
            ExpectedRun = TimeSpan.FromSeconds(32 << (SeriesLength - _submitted)),

            // One limit gives all the same chance to backfill.
            TimeLimit = TimeSpan.FromSeconds(30),
        };
        var spec = new JobSpec { Kind = "job", Name = Series, Groups = [new(Series, 0, 1, template, [], [], [])] };
        return new ClientJob(new JobId(node.Region, key), spec with { Priority = 50 }, key, true);
    }

    private TaskTemplate Add(TaskTemplate template) => template.Compares ? template : template with
    {
        CheckpointEvery = template.CheckpointEvery ?? (_chance.Chance(0.5) ? TimeSpan.FromSeconds(0.5) : null),
        Speed = new SpeedSpec
        {
            Steps = _chance.Chance(0.5) ? 1 << _chance.Next(12) : null,
            OptimizesCost = _chance.Chance(0.2),
            HasGlobalBatch = _chance.Chance(0.5),
        },
    };
}
