using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.Spot;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Spot;

/// <summary>Takes the requests for machines of this region's pools, from any owner.</summary>
internal sealed class SpotHost(IGatesView state)
{
    public Reply Take(AskMachines ask, Moment now)
    {
        var id = new OrderId(ask.Task, ask.IsMove);
        state.Requests.Leave(ask.Leaves.OrEmpty());
        if (ask is not { Tasks: > 0, Run: { Template.Offers: { } choice } run })
        {
            if (ask.Leaves.IsDefaultOrEmpty) state.Requests.Remove(id);
            return Ack.Done;
        }

        if (!state.Tenure.MayStart) return new Busy(state.Settings.ResendFirst);
        if (WhyNot(ask, run) is { } no)
        {
            state.Requests.Remove(id);
            return no;
        }

        state.Requests.Put(ask, now.At);
        return state.Requests.SupplyOf(id, choice);
    }

    private Reply? WhyNot(AskMachines ask, RunSpec run)
    {
        var (shape, queue) = (TaskShape.OfGuest(run, state.Self), state.QueueUsage.Find(run.Queue));
        var members = !run.Template.IsGang ? 1 : ask.IsMove ? ask.Tasks : Math.Min(ask.Tasks, run.Template.GangLeast);
        if (queue < 0 || !shape.Allows(state.Self) || state.QueueUsage.WhyClosed(queue, run, state.Self) is not null
            || state.Admission.Beyond(shape, queue, members) is not null)
        {
            return new Refused(RefusalCode.NotAllowed, $"Task {ask.Task} can never run in {state.Self}.");
        }

        if (StartGates.Closing(state, shape) is not null || QueueHoldGate.Holds(state, run.Queue))
        {
            return new MachineSupply(SupplyPhase.Unserved);
        }

        var hasQuota = (ask.IsMove && state.Placed.Find(ask.Task)?.Region == state.Self)
            || state.Admission.Admit(shape, queue, members) is not null;
        return hasQuota ? null : new MachineSupply(SupplyPhase.OverQuota);
    }
}
