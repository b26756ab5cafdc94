using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>Each start of a region gives it a new lease for buddy jobs.</summary>
/// <remarks>Few regions restart by chance while they are cut off, so this one restarts every 5 s.</remarks>
internal sealed class StartGivesTime : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Region ? new Generous(machine) : machine;

    private sealed class Generous(IStateMachine inner) : MachineDecorator(inner)
    {
        private DateTimeOffset _restartAt;

        public override void Tick(Moment now, Effects effects)
        {
            if (now.At > _restartAt && Row is RegionRow { BuddyLeases.IsDefaultOrEmpty: false }) effects.StartOver();
            else base.Tick(now, effects);
        }

        public override void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
        {
            if (own is RegionRow row)
            {
                var leases = row.BuddyLeases.OrEmpty().Select(lease => lease with { Until = now.At.AddSeconds(8) });
                own = row with { BuddyLeases = [.. leases] };
            }

            _restartAt = now.At.AddSeconds(5);
            base.Restore(own, scanned, now, effects);
        }
    }
}
