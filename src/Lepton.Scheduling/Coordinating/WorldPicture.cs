using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Annealing.Worlds;

namespace Lepton.Scheduling.Coordinating;

/// <summary>The world as regions describe it, in the form that the optimiser takes.</summary>
/// <remarks>
/// Everything is counted in seconds. Each pool of devices is one place, where work waits when it does not fit.
/// Work that may not move, and what nobody has told of, stands in one row for each pool. The rest stands in rows of
/// several pieces, at most <see cref="MostRows"/>.
/// </remarks>
internal sealed class WorldPicture
{
    /// <summary>
    /// What a move costs besides the work it loses: stop, start, and room that stands empty meanwhile.
    /// </summary>
    public static readonly TimeSpan Overhead = TimeSpan.FromSeconds(30);

    /// <summary>Seconds that a US dollar is worth.</summary>
    public const double SecondsPerUsd = 60;

    private const int MostRows = 2_048;
    private const int MostKinds = 32;
    private const int MostRegions = 64;

    /// <summary>Seconds of one unit of the toll that the optimiser pays for a move.</summary>
    private const double TollUnit = 10;

    private const long MostUnits = 1L << 29;

    private const double GiB = 1L << 30;

    /// <summary>The speed that is assumed of a model without a price, against one that has a price.</summary>
    private const double UnpricedSpeed = 0.5;

    private readonly double _margin;
    private readonly ImmutableArray<WorldReport> _reports;
    private readonly Dictionary<RegionId, int> _regions = [];
    private readonly List<string> _kinds = [];
    private readonly Dictionary<(RegionId, string), int> _poolNumbers = [];
    private readonly List<Pool> _pools = [];
    private readonly List<Row> _rows = [];
    private readonly long _unit;
    private readonly (double Pieces, double Milli)[] _waiting;
    private readonly double[] _lowestPrices;
    private readonly Dictionary<string, double> _delays;

    /// <param name="reports">One of each region.</param>
    /// <param name="margin">What a move must gain, as a multiple of its cost: the search pays so many times the
    /// cost.</param>
    public WorldPicture(ImmutableArray<WorldReport> reports, double margin, UtilisationGoal? goal = null)
    {
        (_margin, Goal) = (margin, goal ?? UtilisationGoal.None);
        _reports = [.. reports.OrderBy(report => report.Region).Take(MostRegions)];
        foreach (var report in _reports) _regions.Add(report.Region, _regions.Count);
        _kinds.AddRange(KindsInDemand());
        foreach (var report in _reports)
        {
            foreach (var pool in report.Pools.Where(pool => pool.Milli > 0 && _kinds.Contains(pool.Devices)))
            {
                _poolNumbers.Add((report.Region, pool.Devices), _pools.Count);
                _pools.Add(new Pool(report.Region, pool));
            }
        }

        _unit = 1 + ((_pools.Sum(p => p.Report.Milli) + AllWork.Sum(w => w.Pieces * w.What.Milli)) / MostUnits);
        _waiting = [.. _pools.Select(WaitingFor)];
        _lowestPrices = [.. _kinds.Select(LowestPrice)];
        _delays = QueueDelays.ByModel(AllWork, _pools);
        AddRows();
        Model = BuildModel();
    }

    public ImmutableArray<WorldReport> Reports => _reports;

    public UtilisationGoal Goal { get; }

    public WorldModel Model { get; }

    /// <summary>What the tasks of the model stand for, in their order.</summary>
    public IReadOnlyList<Row> Rows => _rows;

    public IReadOnlyList<Pool> Pools => _pools;

    /// <summary>Something runs that could go on elsewhere.</summary>
    public bool HasMovable => _rows.Exists(row => row.IsMovable);

    private IEnumerable<WorkCount> AllWork => _reports.SelectMany(report => report.Work);

    /// <summary>
    /// Number of the pool that work is in, or waits for; null: no region that has spoken has such devices.
    /// </summary>
    public int? HomeOf(WorkClass what)
    {
        if (what.On is { } on) return Find(what.Region, on);
        var regions = what.Regions.Contains(what.Region) ? what.Regions.Insert(0, what.Region) : what.Regions;
        foreach (var region in regions)
        {
            foreach (var devices in what.Devices)
            {
                if (Find(region, devices) is { } pool) return pool;
            }
        }

        return null;
    }

    /// <summary>What having moved a row to a pool costs: work lost, the restart, and transfers with egress.</summary>
    public double CostOf(int row, int pool) => _rows[row] is { IsMovable: true, Work: { } work } one && pool != one.Home
        ? one.Pieces * (IdleSeconds(work) + (work.CheckpointBytes / GiB * PerGiB(one.Home, pool))
            + work.DataSecondsTo(_pools[pool].Region))
        : 0;

    /// <summary>What the optimiser charges for the same: the cost times the margin, rounded.</summary>
    public double TollOf(int row, int pool) => Model.Tasks[row] is var task && pool != task.Home
        ? (TollUnit * task.Tasks) + ((float)task.CheckpointGiB * PerGiB(task.Home, pool))
        : 0;

    public double SpeedOf(int row, int pool) => Model.Tasks[row].Speeds![Model.Pools[pool].Kind];

    private static double IdleSeconds(WorkCount work) =>
        (work.Lost + (work.Startup > Overhead ? work.Startup : Overhead)).TotalSeconds;

    private static double RunSeconds(WorkCount work, int pieces) =>
        work.OptimizesCost ? 0 : pieces * work.Left.TotalSeconds;

    private double PerGiB(int from, int to)
    {
        var link = (Model.Pools[from].Region * Model.Regions) + Model.Pools[to].Region;
        return Model.Links.SecondsPerGiB[link] + (SecondsPerUsd * Model.Links.UsdPerGiB[link]);
    }

    private int? Find(RegionId region, string devices) =>
        _poolNumbers.TryGetValue((region, devices), out var pool) ? pool : null;

    /// <summary>Those that most work asks for, when there are more than the optimiser tells apart.</summary>
    private IEnumerable<string> KindsInDemand()
    {
        var asked = new SortedDictionary<string, long>(StringComparer.Ordinal);
        foreach (var pool in _reports.SelectMany(report => report.Pools)) asked.TryAdd(pool.Devices, 0);
        foreach (var work in AllWork)
        {
            foreach (var devices in work.What.Devices)
            {
                if (asked.TryGetValue(devices, out var sum)) asked[devices] = sum + (work.Pieces * work.What.Milli);
            }
        }

        return asked.OrderByDescending(kind => kind.Value).Take(MostKinds).Select(kind => kind.Key).Order(
            StringComparer.Ordinal);
    }

    private void AddRows()
    {
        var still = new (long Milli, double Run, double DeviceSeconds)[_pools.Count];
        var known = new long[_pools.Count];
        var moving = AllWork.Where(work => work.MayMove || work.What.On is null).ToList();
        var perRow = 1 + (moving.Sum(work => (long)work.Pieces) / MostRows);
        foreach (var work in AllWork)
        {
            if (HomeOf(work.What) is not { } home) continue;
            var milli = work.Pieces * work.What.Milli;
            if (work.What.On is not null) known[home] += milli;
            if (work.What.On is not null && !work.MayMove)
            {
                still[home].Milli += milli;
                still[home].Run += RunSeconds(work, work.Pieces);
                still[home].DeviceSeconds += milli / 1000.0 * work.Left.TotalSeconds;
                continue;
            }

            for (var left = work.Pieces; left > 0; left -= (int)perRow)
                _rows.Add(new Row(home, work, (int)Math.Min(left, perRow)));
        }

        for (var pool = 0; pool < _pools.Count; pool++)
        {
            var taken = _pools[pool].Report.Milli - _pools[pool].Report.FreeMilli;
            var (milli, run, deviceSeconds) = still[pool];
            milli += Math.Max(0, taken - known[pool]);
            if (milli > 0) _rows.Add(new Row(pool, null, 0) { Milli = milli, Run = run, DeviceTime = deviceSeconds });
        }
    }

    private WorldModel BuildModel()
    {
        var links = _reports.SelectMany(from => _reports.Select(
            to => from.Links.Links.OrEmpty().FirstOrDefault(link => link.To == to.Region))).ToList();
        var running = AllWork.Where(work => work.What.On is not null).ToLookup(work => HomeOf(work.What));
        var movable = _rows.Where(row => row.IsMovable).ToLookup(row => row.Home, row => Units(row.Milli));
        return new WorldModel(
            _regions.Count,
            [.. _pools.Select((_, number) => PoolOf(number, running[number]))],
            [
                .. _pools.Select((pool, number) => new WorldPlace(number, Units(pool.Report.Milli), 0, IsHard: false)
                {
                    RunningLimit = Units(pool.Report.OpenMilli) + movable[number].Sum(),
                }),
            ],
            [.. _rows.Select(TaskOf)],
            new WorldLinks(
                [.. links.Select(link => link?.MegabitPerSecond > 0 ? GiB * 8e-6 / link.MegabitPerSecond : 0)],
                [.. links.Select(link => (link?.EgressUsdMicrosPerGb ?? 0) * GiB / 1e15)]),
            [.. Enumerable.Repeat(int.MaxValue, _regions.Count)],
            new WorldWeights
            {
                Target = Goal.Target,
                MostUtilisation = 1,
                SecondsPerUsd = SecondsPerUsd,
                MoveSeconds = TollUnit,
            });
    }

    /// <summary>The optimiser weighs by devices. Here λ counts once a pool, and a wait once a task or gang.</summary>
    private WorldPool PoolOf(int number, IEnumerable<WorkCount> running)
    {
        var (pool, waiting) = (_pools[number], _waiting[number]);
        return new(_regions[pool.Region], _kinds.IndexOf(pool.Report.Devices), pool.UsdPerHour, 1)
        {
            Lambda = Goal.LambdaSeconds / Units(pool.Report.Milli),
            WaitSeconds = TurnOver(running).TotalSeconds * _unit * waiting.Pieces / Math.Max(1, waiting.Milli),
            Delay = _delays.GetValueOrDefault(pool.Report.Devices),
        };
    }

    private (double Pieces, double Milli) WaitingFor(Pool pool)
    {
        var waiting = AllWork.Where(work => work.What is { On: null } what
            && what.Devices.Contains(pool.Report.Devices) && what.Regions.Contains(pool.Region)).ToList();
        return (waiting.Sum(work => (double)work.Pieces), waiting.Sum(work => (double)work.Pieces * work.What.Milli));
    }

    private double LowestPrice(string model) =>
        _pools.Where(pool => pool.Report.Devices == model).Select(pool => pool.UsdPerHour).DefaultIfEmpty().Min();

    private WorldTask TaskOf(Row row)
    {
        var home = _regions[_pools[row.Home].Region];
        double[] speeds = [.. _kinds.Select((_, kind) => SpeedOn(kind, row))];
        var moved = row.IsMovable ? row.Work : null;

        // The price of data differs by region. The search pays the lowest, and the selection of moves the true one.
        var data = moved?.DataSeconds?.Values.Min() ?? 0;
        var toll = moved is null ? 0 : _margin * row.Pieces * (IdleSeconds(moved) + data) / TollUnit;
        return new WorldTask
        {
            Home = row.Home,
            Devices = Units(row.Milli),
            RunSeconds = row.Run,
            DeviceSeconds = row.DeviceTime,
            Speeds = speeds,
            IsRunning = row.IsMovable,
            Tasks = (int)Math.Min(ushort.MaxValue, toll),
            CheckpointGiB = _margin * row.Pieces * (moved?.CheckpointBytes ?? 0) / GiB,
            Regions = (row.Work?.What.Regions ?? []).Where(_regions.ContainsKey)
                .Aggregate(1UL << home, (mask, region) => mask | (1UL << _regions[region])),
            Kinds = speeds.Index().Aggregate(0U, (mask, speed) => speed.Item > 0 ? mask | (1U << speed.Index) : mask),
        };
    }

    /// <summary>The speed of a row on a model; 0 if it must not go there.</summary>
    private double SpeedOn(int kind, Row row)
    {
        var (model, home) = (_kinds[kind], _pools[row.Home]);
        double? known = row.Work?.Speeds?.TryGetValue(model, out var speed) == true ? speed : null;
        if (model == home.Report.Devices) return known > 0 ? known.Value : 1;
        if (row.Work?.What.Devices.Contains(model) != true) return 0;
        if (known is not null || row.Waits) return known ?? 1;

        // Only waiting work justifies a model of unknown speed. That is assumed to be as much slower as it is
        // cheaper, so its price gains nothing.
        if (_waiting[row.Home].Pieces == 0) return 0;
        var price = _lowestPrices[kind];
        return price >= home.UsdPerHour ? 1 : price > 0 ? price / home.UsdPerHour : UnpricedSpeed;
    }

    /// <summary>
    /// How long running work has left on the average: so long it takes until a full pool has room again.
    /// </summary>
    private static TimeSpan TurnOver(IEnumerable<WorkCount> running)
    {
        double devices = 0, seconds = 0;
        foreach (var work in running)
        {
            devices += (double)work.Pieces * work.What.Milli;
            seconds += (double)work.Pieces * work.What.Milli * work.Left.TotalSeconds;
        }

        return devices == 0 ? TimeSpan.FromHours(1) : TimeSpan.FromSeconds(Math.Clamp(seconds / devices, 300, 86_400));
    }

    private int Units(long milli) => (int)((milli + _unit - 1) / _unit);

    /// <summary>Devices of one kind in one region.</summary>
    public sealed record Pool(RegionId Region, PoolReport Report)
    {
        public double UsdPerHour => (Report.UsdMicrosPerHour ?? 0) / 1e6;
    }

    /// <summary>Pieces of a class that are looked at as one.</summary>
    /// <param name="Home">Number of the pool where they are.</param>
    /// <param name="Work">Null: what stays where it is.</param>
    public sealed record Row(int Home, WorkCount? Work, int Pieces)
    {
        public long Milli { get; init; } = Pieces * (Work?.What.Milli ?? 0);

        /// <summary>The remaining seconds of all pieces at speed 1.</summary>
        public double Run { get; init; } = Work is null ? 0 : RunSeconds(Work, Pieces);

        /// <summary>The remaining seconds of all their devices.</summary>
        public double DeviceTime { get; init; } = Pieces * (Work?.What.Milli / 1000.0 * Work?.Left.TotalSeconds ?? 0);

        /// <summary>It runs, and may go on elsewhere. What waits goes where there is room by itself.</summary>
        public bool IsMovable => Work is { MayMove: true };

        public bool Waits => Work is { What.On: null };
    }
}
