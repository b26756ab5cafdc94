using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Queueing.FairShare;

namespace Lepton.Scheduling.StateMachines.Regions.Books;

/// <summary>Finds the queues that borrow a queue's unused quota, and how soon it can have that back.</summary>
/// <remarks>Cost: O(running tasks) once, and O(borrowing queues) for each question.</remarks>
internal sealed class Loans(RegionBooks books, DateTimeOffset now)
{
    /// <summary>The largest borrowers that are named.</summary>
    private const int Named = 5;

    private readonly QueueDesk _desk = books.Desk;
    private readonly Dictionary<(int Top, int Kind), List<(int Queue, TimeSpan? Within)>> _borrowers = [];
    private ILookup<int, Flight>? _running;

    /// <summary>The borrowers of a kind, largest first. Empty if the queue uses all of its quota.</summary>
    public ImmutableArray<QuotaBorrower> Of(int queue, int kind)
    {
        var (tree, quotas) = (_desk.Tree, _desk.Quotas);
        if (!quotas.IsMetered(queue, kind) || quotas.HeldBy(queue, kind) >= quotas.NominalOf(queue, kind)) return [];
        var reclaims = tree.SettingsOf(queue).Reclaim == ReclaimPolicy.Any;
        return
        [
            .. Borrowers(tree.TopOf(queue), kind).Where(other => quotas.BorrowsAcross(other.Queue, queue, kind))
                .Take(Named).Select(other => new QuotaBorrower(
                    tree.NameOf(other.Queue), quotas.BorrowedBy(other.Queue, kind), reclaims ? other.Within : null)),
        ];
    }

    private List<(int Queue, TimeSpan? Within)> Borrowers(int top, int kind)
    {
        if (_borrowers.TryGetValue((top, kind), out var known)) return known;
        return _borrowers[(top, kind)] =
        [
            .. from queue in _desk.Tree.Queues
               let borrowed = _desk.Quotas.BorrowedBy(queue, kind)
               where borrowed > 0 && _desk.Tree.TopOf(queue) == top
               orderby borrowed descending
               select (queue, Within(queue, kind, borrowed)),
        ];
    }

    /// <summary>The longest time that its possible victims take to stop; null if they hold too little.</summary>
    private TimeSpan? Within(int queue, int kind, long borrowed)
    {
        _running ??= books.Flights.Values.Where(flight => flight.Amounts is not null).ToLookup(flight => flight.Queue);
        var victims = _running[queue].Where(flight => flight.Amounts!.ElementAtOrDefault(kind) > 0
            && (flight.Preemptible || flight.Template.Elastic is not null)).ToList();
        if (victims.Sum(flight => flight.Amounts![kind]) < borrowed) return null;
        var longest = victims.Max(flight =>
            Math.Max(0, ((flight.StartedAt ?? flight.Since) + books.Settings.MinimumRun - now).TotalSeconds)
            + flight.Grace.TotalSeconds);
        return TimeSpan.FromSeconds(Math.Ceiling(longest));
    }
}
