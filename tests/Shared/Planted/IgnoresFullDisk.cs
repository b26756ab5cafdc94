using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A region that stores a hold for its full disk, and keeps planning as before.</summary>
internal sealed class IgnoresFullDisk : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Region ? new Unaware(machine) : machine;

    private sealed class Unaware(IStateMachine inner) : MachineDecorator(inner)
    {
        private DiskHold? _hold;

        public override Row? Row => _hold is null ? Inner.Row : (RegionRow)Inner.Row! with { DiskHold = _hold };

        public override void Ask(Message message, CallId call, Moment now, Effects effects)
        {
            if (message is DiskMeasured { Disk: var disk })
            {
                _hold = disk.IsLow ? new(disk, true, []) : null;
                message = new DiskMeasured(disk with { FreeBytes = disk.TotalBytes }, []);
                effects.Save();
            }

            base.Ask(message, call, now, effects);
        }
    }
}
