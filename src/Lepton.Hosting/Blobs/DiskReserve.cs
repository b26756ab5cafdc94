using Lepton.Contracts;

namespace Lepton.Hosting;

/// <summary>Keeps artifacts from filling their disk, which the region's database may share.</summary>
internal static class DiskReserve
{
    private const long MostBytes = 1L << 30;

    /// <exception cref="StoreUnavailableException">The write would use the reserve.</exception>
    public static void RequireForWrite(string folder, long bytes)
    {
        if (Shortage(new DriveInfo(folder), bytes, 1) is { } why) throw new StoreUnavailableException(why, false);
    }

    /// <summary>A large file leaves twice the reserve, so that small ones still fit.</summary>
    /// <exception cref="InvalidDataException">The file would not fit the empty disk.</exception>
    /// <exception cref="StoreUnavailableException">The disk has no space for it now.</exception>
    public static void RequireForLargeFile(string folder, long bytes)
    {
        var disk = new DriveInfo(folder);
        if (Shortage(disk, bytes, 2) is not { } why) return;
        why = $"The file has {bytes >> 20} MiB. {why}";
        var neverFits = bytes > disk.TotalSize - (2 * ReserveOf(disk));
        throw neverFits ? new InvalidDataException(why) : new StoreUnavailableException(why, false);
    }

    public static long ReserveOf(long totalBytes) => Math.Min(MostBytes, totalBytes / 20);

    /// <summary>Working files leave a tenth of a disk free, at least 10 GiB, and half of a small one.</summary>
    public static long KeptFromWorkingFiles(long totalBytes) =>
        Math.Min(totalBytes / 2, Math.Max(totalBytes / 10, 10 * MostBytes));

    private static long ReserveOf(DriveInfo disk) => ReserveOf(disk.TotalSize);

    private static string? Shortage(DriveInfo disk, long bytes, int reserves)
    {
        var (free, kept) = (disk.AvailableFreeSpace, reserves * ReserveOf(disk));

        // Some FUSE file systems report no size.
        if (kept == 0 || bytes + kept <= free) return null;
        return $"The silo's disk at '{disk.Name}' has {free >> 20} MiB free, and {kept >> 20} MiB must stay free. "
            + "Free space, or give the region a bucket for its artifacts.";
    }
}
