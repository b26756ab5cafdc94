using Lepton.Model;

namespace Lepton.Door;

/// <summary>Ejects replicas that fail many more requests than the others do in the same time.</summary>
/// <remarks>
/// <see cref="ReplicaPicker"/> spreads failing requests over all replicas, so bad requests make no outlier. A session
/// cannot be spread, and counts with one error. The caller holds the route's lock.
/// </remarks>
internal sealed class OutlierDetector
{
    private const double Margin = 0.25, Evidence = 14;

    /// <summary>An outlier also has this many times the mean number of the others' errors.</summary>
    private const double ErrorsOverMean = 1.5;

    private const int ShortestWindow = 10, LongestWindow = 200, MostBaseTimes = 10;

    private static readonly TimeSpan s_baseTime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_forgetAfter = TimeSpan.FromHours(1);

    private ErrorRate _all;

    public void Count(ReplicaHealth replica, bool isError, ulong? session)
    {
        if (replica.IsEjected || (isError && session is { } one && !replica.FailedSessions.Add(one))) return;
        var request = new ErrorRate(1, isError ? 1 : 0);
        if (replica.Window == default) replica.AllBefore = _all;
        (_all, replica.Unreported) = (_all + request, replica.Unreported + request);
        if (isError || replica.Window != default) replica.Window += request;
        var (own, others) = (replica.Window, Others(replica));
        if (own.Requests >= LongestWindow || (own.Requests >= ShortestWindow && own.Share <= others.Share + Margin / 2))
        {
            CloseWindow(replica);
        }
    }

    /// <summary>Ends the ejections whose time is over, and ejects outliers: at most half of the replicas.</summary>
    public void Review(IReadOnlyList<ReplicaHealth> ready, DateTimeOffset now)
    {
        var ejected = 0;
        foreach (var replica in ready)
        {
            replica.IsEjected = (replica.IsReplaced || now < replica.EjectedUntil) && ejected < ready.Count / 2;
            if (replica.IsEjected) ejected++;
        }

        foreach (var replica in ready)
        {
            var (own, others) = (replica.Window, Others(replica));
            if (replica.IsEjected || ejected >= ready.Count / 2 || !own.Exceeds(others, Margin, Evidence)
                || own.Errors * (ready.Count - ejected - 1) < ErrorsOverMean * others.Errors) continue;
            replica.Ejections = now - replica.EjectedUntil < s_forgetAfter ? replica.Ejections + 1 : 1;
            replica.EjectedUntil = now + (s_baseTime * Math.Min(replica.Ejections, MostBaseTimes));
            replica.IsEjected = true;
            ejected++;
            CloseWindow(replica);
        }
    }

    private ErrorRate Others(ReplicaHealth replica) => _all - replica.AllBefore - replica.Window;

    private static void CloseWindow(ReplicaHealth replica)
    {
        replica.Window = default;
        replica.FailedSessions.Clear();
    }
}
