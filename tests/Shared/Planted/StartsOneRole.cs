using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A region lets the first role of a gang begin before the other roles hold their grants.</summary>
internal sealed class StartsOneRole : Sabotage
{
    private readonly HashSet<TaskId> _ofFirstRole = [];

    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Region ? new Careless(machine, _ofFirstRole) : machine;

    internal override Message? Arriving(Address to, Message message)
    {
        if (message is Dispatch { Run: { Template.Gang.Role: 0 } run }) _ofFirstRole.Add(run.Task);
        return message;
    }

    private sealed class Careless(IStateMachine inner, HashSet<TaskId> ofFirstRole) : MachineDecorator(inner)
    {
        public override void Ask(Message message, CallId call, Moment now, Effects effects)
        {
            if (message is GangReady ready && ofFirstRole.Contains(ready.Attempt.Task))
            {
                effects.Reply(call, new GangComplete([]));
                return;
            }

            base.Ask(message, call, now, effects);
        }
    }
}
