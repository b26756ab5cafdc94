using Lepton.Model;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.Spot;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Committing;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Spot;

/// <summary>Before each pass, gives waiting tasks with a deadline the machines that they can afford.</summary>
internal sealed class SpotWaits(IPlanningView state, Commit commit, SpotOrders orders)
{
    private readonly CapacityWaits _waits = new(state);

    private TimeSpan Briefly => state.Peers.SilentAfter;

    public void Follow(SpotPlans plans, QueuedJob job, Moment now)
    {
        job.Spot!.Stances.Clear();
        if (job.Line!.Count + job.Spot.Orders.Count == 0) return;
        var waiting = Waiting(job, now);
        foreach (var move in job.Spot.Orders.Values.Where(order => order.Id.IsMove).ToList()) Adopt(job, move, now);
        foreach (var group in job.Groups.Where(plans.Decides))
        {
            var (again, tasks) = (SpotPlans.AgainOf(group), waiting.GetValueOrDefault(group));
            var order = job.Spot.Orders.GetValueOrDefault(IdOf(group));
            if (order is not null && !Stands(plans, group, order, tasks))
            {
                orders.Drop(job, order);
                order = null;
            }

            if (group.Count + again.Count == 0) continue;

            // A task that has just built its environment continues on the machine that has it.
            if (order is null && group.Template.Offers is { } before && again.Exists(one => IsBackFromSetup(one, now)))
            {
                job.Spot.Stances[group.Group.First] = new(group.Template.Spot, SpotReason.Pending, now.At + Briefly);
                Apply(group, again, group.Template.Spot, before, null);
                continue;
            }

            var (stance, choice) =
                order is null ? Judge(plans, group, again, tasks, now) : (order.Stance, order.Choice);
            if (order?.Supply.Phase == SupplyPhase.OverQuota)
            {
                choice = choice! with { WaitsThere = true };
                orders.Drop(job, order);
                job.Spot.Orders[order.Id] = new(order.Id, order.Offer, stance, choice, now.At) { Tasks = tasks };
            }

            job.Spot.Stances[group.Group.First] = stance;
            Apply(group, again, stance.Choice, choice, order?.Supply.Phase == SupplyPhase.Ready ? order : null);
        }
    }

    /// <summary>After a pass, an order is only for the tasks that still wait.</summary>
    public void Count(QueuedJob job, Moment now)
    {
        if (job.Spot!.Orders.Count == 0) return;
        var waiting = Waiting(job, now);
        foreach (var order in job.Spot.Orders.Values.Where(order => !order.Id.IsMove).ToList())
        {
            var tasks = waiting.GetValueOrDefault(job.GroupOf(order.Id.Task.Index));
            var hasServed = tasks < order.Tasks && order.Choice.WaitsThere && order.Offer.Region != state.Self;
            if (hasServed && tasks > 0) state.Agenda.PlanBy(now.At + state.Settings.RegionBeatEvery);
            if (tasks == 0 || hasServed) orders.Drop(job, order);
            order.Tasks = tasks;
        }
    }

    private static OrderId IdOf(FreshGroup group) => new(new(group.Owner.Job, group.Group.First), IsMove: false);

    private bool IsBackFromSetup(WaitingTask task, Moment now) =>
        task.Cause == AttemptEndCause.SetUp && now.At - task.QueuedAt < Briefly;

    /// <summary>The tasks of each group that wait for capacity alone.</summary>
    private Dictionary<FreshGroup, int> Waiting(QueuedJob job, Moment now) =>
        _waits.In(job.Line!, now).AggregateBy(wait => wait.First.Group!, 0, (sum, wait) => sum + wait.Tasks)
            .ToDictionary();

    /// <summary>A task that is sent to wait for its machine has no answer to wait for, only the summary.</summary>
    private bool Stands(SpotPlans plans, FreshGroup group, SpotOrder order, int tasks) => tasks > 0
        && (!order.Choice.WaitsThere || order.Offer.Region == state.Self
            || plans.SupplyOf(group).Offers.Exists(offer => offer.Id == order.Offer.Id && offer.IsOpen));

    /// <summary>Work that has stopped, for its move or otherwise, waits for the machines of that move.</summary>
    private void Adopt(QueuedJob job, SpotOrder move, Moment now)
    {
        var (first, group) = (move.Id.Task, job.GroupOf(move.Id.Task.Index));
        var members = Enumerable.Range(first.Index, move.Tasks).Where(job.Has).Select(job.PlaceOf).ToList();
        var hasRestarted = state.Placed.Find(first) is { } placed && placed.Attempt != move.Attempt;
        if (members.Contains(TaskPlace.InFlight) && !hasRestarted) return;
        orders.Drop(job, move);
        if (members[0] != TaskPlace.Again || job.Spot!.Orders.ContainsKey(IdOf(group))) return;
        var order = new SpotOrder(IdOf(group), move.Offer, move.Stance, move.Choice, now.At)
        {
            Tasks = move.Tasks, Until = move.Until, ReadyFor = move.ReadyFor,
        };
        order.Hear(move.Supply, now.At);
        job.Spot.Orders[order.Id] = order;
    }

    private (SpotStance, OfferChoice?) Judge(
        SpotPlans plans, FreshGroup group, List<WaitingTask> again, int tasks, Moment now)
    {
        var (supply, job) = (plans.SupplyOf(group), group.Owner);
        var hasSpot = supply.Offers.Exists(offer => offer.IsSpot);
        if (plans.PolicyOf(SpotUnit.Waiting(group, again)) is not { } policy)
        {
            var isOneMarket = (hasSpot || supply.SpotNodes > 0) && !supply.OnDemand.Any(units => units > 0);
            return (isOneMarket ? new(SpotChoice.Allow, SpotReason.OneMarket)
                : new(SpotChoice.Never, SpotReason.NoEstimate), null);
        }

        var stance = policy.Decide();
        if (group.Group.Template.Spot == SpotChoice.Never) stance = stance with { Choice = SpotChoice.Never };
        if (AwaitsPeers(group, now) is { } heardBy && policy.AwaitsUntil > heardBy + policy.Deadline.Restart)
        {
            return (new(stance.Choice, SpotReason.Pending, heardBy), OfferChoice.None);
        }

        if (!hasSpot && job.Spec.Quote is null) return (stance with { Takes = null, Rents = [] }, null);
        var rent = stance.Rents is [var only] ? only : null;
        var choice = new OfferChoice(
            [.. stance.Takes!.SelectMany(offer => offer.Machines).Distinct().OrderBy(Name, StringComparer.Ordinal)],
            [.. stance.Rents.SelectMany(offer => offer.Machines).Distinct()])
        {
            WaitsThere = stance.Rents.Any(offer => !offer.IsSpot),
        };
        if (rent is not { IsOpen: true } || tasks == 0) return (stance, choice);
        job.Spot!.Orders[IdOf(group)] = new(IdOf(group), rent, stance, choice, now.At)
        {
            Tasks = tasks,
            Until = rent.IsSpot ? policy.AwaitsUntil : DateTimeOffset.MaxValue,
            ReadyFor = policy.Deadline.Restart + (2 * policy.TransferTo(rent)),
        };
        return (stance, choice);

        static string Name(RegionOffer offer) => offer.ToString();
    }

    /// <summary>A region that has just started knows no other's offers. Returns when it will; null: it does.</summary>
    private DateTimeOffset? AwaitsPeers(FreshGroup group, Moment now) => group.ShapeOf(group.Group.First).Allowed
        .Select(state.Peers.Find).Where(peer => peer is { WasHeard: false } && !state.Peers.IsSilent(peer, now.At))
        .Max(peer => peer!.HeardAt + state.Peers.SilentAfter + (TimeSpan?)TimeSpan.FromMilliseconds(1));

    /// <param name="ready">The order whose machines have joined. Their region is asked whatever it has said.</param>
    private void Apply(
        FreshGroup group, List<WaitingTask> again, SpotChoice market, OfferChoice? choice, SpotOrder? ready)
    {
        if (group.Template.Spot != market || !Equals(group.Template.Offers, choice))
        {
            group.Choose(market, choice);
            var unfit = state.Reservations.Calendar.All.Where(room =>
                state.Reservations.IsNumbered && room.Key.Job == group.Owner.Job && group.Group.Contains(room.Key.Index)
                && state.Placed.Find(room.Key) is null
                && room.Value.Pieces.Any(piece => !Takes(state.Ledger.Nodes[piece.Node].Spec!)));
            foreach (var room in unfit.ToList()) commit.Release(room.Key);
        }

        foreach (var task in again)
        {
            var refusals = task.Refusals.RemoveAll(one => one.Region == ready?.Offer.Region);
            if (task.Shape.Spot == market && Equals(task.Shape.Offers, choice) && refusals == task.Refusals) continue;
            var shape = group.ShapeOf(task.Task.Index).WithMovesLeft(task.MovesLeft);
            state.Queue.Put(task with { Shape = shape, Refusals = refusals });
        }

        bool Takes(NodeSpec node) => market.Takes(node) && choice?.Allows(state.Self, node) != false;
    }
}
