using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>
/// A leader that takes silence for consent, and so changes the voters before a majority has kept the list before.
/// </summary>
public sealed class CountsSilentSeats : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Coordinator ? new Hasty(machine) : machine;

    private sealed class Hasty(IStateMachine inner) : MachineDecorator(inner)
    {
        public override void Answer(Address to, Message sent, Reply reply, Moment now, Effects effects) => base.Answer(
            to,
            sent,
            sent is LeadOn lead && reply is Unanswered
                ? new SeatWord(lead.Term, lead.Leader, Epoch.None, lead.Voters, lead.Target, true, true)
                : reply,
            now,
            effects);
    }
}
