using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A holder whose store has gone back goes on from it, although its buddy has more.</summary>
internal sealed class TrustsOwnRows : Sabotage
{
    private readonly Dictionary<RegionId, Epoch> _first = [];

    internal override IStateMachine Wrap(IStateMachine machine) =>
        machine.Self.Kind == ActorKind.Mirror ? new Trusting(machine, this) : machine;

    internal override Reply Answering(Address by, Message sent, Reply reply) => reply switch
    {
        RowsRead { Rows: [{ Value.Row: RegionRow region } row] } =>
            new RowsRead([row with { Value = new StoredMachine(AsEver(region), []) }]),
        MirrorOpened { Standing: MirrorStanding.Ahead } ahead => ahead with { Standing = MirrorStanding.Ready },
        Stale when sent is OpenMirror => new Unanswered("unheard"),
        _ => reply,
    };

    private RegionRow AsEver(RegionRow row)
    {
        _first.TryAdd(row.Region, row.First);
        return row with { First = _first[row.Region] };
    }

    private sealed class Trusting(IStateMachine inner, TrustsOwnRows bug) : MachineDecorator(inner)
    {
        public override void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects) =>
            base.Restore(own, [.. scanned.Cast<RegionRow>().Select(bug.AsEver)], now, effects);
    }
}
