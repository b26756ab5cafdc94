using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Services;

/// <summary>What the proxies of a region have reported of one service. It is kept in memory only.</summary>
internal sealed class LoadBook(DateTimeOffset since)
{
    /// <summary>Rates and latencies are those of this span.</summary>
    private static readonly TimeSpan s_window = TimeSpan.FromSeconds(60);

    /// <summary>The report of a proxy counts for this long.</summary>
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(4);

    private readonly SortedDictionary<string, (ReportLoad Report, DateTimeOffset At)> _doors =
        new(StringComparer.Ordinal);

    private readonly Queue<(DateTimeOffset At, RequestCounts Counts)> _counts = new();
    private RequestCounts? _sum;

    /// <summary>Null: no proxy has reported lately.</summary>
    public double? Demand => _doors.Count == 0 ? null : _doors.Values.Sum(door => door.Report.Demand);

    public int Open => _doors.Values.Sum(door => door.Report.Waiting + door.Report.Loads.Sum(load => load.Open));

    public RequestCounts Counts => _sum ??= _counts.Aggregate(RequestCounts.None, (sum, one) => sum.Add(one.Counts));

    public ImmutableArray<ReplicaLoad> Loads =>
    [
        .. _doors.Values.SelectMany(door => door.Report.Loads)
            .GroupBy(load => load.Replica, (replica, loads) => new ReplicaLoad(replica, loads.Sum(load => load.Open))),
    ];

    public ImmutableArray<CallerUse> Uses => _doors.Count == 1
        ? _doors.Values.First().Report.Uses
        : [.. _doors.Values.SelectMany(door => door.Report.Uses.OrEmpty())];

    public TimeSpan Window(DateTimeOffset now) => now - since < s_window ? now - since : s_window;

    /// <summary>Returns the replicas that a proxy has ejected at least so often in a row.</summary>
    public ImmutableArray<JobId> Ejected(int times = 1) =>
    [
        .. _doors.Values.SelectMany(door => door.Report.Outcomes.OrEmpty())
            .Where(replica => replica.Ejections >= times).Select(replica => replica.Replica).Distinct(),
    ];

    /// <summary>Returns false for a report that is late or repeated.</summary>
    public bool Take(ReportLoad report, DateTimeOffset now)
    {
        if (_doors.TryGetValue(report.Door, out var known) && known.Report.Sequence >= report.Sequence) return false;
        _doors[report.Door] = (report, now);
        if (report.Counts.Requests == 0) return true;
        _counts.Enqueue((now, report.Counts));
        _sum = null;
        return true;
    }

    public void Age(DateTimeOffset now)
    {
        foreach (var (door, _) in _doors.Where(door => now - door.Value.At > s_fresh).ToList()) _doors.Remove(door);
        for (; _counts.TryPeek(out var oldest) && now - oldest.At >= s_window; _sum = null) _counts.Dequeue();
    }
}
