using System.Collections.Immutable;
using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling;

namespace Lepton.Simulation.World;

/// <summary>Draws queues that put short work first, and work that such queues preempt, move and resize.</summary>
internal sealed class OrderPlan(ulong seed, Fleet fleet)
{
    /// <summary>The name of jobs that differ only in their estimates, and all need the same node.</summary>
    public const string Series = "series";

    private const int SeriesLength = 8, GpuGangs = 5;

    private SeedStream _chance = SeedStream.For(seed, "order");
    private SeedStream _gangChance = SeedStream.For(seed, "GPU gangs");
    private int _submitted, _gangs;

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

    /// <summary>The next gang that takes any GPU, or null. Its owner's nodes hold it, perhaps only as a mix.</summary>
    public ClientJob? NextGpuGang()
    {
        if (_gangs == GpuGangs || _gangChance.Chance(0.6)) return null;
        var owner = fleet.Regions[_gangChance.Next(fleet.Regions.Length)];
        var gpus = fleet.WithDevices(owner, []).SelectMany(one => fleet.DevicesOf(one.Node))
            .Where(device => !device.IsInstance && !device.MigMode).ToList();
        if (gpus.Count < 2 || owner == fleet.Buddies?.Doomed) return null;
        var (size, isElastic) = (2 + _gangChance.Next(Math.Min(gpus.Count, 6) - 1), _gangChance.Chance(0.3));
        var speeds = gpus.Select(gpu => gpu.Model).Distinct()
            .ToImmutableSortedDictionary(model => model, _ => 1.0 + _gangChance.Next(4), StringComparer.Ordinal);
        var template = new TaskTemplate
        {
            Group = "gang",
            Command = ["work"],
            Demand = new Demand(new Capacity(100, 1 << 20)) { Asks = [new DeviceAsk()] },
            Tolerations = [new Toleration("team", null, null)],
            Grace = TimeSpan.FromSeconds(1),
            GangSize = size,
            Elastic = isElastic ? new ElasticRange(size / 2, size) : null,
            CheckpointEvery = isElastic || _gangChance.Chance(0.5) ? TimeSpan.FromSeconds(0.5) : null,
            Speed = new SpeedSpec
            {
                ByModel = _gangChance.Chance(0.5) ? speeds : null,
                MixesModels = _gangChance.Chance(0.25),
                OptimizesCost = _gangChance.Chance(0.2),
            },
        };
        var key = string.Create(CultureInfo.InvariantCulture, $"j8{++_gangs:D3}");
        var spec = new JobSpec { Kind = "job", Name = "gpus", Groups = [new("gang", 0, size, template, [], [], [])] };
        return new ClientJob(new JobId(owner, key), spec with { Priority = 50 + _gangChance.Next(2) }, key, true);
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
