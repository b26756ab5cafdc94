using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Placement.Renting;

/// <summary>A machine that was ordered or allocated at a time, and has not joined.</summary>
internal sealed record ComingMachine(RentableNode As, DateTimeOffset StartedAt, string? PendingReason = null);

/// <summary>The nodes that a region's pools could rent, by what the pools last said of themselves.</summary>
internal sealed class RentBook
{
    private const int ShapesKept = 4096;

    private readonly Dictionary<TaskShape, RentableNode[]> _fitting = [];
    private readonly Dictionary<string, PoolState> _states = new(StringComparer.Ordinal);
    private readonly Dictionary<string, PoolLimits> _limits = new(StringComparer.Ordinal);
    private ImmutableArray<PoolSettings> _pools = [];
    private List<LearntType> _learnt = [];
    private List<SpotPrice> _prices = [];
    private RegionId _region;

    public ImmutableArray<RentableNode> All { get; private set; } = [];

    public bool IsEmpty => All.IsEmpty;

    public bool HasBudgets =>
        _pools.Any(pool => pool.Budget is { HourlyUsdMicros: not null } or { MonthlyUsdMicros: not null });

    /// <summary>When the pools last spoke.</summary>
    public DateTimeOffset At { get; private set; }

    /// <summary>What other regions are told; unset without pools.</summary>
    public ImmutableArray<RentableType> Told { get; private set; }

    /// <summary>The machines on their way that the newest plan counts on, by who waits for them.</summary>
    public Dictionary<(TaskShape Shape, int Members), List<ComingMachine>> Awaited { get; set; } = [];

    /// <summary>The tasks for which a full pool gives up machines; null: no pool does.</summary>
    public (TaskShape Shape, string Pool, IReadOnlyList<string> Machines)? Replacing { get; set; }

    public void Take(RegionId region, ImmutableArray<PoolSettings> pools)
    {
        (_region, _pools) = (region, pools.OrEmpty());
        Count(isNew: true);
    }

    /// <returns>True when other offers are open than before.</returns>
    public bool Hear(ImmutableArray<PoolState> states, DateTimeOffset now)
    {
        _states.Clear();
        foreach (var state in states) _states.Add(state.Name, state);
        var (told, learnt, prices) = (Told, _learnt, _prices);
        _prices = [.. states.SelectMany(state => state.SpotPrices.OrEmpty())];
        (At, _learnt) = (now, [.. states.SelectMany(state => state.Learnt).Where(l => RentableNode.IsFresh(l, now))]);
        Count(isNew: !learnt.SequenceEqual(_learnt) || !prices.SequenceEqual(_prices));
        return !told.AsSpan().SequenceEqual(Told.AsSpan());
    }

    public PoolState StateOf(string pool) => _states.GetValueOrDefault(pool) ?? new PoolState(pool);

    /// <summary>The hourly price of a node's machine; null: it is of no pool.</summary>
    public long? PriceOf(NodeSpec? node) => _pools.IsEmpty || MachineOffer.Of(node) is not { } offer
        ? null
        : StateOf(offer.Pool).PriceOf(_pools.FirstOrDefault(one => one.Name == offer.Pool)?.TypeOf(offer.Type), offer);

    /// <summary>The machines that all pools pay for.</summary>
    public IEnumerable<RentedMachine> Paid => _states.Values.SelectMany(pool => pool.Machines).Where(m => m.IsPaid);

    public PoolLimits LimitsOf(RentableNode node) => _limits[node.Pool.Name];

    /// <summary>The offers whose machines could run the task.</summary>
    public RentableNode[] Fitting(TaskShape shape)
    {
        if (IsEmpty || !shape.Allows(_region)) return [];
        if (_fitting.TryGetValue(shape.Plain, out var known)) return known;
        if (_fitting.Count >= ShapesKept) _fitting.Clear();
        return _fitting[shape.Plain] = [.. All.Where(one => NodeFit.CouldEverFit(shape.Plain, one.Node))];
    }

    /// <summary>Whether machines are on their way for such tasks, or some pool's budget pays for one.</summary>
    public bool CanPayFor(TaskShape shape, int members) => Awaited.ContainsKey((shape.Plain, members))
        || Fitting(shape).Any(one => one.Pool.Max > 0 && PeerPools.HasDomains(one.Node, shape)
            && LimitsOf(one).IsWithinBudget(one.UsdMicrosPerHour));

    /// <summary>Whether machines are on their way for such tasks, or could be launched now.</summary>
    public bool Serves(TaskShape shape, int members) => Awaited.ContainsKey((shape.Plain, members))
        || shape.RolesOf(members).All(role => Fitting(role.Shape).Any(
            one => LimitsOf(one).Allows(one.Offer, one.MachinesFor(role.Shape, role.Count), one.UsdMicrosPerHour)));

    /// <summary>The hourly price of the cheapest machines that could be launched for so many tasks.</summary>
    public long? PriceOf(TaskShape shape, int members) => Fitting(shape)
        .Where(one => LimitsOf(one).Allows(one.Offer, one.MachinesFor(shape, members), one.UsdMicrosPerHour))
        .Min(one => (long?)one.UsdMicrosPerHour * one.MachinesFor(shape, members));

    /// <summary>Whether some offer could run a task, or any role of its gang.</summary>
    public bool FitsAnyRole(TaskShape shape) => shape.RolesOf(int.MaxValue).Any(role => Fitting(role.Shape).Length > 0);

    private void Count(bool isNew)
    {
        _limits.Clear();
        foreach (var pool in _pools) _limits.Add(pool.Name, new PoolLimits(pool, StateOf(pool.Name), At));
        if (isNew)
        {
            All = [.. _pools.SelectMany(pool => RentableNode.AllOf(_region, pool, StateOf(pool.Name), At))];
            _fitting.Clear();
        }

        var joined = Paid.Where(machine => machine.Phase == MachinePhase.Joined).ToList();
        var owned = joined.CountBy(machine => machine.Offer.Pool).ToDictionary();
        var ofOffer = joined.CountBy(machine => machine.Offer).ToDictionary();
        ImmutableArray<RentableType> told =
        [
            .. from one in All
               let record = StateOf(one.Pool.Name).Spot.FirstOrDefault(spot => spot.Offer == one.Offer)
               let isOpen = LimitsOf(one).Allows(one.Offer, 1, one.UsdMicrosPerHour)
               select new RentableType(one.Node.Spec!, one.Pool.Max, owned.GetValueOrDefault(one.Pool.Name), isOpen)
               {
                   UsdMicrosPerHour = one.UsdMicrosPerHour,
                   IsOverBudget = !LimitsOf(one).IsWithinBudget(one.UsdMicrosPerHour),
                   JoinWithin = one.Pool.JoinWithin,
                   JoinsAfter = one.JoinsAfter,
                   IdleFor = one.Pool.IdleFor,
                   Joined = ofOffer.GetValueOrDefault(one.Offer),
                   LifeHours = record is null ? null : Rounded(record.LifeHours),
                   EmptyAt = record?.EmptyAt,
               },
        ];
        if (!told.AsSpan().SequenceEqual(Told.AsSpan())) Told = told.IsEmpty ? default : told;
    }

    /// <summary>Rounds to steps of 19 %.</summary>
    private static double Rounded(double hours) => Math.Pow(2, Math.Round(Math.Log2(hours) * 4) / 4);
}
