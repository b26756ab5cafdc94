namespace Lepton.Scheduling.Queueing.Reserving;

/// <summary>What a task or gang needs in a forecast.</summary>
/// <param name="Amounts">What each member takes.</param>
/// <param name="Nodes">The nodes that could run a member.</param>
/// <param name="MostOnNode">How many members fit the largest of these.</param>
/// <param name="Scarcest">The kind of which it takes the largest share.</param>
internal sealed record NodeNeed(long[] Amounts, int Members, int[] Nodes, int MostOnNode, int Scarcest);

/// <summary>Plays waiting work onto the nodes of a region, in the given order. Times are ticks.</summary>
/// <remarks>
/// Each task takes the first gap that delays no earlier one, until the search has used up its steps. Later work only
/// uses up the capacity of its scarcest kind as that becomes free, which costs the same for any number of tasks.
/// </remarks>
internal sealed class NodeForecast
{
    private const long Never = CapacityProfile.Never;

    /// <summary>The steps of profiles that are read for exact placements; they take a few milliseconds.</summary>
    private const int ExactSteps = 400_000;

    private readonly CapacityProfile?[] _nodes;
    private readonly long _now;
    private readonly List<long> _better = [];
    private readonly List<(int Room, int Node)> _rooms = [];
    private readonly Dictionary<int, long> _lastStarts = [];
    private readonly Dictionary<int, Supply> _supplies = [];
    private readonly Dictionary<NodeNeed, long> _firstGaps = [];

    public NodeForecast(INodeTimes times, int kinds, long now)
    {
        (_nodes, _now) = (new CapacityProfile?[times.Nodes], now);
        for (var node = 0; node < _nodes.Length; node++)
        {
            var profile = new CapacityProfile(kinds);
            if (times.Fill(node, now, profile)) _nodes[node] = profile;
            Steps += profile.Steps * profile.Steps;
        }

        ExactUntil = Steps + ExactSteps;
    }

    /// <summary>The forecast of one node with this profile.</summary>
    public NodeForecast(CapacityProfile only, long now) => (_nodes, _now, ExactUntil) = ([only], now, ExactSteps);

    /// <summary>A measure of the work done so far.</summary>
    public long Steps { get; private set; }

    public bool IsExact => Steps < ExactUntil;

    private long ExactUntil { get; }

    public static long After(long start, long duration) => start > Never - duration ? Never : start + duration;

    /// <summary>The first time from which all members are free for so long; <see cref="Never"/> if unknown.</summary>
    public long Earliest(NodeNeed need, long from, long bound)
    {
        Span<long> more = stackalloc long[need.Amounts.Length];
        for (var at = from; at != Never;)
        {
            var missing = need.Members;
            _better.Clear();
            foreach (var node in need.Nodes)
            {
                if (_nodes[node] is not { } profile) continue;
                Steps += profile.Steps;
                var here = profile.Pieces(need.Amounts, at, After(at, bound), need.Members);
                if ((missing -= here) <= 0) return at;
                for (var kind = 0; kind < more.Length; kind++) more[kind] = need.Amounts[kind] * (here + 1);
                _better.Add(profile.Earliest(more, bound, at));
            }

            // At least so many nodes must gain room.
            var nodes = 1 + ((missing - 1) / need.MostOnNode);
            if (nodes > _better.Count) break;
            _better.Sort();
            at = _better[nodes - 1];
        }

        return Never;
    }

    /// <summary>Places a task or gang at a time that <see cref="Earliest"/> has found.</summary>
    public void Take(NodeNeed need, long start, long bound, long duration)
    {
        _rooms.Clear();
        foreach (var node in need.Nodes)
        {
            var room = _nodes[node]?.Pieces(need.Amounts, start, After(start, bound), need.MostOnNode) ?? 0;
            if (room > 0) _rooms.Add((room, node));
        }

        // A task takes the fullest node, and a gang the emptiest ones.
        _rooms.Sort();
        if (need.Members > 1) _rooms.Reverse();
        var left = need.Members;
        foreach (var (room, node) in _rooms)
        {
            _nodes[node]!.Take(start, After(start, duration), need.Amounts, Math.Min(room, left));
            if ((left -= room) <= 0) break;
        }

        if (duration != Never) _lastStarts[need.Scarcest] = Math.Max(start, LastStart(need));
    }

    /// <summary>Adds equal tasks or gangs without a search, and returns the starts of the first and the last.</summary>
    public (long First, long Last) Append(NodeNeed need, int count, long duration)
    {
        Steps += need.Amounts.Length;
        if (!_firstGaps.TryGetValue(need, out var gap)) _firstGaps[need] = gap = Earliest(need, _now, duration);
        if (gap == Never) return (Never, Never);
        if (!_supplies.TryGetValue(need.Scarcest, out var supply)) _supplies[need.Scarcest] = supply = SupplyFor(need);
        var each = (double)need.Amounts[need.Scarcest] * need.Members;
        var first = supply.Use(each, duration);
        if (count > 2) supply.Use(each * (count - 2), duration);
        var last = count > 1 ? supply.Use(each, duration) : first;
        return (Math.Max(gap, first), Math.Max(gap, last));
    }

    private long LastStart(NodeNeed need) => _lastStarts.GetValueOrDefault(need.Scarcest, _now);

    private Supply SupplyFor(NodeNeed need)
    {
        var changes = new PriorityQueue<long, long>();
        foreach (var profile in need.Nodes.Select(node => _nodes[node]).OfType<CapacityProfile>())
        {
            var before = 0L;
            for (var step = 0; step < profile.Steps; step++)
            {
                var free = profile.Free(step)[need.Scarcest];
                changes.Enqueue(free - before, profile.At(step));
                before = free;
            }
        }

        return new(changes, LastStart(need));
    }

    /// <summary>The capacity of one kind over all nodes, from the time up to which it is used up.</summary>
    private sealed class Supply(PriorityQueue<long, long> changes, long from)
    {
        private double _at = from, _free;

        /// <summary>Uses an amount for a time, and returns when that begins.</summary>
        public long Use(double amount, long duration)
        {
            Advance(0);
            var start = _at < DateTimeOffset.MaxValue.Ticks ? (long)_at : Never;
            if (duration == Never) _free -= amount;
            else Advance(amount * duration);
            return start;
        }

        private void Advance(double work)
        {
            while (changes.TryPeek(out var change, out var next) && (_free <= 0 || _at + (work / _free) >= next))
            {
                if (next > _at) (work, _at) = (work - (Math.Max(0, _free) * (next - _at)), next);
                _free += change;
                changes.Dequeue();
            }

            _at = _free > 0 ? _at + (work / _free) : double.PositiveInfinity;
        }
    }
}
