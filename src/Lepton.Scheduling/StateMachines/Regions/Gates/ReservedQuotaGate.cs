using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Gates;

/// <summary>Keeps a task from quota that is freed for another task, or reserved for the first job of a queue.</summary>
internal sealed class ReservedQuotaGate : IGate
{
    public PendingReason Reason => PendingReason.QuotaExceeded;

    public GateKinds Kind => GateKinds.Quota;

    public Allowance Allows(RegionBooks books, in Candidate task, Moment now)
    {
        if (books.Holds.Quota.IsEmpty || books.Desk.Find(task.Queue) is not (>= 0 and var queue))
        {
            return Allowance.Unlimited;
        }

        using var view = books.SeenBy(task.Id, task.Shape, now);
        return new(books.Admission.Headroom(task.Shape, queue).Tasks);
    }

    public Verdict Explain(RegionBooks books, in Candidate task, Moment now)
    {
        using var view = books.SeenBy(task.Id, task.Shape, now);
        return Explain(books, task.Shape, task.Queue)!;
    }

    /// <summary>Returns null unless only reserved quota keeps so many tasks from starting.</summary>
    public static Verdict? Explain(RegionBooks books, TaskShape shape, string queue, int members = 1)
    {
        if (books.Holds.Quota.IsEmpty || books.Desk.Find(queue) is not (>= 0 and var number)) return null;
        if (books.Admission.Headroom(shape, number).Tasks >= members) return null;
        if (books.Admission.Headroom(shape, number, withReserved: true).Tasks < members) return null;
        if (books.Holds.Quota.Against(number).ToList() is not [var first, .. var others]) return null;
        var why = first.First is null ? "for which capacity is being freed" : "which is first in its queue";
        var backfill = first.First is { Start: > 0 and var start, StopsOwnBackfill: false } && others.Count == 0
            ? $"give it a timeLimit that ends before {Wording.Time(new DateTimeOffset(start, TimeSpan.Zero))}"
            : null;
        return new(
            PendingReason.QuotaExceeded,
            $"the free quota of queue {queue} in {books.Self} is reserved for {first.Owner}, {why}"
            + (others.Count > 0 ? $", and for {Wording.Count(others.Count, "other task")}" : ""),
            [$"wait until {first.Owner} has started", .. backfill is null ? [] : new[] { backfill }]);
    }
}
