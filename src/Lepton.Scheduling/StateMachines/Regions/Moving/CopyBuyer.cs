using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Coordinating;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Renting;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.State;
using Lepton.Scheduling.StateMachines.Regions.State.Copies;

namespace Lepton.Scheduling.StateMachines.Regions.Moving;

/// <summary>Adds up the time that own jobs lose for lack of a copy, and orders the copy when that is enough.</summary>
/// <remarks>This is the rule for ski rental. Cost: O(jobs with large inputs × regions) for each heartbeat.</remarks>
internal sealed class CopyBuyer(IMovingView state)
{
    /// <summary>A second counts this much while the region that lacks the copy is full.</summary>
    private const double WhileFull = 0.25;

    /// <summary>Another GPU model counts if it is so many times as fast.</summary>
    private const double Faster = 1.2;

    private const int MostJobs = 2_000, MostDemands = 4_096, MostOrders = 3, TasksCounted = 4;

    private static readonly TimeSpan s_openFor = TimeSpan.FromMinutes(10), s_keptFor = TimeSpan.FromDays(1);

    private static readonly TimeSpan s_askEvery = TimeSpan.FromSeconds(10);

    private readonly OrderedDictionary<(string Inputs, RegionId To), Demand> _demands = [];
    private readonly CapacityWaits _waits = new(state) { CountsSurplus = true };

    /// <summary>The own region by its summary, so that it is judged like the others.</summary>
    private readonly Peer _home = new(state.Self);

    private DateTimeOffset? _lookedAt;

    private CopyTable Copies => state.Copies;

    public ImmutableArray<CopyDemand> Report() => _demands.Count == 0 ? default :
    [
        .. _demands.Values.GroupBy(demand => demand.Inputs).Where(all => all.All(one => one.ActiveAt is null))
            .SelectMany(all => all).Where(one => one is { Lost: > 0, IsOfOneJob: false } && one.SeenAt == _lookedAt)
            .Where(IsAffordable).Select(one => one.Told).Take(MostJobs),
    ];

    public Ack Take(BuyCopy order, Moment now, Effects effects)
    {
        if (_demands.GetValueOrDefault((order.Inputs, order.To)) is { ActiveAt: null, Lost: > 0 } demand
            && IsAffordable(demand))
        {
            Buy(demand, now, effects);
        }

        return Ack.Done;
    }

    public void Look(RegionSummary? own, Moment now, Effects effects)
    {
        var seconds = Math.Clamp((now.At - _lookedAt)?.TotalSeconds ?? 0, 0, 60);
        _lookedAt = now.At;
        Copies.Budget.Look(now.At);
        if (state.Queue.Reading.Count + _demands.Count == 0 || !state.Tenure.MayStart) return;
        if (own is not null && !state.Buddies.IsStandIn) _home.Hear(own, now.At, TimeSpan.Zero);
        var openings = state.Peers.Openings;
        Copies.Unblocked.Clear();
        foreach (var job in state.Queue.Reading.Where(job => !job.IsWithdrawn).Take(MostJobs))
        {
            foreach (var wait in _waits.In(job.Line!, now)) CountWait(job, wait, seconds, now, effects);
            foreach (var group in job.UnderWay > 0 ? job.Groups : [])
            {
                if (state.Placed.Find(new(job.Job, group.Group.First)) is { StartedAt: not null } placed)
                {
                    CountSlowRun(job, placed, seconds, now);
                }
            }
        }

        foreach (var demand in _demands.Values.ToList()) Follow(demand, now, effects);
        foreach (var all in _demands.Values.GroupBy(demand => demand.Inputs).ToList())
        {
            if (all.Any(demand => demand.ActiveAt is not null)) continue;
            var best = CopyPurchases.Best(
                all.Where(one => one.SeenAt == now.At && IsAffordable(one)).Select(one => one.Told));
            if (best is not null) Buy(_demands[(best.Inputs, best.To)], now, effects);
        }

        if (state.Peers.Openings != openings) state.Agenda.PlanSoon(now, effects);
    }

    private void CountWait(QueuedJob job, CapacityWait wait, double seconds, Moment now, Effects effects)
    {
        var (shape, members) = (wait.First.Shape, wait.IsGang ? wait.Tasks : 1);
        if (Copies.Closed(shape, job.Job) is not { IsEmpty: false } closed) return;
        var refusers = state.Refusals.ClosedTo(job.Spec.Queue, job.Spec.Tenant);
        var able = shape.Allowed.Select(PeerOf).OfType<Peer>()
            .Where(peer => CouldRun(peer) && (peer != _home || state.CouldEverFitHere(shape))).ToList();

        // An elastic array grows beyond its minimum only in its own region.
        if (wait is { IsGang: false, First.Group: { Elastic: { } range } array } && array.UnderWay >= range.Min
            && state.IsAtHome(shape, job.Spec.Queue))
        {
            able.RemoveAll(peer => peer != _home);
        }

        var isBlocked = able.TrueForAll(peer => closed.Contains(peer.Region));
        if (!isBlocked) Copies.Unblocked.Add(job.Job);

        // A summary may miss a way to run the job, so a region that seems unable is not closed for ever.
        var hasWay = !isBlocked || able.Exists(peer => Copies.Budget.Excess(shape, peer.Region) is null);
        foreach (var region in closed.Except(able.Select(peer => peer.Region)))
        {
            var patience = hasWay ? PriceOf(shape, region) : state.Peers.SilentAfter.TotalSeconds;
            var isKnown = PeerOf(region) is { } peer && state.Peers.IsReachable(peer, now.At);
            if (isKnown && (now.At - job.ServedAt).TotalSeconds > patience) Open(job, shape, region);
        }

        var (work, template) = (state.WorkOf(wait.First.Id), wait.First.Group!.Group.Template);
        var speeds = able.ToDictionary(peer => peer, peer => state.Regions.Fastest(peer, shape, work, members).Rate);
        var counted = new List<(Demand Demand, double Rate)>();
        foreach (var peer in able.Where(peer => closed.Contains(peer.Region)))
        {
            var demand = DemandOf(job, shape, template, peer, now);
            if (demand.OpenUntil > now.At) Open(job, shape, peer.Region);
            var rate = Weight(peer, shape, members, now) * speeds[peer] / speeds.Values.Max();
            demand.Lost += seconds * rate * (wait.IsGang ? 1 : Math.Min(wait.Tasks, TasksCounted));
            counted.Add((demand, rate));
        }

        // A refused order tells a region that the team needs more of its fleet budget there.
        if (isBlocked && counted.Count > 0 && !counted.Exists(one => IsAffordable(one.Demand)))
        {
            Ask(counted.MinBy(one => one.Demand.Price).Demand, now, effects);
        }

        counted.RemoveAll(one => !IsAffordable(one.Demand));
        var isServed = counted.Exists(one => one.Demand.OpenUntil > now.At || one.Demand.ActiveAt is not null
            || Copies.InProgress(shape, one.Demand.To) is not null);
        if (!isBlocked || isServed || counted.Count == 0) return;
        var first = shape.IsOrdered ? counted[0] : counted.MaxBy(one => one.Rate / one.Demand.Price);
        Buy(first.Demand, now, effects);

        bool CouldRun(Peer peer) => state.Peers.MayQueue(peer, shape, members, refusers, now.At)
            || (peer.Pools is not null && !refusers.Contains(peer.Region) && state.Peers.IsReachable(peer, now.At)
                && PeerPools.MayTake(peer, shape, members));
    }

    /// <summary>Counts the time that running work would save on the faster GPUs of a closed region.</summary>
    private void CountSlowRun(QueuedJob job, PlacedTask placed, double seconds, Moment now)
    {
        var (shape, members) = (placed.Shape.Plain, placed.Gang?.Members.Length ?? 1);
        if (placed.Template.Speed is { OptimizesCost: true } || !shape.NeedsDevices || shape.IsOrdered) return;
        if (Copies.Closed(shape, job.Job) is not { IsEmpty: false } closed) return;
        if (state.AllocationOf(placed) is not { } on) return;
        var work = state.WorkOf(placed, now);
        if (state.Estimator.Speed(work, on) is not { Basis: > Estimation.SpeedBasis.Unknown } speed) return;
        var moves = state.Settings.Rebalancing.Mode == RebalancingMode.Automatic && placed.Preemptible;
        foreach (var peer in closed.Select(PeerOf).OfType<Peer>())
        {
            if (!state.Peers.MayQueue(peer, shape, members, [], now.At)) continue;
            var there = state.Regions.Fastest(peer, shape, work, members);
            if (there.Basis == Estimation.SpeedBasis.Unknown || there.Rate < Faster * speed.Rate) continue;
            var demand = DemandOf(job, shape, placed.Template, peer, now);
            if (demand.OpenUntil > now.At) Open(job, shape, peer.Region);
            var rate = Weight(peer, shape, members, now) * (1 - (speed.Rate / there.Rate));
            demand.Lost += seconds * rate;

            // Work that may move does not wait for a loss that it can foresee.
            var pays = moves && placed.Saves.SavedAt is not null
                && state.Estimator.SecondsLeft(work, on, now.At) * rate > demand.Price;
            if (pays) demand.Lost = Math.Max(demand.Lost, demand.Price * rate * 2);
        }
    }

    /// <summary>A task that fetches for itself pays the same egress, so the budget binds here too.</summary>
    private void Open(QueuedJob job, TaskShape shape, RegionId region)
    {
        if (Copies.Budget.Excess(shape, region) is null) Copies.Open(job.Job, region);
    }

    private bool IsAffordable(Demand demand) => Copies.Budget.Excess(demand.Shape, demand.To) is null;

    private double Weight(Peer peer, TaskShape shape, int members, Moment now) =>
        state.Peers.MayTake(peer, shape, members, [], now.At) ? 1 : WhileFull;

    private Peer? PeerOf(RegionId region) => region == state.Self ? _home : state.Peers.Find(region);

    private double PriceOf(TaskShape shape, RegionId to) => PlacePrice.InSeconds(Copies.Price(shape, to));

    private Demand DemandOf(QueuedJob job, TaskShape shape, TaskTemplate template, Peer to, Moment now)
    {
        // Without a store, a copy may land on another node than the task, and the job would pay twice.
        var isOfOneJob = template.MaxEgressUsdMicros is not null && to.Summary?.HasCacheStore != true;
        var inputs = string.Join(',', shape.Inputs.Select(input => input.Key)) + (isOfOneJob ? $" {job.Job}" : "");
        if (!_demands.TryGetValue((inputs, to.Region), out var demand))
        {
            if (_demands.Count >= MostDemands) _demands.RemoveAt(0);
            _demands.Add((inputs, to.Region), demand = new(inputs, to.Region, isOfOneJob));
        }

        (demand.Shape, demand.SeenAt, demand.Price) = (shape, now.At, PriceOf(shape, to.Region));
        demand.Order = new(job.Spec.Tenant, job.Spec.Queue, template)
        {
            Priority = job.Spec.Priority, User = job.Spec.User, WantedBy = state.Self,
        };
        demand.Reader = job;
        return demand;
    }

    /// <summary>Notes the state of a copy. After a failure, tasks fetch for themselves.</summary>
    private void Follow(Demand demand, Moment now, Effects effects)
    {
        if (now.At - demand.SeenAt > s_keptFor) _demands.Remove((demand.Inputs, demand.To));
        if (demand.ActiveAt is null && demand.SeenAt != now.At) return;
        var isHeard = PeerOf(demand.To) is { } peer && state.Peers.IsReachable(peer, now.At);
        if (!isHeard || demand.Shape.Inputs.All(input => Copies.MissingBytes(input, demand.To) == 0))
        {
            (demand.ActiveAt, demand.Lost) = (null, 0);
        }
        else if (Copies.InProgress(demand.Shape, demand.To) is { } copy)
        {
            demand.ActiveAt = now.At;
            if (copy.WantedBy == state.Self) CancelIfAbandoned(demand, copy, effects);
            else if (copy.WantedBy is not null && demand.SeenAt == now.At) Join(demand, now, effects);
        }
        else if (now.At - demand.ActiveAt > state.Peers.SilentAfter + state.Settings.NodeLease)
        {
            (demand.ActiveAt, demand.OpenUntil) = (null, now.At + s_openFor);
        }
    }

    /// <summary>A copy also serves later jobs, so it ends only if its readers were cancelled.</summary>
    private void CancelIfAbandoned(Demand demand, DataCopy copy, Effects effects)
    {
        var isRead = !demand.Reader.IsWithdrawn || state.Queue.Reading.Any(job => !job.IsWithdrawn && job.Spec.Groups
            .SelectMany(group => CachedInput.AllOf(group.Template.Inputs, job.Spec.Tenant))
            .Any(input => input.Key == copy.Key));
        if (isRead || copy.Job is not { } id) return;
        var why = $"Job {demand.Reader.Job} was cancelled, and no other job waits for the copy.";
        effects.Send(Address.Of(id), new CancelJob(id, why, false), SendMode.UntilAnswered);
        _demands.Remove((demand.Inputs, demand.To));
    }

    /// <summary>Orders a copy that another region has ordered already, so that it does not cancel it.</summary>
    private void Join(Demand demand, Moment now, Effects effects)
    {
        // An order of other inputs beside these would make a second copy.
        if (demand.Shape.Inputs.Count(input => input.IsFarFrom(demand.To)) == 1) Ask(demand, now, effects);
    }

    private void Ask(Demand demand, Moment now, Effects effects)
    {
        if (demand.IsOfOneJob || now.At - demand.AskedAt < s_askEvery) return;
        demand.AskedAt = now.At;
        Order(demand, now, effects);
    }

    private void Buy(Demand demand, Moment now, Effects effects)
    {
        foreach (var other in _demands.Values.Where(other => other.Inputs == demand.Inputs)) other.Lost = 0;
        var copies = PeerOf(demand.To)?.Summary is { ReadyNodes: > 0 };

        // A copy that is evicted again and again might never serve the job.
        if (!copies || demand.IsOfOneJob || demand.Orders >= MostOrders)
        {
            (demand.Orders, demand.OpenUntil) = (0, now.At + s_openFor);
            return;
        }

        (demand.Orders, demand.ActiveAt) = (demand.Orders + 1, now.At);
        Order(demand, now, effects);
    }

    private void Order(Demand demand, Moment now, Effects effects)
    {
        if (demand.To == state.Self) Copies.Jobs.Take(demand.Order, now, effects);
        else effects.Send(Address.Of(demand.To), demand.Order, SendMode.Once);
    }

    private sealed class Demand(string inputs, RegionId to, bool isOfOneJob)
    {
        public string Inputs => inputs;

        public RegionId To => to;

        public bool IsOfOneJob => isOfOneJob;

        public CopyDemand Told => new(inputs, to, Lost, Price);

        public TaskShape Shape { get; set; } = null!;

        public OrderCopy Order { get; set; } = null!;

        /// <summary>The job that was last seen to want the copy.</summary>
        public QueuedJob Reader { get; set; } = null!;

        public DateTimeOffset? AskedAt { get; set; }

        public double Lost { get; set; }

        public double Price { get; set; }

        public int Orders { get; set; }

        public DateTimeOffset SeenAt { get; set; }

        /// <summary>When the copy was ordered or last seen in progress; null if none is expected.</summary>
        public DateTimeOffset? ActiveAt { get; set; }

        /// <summary>Until then the region is opened to the jobs that lack the copy.</summary>
        public DateTimeOffset OpenUntil { get; set; }
    }
}
