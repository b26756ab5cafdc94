using System.Runtime.InteropServices;

namespace Lepton.Agent;

/// <summary>The few calls of the C library that .NET does not offer. Linux only.</summary>
internal static partial class Native
{
    public const int SigHup = 1, SigInt = 2, SigQuit = 3, SigUser1 = 10, SigUser2 = 12;
    public const int SigTerm = 15;
    public const int SigKill = 9;
    public const int SigCont = 18;
    public const int SigStop = 19;

    private const long PidfdSendSignalCall = 424;
    private const long PidfdOpenCall = 434;
    private const long CloseRangeCall = 436;
    private const long CloseOnExec = 4;
    private const int ClockBootTime = 7;
    private const int KeepSizeAndPunchHole = 1 | 2;
    private const int AtWorkingFolder = -100;
    private const int WriteOnlyAndAppend = 1 | 0x400 | 0x80000;     // and closed in children

    /// <summary>Time since boot, time asleep included: the clock of /proc/uptime.</summary>
    public static TimeSpan BootTime()
    {
        return ClockGetTime(ClockBootTime, out var time) == 0
            ? new TimeSpan((time.Seconds * TimeSpan.TicksPerSecond) + (time.Nanoseconds / 100))
            : throw new PlatformNotSupportedException("The boot-time clock cannot be read. The agent runs on Linux only.");
    }

    /// <summary>Sends a signal to a process, or to a group when negative. False: there is none, or it is not ours.</summary>
    public static bool Kill(int pid, int signal) => KillCall(pid, signal) == 0;

    /// <summary>A descriptor that becomes readable when the process has ended; null when it has already, or the kernel has none.</summary>
    public static int? OpenPidfd(int pid) => SysCall(PidfdOpenCall, pid, 0, 0, 0) is >= 0 and var fd ? (int)fd : null;

    /// <summary>Signal by descriptor: can never hit a process that took over the number.</summary>
    public static bool Signal(int pidfd, int signal) => SysCall(PidfdSendSignalCall, pidfd, signal, 0, 0) == 0;

    /// <summary>Descriptors that the agent inherited are not passed on to tasks.</summary>
    public static void KeepDescriptorsFromChildren() => SysCall(CloseRangeCall, 3, uint.MaxValue, CloseOnExec, 0);

    /// <summary>Gives the blocks of a range back to the disk; length and offsets of the file stay. False where the file system cannot.</summary>
    public static bool PunchHole(Microsoft.Win32.SafeHandles.SafeFileHandle file, long offset, long length) =>
        FAllocate(file, KeepSizeAndPunchHole, offset, length) == 0;

    /// <summary>Takes the room for a file now, where the file system can.</summary>
    /// <exception cref="IOException">The disk has too little.</exception>
    public static void Allocate(Microsoft.Win32.SafeHandles.SafeFileHandle file, long length)
    {
        if (FAllocate(file, 0, 0, length) == 0) return;
        var error = Marshal.GetLastPInvokeError();
        var failure = new IOException(Marshal.GetPInvokeErrorMessage(error), error);
        if (DiskTrouble.IsFull(failure)) throw failure;
    }

    /// <summary>Waits until a file is on the disk; for a folder, its whole file system. False: it is not.</summary>
    public static bool Sync(string path)
    {
        const int ReadAndCloseInChildren = 0x80000;
        var fd = OpenCall(path, ReadAndCloseInChildren, 0);
        if (fd < 0) return false;
        var result = Directory.Exists(path) ? SyncAllCall(fd) : SyncCall(fd);
        Close(fd);
        return result == 0;
    }

    /// <summary>Lets two files change names in one step; needs no room on the disk. False where the file system cannot.</summary>
    public static bool Exchange(string one, string other) => RenameAt(AtWorkingFolder, one, AtWorkingFolder, other, RenameOnto.Exchange) == 0;

    /// <summary>Gives a file or folder a name that nothing has yet, in one step. False: it cannot.</summary>
    public static bool Rename(string from, string to) => RenameAt(AtWorkingFolder, from, AtWorkingFolder, to, RenameOnto.Nothing) == 0;

    public static void Close(int fd) => _ = CloseCall(fd);

    /// <summary>Adds text to a file to which others add at the same time; nothing is written over. Nothing happens where there is no such file.</summary>
    public static unsafe void Append(string path, string text)
    {
        var fd = OpenCall(path, WriteOnlyAndAppend, 0);
        if (fd < 0) return;
        var bytes = System.Text.Encoding.UTF8.GetBytes(text);
        fixed (byte* first = bytes) _ = WriteCall(fd, first, (nuint)bytes.Length);
        Close(fd);
    }

    /// <summary>Gives what a path leads to a second name. False: the file system does not.</summary>
    public static bool Link(string path, string name)
    {
        const int WorkingFolder = -100, FollowLinks = 0x400;
        return LinkCall(WorkingFolder, path, WorkingFolder, name, FollowLinks) == 0;
    }

    /// <summary>Whether copies of files in this folder share their blocks (reflinks).</summary>
    public static bool SharesBlocks(string folder)
    {
        const nuint FiClone = 0x40049409;
        using var source = NewFile();
        using var copy = NewFile();
        RandomAccess.Write(source, [0], 0);
        return Control(copy, FiClone, source) == 0;

        Microsoft.Win32.SafeHandles.SafeFileHandle NewFile() => File.OpenHandle(
            Path.Combine(folder, $".{Guid.NewGuid():N}"),
            FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None, FileOptions.DeleteOnClose);
    }

    /// <summary>Negative: there is no such process.</summary>
    [LibraryImport("libc", EntryPoint = "getpgid")]
    public static partial int GroupOf(int pid);

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    public static partial int EpollCreate(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    public static unsafe partial int EpollControl(int epoll, int operation, int fd, byte* happening);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    public static unsafe partial int EpollWait(int epoll, byte* happenings, int max, int timeoutMs);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenCall(string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "write")]
    private static unsafe partial nint WriteCall(int fd, byte* bytes, nuint count);

    [LibraryImport("libc", EntryPoint = "renameat2", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RenameAt(int fromFolder, string from, int toFolder, string to, RenameOnto flags);

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int Control(SafeHandle file, nuint request, SafeHandle argument);

    [LibraryImport("libc", EntryPoint = "fsync")]
    private static partial int SyncCall(int fd);

    [LibraryImport("libc", EntryPoint = "syncfs")]
    private static partial int SyncAllCall(int fd);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int CloseCall(int fd);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int ClockGetTime(int clock, out TimeSpec time);

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int KillCall(int pid, int signal);

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial long SysCall(long number, long a, long b, long c, long d);

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    private static partial int FAllocate(Microsoft.Win32.SafeHandles.SafeFileHandle file, int mode, long offset, long length);

    private enum RenameOnto : uint
    {
        Nothing = 1,
        Exchange = 2,
    }

    [LibraryImport("libc", EntryPoint = "linkat", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int LinkCall(int folder, string path, int nameFolder, string name, int flags);

    [StructLayout(LayoutKind.Sequential)]
    private struct TimeSpec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
