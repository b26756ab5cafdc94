using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>What the newest jobs of each name have cost, over the least that their quotes allowed.</summary>
/// <remarks>Nothing is stored, so after a restart quotes follow from the prices again.</remarks>
internal sealed class QuoteHistory
{
    private const int JobsKept = 5, NamesKept = 4096;

    /// <summary>The likely bound lies this far above the worst of the earlier jobs.</summary>
    private const double LikelyFactor = 1.2;

    /// <summary>Without earlier jobs, the parts of the way from the least cost to that on demand.</summary>
    private const double ExpectedPart = 0.05, LikelyPart = 0.85;

    private readonly Dictionary<(TenantId, string), OrderedDictionary<JobId, double>> _ratios = [];

    public static (double Expected, double Likely) WithoutHistory(double least, double onDemand) =>
        (least + (ExpectedPart * (onDemand - least)), least + (LikelyPart * (onDemand - least)));

    public void Add(JobDescription job)
    {
        if (job is not { Phase: JobPhase.Succeeded, Spec.Quote.Least: > 0 and var least, Paid: { } paid }) return;
        if (_ratios.Count >= NamesKept) _ratios.Clear();
        var name = (job.Spec.Tenant, job.Spec.Name);
        if (!_ratios.TryGetValue(name, out var jobs)) _ratios.Add(name, jobs = []);
        jobs[job.Job] = paid.UsdMicros / least;
        if (jobs.Count > JobsKept) jobs.RemoveAt(0);
    }

    /// <summary>The expected cost of a job, and one that it rarely exceeds.</summary>
    public (double Expected, double Likely) Of(JobSpec spec, double least, double onDemand, double ceiling)
    {
        if (least >= onDemand || _ratios.GetValueOrDefault((spec.Tenant, spec.Name)) is not { Count: JobsKept } jobs)
        {
            return WithoutHistory(least, onDemand);
        }

        var sorted = jobs.Values.Order().ToList();
        return (Math.Min(ceiling, least * sorted[JobsKept / 2]), Math.Min(ceiling, least * sorted[^1] * LikelyFactor));
    }
}
