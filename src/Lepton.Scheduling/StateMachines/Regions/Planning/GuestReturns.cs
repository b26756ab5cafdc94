using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Neighbours;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.Orders;
using Lepton.Scheduling.StateMachines.Regions.Planning.Feasibility;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Planning;

/// <summary>Tasks of other regions that find no place here and go back to their owner.</summary>
internal sealed class GuestReturns(IPlanningView state, Dispatcher orders, Never never)
{
    private readonly IPlanningView _state = state;
    private readonly RegionId _self = state.Self;
    private readonly RegionSettings _settings = state.Settings;
    private readonly Agenda _agenda = state.Agenda;
    private readonly NodeLedger _ledger = state.Ledger;
    private readonly TaskQueue _queue = state.Queue;
    private readonly QueueUsage _usage = state.QueueUsage;

    public void SendBack(WaitingTask guest, string why, Effects effects) =>
        orders.SendBack(new SendBackProposal(guest.Task, why), effects);

    /// <summary>Sends a guest back if the teams or the limits of its queue here exclude it.</summary>
    public bool SendsBackStranger(WaitingTask guest, int queue, Effects effects)
    {
        if (_usage.WhyClosed(queue, guest.Run!, _self) is not { } why) return false;
        orders.SendBack(new SendBackProposal(guest.Task, why, SendBackReason.NeverFits), effects);
        return true;
    }

    /// <summary>Guests whose queue this region does not have: their owner has all regions to choose from.</summary>
    public void SendHomeless(Moment now, Effects effects)
    {
        foreach (var (name, lines) in _queue.Queues.ToArray())
        {
            if (_usage.Find(name) >= 0) continue;
            var guests = lines.Rows
                .SelectMany(l => l.Again.Values)
                .Where(t => t.Run is not null && t.NotBefore <= now.At)
                .ToArray();
            foreach (var guest in guests)
            {
                SendBack(guest, $"Region {_self} has no queue {name}; its queues are {_usage.Names}.", effects);
            }
        }
    }

    /// <summary>
    /// A guest has only this region, its owner has all of them: what no node here could ever fit goes back at once,
    /// what finds no room for a whole delegation lease goes back then, unless its input lies here.
    /// </summary>
    public void MaySendBack(WaitingTask guest, int queue, Moment now, Effects effects)
    {
        var closed = StartGates.Closing(_state, guest.Shape)?.Refusal(_state, guest.Shape);
        if ((closed ?? QueueHoldGate.Refusal(_state, guest.Queue)) is { } refusal)
        {
            SendBack(guest, refusal, effects);
            return;
        }

        var beyondQuota = _state.Admission.Beyond(guest.Shape, queue) is not null;
        var fitsNever = beyondQuota || !_state.CouldEverFitHere(guest.Shape);
        var members = guest.Run!.Gang?.Members.Length ?? 1;
        var isTried = fitsNever || members > 1 || Neighbourhood.HasRules(guest.Run.Template);
        var lasting = isTried && guest.Shape.Allows(_self)
            ? never.Why(_state.Neighbours.Among(guest), Work.Of(guest.Run, members), now)
            : null;
        fitsNever |= lasting is not null;
        var first = new TaskId(guest.Task.Job, guest.Run.Gang?.Members[0] ?? guest.Task.Index);
        var asked = (_queue.Find(first) ?? guest).Shape.Plain;
        if (!fitsNever && _ledger.Rentable.Awaited.ContainsKey((asked, members))) return;
        if (!fitsNever && _ledger.Rentable.Replacing?.Shape.Equals(asked) == true) return;
        if (!fitsNever && _state.Reservations.Of(first)?.Preempted.Any(victim => victim.Stop.IsPreempted) == true)
        {
            return;
        }

        if (!fitsNever && _state.Prefetches.Find(first) is not null) return;
        var takesClaims = _state.Fleet.IsClaimedFor(first);
        if (!fitsNever && takesClaims && _state.Reservations.IsActive(first)) return;

        // An owner that makes claims keeps the task's place in this queue, and has all other regions too.
        var pools = _ledger.Rentable;
        var mayRent = asked.Offers is null ? pools.FitsAnyRole(asked) : pools.Serves(asked, members);
        var isShort = (takesClaims || asked.Offers is not null) && guest.Shape.Needs.IsEmpty && !mayRent
            && _state.Peers.SilentAfter < _settings.DelegationLease;
        var until = guest.QueuedAt + (isShort ? _state.Peers.SilentAfter : _settings.DelegationLease);
        if (!fitsNever && (guest.Run!.Input?.IsFile() == true || now.At < until))
        {
            if (now.At < until) _agenda.WakeFor(until);
            return;
        }

        var why = beyondQuota ? $"Queue {guest.Queue} of {_self} can never hold {Wording.Asked(guest.Shape.Demand)}."
            : !_state.CouldEverFitHere(guest.Shape)
                ? $"None of the {_ledger.Nodes.Count} nodes of {_self} that it may use holds "
                    + $"{Wording.Asked(guest.Shape.Demand)}."
            : fitsNever ? $"It can never start in {_self}."
            : $"It found no capacity in {_self} for {Wording.Seconds(now.At - guest.QueuedAt)}.";
        var cause = lasting ?? NearWording.KeptOff(_state.Neighbours.Among(guest), _self, _ledger)
            ?? never.OfPoolBudgets(Work.Of(guest.Run, members), now) ?? never.OfShares(guest.Shape, queue, members);
        if (cause is not null) why = $"{why.TrimEnd('.')} ({cause.Evidence}).";
        var reason = fitsNever ? SendBackReason.NeverFits
            : cause?.Reason == PendingReason.BudgetExhausted ? SendBackReason.OverBudget
            : cause?.Reason == PendingReason.QuotaExceeded ? SendBackReason.OverQuota
            : SendBackReason.Unavailable;
        orders.SendBack(new SendBackProposal(guest.Task, why, reason), effects);
    }
}
