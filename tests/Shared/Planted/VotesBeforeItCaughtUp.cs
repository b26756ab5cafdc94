using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>
/// A new voter, or one that has lost its store, votes at once and not only when it has heard what the others know.
/// </summary>
public sealed class VotesBeforeItCaughtUp : Sabotage
{
    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Seat ? new Ignorant(machine) : machine;

    private sealed class Ignorant(IStateMachine inner) : MachineDecorator(inner)
    {
        private static readonly SeatWord Nothing = new(
            Epoch.None, null, Epoch.None, VoterList.None, PlanNumber.None, false, true);

        public override void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
        {
            base.Restore(own, scanned, now, effects);
            foreach (var voter in ((SeatRow)Row!).Voters!.Regions)
            {
                if (voter != Self.Region) Answer(Address.Seat(voter), new AskSeat(), Nothing, now, effects);
            }
        }
    }
}
