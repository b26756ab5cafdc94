using Lepton.Model;
using Lepton.Scheduling.Services;
using static System.FormattableString;

namespace Lepton.Scheduling.StateMachines.Services;

/// <summary>Decides when a region rolls an update back or promotes its canary, for all regions.</summary>
internal static class RolloutVerdict
{
    private const int FailuresToRollBack = 3;

    /// <summary>Returns the next definition, or null while the update continues as it is.</summary>
    public static ServiceDefinition? Of(
        ServiceRow row, RevisionAnalysis analysis, bool hasDemand, RegionId self, DateTimeOffset now)
    {
        if (row.Fallback is not { } good) return null;
        var service = row.Definition;
        if (WhyFailed(row, analysis, hasDemand, self) is { } why) return service.Failed(why, good, self, now);
        return service.HasCanary && row is { IsProven: true, Failures: 0, Desired: > 0 }
            && analysis.MayPromote(service.Rules.Canary!, now)
            ? service.Promoted().DecidedBy(self, now)
            : null;
    }

    private static string? WhyFailed(ServiceRow row, RevisionAnalysis analysis, bool hasDemand, RegionId self)
    {
        if (analysis.IsWorse)
        {
            return $"it failed {analysis.Candidate} requests in {self}, and the revision before {analysis.Baseline}";
        }

        if (analysis.Rejections is var (rejected, before))
        {
            return $"it answered {rejected} requests with 4xx in {self}, and the revision before {before}";
        }

        if (row.Failures >= FailuresToRollBack)
        {
            return Invariant($"{row.Failures} replicas failed in {self}, the last with: {row.LastFailure!.Why}");
        }

        // Further tries would prolong an outage.
        var needed = hasDemand ? row.Desired : Math.Min(row.Desired, row.Definition.Rules.Min);
        return row is { Failures: > 0, IsProven: false, Definition.HasCanary: false }
            && row.Replicas.Count(replica => replica.IsReady && !replica.IsStopping) < needed
            ? $"a replica failed in {self} while too few others served: {row.LastFailure!.Why}"
            : null;
    }
}
