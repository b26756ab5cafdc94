using Lepton.Model;

namespace Lepton.Agent.Maps;

/// <summary>Sizes a worker's leases by its measured speed. They begin with about two seconds of work.</summary>
/// <param name="grows">A lease may take a hundredth of the time that the worker has run, up to a minute.</param>
internal sealed class LeaseSize(int batch, bool grows)
{
    private const double SecondsAtLeast = 0.25, UsualSeconds = 2, SecondsAtMost = 60, Growth = 16, WorkPerWait = 4;
    private const int ItemsAtMost = 50_000, BytesAtMost = 32 << 20;

    private readonly int _batch = batch;
    private int _least = batch, _most = batch;
    private double _seconds = UsualSeconds, _age, _wait, _perSecond = double.PositiveInfinity;

    /// <summary>The answered part of a lease is stored after this time.</summary>
    public TimeSpan CommitEvery => TimeSpan.FromSeconds(_seconds + 3);

    /// <summary>Takes in what was answered during a time.</summary>
    /// <param name="waited">The part of it in which items were loaded, or waited for their retry.</param>
    public void Measure(int items, long bytes, TimeSpan time, TimeSpan waited)
    {
        if (items == 0) return;
        (_age, _wait) = (_age + time.TotalSeconds, (_wait + waited.TotalSeconds) / 2);
        _seconds = Math.Clamp(Math.Max(grows ? _age / 100 : 0, _wait * WorkPerWait), UsualSeconds, SecondsAtMost);
        _perSecond = items / Math.Max(Math.Max((time - waited).TotalSeconds, time.TotalSeconds / 10), 0.001);
        var limit = Math.Min(Math.Min(ItemsAtMost, _most * Growth), (double)BytesAtMost * items / bytes);
        _most = Batches(Math.Min(limit, _perSecond * _seconds));
        _least = Math.Min(_most, Batches(_perSecond * SecondsAtLeast));
    }

    /// <summary>Whether the unanswered items take so much longer than planned that a restart is worth it.</summary>
    public bool IsLate(int unanswered, TimeSpan startup) =>
        (unanswered - _batch) / _perSecond > Math.Max(4 * _seconds, 2 * startup.TotalSeconds);

    /// <summary>Items that another worker returns are slow, whatever was measured before.</summary>
    public void Reset() => (_least, _most) = (_batch, _batch);

    /// <summary>A quick worker holds one lease ahead. A slow one would keep it from a worker that is idle.</summary>
    public ItemExchange Ask(ItemExchange exchange) =>
        exchange with { Leases = _most > _batch ? 2 : 1, LeastItems = _least, MostItems = _most };

    private int Batches(double items) => Math.Max(1, (int)(items / _batch)) * _batch;
}
