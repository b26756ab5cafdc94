using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Says at which free space a region holds new work, and logs wait on their nodes.</summary>
/// <remarks>The holds lie above the <see cref="DiskReserve"/>, so that running work can store its outputs.</remarks>
internal static class DiskMarks
{
    public static DiskSpace Of(long freeBytes, long totalBytes)
    {
        var reserve = DiskReserve.ReserveOf(totalBytes);

        // A large disk serves large jobs.
        var first = Math.Max(3 * reserve, totalBytes / 200);
        return new(freeBytes, totalBytes, first, Math.Max(5 * reserve / 2, first / 2));
    }

    /// <summary>Null if the disk reports no size, as some FUSE file systems do, or cannot be read.</summary>
    public static DiskSpace? Read(string folder)
    {
        try
        {
            var disk = new DriveInfo(folder);
            return disk.TotalSize is > 0 and var total ? Of(disk.AvailableFreeSpace, total) : null;
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>A long log leaves space for outputs. A short one leaves it only for the database.</summary>
    public static bool TakesLog(DiskSpace disk, bool isLong) =>
        DiskReserve.ReserveOf(disk.TotalBytes) is var reserve && disk.FreeBytes >= (isLong ? 2 * reserve : reserve / 2);
}
