using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Linux;

/// <summary>Asks the kernel about one TCP socket, by <c>sock_diag</c>.</summary>
/// <remarks>
/// The tables in <c>/proc/net</c> take milliseconds to read, and can miss a socket while others open and close.
/// </remarks>
internal static partial class SocketDiagnosis
{
    private const int Netlink = 16, RawAndCloseOnExec = 0x80003, Diagnosis = 4, DoNotWait = 0x40;
    private const byte Inet = 2, Inet6 = 10, Tcp = 6, Listening = 10;
    private const ushort ByFamily = 20, IsRequest = 1;

    /// <summary>The user of the socket at <paramref name="own"/> that leads to <paramref name="peer"/>.</summary>
    /// <returns>Null: no program has such a socket open, or this kernel does not tell.</returns>
    public static uint? UserOf(IPEndPoint own, IPEndPoint peer)
    {
        using var kernel = new SafeFileHandle(Open(Netlink, RawAndCloseOnExec, Diagnosis), ownsHandle: true);
        if (kernel.IsInvalid) return null;
        var request = new Request
        {
            Length = (uint)Marshal.SizeOf<Request>(),
            Type = ByFamily,
            Flags = IsRequest,
            Family = own.AddressFamily == AddressFamily.InterNetwork ? Inet : Inet6,
            Protocol = Tcp,
            OwnPort = IPAddress.HostToNetworkOrder((short)own.Port),
            PeerPort = IPAddress.HostToNetworkOrder((short)peer.Port),
            Cookie = ulong.MaxValue,
        };
        var bytes = MemoryMarshal.AsBytes(new Span<Request>(ref request));
        own.Address.TryWriteBytes(bytes[Request.OwnAddress..], out _);
        peer.Address.TryWriteBytes(bytes[Request.PeerAddress..], out _);
        if (Send(kernel, in request, request.Length, 0) < 0) return null;

        // The kernel has answered when the send returns. A closed socket has no inode, and may name root as its user.
        var size = Marshal.SizeOf<Answer>();
        return Receive(kernel, out var answer, (nuint)size, DoNotWait) == size
            && answer is { Type: ByFamily, State: not Listening, Inode: not 0 }
                ? answer.User
                : null;
    }

    [LibraryImport("libc", EntryPoint = "socket")]
    private static partial int Open(int family, int type, int protocol);

    [LibraryImport("libc", EntryPoint = "send")]
    private static partial nint Send(SafeFileHandle socket, in Request request, nuint size, int flags);

    [LibraryImport("libc", EntryPoint = "recv")]
    private static partial nint Receive(SafeFileHandle socket, out Answer answer, nuint size, int flags);

    /// <summary>A <c>nlmsghdr</c> and an <c>inet_diag_req_v2</c>.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 72)]
    private struct Request
    {
        public const int OwnAddress = 28, PeerAddress = 44;

        [FieldOffset(0)] public uint Length;
        [FieldOffset(4)] public ushort Type;
        [FieldOffset(6)] public ushort Flags;
        [FieldOffset(16)] public byte Family;
        [FieldOffset(17)] public byte Protocol;
        [FieldOffset(24)] public short OwnPort;
        [FieldOffset(26)] public short PeerPort;
        [FieldOffset(64)] public ulong Cookie;
    }

    /// <summary>A <c>nlmsghdr</c> and an <c>inet_diag_msg</c>.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 88)]
    private struct Answer
    {
        [FieldOffset(4)] public ushort Type;
        [FieldOffset(17)] public byte State;
        [FieldOffset(80)] public uint User;
        [FieldOffset(84)] public uint Inode;
    }
}
