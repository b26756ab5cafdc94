using System.Net.Sockets;
using System.Runtime.InteropServices;
using Lepton.Agent.Attempts;
using Lepton.Links;

namespace Lepton.Agent.Sessions;

/// <summary>Pipes and pseudo-terminals from the C library.</summary>
/// <remarks>
/// The agent's ends are wrapped as sockets, as the runtime wraps its own pipes. So no thread waits for a quiet command.
/// </remarks>
internal static unsafe partial class SessionCalls
{
    private const int ReadWrite = 2, NoControl = 0x100, CloseOnExec = 0x80000;
    private const nuint SetWindowSize = 0x5414;
    private const int NameBytes = 64;

    /// <param name="isToCommand">The agent writes, and the command reads.</param>
    /// <exception cref="IOException">No descriptor is left.</exception>
    public static (Socket Own, SafeHandle Other) Pipe(bool isToCommand, TeamUser? owner)
    {
        var ends = stackalloc int[2];
        Check(PipeCall(ends, CloseOnExec));
        var (own, other) = isToCommand ? (ends[1], ends[0]) : (ends[0], ends[1]);
        return (Wrap(own), GiveTo(owner, other));
    }

    /// <exception cref="IOException">The machine has no pseudo-terminal left.</exception>
    public static (Socket Own, SafeHandle Other, string Path) Terminal(WindowSize size, TeamUser? owner)
    {
        var master = Wrap(Check(OpenTerminal(ReadWrite | NoControl | CloseOnExec)));
        try
        {
            var name = stackalloc byte[NameBytes];
            Check(Unlock(master.SafeHandle));
            Check(-NameOf(master.SafeHandle, name, NameBytes));
            Resize(master, size);
            var slave = GiveTo(owner, Check(Open(name, ReadWrite | NoControl | CloseOnExec, 0)));
            return (master, slave, Marshal.PtrToStringUTF8((nint)name)!);
        }
        catch (IOException)
        {
            master.Dispose();
            throw;
        }
    }

    /// <summary>The kernel sends SIGWINCH to the program in the foreground.</summary>
    public static void Resize(Socket master, WindowSize size)
    {
        var window = stackalloc ushort[] { size.Rows, size.Columns, 0, 0 };
        _ = Control(master.SafeHandle, SetWindowSize, window);
    }

    private static Socket Wrap(int descriptor) => new(new SafeSocketHandle(descriptor, ownsHandle: true));

    /// <summary>Only the owner can open a stream again by its name, such as /dev/stdout.</summary>
    private static Microsoft.Win32.SafeHandles.SafeFileHandle GiveTo(TeamUser? owner, int descriptor)
    {
        if (owner is not null) _ = ChangeOwner(descriptor, owner.Id, uint.MaxValue);
        return new(descriptor, ownsHandle: true);
    }

    private static int Check(int result) =>
        result >= 0 ? result : throw new IOException(Marshal.GetLastPInvokeErrorMessage());

    [LibraryImport("libc", EntryPoint = "pipe2", SetLastError = true)]
    private static partial int PipeCall(int* ends, int flags);

    [LibraryImport("libc", EntryPoint = "posix_openpt", SetLastError = true)]
    private static partial int OpenTerminal(int flags);

    [LibraryImport("libc", EntryPoint = "unlockpt", SetLastError = true)]
    private static partial int Unlock(SafeHandle master);

    [LibraryImport("libc", EntryPoint = "ptsname_r", SetLastError = true)]
    private static partial int NameOf(SafeHandle master, byte* name, nuint size);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true)]
    private static partial int Open(byte* path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int Control(SafeHandle master, nuint request, ushort* window);

    [LibraryImport("libc", EntryPoint = "fchown")]
    private static partial int ChangeOwner(int descriptor, uint user, uint group);
}
