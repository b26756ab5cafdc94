using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Regions.Books;

/// <summary>Describes a waiting task as a pass would, for those who ask about it between passes.</summary>
internal static class Askers
{
    /// <summary>See <see cref="QuotaView.SeenBy"/>. A gang's member sees what its first member does.</summary>
    public static QuotaView.Scope SeenBy(this RegionBooks books, TaskId task, TaskShape shape, Moment now) =>
        books.Holds.Quota.SeenBy(books.Holds.Quota.IsEmpty ? default : Of(books, task, now), shape, now.At);

    public static Asker Of(RegionBooks books, TaskId task, Moment now)
    {
        var (queue, waiting) = (books.Desk.Find(books.QueueOf(task)), books.Queue.Find(task));
        if (waiting?.Run is { } run)
        {
            var guest = books.RunTimes.AskerOf(waiting, run.Template, queue, now);
            return run.Gang is not { } gang
                ? guest
                : guest with { Task = new TaskId(task.Job, gang.Members[0]), Members = gang.Members.Length };
        }

        if (books.Queue.Find(task.Job) is not { } job || !job.Has(task.Index)) return default;
        var group = job.GroupOf(task.Index);
        return books.RunTimes.AskerOf(group, group.Group.GangOf(task.Index).First, queue, now) with
        {
            Members = Math.Max(1, group.Group.Template.GangLeast),
        };
    }
}
