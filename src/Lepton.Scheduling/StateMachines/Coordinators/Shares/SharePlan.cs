using Lepton.Model;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;

namespace Lepton.Scheduling.StateMachines.Coordinators.Shares;

/// <summary>One waiting task or gang that the plan lets start in a region, or reserves quota for.</summary>
internal sealed record PlannedStart(Waiter Waiter, Opening At)
{
    /// <summary>It needs no victims on its nodes, so its region can leave those for its quota to the plan.</summary>
    public bool HasFreeNodes { get; init; }

    public IReadOnlyList<Holder> Victims { get; init; } = [];

    /// <summary>Its region does not have its shares yet.</summary>
    public bool LacksShares { get; set; }

    /// <summary>Its region must search for its victims, because no order stops them.</summary>
    public bool PreemptsByItself =>
        !HasFreeNodes || (!LacksShares && Victims.Count > 0 && Victims.All(one => one.Region == At.Region));

    public void Charge(PlannedUse use, int times) =>
        use.Charge(At.Region, Waiter.Queue, At.Amounts, Waiter.Request.IsFirm, times);
}

/// <summary>Decides which waiting work starts where, as one region with all nodes and the whole quota would.</summary>
/// <remarks>
/// Work is served in the order of <see cref="Precedence"/>: on free nodes, then with victims, then on rented machines.
/// The first job of a queue that cannot start reserves quota. The shares follow from the result.
/// </remarks>
internal sealed class SharePlan
{
    /// <summary>A plan serves so many tasks and gangs. The others follow in the next plans.</summary>
    private const int MostStarts = 2048;

    /// <summary>Victims on a task's nodes are preferred, unless others lose their protection so much sooner.</summary>
    private static readonly TimeSpan s_muchSooner = TimeSpan.FromSeconds(30);

    private readonly ShareWorld _world;
    private readonly ShareVictims _victims;
    private readonly Precedence _precedence;

    /// <summary>Later work that is like one of these cannot start either, until victims leave something over.</summary>
    private readonly HashSet<string> _failed = [];

    /// <param name="choose">Picks among so many regions that could take a task; null takes the best one.</param>
    public SharePlan(ShareWorld world, RegionSettings settings, DateTimeOffset now, Func<int, int>? choose = null)
    {
        (_world, Use, _precedence) = (world, new(world), new(world.Desk));
        _victims = new(world, Use);
        Reservations = new(world, Use, _victims, settings, now);
        foreach (var holder in world.Holders) Use.Charge(holder, holder.Staying);
        var lines = world.Waiters().OrderBy(waiter => waiter.Contender.Place).GroupBy(waiter => waiter.Queue)
            .Select(line => new Queue<Waiter>(line)).ToList();
        var order = Comparer<Queue<Waiter>>.Create(Compare);
        foreach (var line in lines) FindSmallest(line);
        while (Starts.Count < MostStarts && lines.Min(order) is { } line)
        {
            var waiter = line.Peek();
            var isServed = !_failed.Contains(waiter.Likeness) && Serve(waiter, choose);
            if (!isServed) _failed.Add(waiter.Likeness);
            if (!isServed) Reservations.Add(waiter);
            if (!isServed || --waiter.Left == 0) line.Dequeue();
            if (line.Count == 0) lines.Remove(line);
        }

        // A region judges fair share by its own shares, and may not preempt. So these starts come last.
        _victims.AllowsFairShare = true;
        foreach (var waiter in _victims.AwaitFairShare.Distinct().Where(one => one.Left > 0).ToList())
        {
            Reservations.Remove(waiter);
            while (waiter.Left > 0 && Starts.Count < MostStarts && Serve(waiter, choose)) waiter.Left--;
            if (waiter.Left > 0) Reservations.Add(waiter);
        }
    }

    public PlannedUse Use { get; }

    public List<PlannedStart> Starts { get; } = [];

    public ShareReservations Reservations { get; }

    public int VictimCount { get; private set; }

    /// <summary>The victims that no region would stop by itself, because another one needs their quota.</summary>
    public List<(int Region, ShareStop Stop)> Stops { get; } = [];

    /// <summary>The jobs with a start whose shares have not arrived.</summary>
    public HashSet<JobId> Awaited { get; } = [];

    /// <summary>The most that a region may hold until the shares of its next start have arrived.</summary>
    public Dictionary<(int Region, FleetQuotaKey Quota), long> Awaiting { get; } = [];

    private static bool IsFree(Stage stage) => stage is Stage.Free or Stage.FreeAfterHolds or Stage.FreeAfterStops;

    private static void FindSmallest(Queue<Waiter> line)
    {
        Waiter? least = null;
        foreach (var one in line.Reverse().Where(one => !one.Request.IsSurplus))
        {
            one.Smallest = least = least?.Openings[0].Amounts.Sum() < one.Openings[0].Amounts.Sum() ? least : one;
        }
    }

    /// <summary>A queue goes before a borrower also if only its later work is within its quota.</summary>
    private int Compare(Queue<Waiter> first, Queue<Waiter> second)
    {
        var (a, b) = (first.Peek(), second.Peek());
        var byQuota = (Owns(b, a), Reservations.CannotReserveNodes(b))
            .CompareTo((Owns(a, b), Reservations.CannotReserveNodes(a)));
        return byQuota != 0 ? byQuota
            : a.Request.IsSurplus != b.Request.IsSurplus ? a.Request.IsSurplus.CompareTo(b.Request.IsSurplus)
            : _precedence.Compare(a.Contender, b.Contender);

        bool Owns(Waiter one, Waiter other) =>
            one.Smallest is { } smallest && _precedence.OwnsAgainst(smallest.Contender, other.Contender);
    }

    private bool Serve(Waiter waiter, Func<int, int>? choose)
    {
        List<Opening>? plain = null, byVictims = null;
        var ways = from stage in Enum.GetValues<Stage>()
                   from at in stage is Stage.Victims or Stage.Stops ? byVictims ??= Sort(true) : plain ??= Sort(false)
                   select (Stage: stage, At: at);
        if (choose is not null && ways.Where(way => Fits(way.Stage, way.At)).DistinctBy(way => way.At).ToList() is
            [_, _, ..] some)
        {
            ways = [some[choose(some.Count)]];
        }

        foreach (var (stage, at) in ways)
        {
            if (!Try(waiter, at, stage)) continue;
            if (stage == Stage.Victims && choose is null && ProtectedSince() is { } since)
            {
                _victims.Undo();
                if (plain!.Exists(other => IsMuchSooner(other, since)) || !Try(waiter, at, stage)) continue;
            }

            if (IsFree(stage) && at.Free != int.MaxValue) at.Free--;
            var victims = _victims.Chosen.ConvertAll(one => one.Holder);
            Start(new(waiter, at) { HasFreeNodes = IsFree(stage), Victims = victims });
            return true;
        }

        return false;

        List<Opening> Sort(bool withVictims) => [.. waiter.Openings.OrderBy(at => Rank(waiter, at, withVictims))];

        bool IsMuchSooner(Opening at, DateTimeOffset since)
        {
            var isSooner = Try(waiter, at, Stage.FreeAfterStops) && ProtectedSince() + s_muchSooner < since;
            _victims.Undo();
            return isSooner;
        }

        bool Fits(Stage stage, Opening at)
        {
            var fits = Try(waiter, at, stage);
            _victims.Undo();
            return fits;
        }
    }

    /// <summary>When the youngest of the chosen victims that are still protected has started.</summary>
    private DateTimeOffset? ProtectedSince() => _victims.Chosen.Select(one => one.Holder.Use)
        .Where(one => one.State == ShareUseState.Protected).Max(one => (DateTimeOffset?)one.LastStart);

    /// <summary>The cheapest victims come first, then regions that have the shares, then the job's own.</summary>
    private (bool, int, int, int, bool, bool) Rank(Waiter waiter, Opening at, bool withVictims)
    {
        var victims = withVictims && at.Offer.Victims is [var first, ..] ? first : [];
        var lacks = Use.PoolsOf(waiter.Queue, at.Amounts, waiter.Request.IsFirm).Any(one =>
            one.Pool.Key.Role == ShareRole.Limit && one.Pool.Sum > 0
            && Use.Need(one.Pool, one.Node, one.Kind, at.Region) + at.Amounts[one.Kind] > one.Pool.Amounts[at.Region]);
        return (
            victims.Any(one => one.State == ShareUseState.Protected),
            victims.Select(one => one.Queue == waiter.Request.Queue ? one.Priority + 1 : 0).DefaultIfEmpty().Max(),
            victims.Select(one => one.State > ShareUseState.Held ? one.Priority : 0).DefaultIfEmpty().Max(),
            victims.Length,
            lacks,
            _world.Reports[at.Region].Region != waiter.Request.First.Owner);
    }

    /// <summary>On success, the victims stay chosen.</summary>
    private bool Try(Waiter waiter, Opening at, Stage stage)
    {
        _victims.Begin(waiter, at);
        var hasNodes = stage switch
        {
            _ when IsFree(stage) => at.Free > 0 && HasCapacity(at),
            Stage.Rented => at.Offer.CanRent,

            // The victims of an offer are those that it needs once its free nodes are taken.
            Stage.Victims when at.Free > 0 && HasCapacity(at) => false,
            _ => _victims.TakeOnNodes() && HasCapacity(at),
        };
        var onNodes = _victims.Chosen.Count;
        var fits = hasNodes && Reservations.Beside(
            waiter,
            at,
            () => stage switch
            {
                Stage.FreeAfterHolds => _victims.TakeForLimits(ShareUseState.Held),
                >= Stage.FreeAfterStops => _victims.TakeForLimits(ShareUseState.Protected),
                _ => Use.Lacking(waiter, at).Count == 0,
            },
            toPreempt: stage is not (Stage.Free or Stage.Rented));
        if (fits && Reservations.All.Count > 0 && _victims.StopsForUnusedQuota(onNodes))
        {
            // Its region sees only that the share is gone, and would stop that victim by itself.
            Awaited.Add(waiter.Request.First.Job);
            fits = false;
        }

        if (!fits) _victims.Undo();
        return fits;
    }

    private bool HasCapacity(Opening at) => Array.TrueForAll(_world.Kinds, kind => at.Amounts[kind] == 0
        || Use.HeldBy(at.Region, QueueTree.Root, kind) + at.Amounts[kind] <= _world.Capacity[at.Region][kind]);

    private void Start(PlannedStart start)
    {
        var (waiter, at, victims) = (start.Waiter, start.At, _victims.Chosen);
        Starts.Add(start);
        Reservations.StoppedFor.Remove(waiter.Request.First);
        start.Charge(Use, 1);
        foreach (var (pool, node, kind) in Use.PoolsOf(waiter.Queue, at.Amounts, waiter.Request.IsFirm))
        {
            if (Use.Need(pool, node, kind, at.Region) <= Math.Max(0, pool.Amounts[at.Region])) continue;
            start.LacksShares = true;
            Awaited.Add(waiter.Request.First.Job);
            Await(pool.Key.IsFirm);

            // Preemptible work of the queue needs no firm share, and would take the start's other quota meanwhile.
            if (pool.Key.IsFirm && node == waiter.Queue) Await(isFirm: false);

            void Await(bool isFirm) => Awaiting.TryAdd(
                (at.Region, pool.Key with { Role = ShareRole.Ceiling, IsFirm = isFirm }),
                Use.HeldBy(at.Region, node, kind, isFirm) - at.Amounts[kind]);
        }

        // The victims on the task's own nodes stop at the same time, so that it waits for only one grace period.
        // On an exceeded limit no region preempts by itself, because nothing may start there.
        var isExceeded = Use.PoolsOf(waiter.Queue, at.Amounts, waiter.Request.IsFirm).Any(one => one.Pool.IsExceeded);
        if (victims.Exists(one => isExceeded || one.Holder.Region != at.Region)
            && !victims.Exists(one => one.Holder.Use.State == ShareUseState.Protected))
        {
            var request = waiter.Request;
            Stops.AddRange(victims.Select(one => (one.Holder.Region, new ShareStop(
                one.Holder.Use with { Task = one.Task }, request.First, request.Queue, request.Priority))));
        }

        if (victims.Count > 0) _failed.Clear();
        VictimCount += victims.Count;
        _victims.Confirm();
    }

    private enum Stage
    {
        Free,

        /// <summary>The nodes are free, and surplus or work that has not started gives up the quota.</summary>
        FreeAfterHolds,

        /// <summary>Victims on the nodes free enough quota too.</summary>
        Victims,

        Rented,

        /// <summary>The nodes are free, and victims free the quota.</summary>
        FreeAfterStops,

        /// <summary>Victims on the nodes are not enough for the quota.</summary>
        Stops,
    }
}
