using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Usage;

/// <summary>Adds up usage by key and minute, until it is charged.</summary>
internal sealed class UsageTally
{
    private readonly OrderedDictionary<(UsageKey Key, long First, int Minutes), UsageAmounts> _spans = [];

    public bool IsEmpty => _spans.Count == 0;

    public ImmutableArray<UsageSpan> Spans =>
        [.. _spans.Select(span => new UsageSpan(span.Key.Key, span.Key.First, span.Key.Minutes, span.Value))];

    public void Add(UsageSpan span) => Add(span.Key, span.First, span.Minutes, span.Each, 1);

    /// <summary>Adds what has no length.</summary>
    public void Add(UsageKey key, DateTimeOffset at, UsageAmounts amounts) =>
        Add(key, UsageSpan.MinuteOf(at), 1, amounts, 1);

    /// <summary>Adds what was held from one time to another. If that is earlier, it takes the usage back.</summary>
    public void Add(UsageKey key, DateTimeOffset from, DateTimeOffset to, UsageAmounts perSecond)
    {
        var sign = from <= to ? 1 : -1;
        if (sign < 0) (from, to) = (to, from);
        var (first, last) = (UsageSpan.MinuteOf(from), UsageSpan.MinuteOf(to));
        if (first == last)
        {
            Add(key, first, 1, perSecond, sign * (to - from).TotalSeconds);
            return;
        }

        Add(key, first, 1, perSecond, sign * (UsageSpan.StartOf(first + 1) - from).TotalSeconds);
        if (last > first + 1) Add(key, first + 1, (int)(last - first - 1), perSecond, sign * 60);
        Add(key, last, 1, perSecond, sign * (to - UsageSpan.StartOf(last)).TotalSeconds);
    }

    public ImmutableArray<UsageSpan> Take()
    {
        var spans = Spans;
        _spans.Clear();
        return spans;
    }

    private void Add(UsageKey key, long first, int minutes, UsageAmounts amounts, double times)
    {
        if (times == 0) return;
        var before = _spans.GetValueOrDefault((key, first, minutes), UsageAmounts.None);
        _spans[(key, first, minutes)] = before.Plus(amounts, times);
    }
}
