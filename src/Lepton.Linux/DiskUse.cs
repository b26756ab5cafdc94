using System.Runtime.InteropServices;

namespace Lepton.Linux;

/// <summary>A file that a process has open.</summary>
/// <param name="Device">The file system on which it lies.</param>
/// <param name="Bytes">What it takes there.</param>
/// <param name="IsRemoved">It has no name any more, and takes its room until it is closed.</param>
public readonly record struct OpenFile(string Path, ulong Device, ulong Inode, long Bytes, bool IsRemoved);

/// <summary>What files take of a disk: less than their length where blocks were given back.</summary>
public static partial class DiskUse
{
    private const int AtWorkingFolder = -100;
    private const int NotThroughLinks = 0x100;
    private const uint BasicFields = 0x7ff;
    private const int BlockBytes = 512;
    private const ushort KindOfFile = 0xf000;
    private const ushort RegularFile = 0x8000;
    private const string Removed = " (deleted)";

    /// <summary>Bytes that a file takes; 0 when it is not there.</summary>
    public static long OfFile(string path) =>
        Look(path, NotThroughLinks) is { } found ? (long)found.Blocks * BlockBytes : 0;

    /// <summary>
    /// Bytes that all files below a folder take; what cannot be read counts nothing. Links are not followed.
    /// </summary>
    public static long Below(string folder) =>
        new ConfinedFolder(folder).Entries().Sum(entry => entry.ReadState()?.Blocks ?? 0) * BlockBytes;

    /// <summary>The file system of a path; null when it is not there.</summary>
    public static ulong? DeviceOf(string path) => Look(path, 0)?.Device;

    /// <summary>Regular files that a process has open; none when it is gone or another user's.</summary>
    public static IReadOnlyList<OpenFile> OpenFiles(int pid)
    {
        var files = new List<OpenFile>();
        try
        {
            foreach (var descriptor in Directory.EnumerateFiles($"/proc/{pid}/fd"))
            {
                if (Look(descriptor, 0) is not { } found || (found.Mode & KindOfFile) != RegularFile) continue;
                var path = new FileInfo(descriptor).LinkTarget ?? "";
                var isRemoved = path.EndsWith(Removed, StringComparison.Ordinal);
                files.Add(new OpenFile(path, found.Device, found.Inode, (long)found.Blocks * BlockBytes, isRemoved));
            }
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // What was seen until then counts.
        }

        return files;
    }

    private static unsafe Status? Look(string path, int flags)
    {
        Status status = default;
        return StatX(AtWorkingFolder, path, flags, BasicFields, &status) == 0 ? status : null;
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial int StatX(int folder, string path, int flags, uint mask, Status* status);

    /// <summary>struct statx, the same on every architecture.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Status
    {
        [FieldOffset(28)]
        public ushort Mode;

        [FieldOffset(32)]
        public ulong Inode;

        [FieldOffset(48)]
        public ulong Blocks;

        [FieldOffset(136)]
        public uint DeviceMajor;

        [FieldOffset(140)]
        public uint DeviceMinor;

        public readonly ulong Device => ((ulong)DeviceMajor << 32) | DeviceMinor;
    }
}
