using Lepton.Model;

namespace Lepton.Agent.Caching;

/// <summary>Keeps entries in the cache until it is disposed.</summary>
internal sealed class CacheLease(DataCache cache, IReadOnlyList<CacheEntry> entries, ServiceId? service) : IDisposable
{
    private int _isOver;

    public IReadOnlyList<CacheEntry> Entries => entries;

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isOver, 1) == 0) cache.Release(entries, service);
    }
}

/// <summary>The cache or its disk has no room. The message says which, and what helps.</summary>
internal sealed class NoRoomException(string message, bool mayWorkLater) : Exception(message)
{
    /// <summary>What is in the way is in use by other attempts.</summary>
    public bool MayWorkLater => mayWorkLater;

    /// <summary>The disk is too full, whatever the size of the cache.</summary>
    public bool IsOfDisk { get; init; }

    /// <summary>The inputs would fit without those of the other replicas of their service.</summary>
    public bool IsOfReplicas { get; init; }
}
