using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A region that does not listen to its seat: any coordinator and any plan count. Breaks rule 7.</summary>
public sealed class ObeysOldPlans : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Region ? new Credulous(machine) : machine;

    private sealed class Credulous(IStateMachine inner) : MachineDecorator(inner)
    {
        public override void Answer(Address to, Message sent, Reply reply, Moment now, Effects effects) => base.Answer(
            to, sent, reply is SeatWord word ? word with { Term = Epoch.None, Target = PlanNumber.None } : reply, now, effects);
    }
}
