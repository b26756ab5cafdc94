using Lepton.Model;

namespace Lepton.Scheduling.Services;

/// <summary>Compares the error rate of a new revision with that of the older ones.</summary>
/// <remarks>
/// Both rates cover the same time, so bad requests count against both. Only a revision that serves alone is compared
/// with the past. The counts are kept in memory, and a restart of the silo begins the analysis anew.
/// </remarks>
internal sealed class RevisionAnalysis(DateTimeOffset since)
{
    private const double Margin = 0.01, WideMargin = 0.25, Evidence = 9;

    /// <summary>Errors that are too few for a rollback delay the update for this long.</summary>
    private static readonly TimeSpan s_doubt = TimeSpan.FromMinutes(5);

    /// <summary>The errors, and the answers with 4xx.</summary>
    private readonly Rates _errors = new(), _rejections = new();
    private DateTimeOffset? _servesSince;
    private bool _servesAlone;

    /// <summary>Requests before this time were not seen.</summary>
    public DateTimeOffset Since => since;

    public ErrorRate Candidate => _errors.Candidate;

    public ErrorRate Baseline => _errors.Baseline(_servesAlone);

    /// <summary>Without any baseline, a revision must fail nearly all of its requests.</summary>
    public bool IsWorse => Candidate.Exceeds(Baseline, Margin, Evidence)
        || (_servesAlone && Baseline.Errors == 0 && Candidate is { Errors: >= 10, Share: > 0.9 });

    /// <summary>The shares of 4xx, if that of the new revision is far higher.</summary>
    /// <remarks>A caller may have begun to send bad requests, so a revision that is alone must reject all.</remarks>
    public (ErrorRate New, ErrorRate Old)? Rejections =>
        (_rejections.Candidate, _rejections.Baseline(_servesAlone)) is var (own, old)
        && own.Exceeds(old, WideMargin, Evidence) && (!_servesAlone || RejectsAll(20)) ? (own, old) : null;

    public bool IsDoubtful(DateTimeOffset now) =>
        (now - _errors.FailedAt < s_doubt && Candidate.Share > Baseline.Share + WideMargin)
        || (now - _rejections.FailedAt < s_doubt && RejectsAll(2) && _rejections.Baseline(_servesAlone).Share < 0.5);

    public bool MayPromote(CanaryRules canary, DateTimeOffset now) => now - _servesSince >= canary.PromoteAfter
        && _rejections.Candidate.Requests >= canary.MinRequests && !IsDoubtful(now);

    public void Reset()
    {
        _errors.Reset();
        _rejections.Reset();
        _servesSince = null;
    }

    public void Take(ReportLoad report, ServiceRow row, DateTimeOffset now)
    {
        var (isUpdate, serving) = (row.Fallback is not null, row.Replicas.Where(r => r.IsReady && !r.IsStopping));
        if (serving.Any(replica => replica.Revision == row.Revision)) _servesSince ??= now;
        _servesAlone = serving.All(replica => replica.Revision == row.Revision);
        foreach (var seen in report.Outcomes.OrEmpty())
        {
            var rejected = new ErrorRate(seen.Rate.Requests - seen.Ignored, seen.Rejected);
            foreach (var (rates, rate) in new[] { (_errors, seen.Rate), (_rejections, rejected) })
            {
                if (isUpdate && seen.Revision == row.Revision)
                {
                    rates.AddNew(rate, now);
                }
                else if (row.Definition.Find(seen.Revision) is { Failure: null })
                {
                    rates.AddOld(rate, isConcurrent: isUpdate && _servesSince is not null);
                }
            }
        }
    }

    private bool RejectsAll(int least) => _rejections.Candidate is { Share: 1 } all && all.Errors >= least;

    private sealed class Rates
    {
        private const int HistoryRequests = 1_000;

        private ErrorRate _concurrent, _history;

        public ErrorRate Candidate { get; private set; }

        public DateTimeOffset FailedAt { get; private set; }

        public ErrorRate Baseline(bool servesAlone) => servesAlone ? _history : _concurrent;

        public void Reset() => (Candidate, _concurrent) = (default, default);

        public void AddNew(ErrorRate rate, DateTimeOffset now)
        {
            Candidate += rate;
            if (rate.Errors > 0) FailedAt = now;
        }

        public void AddOld(ErrorRate rate, bool isConcurrent)
        {
            if (isConcurrent) _concurrent += rate;
            if (_history.Requests > HistoryRequests) _history = new(_history.Requests / 2, _history.Errors / 2);
            _history += rate;
        }
    }
}
