using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>
/// A region takes a task that stopped for a move for gone: nothing runs and nothing waits. It never ends.
/// </summary>
public sealed class LosesMovedTasks : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Region ? new Careless(machine) : machine;

    private sealed class Careless(IStateMachine inner) : MachineDecorator(inner)
    {
        public override void Ask(Message message, CallId call, Moment now, Effects effects)
        {
            if (message is TaskWaits { Cause: AttemptEndCause.Migrated }) effects.Reply(call, Ack.Done);
            else base.Ask(message, call, now, effects);
        }
    }
}
