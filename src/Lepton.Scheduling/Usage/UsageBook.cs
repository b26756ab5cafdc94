using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Usage;

/// <summary>Prices usage, and adds it up by day, by team and month, and by queue with a half-life.</summary>
internal sealed class UsageBook
{
    /// <summary>Less is forgotten: a thousandth of a core or device, or a byte.</summary>
    private const double LeastMean = 1e-3;

    private readonly OrderedDictionary<(int Day, UsageKey Key), UsageLine> _open = [];
    private readonly OrderedDictionary<string, TeamSpending> _spent = [];
    private readonly OrderedDictionary<(string Queue, string Resource), double> _recent = [];
    private DateTimeOffset _at;
    private DateTimeOffset _month;

    public UsageBook(UsageTotals totals, ImmutableArray<UsageLine> open)
    {
        (_at, _month, Prices) = (totals.At, totals.Month, totals.Prices);
        foreach (var line in open) _open.Add((line.Day, line.Key), line);
        foreach (var team in totals.Spent) _spent.Add(team.Team, team);
        foreach (var used in totals.Recent) _recent.Add((used.Queue, used.Resource), used.Mean);
    }

    public PriceHistory Prices { get; set; }

    public ImmutableArray<UsageLine> Open => [.. _open.Values];

    public UsageTotals Totals(long number) => new(
        number,
        _at,
        _month,
        [.. _spent.Values],
        [.. _recent.Select(used => new RecentUsage(used.Key.Queue, used.Key.Resource, used.Value))],
        Prices);

    public TeamSpending SpentBy(string team) => _spent.GetValueOrDefault(team) ?? new TeamSpending(team, 0, 0);

    public void Note(TeamSpending spending) => _spent[spending.Team] = spending;

    /// <summary>Lets recent usage decay, and begins a new month if it is time.</summary>
    public void Advance(DateTimeOffset now, TimeSpan halfLife)
    {
        if (now <= _at) return;
        var left = UsageTotals.Decay(now - _at, halfLife);
        for (var i = _recent.Count - 1; i >= 0; i--)
        {
            var mean = _recent.GetAt(i).Value * left;
            if (mean < LeastMean) _recent.RemoveAt(i);
            else _recent.SetAt(i, mean);
        }

        if (TeamBudget.MonthOf(now) > _month) _spent.Clear();
        (_at, _month) = (now, TeamBudget.MonthOf(now));
    }

    public void Add(UsageSpan span, TimeSpan halfLife)
    {
        var end = UsageSpan.StartOf(span.First + span.Minutes);
        foreach (var (first, last, book) in Prices.Over(UsageSpan.StartOf(span.First), end))
        {
            for (var from = first; from < last;)
            {
                var midnight = UsageLine.StartOf(UsageLine.DayOf(from) + 1);
                var to = midnight < last ? midnight : last;
                var amounts = UsageAmounts.None.Plus(span.Each, (to - from).TotalMinutes);
                Charge(span.Key, from, amounts, book.OnNode(span.Key.Model, span.Key.IsSpot, span.Key.Rent));
                Remember(span.Key, from, to, amounts, halfLife);
                from = to;
            }
        }
    }

    /// <summary>Adds usage that has its price already, or with a negative sign takes it back.</summary>
    public void Add(UsageLine more, int sign = 1)
    {
        var (day, key) = more;
        var line = _open.GetValueOrDefault((day, key)) ?? new UsageLine(day, key);
        _open[(day, key)] = line with
        {
            Amounts = line.Amounts.Plus(more.Amounts, sign),
            UsdMicros = line.UsdMicros + (sign * more.UsdMicros),
            IdleUsdMicros = line.IdleUsdMicros + (sign * more.IdleUsdMicros),
            Unpriced = line.Unpriced + (sign * more.Unpriced),
        };
        if (UsageLine.StartOf(day) < _month || UsageKinds.IsOfPool(key.Kind)) return;
        Note(SpentBy(key.Team) with { UsdMicros = SpentBy(key.Team).UsdMicros + (sign * more.UsdMicros) });
    }

    /// <summary>Takes out the lines of the days before this one.</summary>
    public List<UsageLine> Close(int today)
    {
        var past = _open.Values.Where(line => line.Day < today).ToList();
        foreach (var line in past) _open.Remove((line.Day, line.Key));
        return past;
    }

    // cost = cores * price(cpu) + devices * price(model)
    private void Charge(UsageKey key, DateTimeOffset at, UsageAmounts amounts, PriceBook book)
    {
        var (core, device) = (book.Of(PriceBook.Cpu), key.Model == "" ? 0 : book.Of(key.Model));
        var cost = ((amounts.CoreSeconds * (core ?? 0)) + (amounts.DeviceSeconds * (device ?? 0))) / 3600;
        Add(new UsageLine(UsageLine.DayOf(at), key)
        {
            Amounts = amounts,
            UsdMicros = cost + amounts.UsdMicros,
            IdleUsdMicros = amounts.IdleSeconds * (device ?? 0) / 3600,
            Unpriced = (key.Model == "" ? core : device) is null ? amounts.Attempts : 0,
        });
    }

    // mean += held * (weight(to) - weight(from)), where weight(t) = 2^(-(now - t) / halfLife)
    private void Remember(UsageKey key, DateTimeOffset from, DateTimeOffset to, UsageAmounts amounts, TimeSpan halfLife)
    {
        if (halfLife <= TimeSpan.Zero || key.Kind == UsageKinds.Calls) return;

        // The present minute is not over, so what was used in it counts as if it had just ended.
        if (to > _at) (from, to) = (_at - (to - from), _at);
        var weight = UsageTotals.Decay(_at - to, halfLife) - UsageTotals.Decay(_at - from, halfLife);
        Add(ResourceWords.Cpu, amounts.CoreSeconds * 1000);
        Add(ResourceWords.Memory, amounts.MemoryByteSeconds);
        if (key.Model != "") Add(key.Device.ToString(), amounts.DeviceSeconds * DeviceAsk.Whole);

        void Add(string resource, double seconds) => _recent[(key.Queue, resource)] =
            _recent.GetValueOrDefault((key.Queue, resource)) + (seconds / (to - from).TotalSeconds * weight);
    }
}
