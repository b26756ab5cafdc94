using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Moving;

/// <summary>Which running work a plan may move, and what a move of it loses.</summary>
internal sealed class Movable(IMovingView state)
{
    /// <summary>Taken for what is not known.</summary>
    private static readonly TimeSpan UsualRun = TimeSpan.FromHours(1);

    /// <summary>A program may report any total. More than a year does not count.</summary>
    private const double LongestSeconds = 365 * 86_400;

    private RebalancingSettings Limits => state.Settings.Rebalancing;

    /// <summary>
    /// Nobody is told to stop twice, right after its start, shortly before its end, or more often than is allowed.
    /// </summary>
    /// <param name="isRollback">It goes back to where it was: only the first of these counts.</param>
    public bool May(PlacedTask placed, Moment now, bool isRollback = false)
    {
        if (placed.StartedAt is not { } started || placed.Attempt == 0 || placed.Stop.IsPreempted
            || placed.Member.Broken)
        {
            return false;
        }

        if (!placed.Preemptible || placed.Quota.IsReleased || state.Moves.Has(placed.Task)) return false;
        if (placed.Template.Replica is not null || placed.Shape.HasRoles) return false;
        if (StartGates.MustStay(state, placed)) return false;
        if (isRollback) return true;

        // A gang grows in another region only by claims.
        var mayGrow = placed.Region == state.Self && placed.Gang?.Members.Length < placed.Template.Elastic?.Max;
        if (mayGrow && state.Fleet.Regions.IsEmpty) return false;
        if (placed.IsSurplus || state.Auctions.GetValueOrDefault(placed.Task)?.Winner is not null) return false;
        if (IsSizedByBids(placed)) return false;
        if (now.At - started < Limits.MinimumRun) return false;
        if (ExpectedLeft(placed, now) is { } left && left < Limits.NearlyDone) return false;
        return state.Moves.TimesMoved(placed.Task.Job, now.At) < Limits.MovesPerJob;
    }

    /// <summary>A plan values a gang at its present size, whereas a bid also chooses the size.</summary>
    private bool IsSizedByBids(PlacedTask placed) =>
        placed is { Template.IsElasticGang: true, MayMoveByBid: true } && Limits.Mode == RebalancingMode.Automatic
        && !state.Fleet.Regions.IsEmpty && state.Queue.Find(placed.Task.Job) is { } job
        && state.MaxWaitOf(job.Spec.Queue) is not null;

    public static TimeSpan Left(TimeSpan? expected) => expected ?? UsualRun;

    /// <summary>Null: nobody knows how long it runs.</summary>
    public TimeSpan? ExpectedLeft(PlacedTask placed, Moment now)
    {
        var work = state.WorkOf(placed, now);
        return ExpectedLeft(work, state.AllocationOf(state.LeaderOf(placed)) ?? work.On(""), now);
    }

    public TimeSpan? ExpectedLeft(in Workload work, Allocation on, Moment now) =>
        state.Estimator.SecondsLeft(work, on, now.At) is { } left
            ? TimeSpan.FromSeconds(Math.Min(left, LongestSeconds))
            : null;

    /// <summary>
    /// Work since its newest checkpoint, at most what it does between two of them; all of it, when it keeps none.
    /// </summary>
    public static TimeSpan Lost(PlacedTask placed, Moment now)
    {
        var since = placed.Saves.SavedAt ?? placed.StartedAt ?? now.At;
        if (since >= now.At) return TimeSpan.Zero;

        // A program with its own folder saves as seldom as it likes.
        if (placed.Template.CheckpointFolder is not null) return now.At - since;
        return placed.Saves.CheckpointEvery is { } every && now.At - since > every ? every : now.At - since;
    }
}
