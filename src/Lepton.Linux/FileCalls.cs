using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Linux;

/// <summary>What a name in a folder stands for.</summary>
public enum FileKind
{
    Unknown = 0,
    Pipe = 1,
    CharacterDevice = 2,
    Folder = 4,
    BlockDevice = 6,
    File = 8,
    Link = 10,
    Socket = 12,
}

/// <summary>State of a file: two looks that see the same saw the same content.</summary>
public readonly record struct FileState(
    FileKind Kind, long SizeBytes, ulong Device, ulong Inode, long WrittenAt, long ChangedAt)
{
    /// <summary>Who may read, write and execute it.</summary>
    public UnixFileMode Mode { get; init; }

    /// <summary>The id of the user who owns it.</summary>
    internal uint Owner { get; init; }

    /// <summary>How many names it has.</summary>
    internal uint Links { get; init; }

    /// <summary>How many blocks of 512 bytes it takes on the disk.</summary>
    internal long Blocks { get; init; }

    internal bool IsExecutable => Mode.HasFlag(UnixFileMode.UserExecute);

    /// <summary>The same content: a name or a right that changed makes it no other file.</summary>
    public bool Equals(FileState other) => (Kind, SizeBytes, Device, Inode, WrittenAt)
        == (other.Kind, other.SizeBytes, other.Device, other.Inode, other.WrittenAt);

    public override int GetHashCode() => HashCode.Combine(SizeBytes, Inode, WrittenAt);
}

/// <summary>
/// Files by names that are bytes, opened so that nothing hangs: .NET knows only names that are UTF-8, and waits at a
/// named pipe. Linux, 64 bits.
/// </summary>
public static unsafe partial class FileCalls
{
    public const int NotThere = 2, NoAccess = 13, LinksInCircles = 40;

    internal const int CloseOnExec = 0x80000;
    internal const int NameOnly = 0x200000;         // O_PATH: not opened, so a pipe or a device notices nothing
    private const int LongestTarget = 4096;         // PATH_MAX
    private const int OfDescriptor = 0x1000;        // AT_EMPTY_PATH
    private const int FromServer = 0x2000;          // AT_STATX_FORCE_SYNC
    internal const int WorkingFolder = -100;        // AT_FDCWD
    internal const int LinkItself = 0x100;          // AT_SYMLINK_NOFOLLOW
    private const uint BasicStates = 0x7FF;
    private const int SetSignal = 10, SetLease = 1024, ReadLease = 0, NoLease = 2, TryAgain = 11;
    private const int HarmlessSignal = 23;          // SIGURG: ignored unless somebody wants it
    private const int KindInEntry = 18, NameInEntry = 19;       // of struct dirent
    private const int NoFollowX64 = 0x20000, NoFollowArm64 = 0x8000;

    // These are the size and the offsets of struct statx.
    private const int StateBytes = 256, LinksAt = 16, OwnerAt = 20, ModeAt = 28, InodeAt = 32, SizeAt = 40;
    private const int BlocksAt = 48, ChangedAt = 96, WrittenAt = 112, MajorAt = 136, MinorAt = 140, NanosecondsAt = 8;

    /// <summary>O_NOFOLLOW, whose number depends on the processor.</summary>
    internal static int Unfollowed =>
        RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? NoFollowArm64 : NoFollowX64;

    /// <summary>
    /// Names in a folder, without <c>.</c> and <c>..</c>; null: it cannot be read, the last error says why.
    /// </summary>
    public static List<(byte[] Name, FileKind Kind)>? Names(ReadOnlySpan<byte> folder)
    {
        var open = OpenFolder(Ended(folder));
        if (open == 0) return null;
        try
        {
            var names = new List<(byte[], FileKind)>();
            while (NextName(open) is { } entry) names.Add(entry);
            return names;
        }
        finally
        {
            _ = CloseFolder(open);
        }
    }

    /// <summary>Holds a file without opening it, links followed; invalid: the last error says why.</summary>
    public static SafeFileHandle Hold(ReadOnlySpan<byte> path) => Hold(path, 0);

    /// <summary>The same, and a link stands for itself.</summary>
    public static SafeFileHandle HoldItself(ReadOnlySpan<byte> path) => Hold(path, Unfollowed);

    /// <summary>What a link that is held itself says; null: it is none.</summary>
    public static byte[]? TargetOf(SafeFileHandle link)
    {
        var target = new byte[LongestTarget];
        fixed (byte* nothing = "\0"u8, into = target)
        {
            var length = ReadLink((int)link.DangerousGetHandle(), nothing, into, target.Length);
            return length < 0 ? null : target[..(int)length];
        }
    }

    /// <summary>Makes a symbolic link.</summary>
    /// <exception cref="IOException">It cannot be made.</exception>
    public static void MakeLink(string path, ReadOnlySpan<byte> target)
    {
        fixed (byte* to = Ended(target), name = Ended(Encoding.UTF8.GetBytes(path)))
        {
            if (Link(to, name) != 0) throw Failure(path);
        }
    }

    /// <summary>Opens a plain file to read it. No lock is asked: the task may hold one.</summary>
    /// <exception cref="IOException">It cannot be opened.</exception>
    public static SafeFileHandle OpenToRead(string path)
    {
        fixed (byte* name = Ended(Encoding.UTF8.GetBytes(path)))
        {
            var handle = new SafeFileHandle(OpenFile(name, CloseOnExec), ownsHandle: true);
            return !handle.IsInvalid ? handle : throw Failure(path);
        }
    }

    /// <summary>Reads a file as <c>cp</c> does. .NET would fail on a lock that another program holds.</summary>
    /// <exception cref="IOException">It cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">It may not be read.</exception>
    internal static FileStream ReadUnlocked(string path)
    {
        if (!OperatingSystem.IsLinux()) return File.OpenRead(path);
        try
        {
            return new FileStream(OpenToRead(path), FileAccess.Read, bufferSize: 0);
        }
        catch (IOException refused) when (refused.HResult == NoAccess)
        {
            throw new UnauthorizedAccessException(refused.Message, refused);
        }
    }

    /// <summary>State of what is held or open; null: the file system does not tell.</summary>
    public static FileState? StateOf(SafeFileHandle held) => StateOf(held, [], isCurrent: false);

    /// <param name="name">A name in the held folder, which is not followed; empty for what is held itself.</param>
    /// <param name="isCurrent">A network file system asks its server, because another machine may write.</param>
    internal static FileState? StateOf(SafeFileHandle held, ReadOnlySpan<byte> name, bool isCurrent)
    {
        var flags = OfDescriptor | LinkItself | (isCurrent ? FromServer : 0);
        var state = stackalloc byte[StateBytes];
        fixed (byte* path = name.IsEmpty ? "\0"u8 : Ended(name))
        {
            return StatX((int)held.DangerousGetHandle(), path, flags, BasicStates, state) == 0 ? Read(state) : null;
        }
    }

    /// <summary>State of what a path names, a link itself included; null: there is nothing, or nobody tells.</summary>
    public static FileState? StateOf(string path)
    {
        var state = stackalloc byte[StateBytes];
        fixed (byte* name = Ended(Encoding.UTF8.GetBytes(path)))
        {
            return StatX(WorkingFolder, name, LinkItself, BasicStates, state) == 0 ? Read(state) : null;
        }
    }

    /// <summary>
    /// Has anybody opened the file to write to it? The kernel refuses a read lease then; one that it gives is given
    /// back at once. False also where the file system knows no leases.
    /// </summary>
    public static bool IsBeingWritten(SafeFileHandle open) =>
        !TakesLease(open) && Marshal.GetLastPInvokeError() == TryAgain;

    internal static bool TakesLease(SafeFileHandle open)
    {
        var file = (int)open.DangerousGetHandle();
        _ = Control(file, SetSignal, HarmlessSignal);       // who opens it in that moment sends a signal
        if (Control(file, SetLease, ReadLease) != 0) return false;
        _ = Control(file, SetLease, NoLease);
        return true;
    }

    /// <summary>Gives a file that lies in a folder under the text of its name the name itself.</summary>
    public static void Name(string folder, string name)
    {
        if (!RawName.HasBytes(name) || RawName.HasBytes(Path.GetDirectoryName(name) ?? "")) return;
        var parent = Encoding.UTF8.GetBytes(folder + "/");
        fixed (byte* text = Ended([.. parent, .. Encoding.UTF8.GetBytes(name)]))
        fixed (byte* real = Ended([.. parent, .. RawName.ToBytes(name)]))
        {
            if (Rename(text, real) != 0) throw Failure(name);
        }
    }

    /// <summary>Where what is held really lies.</summary>
    public static string PlaceOf(SafeFileHandle held) => new FileInfo(PathOf(held)).LinkTarget ?? "";

    /// <summary>A path under which this process can open what it holds, whatever its name is.</summary>
    public static string PathOf(SafeFileHandle held) => $"/proc/self/fd/{held.DangerousGetHandle()}";

    /// <summary>Removes a folder with all that can be removed in it; links are removed, not followed.</summary>
    /// <remarks>Folders that are read-only are made writable first.</remarks>
    public static void DeleteFolder(ReadOnlySpan<byte> folder) => new ConfinedFolder(folder).TryDelete();

    /// <summary>Reads the names of a held folder as they are needed. One that cannot be read has none.</summary>
    internal static IEnumerable<(string Name, FileKind Kind)> EachName(SafeFileHandle folder)
    {
        var open = OpenFolder(Ended(Encoding.UTF8.GetBytes(PathOf(folder))));
        if (open == 0) yield break;
        try
        {
            while (NextName(open) is var (name, kind)) yield return (RawName.ToText(name), kind);
        }
        finally
        {
            _ = CloseFolder(open);
        }
    }

    /// <summary>Lets the owner of a held folder change it, if the system allows that.</summary>
    internal static void OpenUpToOwner(SafeFileHandle folder)
    {
        if (StateOf(folder)?.Mode.HasFlag(FileRights.OwnerOnly) == true) return;
        _ = ModeCall(Ended(Encoding.UTF8.GetBytes(PathOf(folder))), (uint)FileRights.OwnerOnly);
    }

    private static (byte[] Name, FileKind Kind)? NextName(nint open)
    {
        while (ReadFolder(open) is var entry && entry != null)
        {
            var name = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(entry + NameInEntry);
            if (name.SequenceEqual("."u8) || name.SequenceEqual(".."u8)) continue;
            return (name.ToArray(), (FileKind)entry[KindInEntry]);
        }

        return null;
    }

    private static SafeFileHandle Hold(ReadOnlySpan<byte> path, int how)
    {
        fixed (byte* name = Ended(path))
        {
            return new SafeFileHandle(OpenFile(name, NameOnly | CloseOnExec | how), ownsHandle: true);
        }
    }

    internal static IOException Failure(string path)
    {
        var error = Marshal.GetLastPInvokeError();
        var why = $"{Marshal.GetPInvokeErrorMessage(error)}: '{path}'";
        return error == NotThere ? new FileNotFoundException(why) : new IOException(why, error);
    }

    private static FileState Read(byte* state) => new(
        (FileKind)(*(ushort*)(state + ModeAt) >> 12),
        *(long*)(state + SizeAt),
        ((ulong)*(uint*)(state + MajorAt) << 32) | *(uint*)(state + MinorAt),
        *(ulong*)(state + InodeAt),
        Time(state + WrittenAt),
        Time(state + ChangedAt))
    {
        Mode = (UnixFileMode)(*(ushort*)(state + ModeAt) & 0xFFF),
        Owner = *(uint*)(state + OwnerAt),
        Links = *(uint*)(state + LinksAt),
        Blocks = *(long*)(state + BlocksAt),
    };

    private static long Time(byte* at) => (*(long*)at * 1_000_000_000) + *(uint*)(at + NanosecondsAt);

    private static byte[] Ended(ReadOnlySpan<byte> path) => [.. path, 0];

    [LibraryImport("libc", EntryPoint = "opendir", SetLastError = true)]
    private static partial nint OpenFolder(byte[] path);

    [LibraryImport("libc", EntryPoint = "readdir")]
    private static partial byte* ReadFolder(nint folder);

    [LibraryImport("libc", EntryPoint = "closedir")]
    private static partial int CloseFolder(nint folder);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true)]
    private static partial int OpenFile(byte* path, int flags);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(int file, int command, int value);

    [LibraryImport("libc", EntryPoint = "rename", SetLastError = true)]
    private static partial int Rename(byte* from, byte* to);

    [LibraryImport("libc", EntryPoint = "readlinkat", SetLastError = true)]
    private static partial nint ReadLink(int link, byte* nothing, byte* into, nint size);

    [LibraryImport("libc", EntryPoint = "symlink", SetLastError = true)]
    private static partial int Link(byte* target, byte* path);

    [LibraryImport("libc", EntryPoint = "chmod")]
    private static partial int ModeCall(byte[] path, uint mode);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true)]
    private static partial int StatX(int folder, byte* path, int flags, uint mask, byte* state);
}
