using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Simulation.Faults.Planted;

/// <summary>A task goes on from its newest checkpoint or not at all, even if that is lost.</summary>
internal sealed class WaitsForLostCheckpoint : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Task ? new Waiting(machine) : machine;

    private sealed class Waiting(IStateMachine inner) : MachineDecorator(inner)
    {
        public override void Ask(Message message, CallId call, Moment now, Effects effects)
        {
            var waits = message is Dispatch { Run.Gang: null } order
                && Row is TaskRow { Phase: TaskPhase.Pending } row && row.Task.IsBuddy()
                && order.Run.RestoreFrom != row.CheckpointsNewestFirst().FirstOrDefault();
            if (waits) effects.Reply(call, new Busy(TimeSpan.FromSeconds(1)));
            else base.Ask(message, call, now, effects);
        }
    }
}
