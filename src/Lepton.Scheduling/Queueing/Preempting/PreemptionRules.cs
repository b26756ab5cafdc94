using Lepton.Model;
using Lepton.Scheduling.Queueing.FairShare;

namespace Lepton.Scheduling.Queueing.Preempting;

/// <summary>Decides which single tasks a preemptor may consider, from when on, and in which order.</summary>
/// <remarks>
/// Within a queue, higher priority preempts lower. What may be taken from other queues depends on the whole set of
/// victims, and is decided by <see cref="Reclaim"/>.
/// </remarks>
internal class PreemptionRules(QueueTree tree, TimeSpan minimumRun)
{
    /// <summary>Whether priority and policies allow it. Protection and quotas are not considered.</summary>
    public virtual bool MayPreempt(Preemptor preemptor, RunningTask victim)
    {
        if (victim.Task.Job == preemptor.Replaces) return true;
        if (!victim.IsPreemptible) return false;
        var settings = tree.SettingsOf(preemptor.Queue);
        var isLower = victim.Priority < preemptor.Priority;
        if (victim.Queue != preemptor.Queue)
        {
            return !preemptor.KeepsToOwnQueue && tree.TopOf(victim.Queue) == tree.TopOf(preemptor.Queue)
                && (settings.Reclaim == ReclaimPolicy.Any || (settings.Reclaim != ReclaimPolicy.Never && isLower));
        }

        return !preemptor.OnlyReclaims && (preemptor.Overtakes?.Contains(victim.Task) == true
            || (isLower && (settings.PreemptsLowerPriority || victim.HeldFrom is not null)));
    }

    /// <summary>The time from which a victim has run long enough to be stopped.</summary>
    public DateTimeOffset ProtectedUntil(Preemptor preemptor, RunningTask victim) => victim.HeldFrom
        ?? (preemptor.IsUrgent || preemptor.Overtakes?.Contains(victim.Task) == true
            ? DateTimeOffset.MinValue
            : victim.StartedAt + minimumRun);

    /// <summary>Orders victims, lowest first: by their kind, their queue's share, idleness, and priority.</summary>
    public static long RankOf(VictimKind kind, RunningTask victim) =>
        ((long)kind << 56) | (victim.IsIdle || victim.HeldFrom is not null ? 0L : 1L << 16)
        | (ushort)Math.Clamp(victim.Priority, 0, ushort.MaxValue);

    /// <summary>Adds to a rank what the victim's queue borrows, from 0 to 1. A larger share goes first.</summary>
    public static long WithShare(long rank, double share) =>
        rank | ((long)((1 - Math.Clamp(share, 0, 1)) * int.MaxValue) << 24);
}

/// <summary>The kinds of victim, in the order in which they are taken.</summary>
internal enum VictimKind
{
    /// <summary>Elastic tasks of another queue, beyond their minimum and beyond their queue's quota.</summary>
    BorrowedSurplus,

    Borrower,

    /// <summary>Other elastic tasks beyond their minimum.</summary>
    Surplus,

    LowerPriority,

    /// <summary>The replica that the preemptor replaces.</summary>
    Predecessor,
}
