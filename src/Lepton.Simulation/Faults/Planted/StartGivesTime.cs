using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Simulation.Faults.Planted;

/// <summary>Each start of a region gives it a new lease for buddy jobs.</summary>
internal sealed class StartGivesTime : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Region ? new Generous(machine) : machine;

    private sealed class Generous(IStateMachine inner) : MachineDecorator(inner)
    {
        public override void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
        {
            if (own is RegionRow row)
            {
                var leases = row.BuddyLeases.OrEmpty().Select(lease => lease with { Until = now.At.AddSeconds(8) });
                own = row with { BuddyLeases = [.. leases] };
            }

            base.Restore(own, scanned, now, effects);
        }
    }
}
