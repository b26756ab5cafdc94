using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>
/// A restored region starts work at once, while what was started since its copy was made still runs. Breaks rule 3.
/// </summary>
public sealed class TrustsOldStores : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Region ? new Trusting(machine) : machine;

    private sealed class Trusting(IStateMachine inner) : MachineDecorator(inner)
    {
        public override void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects) =>
            base.Restore(own is RegionRow row ? row with { HasGoneBack = false } : own, scanned, now, effects);
    }
}
