using Lepton.Model;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Answers.Forecasting;

/// <summary>Plays waiting work onto the quotas of its queue and of the cohorts above it. Times are ticks.</summary>
/// <remarks>
/// Each of these is forecast as one node, whose capacity is the most that it may hold with the region's present shares.
/// </remarks>
internal sealed class QuotaForecast
{
    private readonly QuotaBook _book;
    private readonly long _now;
    private readonly Dictionary<int, NodeForecast> _levels = [];
    private readonly Dictionary<int, List<(long End, long[] Amounts)>> _ends = [];
    private readonly Dictionary<NodeNeed, (NodeForecast Level, NodeNeed Need)[]> _needs = [];

    public QuotaForecast(QuotaBook book, IEnumerable<PlacedTask> placed, Func<PlacedTask, long> endOf, long now)
    {
        (_book, _now) = (book, now);
        foreach (var task in placed)
        {
            if (task.Quota is not { Amounts: { } amounts, Queue: var queue } || !book.MetersAny(queue)) continue;
            var end = endOf(task);
            foreach (var level in LevelsOf(queue))
            {
                if (!_ends.TryGetValue(level, out var ends)) _ends[level] = ends = [];
                ends.Add((end, amounts));
            }
        }
    }

    /// <summary>Whether a need has no quota until tasks in this region end, because it cannot reclaim any.</summary>
    public bool AwaitsEnds(NodeNeed need, int queue) =>
        (_book.Tree.SettingsOf(queue).Reclaim == ReclaimPolicy.Never || _book.WouldBorrow(queue, Metered(need, queue)))
        && LevelsOf(queue).Any(level => Metered(need, level)
            .Where((amount, kind) => amount > 0 && amount > FreeOf(level, kind)).Any());

    public bool IsExact(NodeNeed need, int queue) => Array.TrueForAll(Of(need, queue), one => one.Level.IsExact);

    /// <summary>A time before which no quota is free for so long. It is <paramref name="from"/> if all are.</summary>
    public long NotBefore(NodeNeed need, int queue, long from, long bound)
    {
        foreach (var (level, asked) in Of(need, queue)) from = level.Earliest(asked, from, bound);
        return from;
    }

    public void Take(NodeNeed need, int queue, long start, long bound, long duration)
    {
        foreach (var (level, asked) in Of(need, queue)) level.Take(asked, start, bound, duration);
    }

    /// <inheritdoc cref="NodeForecast.Append"/>
    public (long First, long Last) Append(NodeNeed need, int queue, int count, long duration)
    {
        var (first, last) = (_now, _now);
        foreach (var (level, asked) in Of(need, queue))
        {
            var starts = level.Append(asked, count, duration);
            (first, last) = (Math.Max(first, starts.First), Math.Max(last, starts.Last));
        }

        return (first, last);
    }

    private IEnumerable<int> LevelsOf(int queue)
    {
        for (var level = queue; level != QueueTree.Root; level = _book.Tree.ParentOf(level)) yield return level;
    }

    private (NodeForecast Level, NodeNeed Need)[] Of(NodeNeed need, int queue)
    {
        if (_needs.TryGetValue(need, out var known)) return known;
        return _needs[need] =
        [
            .. from level in LevelsOf(queue)
               let amounts = Metered(need, level)
               where amounts.Any(amount => amount > 0)
               let scarcest = Enumerable.Range(0, amounts.Length)
                   .MaxBy(kind => amounts[kind] / (double)Math.Max(1, _book.CeilingOfShare(level, kind)))
               select (ForecastOf(level), new NodeNeed(amounts, 1, [0], 1, scarcest)),
        ];
    }

    /// <summary>What all members take of the kinds that have a quota.</summary>
    private long[] Metered(NodeNeed need, int level) =>
        [.. need.Amounts.Select((amount, kind) => _book.IsMetered(level, kind) ? amount * need.Members : 0)];

    private long FreeOf(int level, int kind) =>
        _book.IsMetered(level, kind) ? _book.CeilingOfShare(level, kind) - _book.HeldBy(level, kind) : 0;

    private NodeForecast ForecastOf(int level)
    {
        if (_levels.TryGetValue(level, out var known)) return known;
        var profile = new CapacityProfile(_book.Kinds);
        profile.Reset(_now, [.. Enumerable.Range(0, _book.Kinds).Select(kind => FreeOf(level, kind))]);

        // In the order of time, each end adds a last step and moves no other.
        foreach (var (end, amounts) in (_ends.GetValueOrDefault(level) ?? []).OrderBy(one => one.End))
        {
            profile.Free(end, amounts);
        }

        return _levels[level] = new(profile, _now);
    }
}
