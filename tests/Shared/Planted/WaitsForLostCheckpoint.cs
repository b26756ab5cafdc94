using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A task goes on from its newest checkpoint or not at all, even if that is lost.</summary>
internal sealed class WaitsForLostCheckpoint : Sabotage
{
    private static readonly TimeSpan s_often = TimeSpan.FromSeconds(0.2);

    /// <summary>Buddy tasks save often, so that a lost region usually has a checkpoint that was not copied.</summary>
    internal override Message? Arriving(Address to, Message message) =>
        message is Dispatch { Run: { Gang: null } run } order && run.Task.IsBuddy()
            ? order with { Run = run with { Template = run.Template with { CheckpointEvery = s_often } } }
            : message;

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
