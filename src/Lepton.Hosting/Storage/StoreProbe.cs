using Lepton.Contracts;

namespace Lepton.Hosting;

/// <summary>Callers that come within a short time share one probe, so its cost does not grow with the nodes.</summary>
internal sealed class StoreProbe(IWatchedStore store, TimeProvider time) : IStoreProbe
{
    private static readonly TimeSpan s_gather = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private Task<bool>? _next;

    public Task<bool> TakesWrites()
    {
        lock (_gate) return _next ??= Task.Run(Probe);
    }

    private async Task<bool> Probe()
    {
        await Task.Delay(s_gather, time);
        lock (_gate) _next = null;
        return await store.Trouble() is null;
    }
}
