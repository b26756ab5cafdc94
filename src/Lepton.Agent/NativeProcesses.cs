using System.Runtime.InteropServices;

namespace Lepton.Agent;

/// <summary>Calls of the C library for a process with children of its own. Linux only.</summary>
internal static unsafe partial class NativeProcesses
{
    public const int NoEntry = 2, TooLong = 7, NotExecutable = 8, NoAccess = 13, NoFolder = 20;

    private const int ReadOnly = 0, CloseOnExec = 0x80000, ReadAndWrite = 2, CreateWhereMissing = 0x40;
    private const int FromEnd = 2;
    private const int SmallAtMost = 16 * 1024;
    private const byte Blank = (byte)' ';
    private const int SetChildSubreaper = 36;
    private const int AllChildren = 0, OneChild = 1;
    private const int Exited = 4, Leave = 0x1000000, DoNotWait = 1;
    private const int EndedByItself = 1;
    private const int Interrupted = 4;
    private const int DoNotBlock = 0x40, NoSignal = 0x4000;
    private const int MayExecute = 1;
    private const int SigChild = 17;
    private const int OwnerWritesAllRead = 0x1a4;

    // These are the size and the offsets of siginfo_t, in ints.
    private const int InfoInts = 32, CodeAt = 2, PidAt = 4, StatusAt = 6;

    /// <summary>Who is left behind by a descendant becomes a child of this process.</summary>
    public static bool AdoptOrphans() => PrCtl(SetChildSubreaper, 1, 0, 0, 0) == 0;

    /// <summary>Whoever started this process may have had the ends of children ignored: then no exit code would ever come.</summary>
    public static void HearOfChildren() => _ = Signal(SigChild, 0);

    /// <summary>A child that has ended and is not reaped yet; null: there is none (or no child at all, see <paramref name="childless"/>).</summary>
    public static ChildEnd? NextEnded(bool wait, out bool childless)
    {
        var info = stackalloc int[InfoInts];
        while (true)
        {
            new Span<int>(info, InfoInts).Clear();
            childless = false;
            if (WaitId(AllChildren, 0, info, Exited | Leave | (wait ? 0 : DoNotWait)) == 0)
                return info[PidAt] == 0 ? null : new(info[PidAt], CodeOf(info), info[CodeAt] == EndedByItself);
            if (Marshal.GetLastPInvokeError() == Interrupted) continue;
            childless = true;
            return null;
        }
    }

    public static void Reap(int pid)
    {
        var info = stackalloc int[InfoInts];
        _ = WaitId(OneChild, pid, info, Exited | DoNotWait);
    }

    /// <summary>Waits for one child and reaps it; its exit code, or -1 when there is no such child.</summary>
    public static int WaitFor(int pid, bool reap = true)
    {
        var info = stackalloc int[InfoInts];
        while (WaitId(OneChild, pid, info, Exited | (reap ? 0 : Leave)) != 0)
        {
            if (Marshal.GetLastPInvokeError() != Interrupted) return -1;
        }
        return CodeOf(info);
    }

    public static bool IsExecutable(string path) => Access(path, MayExecute) == 0;

    /// <summary>Bytes read from the start of a small file; -1: it cannot be read. Less than a tenth of the cost of a stream.</summary>
    public static int Read(string path, Span<byte> buffer)
    {
        var fd = OpenToRead(path);
        if (fd < 0) return -1;
        var length = Read(fd, buffer);
        Native.Close(fd);
        return length;
    }

    /// <summary>Bytes read from the start of a file that is open.</summary>
    public static int Read(int fd, Span<byte> buffer)
    {
        var length = 0;
        fixed (byte* at = buffer)
        {
            while (length < buffer.Length
                && ReadCall(fd, at + length, (nuint)(buffer.Length - length), length) is > 0 and var read)
            {
                length += (int)read;
            }
        }
        return length;
    }

    /// <summary>
    /// Writes a file, over a small one that is there, and leaves it open; negative: it cannot be made or written. Behind the text there may be blanks: to
    /// remove a file and make another one costs ten times as much.
    /// </summary>
    public static int Create(string path, ReadOnlySpan<byte> bytes)
    {
        var fd = OpenCall(path, ReadAndWrite | CreateWhereMissing | CloseOnExec, OwnerWritesAllRead);
        if (fd < 0) return fd;
        var before = Seek(fd, 0, FromEnd);
        if (before > SmallAtMost) _ = Truncate(fd, 0);
        // In one write: nobody ever finds the beginning of one text and the end of another.
        var isWritten = before <= SmallAtMost && before > bytes.Length ? WriteOver(fd, bytes, (int)before) : WriteAt(fd, bytes, 0);
        if (isWritten) return fd;
        Native.Close(fd);
        return -1;
    }

    /// <summary>Fills a small file with blanks, which counts as none. False: it is to be removed.</summary>
    public static bool Wipe(string path)
    {
        var fd = OpenCall(path, ReadAndWrite | CloseOnExec, 0);
        if (fd < 0) return false;
        var isWiped = Seek(fd, 0, FromEnd) is >= 0 and <= SmallAtMost and var length && WriteOver(fd, [], (int)length);
        Native.Close(fd);
        return isWiped;
    }

    private static int CodeOf(int* info) => info[CodeAt] == EndedByItself ? info[StatusAt] : 128 + info[StatusAt];

    private static bool WriteOver(int fd, ReadOnlySpan<byte> bytes, int length)
    {
        Span<byte> all = stackalloc byte[length];
        bytes.CopyTo(all);
        all[bytes.Length..].Fill(Blank);
        return WriteAt(fd, all, 0);
    }

    public static bool WriteAt(int fd, ReadOnlySpan<byte> bytes, long offset)
    {
        fixed (byte* at = bytes) return WriteCall(fd, at, (nuint)bytes.Length, offset) == bytes.Length;
    }

    /// <summary>A descriptor of a file or a folder; negative: there is none.</summary>
    public static int OpenToRead(string path) => OpenCall(path, ReadOnly | CloseOnExec, 0);

    /// <summary>Sends what goes out without waiting; -1: nothing does now.</summary>
    public static int SendNow(int socket, ReadOnlySpan<byte> bytes)
    {
        fixed (byte* at = bytes) return (int)SendCall(socket, at, (nuint)bytes.Length, DoNotBlock | NoSignal);
    }

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int PrCtl(int option, nint a, nint b, nint c, nint d);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint Signal(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "waitid", SetLastError = true)]
    private static partial int WaitId(int kind, int id, int* info, int options);

    [LibraryImport("libc", EntryPoint = "access", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenCall(string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "pread")]
    private static partial nint ReadCall(int fd, byte* buffer, nuint count, long offset);

    [LibraryImport("libc", EntryPoint = "lseek")]
    private static partial long Seek(int fd, long offset, int from);

    [LibraryImport("libc", EntryPoint = "ftruncate")]
    private static partial int Truncate(int fd, long length);

    [LibraryImport("libc", EntryPoint = "pwrite")]
    private static partial nint WriteCall(int fd, byte* buffer, nuint count, long offset);

    [LibraryImport("libc", EntryPoint = "send")]
    private static partial nint SendCall(int fd, byte* buffer, nuint count, int flags);
}

/// <summary>A child that has ended, with the exit code as shells tell it: 128 + n for signal n.</summary>
internal readonly record struct ChildEnd(int Pid, int Code, bool HasExited);
