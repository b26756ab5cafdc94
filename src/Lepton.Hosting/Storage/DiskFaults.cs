namespace Lepton.Hosting;

/// <summary>
/// Why the system does not let a region write in its folder, in words for whoever has to do something about it.
/// </summary>
internal static class DiskFaults
{
    private const int NoPermission = 13, InUse = 11, IoError = 5, NoSpace = 28, ReadOnly = 30, OverQuota = 122;

    /// <summary>Another process holds a lock on the file.</summary>
    public static bool IsLocked(IOException failure) => failure.HResult == InUse;

    public static string Explained(Exception failure, string folder) => (failure, failure.HResult) switch
    {
        (IOException, NoSpace) =>
            $"The disk of '{folder}' is full: {Free(folder)}. Free space there; the region then recovers by itself.",
        (IOException, OverQuota) =>
            $"The quota on the disk of '{folder}' is used up. Free space there; the region then recovers by itself.",
        (IOException, ReadOnly) =>
            $"The disk of '{folder}' is read-only. It may have been remounted after a fault. Check the kernel log.",
        (IOException, IoError) =>
            $"The disk of '{folder}' fails: {failure.Message.TrimEnd('.')}. Check the kernel log.",
        (UnauthorizedAccessException, _) or (IOException, NoPermission) =>
            $"This user may not write in '{folder}': {failure.Message.TrimEnd('.')}. Give it write access.",
        _ => $"Nothing can be written in '{folder}': {failure.Message.TrimEnd('.')}. Its disk may not be mounted.",
    };

    private static string Free(string folder)
    {
        var disk = new DriveInfo(folder);
        return FormattableString.Invariant(
            $"{disk.AvailableFreeSpace / 1048576.0:0.#} of {disk.TotalSize / 1048576.0:0.#} MiB are free");
    }
}
