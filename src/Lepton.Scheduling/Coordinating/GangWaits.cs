using Lepton.Model;

namespace Lepton.Scheduling.Coordinating;

/// <summary>Estimates how long work with several devices waits until one pool has all of them free.</summary>
/// <remarks>
/// The optimiser's waiting term sees only the demand beyond a pool's size. It misses that one long task can block a
/// gang in a pool that is almost empty.
/// </remarks>
internal sealed class GangWaits
{
    private const int MostGroups = 8;

    /// <summary>The assumed remaining time of work that no region has reported.</summary>
    private const double UnknownSeconds = 3600;

    private readonly WorldPicture _picture;
    private readonly List<(double At, long Milli)>[] _ends;
    private readonly long[] _free;
    private readonly Group[] _groups;

    public GangWaits(WorldPicture picture)
    {
        _picture = picture;
        _ends = [.. picture.Pools.Select(_ => new List<(double, long)>())];
        _free = [.. picture.Pools.Select(pool => pool.Report.Milli)];
        var all = picture.Reports.SelectMany(report => report.Work).ToList();
        foreach (var work in all.Where(work => work is { What.On: not null, MayMove: false }))
        {
            if (picture.HomeOf(work.What) is { } at) Add(at, (work.Left.TotalSeconds, work.Pieces * work.What.Milli));
        }

        foreach (var (at, row) in picture.Rows.Index().Where(row => row.Item.IsMovable))
        {
            Add(row.Home, EndOf(at, row.Home));
        }

        foreach (var (at, pool) in picture.Pools.Index())
        {
            if (_free[at] > pool.Report.FreeMilli) Add(at, (UnknownSeconds, _free[at] - pool.Report.FreeMilli));
        }

        _groups = [.. GroupsOf(all).OrderByDescending(group => group.Weight * group.Milli).Take(MostGroups)];
    }

    /// <summary>The expected waits, in seconds.</summary>
    public double Total => _groups.Sum(group => group.Weight * group.Starts.Min());

    /// <summary>The pools in which some such work could start earlier than it now can anywhere.</summary>
    public IEnumerable<int> Blocked => Enumerable.Range(0, _free.Length)
        .Where(pool => _groups.Any(group => double.IsFinite(group.Starts[pool]) && group.Starts.Min() > 0));

    public double Gain(int row, int from, int to)
    {
        if (_groups is []) return 0;
        var before = Total;
        Shift(row, from, to);
        var after = Total;
        Shift(row, to, from);
        return before - after;
    }

    public void Shift(int row, int from, int to)
    {
        if (!_picture.Rows[row].IsMovable) return;
        _ends[from].RemoveAt(_ends[from].BinarySearch(EndOf(row, from)));
        _free[from] += _picture.Rows[row].Milli;
        Add(to, EndOf(row, to));
        foreach (var (milli, _, starts) in _groups)
        {
            if (double.IsFinite(starts[from])) starts[from] = StartIn(from, milli);
            if (double.IsFinite(starts[to])) starts[to] = StartIn(to, milli);
        }
    }

    private IEnumerable<Group> GroupsOf(List<WorkCount> all) =>
        from work in all
        where work.What is { On: null, Milli: > DeviceAsk.Whole, Devices: not [WorkClass.Cpu] }
        group work by (work.What with { Owner = default, Region = default, Queue = "" }).Key into alike
        let what = alike.First().What
        let largest = _picture.Pools.Where(pool => Holds(pool, what)).Max(pool => (double?)pool.Report.Milli)
        where largest is not null
        select new Group(
            what.Milli,
            Math.Max(1, alike.Sum(work => (double)work.Pieces) * what.Milli / largest.Value),
            [.. _picture.Pools.Select((p, at) => Holds(p, what) ? StartIn(at, what.Milli) : double.PositiveInfinity)]);

    private static bool Holds(WorldPicture.Pool pool, WorkClass what) => pool.Report.Milli >= what.Milli
        && what.Regions.Contains(pool.Region) && what.Devices.Contains(pool.Report.Devices);

    private (double At, long Milli) EndOf(int row, int pool) =>
        (_picture.Rows[row].Work!.Left.TotalSeconds / _picture.SpeedOf(row, pool), _picture.Rows[row].Milli);

    private void Add(int pool, (double At, long Milli) end)
    {
        var at = _ends[pool].BinarySearch(end);
        _ends[pool].Insert(at < 0 ? ~at : at, end);
        _free[pool] -= end.Milli;
    }

    private double StartIn(int pool, long milli)
    {
        var (free, start) = (_free[pool], 0.0);
        for (var i = 0; free < milli; i++) (free, start) = (free + _ends[pool][i].Milli, _ends[pool][i].At);
        return start;
    }

    /// <param name="Weight">How many of its pieces would follow each other on the same devices.</param>
    /// <param name="Starts">The earliest start in each pool; infinite where it cannot run.</param>
    private sealed record Group(long Milli, double Weight, double[] Starts);
}
