using Lepton.Contracts;

namespace Lepton.Hosting;

/// <summary>
/// Whether the disk of a store takes anything, and whether the store does after a write has failed: a region that has
/// nothing to write notices a full disk too.
/// </summary>
internal sealed class StoreHealth(IWatchedStore store, TimeProvider time) : IStoreHealth
{
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(1);

    /// <summary>A slow disk is none that fails.</summary>
    private static readonly TimeSpan Hangs = TimeSpan.FromSeconds(20);

    private readonly Lock _gate = new();
    private Task<string?>? _look;
    private long _began;

    /// <summary>What the last look that came to an end has found.</summary>
    private volatile string? _trouble;

    public async ValueTask<string?> Trouble(CancellationToken cancel)
    {
        var look = Look();
        if (await Task.WhenAny(look, Task.Delay(Wait, time, cancel)) == look) return await look;
        var since = time.GetElapsedTime(_began);
        return since < Hangs
            ? _trouble
            : FormattableString.Invariant($"The {store.Name} has answered nothing for {since.TotalSeconds:0} s.")
                + $" {store.Hangs}.";
    }

    private Task<string?> Look()
    {
        lock (_gate)
        {
            if (_look is { } known && (!known.IsCompleted || time.GetElapsedTime(_began) < Fresh)) return known;
            _began = time.GetTimestamp();
            return _look = Task.Run(async () => _trouble = await store.Trouble());
        }
    }
}

/// <summary>A store that somebody looks after.</summary>
internal interface IWatchedStore
{
    /// <summary>As messages call it, behind "the".</summary>
    string Name { get; }

    /// <summary>What may be the matter when it answers nothing.</summary>
    string Hangs => "Its disk may hang. Check the kernel log";

    /// <summary>Why nothing can be written now; null: it can.</summary>
    Task<string?> Trouble();
}
