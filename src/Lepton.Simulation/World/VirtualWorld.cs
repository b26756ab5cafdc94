using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Simulation.Traces;

namespace Lepton.Simulation.World;

/// <summary>One run: regions, machines, client, faults and checkers around one event queue. Everything in it follows from the seed.</summary>
internal sealed class VirtualWorld : IWorldView
{
    private readonly Dictionary<string, StoredRecord> _deleted = [];
    private readonly Dictionary<RegionId, Silo> _silos = [];
    private readonly Dictionary<string, Host> _hosts = new(StringComparer.Ordinal);
    private readonly ImmutableArray<IChecker> _checkers;
    private readonly int[] _faultCounts = new int[Enum.GetValues<FaultKind>().Length];
    private readonly List<Violation> _violations = [];
    private readonly Fleet _fleet;
    private readonly AcceptedRows _accepted;

    public VirtualWorld(
        ulong seed,
        FaultRates rates,
        Sabotage sabotage,
        Func<IWorldView, ImmutableArray<IChecker>> checkers,
        Fleet? given = null)
    {
        Seed = seed;
        Rates = rates;
        Sabotage = sabotage;
        Trace = new Trace(Queue);
        var fleet = given ?? Fleet.Draw(seed);
        Queues = fleet.Queues;
        _fleet = fleet;
        Network = new Network(this, fleet.Processes);
        Faults = new FaultInjector(this);
        var clocks = SeedStream.For(seed, "clocks");
        var index = 0;
        foreach (var region in fleet.Regions)
        {
            var settings = fleet.SettingsOf(region);
            _silos.Add(region, new Silo(this, index++, settings, DrawClock(ref clocks), new Disk(this, region)));
        }

        foreach (var (node, capacity) in fleet.Nodes)
        {
            _hosts.Add(node.ToString(), new Host(this, index++, node, capacity, fleet.DevicesOf(node), fleet, DrawClock(ref clocks)));
        }

        Silos = [.. _silos.Values];
        Hosts = OwnHosts = [.. _hosts.Values];
        Cloud = fleet.Rents ? new FaultyCloud(this) : null;
        Client = new Client(this, index++, new SkewedClock(TimeSpan.Zero, 0), fleet);
        if (rates.FleetChangeEvery is not null)
        {
            var file = fleet.FileOf(Fleet.Witness, new FleetList(fleet.Regions, true));
            Witness = new Silo(this, index, file, DrawClock(ref clocks), new Disk(this, Fleet.Witness)) { IsKept = false };
            _silos.Add(Fleet.Witness, Witness);
        }

        AllSilos = [.. _silos.Values];
        Operator = new Operator(this, fleet);
        Holders = new OneHolder(this);
        _accepted = new AcceptedRows(this, Holders);
        _checkers = Buddies is null ? checkers(this) : [Holders, _accepted, .. checkers(this)];
    }

    public ulong Seed { get; }

    public EventQueue Queue { get; } = new();

    public Trace Trace { get; }

    public Network Network { get; }

    /// <summary>How much goes wrong now; <see cref="FaultRates.None"/> once the quiet phase has begun.</summary>
    public FaultRates Rates { get; set; }

    public ImmutableArray<QueueSettings> Queues { get; }

    public double RepairPercent => Silos.SelectMany(silo => silo.Files).Max(file => file.RepairPercent);

    /// <summary>Null: no region has buddies.</summary>
    public BuddyPlan? Buddies => _fleet.Buddies;

    /// <summary>Null: no region keeps a ledger.</summary>
    public BudgetPlan? Budgets => _fleet.Budgets;

    /// <summary>Null: no region has pools.</summary>
    public PoolPlan? Pools => _fleet.Pools;

    public FaultyCloud? Cloud { get; }

    public OneHolder Holders { get; }

    public FaultInjector Faults { get; }

    public Sabotage Sabotage { get; }

    public Client Client { get; }

    /// <summary>Whoever changes the fleet.</summary>
    public Operator Operator { get; }

    /// <summary>Of all regions.</summary>
    public ImmutableArray<Silo> Silos { get; }

    /// <summary>It is in the fleet at times; null: never in this seed.</summary>
    public Silo? Witness { get; }

    /// <summary>Of the regions and the witness.</summary>
    public ImmutableArray<Silo> AllSilos { get; }

    /// <summary>The machines that exist now, rented ones too.</summary>
    public ImmutableArray<Host> Hosts { get; private set; }

    /// <summary>The machines that are of no pool.</summary>
    public ImmutableArray<Host> OwnHosts { get; }

    public int ProcessesStarted => _hosts.Values.Sum(host => host.ProcessesStarted);

    public int TraceLines { get; init; } = 30;

    /// <summary>How long each task runs, and each replica loads; null: they draw a few seconds.</summary>
    public (TimeSpan Task, TimeSpan Loading)? Durations { get; init; }

    /// <summary>Whether processes write metrics with steps.</summary>
    public bool ReportsProgress { get; init; }

    /// <summary>Whether agents report if a program has read the checkpoint that it was given.</summary>
    public bool ReportsReads { get; init; }

    /// <summary>See <see cref="Features.MembersQuit"/>.</summary>
    public bool MembersQuit { get; init; }

    /// <summary>See <see cref="Features.Transfers"/>.</summary>
    public bool HasTransfers { get; init; }

    public IReadOnlyList<Violation> Violations => _violations;

    public IReadOnlyList<int> FaultCounts => _faultCounts;

    /// <summary>Lets people use services in this run.</summary>
    public ServiceUsers UseServices() => new(this, _fleet);

    public Silo SiloOf(RegionId region) => _silos[region];

    public Host? AgentOf(string node) => _hosts.GetValueOrDefault(node);

    /// <summary>A rented machine has booted.</summary>
    public Host AddHost(NodeId node, NodeSpec spec)
    {
        _fleet.AddRented(node, spec);
        var (link, clocks) = (_hosts.Count % Fleet.RentedLinks, SeedStream.For(Seed, $"clock {node}"));
        var index = _fleet.Processes - 1 - link;
        var host = new Host(this, index, node, spec.Capacity, spec.Devices, _fleet, DrawClock(ref clocks))
        {
            IsRented = true,
            IsSpot = spec.IsSpot,
        };
        _hosts.Add(node.ToString(), host);
        Hosts = Hosts.Add(host);
        host.Start();
        return host;
    }

    public void RemoveHost(Host host)
    {
        host.IsDoomed = true;
        host.CrashMachine();
        Hosts = Hosts.Remove(host);
    }

    public void Start()
    {
        foreach (var silo in Silos) silo.Start();
        foreach (var host in Hosts) host.Start();
        if (Buddies is { BeginsCalm: true }) AwaitBuddies();
        Client.Start();
        Faults.Start();
    }

    public void Count(FaultKind kind) => _faultCounts[(int)kind]++;

    public void Emit(SimulationEvent happened)
    {
        if (happened is MessageAnswered { Message: CarryOut, Reply: Ack }) Count(FaultKind.PlanCarriedOut);

        if (happened is RowWritten { Before: { Value.Row: JobRow job } last, After.Value.Row: HeldKeyRow })
        {
            _deleted[last.Key] = last;
            if (job.Index.Live || job.IsKept) Violate(Rules.NothingLost, $"{job.Job} is live or kept.", last.Key);
        }

        // Checkers learn specs from submits. Another spec under the key of a stored job is refused.
        if (happened is MessageArrived { Message: SubmitJob sent }
            && Client.RowOf(sent.Job) is { } stored && stored.BodyHash != sent.BodyHash)
        {
            return;
        }

        foreach (var checker in _checkers) checker.Observe(happened);
    }

    public void End()
    {
        foreach (var checker in _checkers) checker.End();
    }

    public void Violate(string rule, string message, params IReadOnlyCollection<string> entities)
    {
        if (_violations.Count >= 20) return;
        _violations.Add(new Violation(Seed, Queue.Steps, TimeSpan.FromTicks(Queue.Now), rule, message, [.. Trace.Last(TraceLines, entities)]));
    }

    /// <summary>Runs something in a process later, if that process still lives then.</summary>
    public void After(SimProcess owner, long ticks, Action what)
    {
        var life = owner.Life;
        Queue.After(ticks, () => Run(owner, life, what));
    }

    /// <summary>A call over the network: request and reply, each of which may be lost; silence until the timeout is <see cref="Unanswered"/>.</summary>
    public void Ask(SimProcess from, Silo to, Address address, Message message, long timeout, Action<Reply> complete)
    {
        var life = from.Life;
        var done = false;
        void Finish(Reply reply)
        {
            if (done || from.Life != life)
            {
                Count(FaultKind.LateReplyDropped);
                return;
            }

            done = true;
            complete(reply);
        }

        Network.Send(from, to, message, () => to.Receive(address, message, reply => Network.Send(to, from, reply, () => Finish(reply))));
        After(from, timeout, () =>
        {
            if (done) Queue.Moot();
            else Finish(new Unanswered($"no answer from {address} in time"));
        });
    }

    /// <summary>A call through the silo of one region to a machine of any region.</summary>
    public void AskThrough(
        SimProcess from, RegionId through, Address to, Message message, long timeout, Action<Reply> complete)
    {
        var (entry, life, done) = (SiloOf(through), from.Life, false);
        void Finish(Reply reply)
        {
            if (done || from.Life != life) return;
            done = true;
            complete(reply);
        }

        void Answer(Reply reply) => Network.Send(entry, from, reply, () => Finish(reply));

        Network.Send(from, entry, message, () => entry.Send(Address.Of(through), to, message, Answer));
        After(from, timeout, () =>
        {
            if (done) Queue.Moot();
            else Finish(new Unanswered($"no answer from {through} in time"));
        });
    }

    TimeSpan IWorldView.Now => TimeSpan.FromTicks(Queue.Now);

    /// <summary>The rows of buddy jobs are those that were accepted, whoever holds them.</summary>
    /// <remarks>Checkers judge a deleted job as it has ended. No simulated host removes its tasks.</remarks>
    public StoredRecord? Read(RegionId region, string key)
    {
        var record = BuddyJobs.HomeOfRow(key) is null ? _silos[region].Disk.Read(key) : _accepted.Read(key);
        return record?.Value.Row is HeldKeyRow { Deletion: not null } ? _deleted.GetValueOrDefault(key) : record;
    }

    public IEnumerable<StoredRecord> Rows(RegionId region, string prefix) =>
        BuddyJobs.HomeOfRow(prefix) is null ? _silos[region].Disk.Scan(prefix) : _accepted.Rows(prefix);

    IEnumerable<RegionId> IWorldView.Regions => _fleet.Regions;

    IReadOnlyList<RegionSettings> IWorldView.FilesOf(RegionId region) => SiloOf(region).Files;

    Capacity IWorldView.CapacityOf(NodeId node) => _hosts[node.ToString()].Capacity;

    ImmutableArray<Device> IWorldView.DevicesOf(NodeId node) => _hosts[node.ToString()].Devices.All;

    ImmutableSortedDictionary<string, string> IWorldView.LabelsOf(NodeId node) => _fleet.LabelsOf(node);

    ImmutableArray<Taint> IWorldView.TaintsOf(NodeId node) => _fleet.TaintsOf(node);

    private void AwaitBuddies()
    {
        var (rates, bound) = (Rates, Queue.Now + TimeSpan.TicksPerMinute);
        Rates = FaultRates.None;
        while (!Faults.Regions.AllAreProtected && Queue.Now < bound) Queue.RunNext();
        Rates = rates;
    }

    private void Run(SimProcess owner, int life, Action what)
    {
        if (!owner.Up || owner.Life != life)
        {
            Queue.Moot();
        }
        else if (owner.PausedUntil > Queue.Now)
        {
            Queue.Moot();
            Queue.At(owner.PausedUntil, () => Run(owner, life, what));
        }
        else
        {
            what();
        }
    }

    private SkewedClock DrawClock(ref SeedStream chance)
    {
        var offset = Rates.ClockOffset * ((chance.NextDouble() * 2) - 1);
        var drift = (int)(Rates.ClockDriftPerMillion * ((chance.NextDouble() * 2) - 1));
        if (offset != TimeSpan.Zero || drift != 0) Count(FaultKind.ClockSkewed);
        return new SkewedClock(offset, drift);
    }
}
