using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Hosting;

/// <summary>Moves a finished file to its place so that it is there, whole, after a loss of power.</summary>
internal static partial class DurableFile
{
    /// <summary>
    /// O_RDONLY, which is all that a sync needs. O_DIRECTORY is another number on each processor: that of x86 means
    /// O_DIRECT on ARM, which no folder can be opened with.
    /// </summary>
    internal const int ReadOnly = 0;

    /// <param name="file">Written to its end; is closed here.</param>
    public static async Task MoveTo(FileStream file, string path)
    {
        await file.DisposeAsync();
        MakeFolder(Path.GetDirectoryName(path)!);
        AtomicFile.Commit(file.Name, path);
    }

    /// <summary>Reserves the space of a file, where the file system can.</summary>
    public static void Allocate(SafeFileHandle file, long length)
    {
        const int NoSpace = 28, OverQuota = 122;
        if (!OperatingSystem.IsLinux() || FAllocate(file, 0, 0, length) == 0) return;
        var error = Marshal.GetLastPInvokeError();
        if (error is NoSpace or OverQuota) throw new IOException(Marshal.GetPInvokeErrorMessage(error), error);
    }

    /// <summary>Lets the disk begin with what was written from an offset on, so that the last sync is short.</summary>
    public static void StartWriting(FileStream file, long from, long count = 0)
    {
        const uint Write = 2;
        if (!OperatingSystem.IsLinux()) return;
        _ = SyncFileRange((int)file.SafeFileHandle.DangerousGetHandle(), from, count, Write);
    }

    /// <summary>Frees the cached pages before an offset that have reached the disk.</summary>
    public static void Uncache(FileStream file, long before)
    {
        const int DontNeed = 4;
        if (!OperatingSystem.IsLinux() || before <= 0) return;
        _ = Advise((int)file.SafeFileHandle.DangerousGetHandle(), 0, before, DontNeed);
    }

    /// <summary>A folder, with those above it.</summary>
    public static void MakeFolder(string path)
    {
        if (Directory.Exists(path)) return;
        var above = Path.GetDirectoryName(path)!;
        MakeFolder(above);
        Directory.CreateDirectory(path);
        AtomicFile.Sync(above);
    }

    /// <summary>A file that says all by being there. Its folder is there.</summary>
    public static void MakeEmpty(string path)
    {
        File.WriteAllBytes(path, []);
        AtomicFile.Sync(Path.GetDirectoryName(path)!);
    }

    /// <summary>All that was written to the disk of a folder is durable: for many files at once.</summary>
    public static void SyncDisk(string folder)
    {
        if (!OperatingSystem.IsLinux()) return;
        var handle = Open(folder, ReadOnly);
        if (handle < 0) throw new IOException($"The folder '{folder}' cannot be opened to sync its disk (errno {Marshal.GetLastPInvokeError()}).");
        try
        {
            if (SyncFs(handle) != 0) throw new IOException($"The disk of '{folder}' cannot be synced (errno {Marshal.GetLastPInvokeError()}).");
        }
        finally
        {
            _ = Close(handle);
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    private static partial int FAllocate(SafeFileHandle file, int mode, long from, long count);

    [LibraryImport("libc", EntryPoint = "sync_file_range")]
    private static partial int SyncFileRange(int handle, long from, long count, uint flags);

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(int handle, long from, long count, int advice);

    [LibraryImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static partial int SyncFs(int handle);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    private static partial int Close(int handle);
}
