using Lepton.Model;
using Lepton.Scheduling.Queueing;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>Applies <c>maxWait</c>: a job that has waited so long goes first, for a tenth of that time.</summary>
/// <remarks>
/// A job whose waits add up to four times <c>maxWait</c> goes first until it ends. One wait counts as <c>maxWait</c> at
/// most, because the rest of it is not spent behind shorter jobs.
/// </remarks>
internal static class WaitBounds
{
    /// <summary>The rank of a job that goes first until it ends. Claims carry it to other regions.</summary>
    public const double FirstUntilEnd = -3e12;

    private const double TurnShare = 0.1;

    private const int WaitsInAll = 4;

    /// <summary>Null if the queue does not put short work first.</summary>
    public static TimeSpan? MaxWaitOf(this IWorkView state, string queue) =>
        state.QueueUsage.Tree.MaxWaitOf(state.QueueUsage.Find(queue));

    /// <summary>How long a job that has reached maxWait goes first.</summary>
    public static TimeSpan? TurnOf(this IWorkView state, string queue) => state.MaxWaitOf(queue) * TurnShare;

    /// <summary>Whether such work can be preempted for shorter work at no risk to its result.</summary>
    public static bool YieldsToShorter(this TaskTemplate template) =>
        template is { Preemptible: true, MaxMoves: not 0, CheckpointEvery: not null, Due: null }
        && !template.IsInteractive() && !template.Retry.On.OrEmpty().Contains(AttemptEndCause.Preempted);

    /// <summary>When the job goes first; null if it waits for nothing, or its queue has no bound.</summary>
    public static DateTimeOffset? OverdueAt(this IWorkView state, QueuedJob job)
    {
        if (job.Line is not { Count: > 0 } || (job.IsElastic && job.UnderWay > 0)) return null;
        if (state.MaxWaitOf(job.Spec.Queue) is not { } maxWait) return null;
        var left = job.UnderWay > 0 ? maxWait : (maxWait * WaitsInAll) - job.Waited;
        return WaitsSince(job) + TimeSpan.FromTicks(Math.Clamp(left.Ticks, 0, maxWait.Ticks));
    }

    public static bool GoesFirstUntilEnd(this IWorkView state, QueuedJob job) =>
        job.Waited >= state.MaxWaitOf(job.Spec.Queue) * WaitsInAll;

    /// <summary>Adds up the times between the stored attempts of a job, after a restart of the region.</summary>
    public static void RecallWaits(this IWorkView state, QueuedJob job, IEnumerable<TaskRow> tasks)
    {
        if (state.MaxWaitOf(job.Spec.Queue) is null) return;
        var since = job.SubmittedAt;
        foreach (var attempt in tasks.SelectMany(task => task.Attempts).OrderBy(attempt => attempt.LeasedAt))
        {
            state.AddWait(job, attempt.LeasedAt - since);
            if (attempt.End is not { } end) return;
            if (end.EndedAt > since) since = end.EndedAt;
        }
    }

    /// <summary>Restarts the wait of a job of which an attempt is about to begin, or has ended.</summary>
    public static void Serve(this IWorkView state, QueuedJob job, DateTimeOffset now, bool begins)
    {
        if (state.TurnOf(job.Spec.Queue) is { } turn)
        {
            var isOverdue = state.OverdueAt(job) <= now;
            if (isOverdue && !begins) return;
            if (isOverdue) job.FirstUntil = now + turn;
            if (begins && job.UnderWay == 0) state.AddWait(job, now - WaitsSince(job));
            job.Line?.Change();
        }

        job.ServedAt = now;
    }

    private static DateTimeOffset WaitsSince(QueuedJob job) =>
        job.ServedAt > job.SubmittedAt ? job.ServedAt : job.SubmittedAt;

    private static void AddWait(this IWorkView state, QueuedJob job, TimeSpan wait) =>
        job.Waited += TimeSpan.FromTicks(Math.Clamp(wait.Ticks, 0, state.MaxWaitOf(job.Spec.Queue)!.Value.Ticks));
}
