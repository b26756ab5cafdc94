namespace Lepton.Agent.Caching;

/// <summary>What the cache has done since the agent started.</summary>
internal sealed class CacheCounts
{
    private long _downloads, _downloadedBytes, _hits, _evictions;

    public long Downloads => Interlocked.Read(ref _downloads);

    public long DownloadedBytes => Interlocked.Read(ref _downloadedBytes);

    public long Hits => Interlocked.Read(ref _hits);

    public long Evictions => Interlocked.Read(ref _evictions);

    public void Downloaded(long bytes)
    {
        Interlocked.Increment(ref _downloads);
        Interlocked.Add(ref _downloadedBytes, bytes);
    }

    public void Hit() => Interlocked.Increment(ref _hits);

    public void Evicted() => Interlocked.Increment(ref _evictions);
}
