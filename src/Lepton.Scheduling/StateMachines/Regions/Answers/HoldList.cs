using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>A hold in words.</summary>
/// <param name="From">When its owner is expected to start; null if the capacity is held from now on.</param>
/// <param name="Until">When it expires; null if each pass renews it.</param>
internal sealed record HoldLine(
    TaskId Owner, string Kind, string What, string Why, DateTimeOffset? From, DateTimeOffset? Until);

/// <summary>Lists the holds of a region, for the grain inspector and for the dump of a pass.</summary>
internal static class HoldList
{
    /// <summary>A line names so many nodes or victims, and counts the others.</summary>
    private const int MostNamed = 8;

    public static IEnumerable<HoldLine> Of(RegionBooks books) =>
        from hold in books.Holds.IsNumbered ? books.Holds.All : []
        let start = hold is { Nodes.IsHeld: false } or { IsPostponed: true }
            ? new DateTimeOffset(Math.Min(hold.Nodes.Start, DateTimeOffset.MaxValue.Ticks), TimeSpan.Zero)
            : (DateTimeOffset?)null
        select new HoldLine(hold.Owner, $"{hold.Kind}", What(books, hold), Why(hold) + Stops(hold), start, hold.Until);

    private static string What(RegionBooks books, Hold hold)
    {
        var amounts = (hold.Quota?.Amounts ?? hold.Total).Index().Where(one => one.Item > 0).Select(one =>
            one.Index == ResourceKinds.Memory
                ? FormattableString.Invariant($"{one.Item / (double)(1L << 30):0.###} GiB")
                : FormattableString.Invariant($"{one.Item / 1000.0:0.###} {books.Desk.Kinds.NameOf(one.Index)}"));
        var nodes = Some([.. hold.Nodes.Pieces.Select(piece => books.Ledger.Nodes[piece.Node].Id)]);
        return string.Join(", ", amounts) + (nodes.Length == 0 ? "" : $" on {nodes}")
            + (hold.Quota is { } quota ? $", from the quota of {books.Desk.Tree.NameOf(quota.Queue)}" : "");
    }

    private static string Why(Hold hold) => hold.Kind switch
    {
        HoldKind.Reservation => "these nodes will be free first",
        HoldKind.Quota => "it is first in its queue",
        HoldKind.Preemption => hold.Victims.Count > 0 ? "it preempts" : "it follows tasks that are stopping",
        HoldKind.Assignment => "its queue runs short work first",
        HoldKind.Bid => "this region has bid free capacity for it",
        HoldKind.Prefetch => "its checkpoint is being downloaded",
        HoldKind.Restart => "its gang restarts after a failure",
        HoldKind.Resize => "its gang restarts at another size",
        HoldKind.Move => "it moves here",
        HoldKind.Defragmentation => "other tasks move away for it",
        _ => throw new ArgumentOutOfRangeException(nameof(hold)),
    };

    private static string Stops(Hold hold) => hold.Victims.Count == 0 ? ""
        : $"; {Some([.. hold.Victims.Select(victim => victim.Task)])} must stop"
            + (hold.AwaitsAward ? " if this region wins" : hold.StopAt is { } at ? $" at {Wording.Time(at)}" : "");

    private static string Some<T>(List<T> all) =>
        string.Join(", ", all.Take(MostNamed)) + (all.Count > MostNamed ? $" and {all.Count - MostNamed} more" : "");
}
