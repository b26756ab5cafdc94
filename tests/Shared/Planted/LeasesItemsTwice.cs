using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A job that is activated again offers all leased items anew, and fences none of their workers.</summary>
internal sealed class LeasesItemsTwice : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Job ? new Hasty(machine) : machine;

    private sealed class Hasty(IStateMachine inner) : MachineDecorator(inner)
    {
        public override void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
        {
            if (own is JobRow { Maps.IsDefault: false } job) own = job with { Maps = [.. job.Maps.Select(Offered)] };
            if (scanned is [.., MapsRow { Maps.IsDefault: false } side])
            {
                scanned = [.. scanned.SkipLast(1), side with { Maps = [.. side.Maps.Select(Offered)] }];
            }

            base.Restore(own, scanned, now, effects);
        }

        private static MapState Offered(MapState map) =>
            map with { Returned = map.Returned.AddRange(map.Workers.SelectMany(worker => worker.Leases)) };
    }
}
