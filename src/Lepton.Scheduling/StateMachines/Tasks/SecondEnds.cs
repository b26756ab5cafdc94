using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Tasks;

/// <summary>Decides about the end of an attempt that has ended in another way before.</summary>
internal static class SecondEnds
{
    /// <summary>
    /// Whether a completion replaces the expiry of the same attempt. It does while the task waits for its next attempt.
    /// Gangs restart together, maps have released the attempt's items, and replicas never complete.
    /// </summary>
    public static bool Counts(TaskRow row, AttemptEnded ended) =>
        row is
        {
            Phase: TaskPhase.Pending,
            Current: { End.Cause: AttemptEndCause.LeaseExpired } current,
            Run: { Gang: null, Template: { Map: null, Replica: null } },
        }
        && ended.End.Cause == AttemptEndCause.Completed && ended.Attempt.Number == current.Number
        && ended.Node is { } node && node.Region == current.Region && node == (current.Node ?? node);

    /// <summary>Refuses the second end, and tells the node when the attempt ran, so that it can be charged.</summary>
    public static Stale Refusal(AttemptEnded ended, AttemptEnd first, int newest) =>
        new("attempt", ended.Attempt.Number, newest)
        {
            Ran = first.StartedAt is { } from && IsOfLostAgent(ended.End) ? (from, first.ChargedUntil) : null,
        };

    /// <summary>Gives an attempt that was declared lost the times that its node charged. Null if it has them.</summary>
    public static AttemptRecord? WithCharges(AttemptRecord run, AttemptEnded ended) =>
        run.End is { Cause: AttemptEndCause.LeaseExpired } first && ended.End is { StartedAt: { } from } real
        && (first.StartedAt is null || real.Cause == AttemptEndCause.Completed)
        && ended.Node is { } node && node.Region == run.Region && node == (run.Node ?? node)
        && run.RanUntil != real.ChargedUntil
            ? run with { StartedAt = from, RanUntil = real.ChargedUntil }
            : null;

    /// <summary>A node makes up such an end when its agent cannot tell it the real one.</summary>
    public static bool IsOfLostAgent(AttemptEnd end) =>
        end.Cause is AttemptEndCause.LeaseExpired or AttemptEndCause.NodeLost;
}
