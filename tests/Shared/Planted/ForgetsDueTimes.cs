using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A schedule that is activated again does not repeat the submit that was not answered.</summary>
internal sealed class ForgetsDueTimes : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Schedule ? new Forgetful(machine) : machine;

    private sealed class Forgetful(IStateMachine inner) : MachineDecorator(inner)
    {
        public override void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
        {
            if (own is ScheduleRow row)
            {
                own = row with { Submitting = null };
            }

            base.Restore(own, scanned, now, effects);
        }
    }
}
