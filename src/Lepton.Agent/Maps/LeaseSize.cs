using Lepton.Model;

namespace Lepton.Agent.Maps;

/// <summary>Sizes a worker's leases by its measured speed, so that each is about two seconds of work.</summary>
internal sealed class LeaseSize(int batch)
{
    private const double SecondsAtMost = 2, SecondsAtLeast = 0.25, Growth = 16;
    private const int ItemsAtMost = 50_000, BytesAtMost = 32 << 20;

    private readonly int _batch = batch;
    private int _least = batch, _most = batch;

    /// <summary>Takes in what was answered during a time.</summary>
    public void Measure(int items, long bytes, TimeSpan time)
    {
        if (items == 0) return;
        var perSecond = items / Math.Max(time.TotalSeconds, 0.001);
        var limit = Math.Min(Math.Min(ItemsAtMost, _most * Growth), (double)BytesAtMost * items / bytes);
        _most = Batches(Math.Min(limit, perSecond * SecondsAtMost));
        _least = Math.Min(_most, Batches(perSecond * SecondsAtLeast));
    }

    /// <summary>A quick worker holds one lease ahead. A slow one would keep it from a worker that is idle.</summary>
    public ItemExchange Ask(ItemExchange exchange) =>
        exchange with { Leases = _most > _batch ? 2 : 1, LeastItems = _least, MostItems = _most };

    private int Batches(double items) => Math.Max(1, (int)(items / _batch)) * _batch;
}
