using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A job lets an ended attempt keep its items until the worker's next attempt asks for some.</summary>
internal sealed class IgnoresReleases : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Job ? new Lenient(machine) : machine;

    private sealed class Lenient(IStateMachine inner) : MachineDecorator(inner)
    {
        public override void Ask(Message message, CallId call, Moment now, Effects effects)
        {
            if (message is ReleaseItems) effects.Reply(call, Ack.Done);
            else base.Ask(message, call, now, effects);
        }
    }
}
