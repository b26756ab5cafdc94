using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A schedule that is activated again gives a new id to the job that it was submitting.</summary>
internal sealed class StartsDueTimesTwice : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Schedule ? new Forgetful(machine) : machine;

    private sealed class Forgetful(IStateMachine inner) : MachineDecorator(inner)
    {
        public override void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
        {
            if (own is ScheduleRow { Submitting: { } run } row)
            {
                own = row with { Submitting = run with { Job = ScheduleIds.JobAt(row.Id, now.At) } };
            }

            base.Restore(own, scanned, now, effects);
        }
    }
}
