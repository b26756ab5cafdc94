using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>How a region queues a guest, and keeps in touch with its owner.</summary>
internal static class GuestRules
{
    public static WaitingTask WaitingGuest(this IRegionView state, AttemptId attempt, RunSpec run, Moment now) => new()
    {
        Task = attempt.Task,
        Shape = TaskShape.OfGuest(run, state.Self),
        Queue = run.Queue,
        Priority = run.Priority,
        SubmittedAt = run.SubmittedAt,
        QueuedAt = now.At,
        LastAttempt = attempt.Number,
        Run = run,
        FetchedOn = run.FetchedOn,
        Checkpoint = run.Guest?.Checkpoint,
        EarlyFailures = run.EarlyFailures,
        Done = run.Done,
    };

    /// <summary>Passes the news of a guest on to its owner.</summary>
    public static void TellOwner(this IRegionView state, TaskFetches news, Effects effects)
    {
        var owner = news.Attempt.Task.Owner;
        if (owner == state.Self || state.Peers.Find(owner)?.Summary is null) return;
        effects.Send(Address.Of(owner), news with { Host = state.Self }, SendMode.Once);
    }

    /// <summary>Notes that the lease of a guest has been over for so long.</summary>
    public static void NoteOverdue(this IRegionView state, Guest guest, TimeSpan overdue, Moment now, Effects effects)
    {
        if (guest.IsTakenBack || overdue <= state.Settings.DelegationTakeBack - state.Settings.DelegationLease) return;
        guest.IsTakenBack = true;
        state.Agenda.PlanSoon(now, effects);
    }
}
