using System.ComponentModel;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Tests.Shared;

/// <summary>
/// Reaches into a network namespace without a change to the machine's network: a socket stays in the namespace in
/// which it was made, whichever thread uses it.
/// </summary>
internal sealed partial class LabNetwork(int pid)
{
    private const int CloneNewNet = 0x40000000;

    /// <summary>A TCP socket of the namespace, to connect or to listen with.</summary>
    public Socket NewSocket()
    {
        const int Internet = 2, StreamClosedOnExec = 0x80001;
        using var home = File.OpenHandle("/proc/thread-self/ns/net");
        using var lab = File.OpenHandle($"/proc/{pid}/ns/net");
        // A thread that this one started would inherit the namespace. So it is there for one system call only.
        var made = SetNamespace(lab, CloneNewNet) == 0 ? OpenSocket(Internet, StreamClosedOnExec, 0) : -1;
        var error = Marshal.GetLastPInvokeError();
        if (SetNamespace(home, CloneNewNet) != 0) Environment.FailFast("A thread cannot leave the lab's network.");
        return made < 0 ? throw new Win32Exception(error) : new Socket(new SafeSocketHandle(made, ownsHandle: true));
    }

    /// <summary>A port on this machine's loopback that leads to an address of the namespace.</summary>
    public LabPort Forward(IPEndPoint inside, int port = 0) =>
        new(Tcp(), new IPEndPoint(IPAddress.Loopback, port), NewSocket, inside);

    /// <summary>The other way: an address of the namespace that leads to a port on this machine's loopback.</summary>
    public LabPort Expose(IPEndPoint inside, int port) =>
        new(NewSocket(), inside, Tcp, new IPEndPoint(IPAddress.Loopback, port));

    private static Socket Tcp() => new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int SetNamespace(SafeFileHandle space, int kind);

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static partial int OpenSocket(int family, int type, int protocol);
}
