using Lepton.Model;
using Lepton.Scheduling.Usage;

namespace Lepton.Simulation.Replaying;

/// <summary>Keeps the recent usage of queues in the product's own book, so that fair share sees the past.</summary>
internal sealed class ReplayedLedger(DateTimeOffset start)
{
    private readonly UsageBook _book = new(new(0, start, start, [], [], PriceHistory.Of(new("", []))), []);
    private readonly OrderedDictionary<UsageKey, (UsageAmounts PerSecond, DateTimeOffset Since)> _held = [];
    private readonly UsageTally _tally = new();
    private long _number;

    public DateTimeOffset ChargedAt { get; private set; } = start;

    /// <param name="sign">1 at the start of the attempt, and -1 at its end.</param>
    public void Count(string queue, ReplayedTask task, int sign, DateTimeOffset now)
    {
        var grant = task.Attempt!.Grant!;
        var kind = task.Template.Demand.DeviceAsks() is [var ask, ..] ? ask.Kind : DeviceKind.Cpu;
        var key = new UsageKey("", queue, UsageKinds.Work, kind == DeviceKind.Cpu ? "" : kind.ToString(), kind);
        var amounts = new UsageAmounts
        {
            CoreSeconds = grant.Demand.MilliCpu / 1000.0,
            MemoryByteSeconds = grant.Demand.MemoryBytes,
            DeviceSeconds = grant.Devices.Sum(device => device.ShareMilli) / (double)DeviceAsk.Whole,
        };
        _held[key] = (Settle(key, now).Plus(amounts, sign), now);
    }

    public UsageChanged Charge(TimeSpan halfLife, DateTimeOffset now)
    {
        foreach (var key in _held.Keys.ToArray()) _held[key] = (Settle(key, now), now);
        _book.Advance(now, halfLife);
        foreach (var span in _tally.Take()) _book.Add(span, halfLife);
        _book.Close(UsageLine.DayOf(now));
        ChargedAt = now;
        return new UsageChanged(_book.Totals(++_number));
    }

    private UsageAmounts Settle(UsageKey key, DateTimeOffset now)
    {
        if (!_held.TryGetValue(key, out var held)) return UsageAmounts.None;
        if (held.PerSecond != UsageAmounts.None) _tally.Add(key, held.Since, now, held.PerSecond);
        return held.PerSecond;
    }
}
