namespace Lepton.Agent.Caching;

/// <summary>How much the cache may take.</summary>
/// <param name="SizeBytes">Its size at most.</param>
/// <param name="SpareBytes">What nobody uses is removed while less than this is free on the disk.</param>
/// <param name="FloorBytes">Nothing is fetched that would leave less than this free.</param>
/// <param name="FreeBytes">Asks the disk.</param>
internal sealed record CacheLimits(long SizeBytes, long SpareBytes, long FloorBytes, Func<long> FreeBytes)
{
    public int Entries { get; init; } = 100_000;

    /// <summary>What nobody has used for this long is removed.</summary>
    public TimeSpan Age { get; init; } = TimeSpan.FromDays(7);

    /// <summary>The cache gives way before environments do, and before a task is ended for the disk.</summary>
    public static CacheLimits Of(string stateFolder, long? sizeBytes = null, long? keepFree = null)
    {
        var disk = new DriveInfo(stateFolder);
        var floor = keepFree ?? Math.Min(disk.TotalSize / 100, 1L << 30);
        var spare = Math.Max(Math.Min(disk.TotalSize / 10, 40L << 30), 2 * floor);
        return new(sizeBytes ?? disk.TotalSize / 2, spare, floor, () => disk.AvailableFreeSpace);
    }
}
