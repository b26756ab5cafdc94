using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Linux;

/// <summary>System calls on a name in a held folder. None follows a link of that name.</summary>
/// <remarks>Names are written as <see cref="RawName"/> says. After a failure, the last error says why.</remarks>
internal static partial class FolderCalls
{
    private const int CreateNewToWrite = 0x40 | 0x80 | 1;       // O_CREAT, O_EXCL, O_WRONLY
    private const int OnlyFolder = 0x200;                       // AT_REMOVEDIR

    /// <summary>With this folder, a name is a whole path.</summary>
    public static SafeFileHandle Anywhere { get; } = new(FileCalls.WorkingFolder, ownsHandle: false);

    public static SafeFileHandle? Hold(SafeFileHandle folder, string name) => Open(folder, name, FileCalls.NameOnly, 0);

    public static SafeFileHandle? Create(SafeFileHandle folder, string name, UnixFileMode mode) =>
        Open(folder, name, CreateNewToWrite, mode);

    public static FileState? StateOf(SafeFileHandle folder, string name)
    {
        using var held = Hold(folder, name);
        return held is null ? null : FileCalls.StateOf(held);
    }

    public static bool MakeFolder(SafeFileHandle folder, string name, UnixFileMode mode) =>
        MakeFolderAt(folder, Bytes(name), mode) == 0;

    public static bool MakeLink(SafeFileHandle folder, string name, string target) =>
        SymlinkAt(Bytes(target), folder, Bytes(name)) == 0;

    public static bool Rename(SafeFileHandle folder, string name, SafeFileHandle newFolder, string newName) =>
        RenameAt(folder, Bytes(name), newFolder, Bytes(newName)) == 0;

    /// <summary>Also returns true if nothing has the name.</summary>
    public static bool Unlink(SafeFileHandle folder, string name, bool isFolder = false) =>
        UnlinkAt(folder, Bytes(name), isFolder ? OnlyFolder : 0) == 0
        || Marshal.GetLastPInvokeError() == FileCalls.NotThere;

    public static bool SetOwner(SafeFileHandle folder, string name, uint user, uint group) =>
        OwnAt(folder, Bytes(name), user, group, FileCalls.LinkItself) == 0;

    private static SafeFileHandle? Open(SafeFileHandle folder, string name, int flags, UnixFileMode mode) =>
        OpenAt(folder, Bytes(name), flags | FileCalls.Unfollowed | FileCalls.CloseOnExec, mode) is >= 0 and var file
            ? new SafeFileHandle(file, ownsHandle: true)
            : null;

    private static byte[] Bytes(string name) => [.. RawName.ToBytes(name), 0];

    [LibraryImport("libc", EntryPoint = "openat", SetLastError = true)]
    private static partial int OpenAt(SafeFileHandle folder, byte[] name, int flags, UnixFileMode mode);

    [LibraryImport("libc", EntryPoint = "mkdirat", SetLastError = true)]
    private static partial int MakeFolderAt(SafeFileHandle folder, byte[] name, UnixFileMode mode);

    [LibraryImport("libc", EntryPoint = "symlinkat", SetLastError = true)]
    private static partial int SymlinkAt(byte[] target, SafeFileHandle folder, byte[] name);

    [LibraryImport("libc", EntryPoint = "renameat", SetLastError = true)]
    private static partial int RenameAt(SafeFileHandle folder, byte[] name, SafeFileHandle newFolder, byte[] newName);

    [LibraryImport("libc", EntryPoint = "unlinkat", SetLastError = true)]
    private static partial int UnlinkAt(SafeFileHandle folder, byte[] name, int flags);

    [LibraryImport("libc", EntryPoint = "fchownat", SetLastError = true)]
    private static partial int OwnAt(SafeFileHandle folder, byte[] name, uint user, uint group, int flags);
}
