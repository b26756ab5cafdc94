using Lepton.Model;
using Lepton.Scheduling.Queueing;

namespace Lepton.Scheduling.StateMachines.Regions.Books;

/// <summary>Describes the waiting work of a region to its <see cref="Precedence"/>.</summary>
internal static class Contenders
{
    /// <param name="amounts">They count only against other queues, and for borrowing.</param>
    public static Contender ContenderOf(this RegionBooks books, TaskId task, long[] amounts) =>
        books.Queue.LineOf(task) is { } line
            ? new(books.Desk.Find(line.Queue), line.Order, amounts)
            {
                Turn = books.Queue.TurnsOf(line.Queue)?.LastStart(line.User) ?? 0,
                IsOverdue = books.Holds.Overdue.Contains(task),
            }
            : new(-1, new(0, DateTimeOffset.MaxValue, task.Job), amounts);

    /// <summary>Advice asks with another queue or priority than the task has, or before its submit.</summary>
    public static Contender ContenderOf(this RegionBooks books, in Asker asker, long[] amounts)
    {
        var known = books.ContenderOf(asker.Task, amounts);
        return known with { Queue = asker.Queue, Place = known.Place with { Priority = asker.Priority } };
    }

    /// <summary>Whether a waiting task may take the nodes that another has reserved.</summary>
    public static bool Outranks(this RegionBooks books, TaskId task, TaskId holder)
    {
        var (first, second) = (books.ContenderOf(task, []), books.ContenderOf(holder, []));
        if (first.Queue < 0 || second.Queue < 0) return false;
        if (first.Queue == second.Queue) return books.Precedence.Outranks(first, second);
        return books.Desk.Quotas.MetersAny(first.Queue) && books.Holds.Of(task) is { } own && books.Precedence.Outranks(
            first with { Amounts = own.Total }, second with { Amounts = books.Holds.Of(holder)!.Total });
    }
}
