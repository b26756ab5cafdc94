using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A region that stores its evacuation, and keeps planning as before.</summary>
internal sealed class IgnoresEvacuation : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Region ? new Unaware(machine) : machine;

    private sealed class Unaware(IStateMachine inner) : MachineDecorator(inner)
    {
        private bool _isEvacuated;

        public override Row? Row => _isEvacuated ? (RegionRow)Inner.Row! with { IsEvacuated = true } : Inner.Row;

        public override void Ask(Message message, CallId call, Moment now, Effects effects)
        {
            if (message is Evacuate order) (_isEvacuated, message) = (order.IsOn, order with { IsOn = false });
            base.Ask(message, call, now, effects);
        }
    }
}
