using Lepton.Model;
using Lepton.Scheduling.Services;
using static System.FormattableString;

namespace Lepton.Scheduling.StateMachines.Services;

/// <summary>Says why a region does not yet run a service as it is defined.</summary>
internal static class ServiceWaits
{
    /// <summary>A replica that has no node after this long is said to wait for room.</summary>
    private static readonly TimeSpan s_placedWithin = TimeSpan.FromSeconds(5);

    /// <param name="awaited">The region whose update comes first.</param>
    public static string? Of(
        ServiceRow row,
        RegionId? awaited,
        IEnumerable<PendingReplica> pending,
        RevisionAnalysis analysis,
        DateTimeOffset now)
    {
        if (row.Definition.IsStopped) return null;
        if (row.IsEvacuated) return "The region is evacuated, so it runs no replica.";
        if (row.Desired == 0 && ReplicaSet.AwaitsRequest(row))
        {
            return Invariant($"{row.Failures} replicas have failed. The next starts on a request or a change.");
        }

        var live = row.Replicas.Where(replica => !replica.IsStopping).ToList();
        if (row is { Failures: > 0, LastFailure: { } failure } && row.NextStartAt > now && live.Count < row.Desired)
        {
            var seconds = Math.Ceiling((row.NextStartAt - now).TotalSeconds);
            return Invariant($"The next replica starts in {seconds} s, as the last one failed: {failure.Why}");
        }

        if (live.Find(replica => !replica.IsPlaced && now - replica.CreatedAt >= s_placedWithin) is { } waiting)
        {
            var why = pending.FirstOrDefault(replica => replica.Job == waiting.Job);
            var isHeldUp = row.Definition.Rules.Unavailable == 0
                && live.Exists(replica => replica.Revision != row.Revision || replica.LeavesSince is not null);
            var rule = row.Definition.HasCanary && waiting.Revision == row.Revision ? ", as a canary replaces nothing"
                : isHeldUp ? ", and update.unavailable is 0"
                : "";
            var waits = why switch
            {
                { Reason: PendingReason.BudgetExhausted } => $"is held by a budget: {why.Evidence}",
                { Reason: PendingReason.QuotaExceeded } => $"waits for quota{rule}",
                { ExpectsCapacity: true } => "waits for its machine",
                _ when row.EarlyFailures >= CrashLoop.Failures =>
                    "waits for free capacity, because replicas that keep failing preempt nothing",
                _ => $"waits for capacity{rule}",
            };
            return $"A replica {waits}. See: lepton explain {waiting.Job}/0";
        }

        if (live.Find(replica => replica.News?.Probe is not null) is { News.Probe: var seen })
        {
            return $"A replica is not ready: {seen}.";
        }

        if (live.Exists(replica => !replica.IsReady)) return "A replica is not ready yet.";
        if (row.Fallback is not null && analysis.IsDoubtful(now))
        {
            return "The update waits for more requests, because the new revision has failed some.";
        }

        if (row is { IsProven: true, Definition.HasCanary: true }) return null;
        if (awaited is { } region) return $"The update waits for {region}, which comes first.";
        var isOnTrial = !row.IsProven || live.Exists(replica => replica.Revision != row.Revision);
        return isOnTrial && live.Count > 0
            ? Invariant($"A new replica must stay ready for {row.Definition.Rules.Steady.TotalSeconds:0.###} s.")
            : null;
    }
}
