using Lepton.Model;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.Spot;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Spot;

/// <summary>Asks regions for the machines that deadlines have chosen, and gives up the orders that get none.</summary>
/// <remarks>
/// Work stays with its owner until its spot machines have joined, so a stock-out costs it no attempt. The own pools
/// see waiting tasks in the queue, and need a request only for a move.
/// </remarks>
internal sealed class SpotOrders(IPlanningView state, SpotHost host)
{
    private readonly List<SpotOrder> _dropped = [];

    private TimeSpan Beat => state.Settings.HeartbeatEvery;

    /// <summary>An order expires if nothing is heard of it for this long.</summary>
    private TimeSpan Patience => state.Settings.NodeLease + state.Peers.SilentAfter;

    public void Drop(QueuedJob job, SpotOrder order)
    {
        job.Spot!.Orders.Remove(order.Id);
        if (order.Sent is not null) _dropped.Add(order);
    }

    /// <summary>Reads what the own pools have planned, and drops the orders that have come to nothing.</summary>
    public void Review(QueuedJob job, Moment now)
    {
        foreach (var order in job.Spot!.Orders.Values.ToList())
        {
            var peer = state.Peers.Find(order.Offer.Region);
            if (peer is null) order.Hear(state.Requests.SupplyOf(order.Id, order.Choice), now.At);
            if (PauseOf(order, now) is { } pause) job.Spot.Pauses[order.Offer.Id] = (now.At + pause, false);
            else if (now.At < order.Until && (peer is null || state.Peers.IsReachable(peer, now.At))) continue;
            Drop(job, order);
        }
    }

    public void Send(QueuedJob job, Moment now, Effects effects)
    {
        var orders = job.Spot!.Orders;
        foreach (var order in _dropped.Where(one => orders.GetValueOrDefault(one.Id)?.Offer.Region != one.Offer.Region))
        {
            Tell(order.Offer.Region, new(order.Id.Task, order.Id.IsMove, null, 0), now, effects);
        }

        _dropped.Clear();
        foreach (var order in orders.Values.OrderBy(order => order.Id.Task).ThenBy(order => order.Id.IsMove).ToList())
        {
            var every = order.Supply.Phase == SupplyPhase.Asked ? Beat : state.Settings.NodeLease / 3;
            var isDue = order.Sent is not var (at, tasks) || tasks != order.Tasks || now.At - at >= every;
            var needsRequest = order.Id.IsMove || (order.Offer.Region != state.Self && !order.Choice.WaitsThere);
            state.Agenda.PlanBy((isDue ? now.At : order.Sent!.Value.At) + every);
            if (!isDue || !needsRequest) continue;
            order.Sent = (now.At, order.Tasks);
            var run = job.RunOf(order.Id.Task.Index, null);
            var market = order.Id.IsMove ? SpotChoice.Only : order.Stance.Choice;
            run = run with { Template = run.Template with { Spot = market, Offers = order.Choice }, Upstream = [] };
            Tell(order.Offer.Region, new(order.Id.Task, order.Id.IsMove, run, order.Tasks), now, effects);
        }
    }

    /// <summary>Lets a region give back the machines that a move leaves, without their idle time.</summary>
    public void Leave(List<PlacedTask> members, Moment now, Effects effects)
    {
        var (first, nodes) = (members[0], members.Select(member => member.Node).OfType<NodeId>().Distinct());
        Tell(first.Region, new(first.Task, IsMove: true, null, 0) { Leaves = [.. nodes] }, now, effects);
    }

    public void TakeAnswer(RegionId from, AskMachines sent, Reply reply, Moment now, Effects effects)
    {
        if (state.Queue.Find(sent.Task.Job) is not { Spot: { } spot } job
            || spot.Orders.GetValueOrDefault(new(sent.Task, sent.IsMove)) is not { } order
            || order.Offer.Region != from || !order.Choice.Equals(sent.Run?.Template.Offers))
        {
            return;
        }

        var before = order.Supply;
        if (reply is MachineSupply supply) order.Hear(supply, now.At);
        if (reply is Refused)
        {
            spot.Pauses[order.Offer.Id] = (now.At + SpotPolicy.Lately, true);
            Drop(job, order);
        }

        if (reply is Refused || order.Supply != before) state.Agenda.PlanSoon(now, effects);
    }

    private void Tell(RegionId region, AskMachines ask, Moment now, Effects effects)
    {
        if (region == state.Self) TakeAnswer(region, ask, host.Take(ask, now), now, effects);
        else effects.Send(Address.Of(region), ask, SendMode.Once);
    }

    /// <summary>For how long an offer is not asked for after this order; null: the order stands.</summary>
    private TimeSpan? PauseOf(SpotOrder order, Moment now) => order.Supply.Phase switch
    {
        // The region's summary is about to say so itself.
        SupplyPhase.Closed => 2 * state.Settings.RegionBeatEvery,

        // Shares of a fleet quota come only for work that waits in the region.
        SupplyPhase.OverQuota when state.FleetShares.Layout is not null && !order.Id.IsMove => null,
        SupplyPhase.Unserved or SupplyPhase.OverQuota => SpotPolicy.Lately,
        SupplyPhase.Ready when now.At - order.Since > order.ReadyFor => SpotPolicy.Lately,
        _ => now.At - order.HeardAt > Patience ? SpotPolicy.Lately : null,
    };
}
