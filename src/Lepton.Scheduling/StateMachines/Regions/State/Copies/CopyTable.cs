using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;

namespace Lepton.Scheduling.StateMachines.Regions.State.Copies;

/// <summary>Knows where the copies of large inputs are, and closes the regions that lack one to waiting work.</summary>
internal sealed class CopyTable(ICopyView state)
{
    /// <summary>A transfer that costs at most these seconds is made by the task itself.</summary>
    private const double CheapSeconds = 30;

    private const int MostReported = 512;

    private readonly Dictionary<JobId, HashSet<RegionId>> _opened = [];
    private (long Respecified, ImmutableArray<StoredCopy> Stored, ImmutableArray<DataCopy> Copies)? _whole;

    public CacheStore Store { get; } = new(state);

    public CopyJobs Jobs => field ??= new(state);

    public CopyBudget Budget => field ??= new(state);

    /// <summary>The jobs that could run in a region that is open to them, as of the last look.</summary>
    public HashSet<JobId> Unblocked { get; } = [];

    /// <summary>Lets a job's tasks go to a region without a copy, and fetch their inputs themselves.</summary>
    public void Open(JobId job, RegionId region)
    {
        if (!_opened.TryGetValue(job, out var regions)) _opened.Add(job, regions = []);
        if (regions.Add(region)) state.Peers.Freed();
    }

    public void Forget(JobId job) => _opened.Remove(job);

    public TaskShape Narrow(TaskShape shape, JobId job) =>
        Closed(shape, job) is { IsEmpty: false } closed ? shape.Avoiding(closed) : shape;

    /// <summary>The allowed regions in which an own job has to wait for a copy.</summary>
    public ImmutableArray<RegionId> Closed(TaskShape shape, JobId job)
    {
        if (shape.Inputs.IsEmpty) return [];
        if (state.Queue.Find(job) is not { Spec.Groups: [{ Template.CopyTarget: null }, ..] }) return [];
        var opened = _opened.GetValueOrDefault(job);
        return shape.Allowed.RemoveAll(region => opened?.Contains(region) == true
            || PlacePrice.InSeconds(Price(shape, region)) <= CheapSeconds);
    }

    /// <summary>The time and the egress of bringing a region the bytes of large inputs that it lacks.</summary>
    public (double Seconds, double Usd) Price(TaskShape shape, RegionId to)
    {
        var (seconds, usd, route) = (0.0, 0.0, DataRoute.To(shape.Routes, to));
        foreach (var input in shape.Inputs)
        {
            if (MissingBytes(input, to) is not (> 0 and var bytes)) continue;
            var cost = state.Links.Cost(input.Region!.Value, to, bytes);
            (seconds, usd) = (seconds + cost.Seconds, usd + ((route?.UsdMicrosPerByte * bytes / 1e6) ?? cost.Usd));
        }

        return (seconds, usd);
    }

    /// <summary>The bytes that would cross regions for a region's first copy of an input.</summary>
    public long MissingBytes(CachedInput input, RegionId to)
    {
        if (!input.IsFarFrom(to)) return 0;
        var peer = state.Peers.Find(to);
        var isWhole = to == state.Self ? state.Ledger.Environments.IsInRegion(input.Key) : peer?.Has(input.Key) == true;
        return isWhole ? 0 : BytesBeyond(input, to == state.Self ? Store.All : peer?.StoredCopies ?? []);
    }

    /// <summary>A prefix that has changed needs only the objects that another stored version lacks.</summary>
    public static long BytesBeyond(CachedInput input, IEnumerable<StoredCopy> stored)
    {
        var versions = stored.Where(one => input.Source != 0 && one.Source == input.Source);
        var shared = versions.Select(one => InputSketch.SharedBytes(input, one)).DefaultIfEmpty().Max();
        return Math.Max(input.SizeBytes - shared, Math.Min(input.SizeBytes, 1));
    }

    /// <summary>The copy of one of the shape's inputs that a job is making in a region, or null.</summary>
    public DataCopy? InProgress(TaskShape shape, RegionId to) => shape.Inputs
        .Where(input => MissingBytes(input, to) > 0)
        .Select(input => to == state.Self
            ? Jobs.InProgress().FirstOrDefault(copy => copy.Key == input.Key)
            : state.Peers.Find(to)?.CopyOf(input.Key))
        .FirstOrDefault(copy => copy?.Job is not null);

    /// <summary>Whether a node would take long to fetch a task's inputs from other regions.</summary>
    public bool Crosses(TaskShape shape, NodeEntry node) =>
        shape is { NeedsDevices: true, Inputs.IsEmpty: false }
        && shape.Inputs.Where(input => input.IsFarFrom(state.Self) && !node.Has(input.Key) && !Store.Has(input.Key))
            .Sum(input => state.Links.Cost(input.Region!.Value, state.Self, input.SizeBytes).Seconds) > CheapSeconds;

    /// <summary>The copies for the region's summary.</summary>
    public ImmutableArray<DataCopy> Report()
    {
        if (_whole is not var (respecified, stored, whole) || respecified != state.Ledger.Respecified
            || stored != Store.All)
        {
            _whole = (state.Ledger.Respecified, Store.All, whole = Whole());
        }

        foreach (var copy in Jobs.InProgress())
        {
            whole = whole.FirstOrDefault(one => one.Key == copy.Key) is { } known
                ? whole.Replace(known, copy with { Nodes = known.Nodes, Stored = known.Stored })
                : whole.Add(copy);
        }

        return whole.IsEmpty ? default : whole;
    }

    private ImmutableArray<DataCopy> Whole()
    {
        var (onNodes, stored) = (state.Ledger.Environments.Inputs, Store.All.ToDictionary(copy => copy.Key));
        var all = onNodes.Keys.Union(stored.Keys).Select(key => new DataCopy(key, onNodes.GetValueOrDefault(key))
        {
            Stored = stored.TryGetValue(key, out var copy) ? copy with { Uri = null } : null,
        });
        return
        [
            .. all.OrderByDescending(copy => (copy.Stored is not null, copy.Nodes))
                .ThenBy(copy => copy.Key, StringComparer.Ordinal).Take(MostReported)
                .OrderBy(copy => copy.Key, StringComparer.Ordinal),
        ];
    }
}
