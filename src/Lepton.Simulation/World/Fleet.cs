using System.Collections.Immutable;
using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling;

namespace Lepton.Simulation.World;

/// <summary>The regions and machines of a seed, with times short enough that a run of seconds covers many leases.</summary>
internal sealed class Fleet
{
    /// <summary>Rented machines use so many ends of the network in turn.</summary>
    public const int RentedLinks = 64;

    private static readonly ImmutableArray<string> s_items = ["cpu", "A100", "H100", "L4"];

    private RegionSettings _settings;

    private readonly Dictionary<NodeId, ImmutableArray<Device>> _devices = [];

    private readonly Dictionary<NodeId, ImmutableSortedDictionary<string, string>> _labels = [];

    private readonly Dictionary<NodeId, ImmutableArray<Taint>> _taints = [];

    private readonly Dictionary<NodeId, IsolationAbilities> _isolation = [];

    private readonly Dictionary<NodeId, NodeSpec> _described = [];

    private Dictionary<RegionId, RegionSettings>? _files;

    private Fleet(ImmutableArray<RegionId> regions, ImmutableArray<(NodeId, Capacity)> nodes, double repairPercent, ref SeedStream chance)
    {
        Regions = regions;
        Nodes = nodes;
        _settings = new RegionSettings
        {
            Region = regions[0],
            Fleet = regions,
            NodeLease = TimeSpan.FromSeconds(5),
            HeartbeatEvery = TimeSpan.FromSeconds(1),
            LeaseMargin = TimeSpan.FromSeconds(1.5),
            DelegationLease = TimeSpan.FromSeconds(8),
            OutageLease = TimeSpan.FromSeconds(28),
            RegionBeatEvery = TimeSpan.FromSeconds(1),
            ResendFirst = TimeSpan.FromMilliseconds(200),
            ResendLongest = TimeSpan.FromSeconds(2),
            DeviceCalm = TimeSpan.FromSeconds(4),
            Queues = DrawQueues(ref chance),
            StandbyNodes = chance.Chance(0.3) ? 1 : 0,
            MinimumRun = TimeSpan.FromSeconds(chance.NextDouble() * 3),
            ReserveAfter = TimeSpan.FromSeconds(0.5 + (chance.NextDouble() * 5)),
            Reservations = chance.Next(4),
            StandbyPercent = chance.Chance(0.15) ? 50 : 0,
            RepairPercent = repairPercent,
            AvoidBadNodeFor = TimeSpan.FromSeconds(10),
            Rebalancing = new RebalancingSettings
            {
                Mode = chance.Chance(0.7) ? RebalancingMode.Automatic : RebalancingMode.Propose,
                Every = TimeSpan.FromSeconds(0.5 + (chance.NextDouble() * 3)),
                Margin = 0,         // tasks of seconds: no move would pay otherwise
                Threshold = TimeSpan.Zero,
                MinimumRun = TimeSpan.FromSeconds(chance.NextDouble() / 4),
                NearlyDone = TimeSpan.Zero,
                MovesPerHour = 1_000,
                MovesPerJob = 1_000,
                Within = chance.Chance(0.7) ? RebalancingMode.Automatic : RebalancingMode.Propose,
            },
        };
    }

    public ImmutableArray<RegionId> Regions { get; private set; }

    public ImmutableArray<(NodeId Node, Capacity Capacity)> Nodes { get; private set; }

    public ImmutableArray<QueueSettings> Queues => _settings.Queues;

    /// <summary>A silo that only votes; it runs while it is one of the fleet.</summary>
    public static RegionId Witness { get; } = new("witness");

    /// <summary>Silos, agents, the client, a witness and rented machines.</summary>
    public int Processes => Regions.Length + Nodes.Length + 2 + (Rents ? RentedLinks : 0);

    /// <summary>Whether a region may rent machines.</summary>
    public bool Rents => Pools is not null || _files is not null;

    private static double DrawRepairPercent(ulong seed)
    {
        double[] percents = [20, 34, 50, 100];
        var chance = SeedStream.For(seed, "repairs");
        return percents[chance.Next(percents.Length)];
    }

    /// <summary>Null: no region has buddies.</summary>
    public BuddyPlan? Buddies { get; private set; }

    /// <summary>Null: no region keeps a ledger.</summary>
    public BudgetPlan? Budgets { get; set; }

    /// <summary>Null: no region has pools.</summary>
    public PoolPlan? Pools { get; set; }

    /// <summary>Jobs of every kind build environments and fetch inputs.</summary>
    public bool HasSetups { get; set; }

    /// <summary>Null: all queues are FIFO.</summary>
    public OrderPlan? Orders { get; private set; }

    /// <summary>Some jobs have a time-out on progress, and their programs may hang.</summary>
    public bool HasHangs { get; set; }

    /// <summary>Null: no job has a map.</summary>
    public MapPlan? Maps { get; set; }

    /// <summary>Null if no gang has roles.</summary>
    public RoleWorkload? Roles { get; set; }

    public void UseFleetQuotas()
    {
        QuotaSettings OfFleet(QuotaSettings one) => one with
        {
            Fleet = one.Nominal * Regions.Length,
            BorrowLimit = one.BorrowLimit * Regions.Length,
            FollowsDemand = true,
        };
        var queues = Queues.Select(queue => queue with { Quotas = [.. queue.Quotas.Select(OfFleet)] });
        _settings = _settings with { Queues = [.. queues] };
    }

    public void Use(OrderPlan orders)
    {
        var queues = Queues.IsEmpty ? [new QueueSettings { Name = QueueSettings.DefaultName }] : Queues;
        queues = [.. queues.Select(one => queues.Any(other => other.Parent == one.Name) ? one : orders.Add(one))];
        (Orders, _settings) = (orders, _settings with { Queues = queues });
    }

    /// <summary>Notes what a rented machine is. Workloads are not drawn by it.</summary>
    public void AddRented(NodeId node, NodeSpec spec)
    {
        (_labels[node], _taints[node]) = (spec.Labels, spec.Taints);
        if (_files is not null) _described[node] = spec;
    }

    /// <summary>The whole description of a machine, in a fleet that was made from descriptions.</summary>
    public NodeSpec? DescriptionOf(NodeId node) => _described.GetValueOrDefault(node);

    /// <summary>Makes a fleet from the settings of its regions and the descriptions of its machines.</summary>
    public static Fleet Of(IReadOnlyList<RegionSettings> regions, IEnumerable<(NodeId Node, NodeSpec Spec)> nodes)
    {
        var chance = SeedStream.For(0, "policies");
        var fleet = new Fleet([.. regions.Select(file => file.Region)], [], 0, ref chance)
        {
            _settings = regions[0],
            _files = regions.ToDictionary(file => file.Region),
        };
        foreach (var (node, spec) in nodes)
        {
            (fleet.Nodes, fleet._devices[node]) = (fleet.Nodes.Add((node, spec.Capacity)), spec.Devices);
            fleet.AddRented(node, spec);
        }

        var homes = regions.Where(file => !file.Buddies.IsDefaultOrEmpty)
            .ToImmutableSortedDictionary(file => file.Region, file => file.Buddies);
        if (!homes.IsEmpty) fleet.Buddies = new(homes, null) { BeginsCalm = true };
        return fleet;
    }

    /// <summary>The fleet as a job sees it that must not need a region; null: all of it.</summary>
    public Fleet Without(RegionId? region)
    {
        var rest = (Fleet)MemberwiseClone();
        (rest.Regions, rest.Nodes) =
            (Regions.RemoveAll(r => r == region), Nodes.RemoveAll(n => n.Node.Region == region));
        return rest;
    }

    public static Fleet Draw(ulong seed, bool withBuddies = false)
    {
        var chance = SeedStream.For(seed, "fleet");
        var nodes = ImmutableArray.CreateBuilder<(NodeId, Capacity)>();
        var regions = ImmutableArray.CreateBuilder<RegionId>();
        string[] names = ["ap-south", "eu-west", "us-east", "us-west"];
        var count = 2 + chance.Next(3);
        if (withBuddies && count < RegionSettings.VotersForBuddies) count = names.Length;
        for (var r = 0; r < count; r++)
        {
            var region = new RegionId(names[r]);
            regions.Add(region);
            var machines = 2 + chance.Next(3);
            for (var n = 1; n <= machines; n++)
            {
                var cores = 2 + chance.Next(7);
                var name = string.Create(CultureInfo.InvariantCulture, $"n{n:D2}");
                nodes.Add((new NodeId(region, name), new Capacity(cores * 1000L, cores * (2L << 30))));
            }
        }

        var policies = SeedStream.For(seed, "policies");
        var fleet = new Fleet(regions.ToImmutable(), nodes.ToImmutable(), DrawRepairPercent(seed), ref policies);
        if (withBuddies) fleet.Buddies = BuddyPlan.Draw(seed, fleet.Regions);
        var devices = SeedStream.For(seed, "devices");
        if (devices.Chance(0.6))
        {
            foreach (var (node, _) in fleet.Nodes) fleet._devices.Add(node, VirtualDevices.Draw(ref devices, node));
            fleet.LimitModels();
        }

        var domains = SeedStream.For(seed, "domains");
        var tainted = domains.Chance(0.5);
        foreach (var (node, _) in fleet.Nodes)
        {
            fleet._labels.Add(node, ImmutableSortedDictionary<string, string>.Empty
                .Add("zone", domains.Chance(0.5) ? "a" : "b")
                .Add("rack", string.Create(CultureInfo.InvariantCulture, $"r{1 + domains.Next(3)}")));
            fleet._taints.Add(node, tainted ? DrawTaints(ref domains, node) : []);
        }

        var isolation = SeedStream.For(seed, "isolation");
        foreach (var (node, _) in fleet.Nodes)
        {
            fleet._isolation.Add(node, (isolation.Chance(0.5) ? IsolationAbilities.Cgroup : IsolationAbilities.None) | (isolation.Chance(0.4) ? IsolationAbilities.Container : IsolationAbilities.None));
        }

        return fleet;
    }

    /// <summary>Makes regions of one node with GPUs, by default with the product's settings.</summary>
    public static Fleet Plain(
        ImmutableArray<RegionId> regions, int gpus, RegionSettings? settings = null, BuddyPlan? buddies = null)
    {
        var chance = SeedStream.For(0, "policies");
        var capacity = new Capacity(gpus * 8000L, gpus * (64L << 30));
        var fleet = new Fleet(regions, [.. regions.Select(r => (new NodeId(r, "n01"), capacity))], 0, ref chance)
        {
            _settings = settings ?? new RegionSettings { Region = regions[0], Fleet = regions },
            Buddies = buddies,
        };
        foreach (var (node, _) in fleet.Nodes)
        {
            var devices = Enumerable.Range(0, gpus).Select(
                i => new Device($"EMU-{node.Region}-{i}", DeviceKind.Gpu, "H100", 80L << 30, true) { Index = i });
            fleet._devices.Add(node, [.. devices]);
            fleet._labels.Add(node, ImmutableSortedDictionary<string, string>.Empty);
            fleet._taints.Add(node, []);
        }

        return fleet;
    }

    /// <summary>The first machine of a region never keeps anybody away.</summary>
    private static ImmutableArray<Taint> DrawTaints(ref SeedStream chance, NodeId node)
    {
        var hard = chance.Chance(0.3) && node.Name != "n01";
        var soft = chance.Chance(0.2);
        var taints = ImmutableArray.CreateBuilder<Taint>();
        if (soft) taints.Add(new Taint("old", "", TaintEffect.PreferNoSchedule));
        if (hard) taints.Add(new Taint("team", chance.Chance(0.5) ? "x" : "y", TaintEffect.NoSchedule));
        return taints.ToImmutable();
    }

    /// <summary>In most seeds two queues that lend to each other beside one without limits. Every queue alone holds the largest task.</summary>
    private static ImmutableArray<QueueSettings> DrawQueues(ref SeedStream chance)
    {
        if (chance.Chance(0.3)) return [];
        QueueSettings Queue(string name, ref SeedStream drawn) => new()
        {
            Name = name,
            Parent = "lab",
            Weight = 1 + drawn.Next(3),
            Quotas = [new QuotaSettings("cpu", 4000 + (drawn.Next(3) * 1000), drawn.Chance(0.5) ? drawn.Next(5) * 1000 : null)],
            Reclaim = drawn.Chance(0.8) ? ReclaimPolicy.Any : ReclaimPolicy.Never,
        };
        return [new QueueSettings { Name = "lab" }, Queue("a", ref chance), Queue("b", ref chance), new QueueSettings { Name = QueueSettings.DefaultName }];
    }

    /// <summary>Of each model, a queue with quotas may hold what the largest task needs, and borrows none.</summary>
    private void LimitModels()
    {
        var quotas = _devices.Values.Where(node => !node.IsEmpty)
            .GroupBy(node => node[0].Model, node => Math.Max(1, node.Count(d => !d.IsInstance && !d.MigMode)))
            .Select(model => new QuotaSettings(model.Key, model.Max() * DeviceAsk.Whole, 0));
        _settings = _settings with
        {
            Queues = [.. Queues.Select(q => q.Quotas.IsEmpty ? q : q with { Quotas = q.Quotas.AddRange(quotas) })],
        };
    }

    public ImmutableArray<Device> DevicesOf(NodeId node) => _devices.GetValueOrDefault(node, []);

    /// <summary>Zone and rack of a machine.</summary>
    public ImmutableSortedDictionary<string, string> LabelsOf(NodeId node) => _labels[node];

    public ImmutableArray<Taint> TaintsOf(NodeId node) => _taints[node];

    /// <summary>Machines on which a task that tolerates so much must not run.</summary>
    public IEnumerable<string> KeptFrom(ImmutableArray<Toleration> tolerations) => Nodes
        .Where(n => _taints[n.Node].Any(t => t.Effect == TaintEffect.NoSchedule && !tolerations.Any(o => o.Tolerates(t))))
        .Select(n => n.Node.ToString());

    /// <summary>Some region has so many machines of so many cores each.</summary>
    public bool HoldsApart(int cores, int tasks) =>
        Nodes.GroupBy(node => node.Node.Region).Any(region => region.Count(node => node.Capacity.MilliCpu / 1000 >= cores) >= tasks);

    /// <summary>All machines of some rack, or zone, have room for so many tasks of so many cores at the same time.</summary>
    public bool HoldsInOne(string label, int cores, int tasks) =>
        Nodes.GroupBy(node => (node.Node.Region, _labels[node.Node][label])).Any(domain => domain.Sum(node => node.Capacity.MilliCpu / 1000 / cores) >= tasks);

    /// <summary>What a machine enforces.</summary>
    public IsolationAbilities IsolationOf(NodeId node) => _isolation.GetValueOrDefault(node);

    /// <summary>Machines with devices on which a task with these wishes may run.</summary>
    public ImmutableArray<(NodeId Node, Capacity Capacity)> WithDevices(RegionId? region, ImmutableArray<string> avoided) =>
        [.. Nodes.Where(n => !DevicesOf(n.Node).IsEmpty && (region is null || n.Node.Region == region) && !avoided.Contains(n.Node.ToString()))];

    /// <summary>Each region has prices of its own, so that work is better off elsewhere now and then.</summary>
    public RegionSettings SettingsOf(RegionId region)
    {
        if (_files is not null) return _files[region];
        var dearer = 1 + Regions.IndexOf(region);
        return _settings with
        {
            Region = region,
            Stores = dearer % 3 == 0
                ? default
                : [new("s3://copies/", region, [], false) { IsCache = true, MaxBytes = 2 * Pipelines.InputBytes }],
            Buddies = Buddies?.Buddies.GetValueOrDefault(region) ?? default,
            ChargeEvery = Budgets is null ? null : BudgetPlan.ChargeEvery,
            UsageHalfLife = Budgets is null ? default : TimeSpan.FromSeconds(30),
            Budgets = Budgets?.In(region) ?? default,
            Pools = Pools?.In(region) ?? default,
            Prices = new PriceBook(
                "simulated", [.. s_items.Select(item => new Price(item, dearer * 1_000_000L, null))]),
        };
    }

    /// <summary>What the file of a region or witness says when these are the fleet.</summary>
    public RegionSettings FileOf(RegionId region, FleetList list) => SettingsOf(region) with
    {
        Fleet = list.Regions,
        Witnesses = list.HasWitness ? [Witness] : [],
    };

    /// <summary>Some region has room for so many tasks of so many cores at the same time.</summary>
    public bool HoldsTogether(int cores, int tasks) =>
        Nodes.GroupBy(node => node.Node.Region).Any(region => region.Sum(node => node.Capacity.MilliCpu / 1000 / cores) >= tasks);

    /// <summary>Some machine of the region that is not avoided is large enough.</summary>
    public bool Holds(Capacity asked, RegionId region, ImmutableArray<string> avoided) =>
        Nodes.Any(node => node.Node.Region == region && !avoided.Contains(node.Node.ToString()) && node.Capacity.Fits(asked));

    /// <summary>The largest machine there is: a demand beyond it can never be met.</summary>
    public (NodeId Node, Capacity Capacity) Largest(RegionId? region, ImmutableArray<string> avoided) => Nodes
        .Where(node => (region is null || node.Node.Region == region) && !avoided.Contains(node.Node.ToString()))
        .MaxBy(node => node.Capacity.MilliCpu);
}
