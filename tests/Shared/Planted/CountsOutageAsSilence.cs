using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>After an announced outage, a node forgets the long lease and counts the outage as silence.</summary>
internal sealed class CountsOutageAsSilence : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Node ? new Impatient(machine) : machine;

    private sealed class Impatient(IStateMachine inner) : MachineDecorator(inner)
    {
        private static readonly TimeSpan s_step = TimeSpan.FromSeconds(0.5);

        public override void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
        {
            if (own is not NodeRow { LongLeaseUntil: not null } row)
            {
                base.Restore(own, scanned, now, effects);
                return;
            }

            // One long step would look like a stall of the silo, which the node does not count.
            var at = now.At.AddMinutes(-1);
            base.Restore(row with { LongLeaseUntil = null }, scanned, now with { At = at }, effects);
            for (; at < now.At; at += s_step) Tick(now with { At = at }, effects);
        }
    }
}
