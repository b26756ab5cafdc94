using Lepton.Model;

namespace Lepton.Scheduling.Services;

/// <summary>Compares the error rate of a new revision with that of the older ones.</summary>
/// <remarks>
/// Both rates cover the same time, so bad requests count against both. Only a revision that serves alone is compared
/// with the past. The counts are kept in memory, and a restart of the silo begins the analysis anew.
/// </remarks>
internal sealed class RevisionAnalysis(DateTimeOffset since)
{
    private const double Margin = 0.01, Evidence = 9;
    private const int HistoryRequests = 1_000;

    /// <summary>Errors that are too few for a rollback delay the update for this long.</summary>
    private static readonly TimeSpan s_doubt = TimeSpan.FromMinutes(5);

    private ErrorRate _concurrent, _history;
    private DateTimeOffset _failedAt;
    private DateTimeOffset? _servesSince;
    private bool _servesAlone;

    /// <summary>Requests before this time were not seen.</summary>
    public DateTimeOffset Since => since;

    public ErrorRate Candidate { get; private set; }

    public ErrorRate Baseline => _servesAlone ? _history : _concurrent;

    /// <summary>Without any baseline, a revision must fail nearly all of its requests.</summary>
    public bool IsWorse => Candidate.Exceeds(Baseline, Margin, Evidence)
        || (_servesAlone && _history.Errors == 0 && Candidate is { Errors: >= 10, Share: > 0.9 });

    public bool IsDoubtful(DateTimeOffset now) => now - _failedAt < s_doubt && Candidate.Share > Baseline.Share + 0.25;

    public bool MayPromote(CanaryRules canary, DateTimeOffset now) =>
        now - _servesSince >= canary.PromoteAfter && Candidate.Requests >= canary.MinRequests && !IsDoubtful(now);

    public void Reset() => (Candidate, _concurrent, _servesSince) = (default, default, null);

    public void Take(ReportLoad report, ServiceRow row, DateTimeOffset now)
    {
        var (isUpdate, serving) = (row.Fallback is not null, row.Replicas.Where(r => r.IsReady && !r.IsStopping));
        if (serving.Any(replica => replica.Revision == row.Revision)) _servesSince ??= now;
        _servesAlone = serving.All(replica => replica.Revision == row.Revision);
        foreach (var (_, revision, rate, _) in report.Outcomes.OrEmpty())
        {
            if (isUpdate && revision == row.Revision)
            {
                Candidate += rate;
                if (rate.Errors > 0) _failedAt = now;
            }
            else if (row.Definition.Find(revision) is { Failure: null })
            {
                if (isUpdate && _servesSince is not null) _concurrent += rate;
                if (_history.Requests > HistoryRequests) _history = new(_history.Requests / 2, _history.Errors / 2);
                _history += rate;
            }
        }
    }
}
