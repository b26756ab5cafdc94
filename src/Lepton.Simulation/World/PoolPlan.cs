using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;

namespace Lepton.Simulation.World;

/// <summary>The pools of a seed, with times of seconds, and the jobs that only their machines can run.</summary>
internal sealed class PoolPlan(ulong seed, ImmutableArray<RegionId> regions)
{
    public static readonly TimeSpan ListEvery = TimeSpan.FromSeconds(4);

    /// <summary>No other node has this model, or this many cores.</summary>
    private const string Model = "B200";
    private const int LargeCores = 10;

    private SeedStream _jobs = SeedStream.For(seed, "pool jobs");

    /// <summary>The pools have no monthly budgets any more.</summary>
    public bool IsLifted { get; set; }

    /// <summary>The last two regions always have a pool, so that one is left when a region is lost.</summary>
    public ImmutableArray<PoolSettings> In(RegionId region)
    {
        var chance = SeedStream.For(seed, $"pools {region}");
        if (regions.IndexOf(region) < regions.Length - 2 && chance.Chance(0.6)) return default;
        if (!regions.Contains(region)) return default;
        var budget = new PoolBudget
        {
            HourlyUsdMicros = chance.Chance(0.3) ? 30_000_000 : null,
            MonthlyUsdMicros = chance.Chance(0.4) ? 60_000 + chance.Next(200_000) : null,
            WindDown = TimeSpan.FromSeconds(4),
        };
        ImmutableArray<MachineType> types = [Type("small", 4, 0, 2), Type("large", 12, 0, 5), Type("gpu", 8, 2, 9)];
        return
        [
            new PoolSettings("rented", types, 3 + chance.Next(4))
            {
                IdleFor = TimeSpan.FromSeconds(1 + chance.Next(6)),
                JoinWithin = TimeSpan.FromSeconds(20),
                ListEvery = ListEvery,
                AvoidFor = TimeSpan.FromSeconds(3),
                Budget = IsLifted ? budget with { MonthlyUsdMicros = null } : budget,
            },
        ];
    }

    /// <summary>Some jobs get a group that only a pool can run, and some tasks may use spot.</summary>
    public JobSpec Add(JobSpec spec) => WithRented(spec with { Groups = [.. spec.Groups.Select(WithSpot)] });

    private TaskGroup WithSpot(TaskGroup group) => group.Template.Preemptible && _jobs.Chance(0.5)
        ? group with
        {
            Template = group.Template with
            {
                Spot = SpotChoice.Allow, Deadline = null, SoftDeadline = group.Template.Deadline,
            },
        }
        : group;

    private JobSpec WithRented(JobSpec spec)
    {
        if (spec.Queue != QueueSettings.DefaultName || spec.Parallelism > 0 || !_jobs.Chance(0.5)) return spec;
        if (spec.Groups.Any(group => group.Compares is not null)) return spec;
        var (isGang, hasDevices) = (_jobs.Chance(0.3), _jobs.Chance(0.3));
        var demand = hasDevices
            ? new Demand(new Capacity(1000, 1L << 30)) { Asks = [new DeviceAsk { Count = 2, Models = [Model] }] }
            : new Demand(new Capacity(LargeCores * 1000, 1L << 30));
        var template = new TaskTemplate
        {
            Group = "rented",
            Command = ["work"],
            Demand = demand,
            Outputs = ["out"],
            Grace = TimeSpan.FromSeconds(_jobs.NextDouble() * 3),
            GangSize = isGang ? 2 : 0,
            Spot = (SpotChoice)_jobs.Next(3),
            CheckpointEvery = _jobs.Chance(0.5) ? TimeSpan.FromSeconds(1) : null,
        };
        var group = new TaskGroup("rented", spec.TaskCount, isGang ? 2 : 1 + _jobs.Next(3), template, [], [], []);
        return spec with { Groups = spec.Groups.Add(group) };
    }

    private static MachineType Type(string name, int cores, int gpus, int usd)
    {
        var devices = Enumerable.Range(0, gpus)
            .Select(i => new Device($"{name}-{i}", DeviceKind.Gpu, Model, 80L << 30, true) { Index = i });
        var labels = ImmutableSortedDictionary<string, string>.Empty.Add("rack", "r9");
        var node = new NodeSpec(new Capacity(cores * 1000L, cores * (2L << 30)), [.. devices], labels, "sim")
        {
            Abilities = TaskNeeds.AllOfAgents,
        };
        return new MachineType(name, node, ["a", "b"])
        {
            UsdMicrosPerHour = usd * 1_000_000L,
            SpotUsdMicrosPerHour = usd * 300_000L,
        };
    }
}
