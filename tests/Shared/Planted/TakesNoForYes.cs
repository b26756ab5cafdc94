using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A candidate that counts every answer as a vote for itself. Breaks the rule of one leader a term.</summary>
public sealed class TakesNoForYes : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Coordinator ? new Vain(machine) : machine;

    private sealed class Vain(IStateMachine inner) : MachineDecorator(inner)
    {
        public override void Answer(Address to, Message sent, Reply reply, Moment now, Effects effects) => base.Answer(
            to,
            sent,
            (sent, reply) is (AskVote vote, SeatWord word) ? word with { Term = vote.Term, Leader = vote.Candidate } : reply,
            now,
            effects);
    }
}
