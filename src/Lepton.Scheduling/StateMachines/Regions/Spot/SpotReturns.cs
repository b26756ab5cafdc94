using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Neighbours;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.Spot;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.Moving;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Spot;

/// <summary>Moves running tasks and gangs with a deadline from rented machines to cheaper spot, anywhere.</summary>
/// <remarks>
/// The work runs on until its new machines have joined. It moves only if its attempt has saved a checkpoint, and it
/// has no rules about its neighbours. Cost: O(running tasks × offers) for a job.
/// </remarks>
internal sealed class SpotReturns(IPlanningView state, TaskMoves moves, SpotOrders orders)
{
    /// <summary>A job prepares so many moves at a time.</summary>
    private const int MostOrders = 64;

    private const string Why = "spot costs less there";

    private static readonly TimeSpan s_askForNodesEvery = TimeSpan.FromSeconds(30);

    /// <summary>The moves whose old machines have not been reported to their regions yet.</summary>
    private readonly List<List<PlacedTask>> _begun = [];

    /// <returns>Whether some of the job's work may move later.</returns>
    public bool Follow(SpotPlans plans, QueuedJob job, Moment now, Effects effects)
    {
        var (mayMove, asksPeers) = (false, now.At - job.Spot!.AskedForNodesAt >= s_askForNodesEvery);
        foreach (var group in job.Groups.Where(group => group.Group.Template.Spot == SpotChoice.Allow))
        {
            if (job.UnderWay == 0 || !plans.Decides(group)) continue;
            var supply = plans.SupplyOf(group);
            if (supply.SpotNodes == 0 && !supply.Offers.Exists(offer => offer.IsSpot)) continue;

            // Tasks of its group that wait come first, and their choice would be its own.
            var isFirst = group.Count == 0 && SpotPlans.AgainOf(group).Count == 0;
            foreach (var members in plans.RunningOf(group).ToList())
            {
                mayMove = true;
                if (members[0].Stop.IsPreempted || members[0].Member.Broken || moves.IsAsking(members[0])) continue;
                var order = job.Spot.Orders.GetValueOrDefault(new(members[0].Task, IsMove: true));
                var unit = SpotUnit.Running(group, members, now.At);
                if (order is null && (!isFirst || job.Spot.Orders.Count >= MostOrders)) continue;
                if (!MayMove(members) || plans.PolicyOf(unit) is not { } policy
                    || !policy.Deadline.GoesBack(now.At, plans.WorkOf(unit)!.Left))
                {
                    if (order is not null) orders.Drop(job, order);
                }
                else if (order is not null)
                {
                    order.Until = policy.AwaitsUntil;
                    if (order.Supply.Phase == SupplyPhase.Ready) Move(members, order.Offer.Region, order.Choice);
                }
                else if (policy.Deadline.WantsSpot(now.At, plans.WorkOf(unit)!.Left)
                    && NodesFor(plans, unit, members, asksPeers) is { } region)
                {
                    Move(members, region, OfferChoice.None);
                }
                else if (plans.OfferOf(group, members[0]) is { } from && policy.MoveFrom(from) is { } to)
                {
                    Order(job, members, policy, to, now);
                }
            }
        }

        foreach (var members in _begun) orders.Leave(members, now, effects);
        _begun.Clear();
        if (asksPeers && mayMove) job.Spot.AskedForNodesAt = now.At;
        return mayMove;

        void Move(List<PlacedTask> members, RegionId to, OfferChoice choice) => moves.Begin(
            new(members[0].Task, to, Restart: false, Why) { WaitsForSave = true, Offers = choice },
            reply => _begun.AddRange(reply is MoveBegun ? [members] : []),
            now,
            effects);
    }

    private bool MayMove(List<PlacedTask> members) =>
        members[0] is { StartedAt: not null, Preemptible: true, Template.Replica: null } first
        && members.Count == (first.Gang?.Members.Length ?? 1) && members.Exists(one => one.Saves.SavedAt is not null)
        && !StartGates.MustStay(state, first) && !Neighbourhood.HasRules(first.Template)
        && !state.Queue.Find(first.Task.Job)!.IsWithdrawn;

    /// <summary>A region whose spot nodes outside of pools could take work that is rented on demand.</summary>
    private RegionId? NodesFor(SpotPlans plans, SpotUnit unit, List<PlacedTask> members, bool asksPeers)
    {
        var first = members[0];
        var isOnDemand = first.EntryIn(state.Ledger)?.Spec is { } node && first.Region == state.Self
            ? SpotChoices.IsRentedOnDemand(node)
            : plans.OfferOf(unit.Group, first) is { IsSpot: false };
        if (!isOnDemand || plans.SupplyOf(unit.Group).SpotNodes == 0) return null;
        var shape = unit.Group.ShapeBeforeChoice(unit.Index).With(SpotChoice.Only).Renting(OfferChoice.None);
        return shape.Allowed.Cast<RegionId?>().FirstOrDefault(region => IsNear(region!.Value)
            && (state.Peers.Find(region.Value) is { } peer
                ? asksPeers && peer.Pools is null && state.Peers.MayTake(peer, shape, members.Count, [], peer.HeardAt)
                : state.Ledger.Nodes.Any(one => Placer.Takes(shape, one))));

        // The slack that a return needs has one restart to spare.
        bool IsNear(RegionId region) => region == first.Region
            || state.Regions.Transfer(shape, first.Template, unit.Checkpoint, region).Seconds
                < plans.RestartOf(unit.Group).TotalSeconds;
    }

    private static void Order(QueuedJob job, List<PlacedTask> members, SpotPolicy policy, SpotOffer to, Moment now)
    {
        var stance = new SpotStance(SpotChoice.Await, SpotReason.Slack, policy.AwaitsUntil)
        {
            Takes = [to], Rents = [to],
        };
        var id = new OrderId(members[0].Task, IsMove: true);
        job.Spot!.Orders[id] = new(id, to, stance, new(to.Machines, to.Machines), now.At)
        {
            Tasks = members.Count,
            Attempt = members[0].Attempt,
            Until = policy.AwaitsUntil,
            ReadyFor = policy.Deadline.Restart + (2 * policy.TransferTo(to)),
        };
    }
}
