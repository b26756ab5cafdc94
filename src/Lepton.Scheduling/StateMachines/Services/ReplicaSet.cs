using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Services;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Services;

/// <summary>Starts and stops the jobs of replicas, and writes what is heard of them into the row.</summary>
internal static class ReplicaSet
{
    private static readonly TimeSpan s_longestPause = TimeSpan.FromMinutes(5);

    /// <summary>A replica that was ready may have died of a request, which must not keep the service down.</summary>
    private static readonly TimeSpan s_longestPauseIfReady = TimeSpan.FromSeconds(8);

    public static ServiceRow CarryOut(ServiceRow row, ReplicaPlan plan, RegionId self, Moment now, Effects effects)
    {
        foreach (var (job, why) in plan.Stops)
        {
            row = Change(row, job, replica => replica with { StopWhy = why });
            if (Find(row, job) is { IsAccepted: true } stopped) Cancel(stopped, row, effects);
        }

        if (plan.Starts.Count == 0) return row;
        // One moment may see several plans.
        var chance = SeedStream.For(now.Seed, $"{row.Key} {row.Replicas.LastOrDefault()?.Job}");
        foreach (var (id, replaced) in plan.Starts)
        {
            var revision = row.Definition.Find(id)!;
            var replica = new Replica(ReplicaJobs.NewId(self, ref chance), revision.Id, now.At)
            {
                Replaces = replaced,
                ReclaimBound = plan.ReclaimBound ?? row.Replicas.FirstOrDefault(r => r.Job == replaced)?.ReclaimBound,
                Round = id == row.Revision ? row.Failures : row.FallbackFailures,
                EarlyFailures = id == row.Revision ? row.EarlyFailures : row.FallbackFailures,
                Members = revision.Spec.TaskCount,
            };
            row = row with { Replicas = row.Replicas.Add(replica) };
            var submit = ReplicaJobs.Submit(replica, revision, row.Definition.Rules);
            var user = row.Definition.Owner is "" ? null : row.Definition.Owner;
            submit = submit with { Spec = submit.Spec with { User = user } };
            effects.Send(Address.Of(replica.Job), submit, SendMode.Owed);
        }

        return row;
    }

    public static ServiceRow Accepted(ServiceRow row, JobId job, Effects effects)
    {
        if (Find(row, job) is not { IsAccepted: false } replica) return row;
        if (replica.IsStopping) Cancel(replica, row, effects);
        return Change(row, job, known => known with { IsAccepted = true });
    }

    public static ServiceRow Hear(ServiceRow row, ReplicaNews news, Moment now)
    {
        var job = news.Attempt.Task.Job;
        if (Find(row, job) is not { } replica) return row;
        var isLate = replica.News is { } known
            && (news.Attempt.Number, news.Order).CompareTo((known.Attempt.Number, known.Order)) <= 0;
        if (news.Attempt.Task.Index == 0 && !isLate)
        {
            var isSame = replica.News?.Attempt == news.Attempt;
            var since = !news.IsReady ? null : isSame ? replica.ReadySince ?? now.At : (DateTimeOffset?)now.At;
            var unready = news.IsReady || !isSame ? null : replica.IsReady ? now.At : replica.UnreadySince;
            replica = replica with { News = news, ReadySince = since, UnreadySince = unready };
        }
        else if (news.Attempt.Task.Index == 0 || !news.MustLeave)
        {
            return row;
        }

        if (news.MustLeave) replica = replica with { LeavesSince = replica.LeavesSince ?? now.At };
        return Change(row, job, _ => replica);
    }

    /// <summary>Any end that nobody asked for is a failure, also one with exit code 0.</summary>
    public static ServiceRow Ended(ServiceRow row, ReplicaEnded ended, Moment now)
    {
        if (Find(row, ended.Job) is not { } replica) return row;
        row = row with { Replicas = row.Replicas.Remove(replica) };
        if (replica is { IsStopping: true, IsSteady: true }) row = EndCrashLoop(row, replica);
        if (replica.IsStopping || ended.Phase == JobPhase.Cancelled) return row;
        if (replica.Revision == row.Revision)
        {
            var (failures, startAt) = BackOff(replica, row.Failures, row.NextStartAt, now.At);
            var early = Math.Max(row.EarlyFailures, replica.EarlyFailures + 1);
            return row with { Failures = failures, NextStartAt = startAt, EarlyFailures = early, LastFailure = ended };
        }

        // A successor that has a node by now has not taken this replica's capacity.
        if (row.Replicas.FirstOrDefault(r => r.Replaces == replica.Job && r.IsPlaced) is { } successor)
        {
            row = Change(row, successor.Job, known => known with { Replaces = null });
        }

        if (replica.Revision != row.Fallback?.Id) return row;
        var (rounds, fallbackAt) = BackOff(replica, row.FallbackFailures, row.NextFallbackAt, now.At);
        var last = row.Failures == 0 ? ended : row.LastFailure;
        return row with { FallbackFailures = rounds, NextFallbackAt = fallbackAt, LastFailure = last };
    }

    /// <summary>During an update, a new replica is steady only once its requests were seen to go well.</summary>
    public static ServiceRow MarkSteady(ServiceRow row, RevisionAnalysis analysis, Moment now)
    {
        var steady = row.Definition.Rules.Steady;
        var isHeld = row.Fallback is not null && (analysis.IsDoubtful(now.At) || now.At - analysis.Since < steady);
        foreach (var replica in row.Replicas)
        {
            if (now.At - replica.ReadySince >= CrashLoop.HealthyAfter) row = EndCrashLoop(row, replica);
            var isCurrent = replica.Revision == row.Revision;
            if (replica.IsSteady || !(now.At - replica.ReadySince >= steady) || (isCurrent && isHeld)) continue;
            row = Change(row, replica.Job, known => known with { IsSteady = true });
            row = isCurrent ? row with { IsProven = true, Failures = 0 } : row with { FallbackFailures = 0 };
        }

        return row;
    }

    /// <summary>Notes that the old revision serves during an update, or that it keeps failing too.</summary>
    public static ServiceRow MarkFallback(ServiceRow row)
    {
        var serves = row.Fallback is { Id: var old }
            && (row.Replicas.Any(replica => replica.Revision == old && replica is { IsReady: true, IsStopping: false })
                || row is { HasFallbackServed: true, FallbackFailures: < CrashLoop.Failures, Desired: > 0 });
        return serves == row.HasFallbackServed ? row : row with { HasFallbackServed = serves };
    }

    /// <summary>Has one of the outliers replaced, unless a replacement is under way.</summary>
    public static ServiceRow MarkOutlier(ServiceRow row, ImmutableArray<JobId> outliers, Moment now)
    {
        var live = row.Replicas.Where(replica => !replica.IsStopping);
        if (outliers.IsEmpty || live.Any(replica => replica.IsOutlier)) return row;
        if (live.FirstOrDefault(replica => outliers.Contains(replica.Job)) is not { Job: var job }) return row;
        var failure = new ReplicaEnded(job, JobPhase.Failed, "it was ejected twice for its error rate", now.At);
        return Change(row with { LastFailure = failure }, job, replica => replica with { IsOutlier = true });
    }

    public static Replica? Find(ServiceRow row, JobId job) => row.Replicas.FirstOrDefault(r => r.Job == job);

    /// <summary>A revision at <c>min: 0</c> that has never worked is not retried while nobody asks for it.</summary>
    public static bool AwaitsRequest(ServiceRow row) =>
        row is { IsProven: false, Failures: >= CrashLoop.Failures, Definition.Rules.Min: 0 }
        && row.Definition.ChangedAt <= row.LastFailure?.At && row.Replicas.All(replica => replica.IsStopping);

    /// <summary>A steady replica is replaced at once. Starts that fail together are one round.</summary>
    private static (int Rounds, DateTimeOffset StartAt) BackOff(
        Replica failed, int rounds, DateTimeOffset startAt, DateTimeOffset now)
    {
        var soonest = failed.CreatedAt.AddSeconds(1);
        if (failed.IsSteady || failed.Round < rounds) return (rounds, startAt > soonest ? startAt : soonest);
        var longest = failed.IsReady || failed.UnreadySince is not null ? s_longestPauseIfReady : s_longestPause;
        return (rounds + 1, now.AddSeconds(Math.Min(Math.Pow(2, Math.Min(rounds, 20)), longest.TotalSeconds)));
    }

    /// <summary>Only a replica that started after failures shows that they are over.</summary>
    private static ServiceRow EndCrashLoop(ServiceRow row, Replica healthy) =>
        healthy.EarlyFailures > 0 && healthy.Revision == row.Revision
            ? Change(row with { EarlyFailures = 0 }, healthy.Job, known => known with { EarlyFailures = 0 })
            : row;

    /// <summary>
    /// Of a gang that serves, the first member goes first, so that it can drain. Its job ends the rest.
    /// </summary>
    private static void Cancel(Replica replica, ServiceRow row, Effects effects)
    {
        var first = new TaskId(replica.Job, 0);
        if (replica is { Members: > 1, IsReady: true })
        {
            var cancel = new CancelTask(first, replica.StopWhy!, Force: false, row.Definition.Service.Team);
            effects.Send(Address.Of(first), cancel, SendMode.Owed);
        }
        else
        {
            var cancel = new CancelJob(replica.Job, replica.StopWhy!, Force: false);
            effects.Send(Address.Of(replica.Job), cancel, SendMode.Owed);
        }
    }

    private static ServiceRow Change(ServiceRow row, JobId job, Func<Replica, Replica> change) =>
        row with { Replicas = ImmutableArray.CreateRange(row.Replicas, r => r.Job == job ? change(r) : r) };
}
