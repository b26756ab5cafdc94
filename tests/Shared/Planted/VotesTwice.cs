using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>
/// A seat that keeps no promise: whoever asks has its vote, in any term. Breaks the rule of one vote a term.
/// </summary>
public sealed class VotesTwice : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Seat ? new Forgetful(machine) : machine;

    private sealed class Forgetful(IStateMachine inner) : MachineDecorator(inner)
    {
        public override void Ask(Message message, CallId call, Moment now, Effects effects)
        {
            if (message is AskVote vote)
                effects.Reply(call, new SeatWord(vote.Term, vote.Candidate, Epoch.None, vote.Voters, PlanNumber.None, false, true));
            else base.Ask(message, call, now, effects);
        }
    }
}
