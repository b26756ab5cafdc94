using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Lepton.Agent.Gangs;

/// <summary>
/// Ports at which gangs meet on this machine. Each agent has a block of its own, held by the first port of it, so that
/// several agents of one machine never give out the same. They lie below those that the kernel hands out.
/// </summary>
internal sealed class GangPorts : IDisposable
{
    private const int From = 30_500;
    private const int Until = 32_740;
    private const int InBlock = 32;

    private readonly Socket? _held;

    private GangPorts(Socket? held, int first) => (_held, First) = (held, first + 1);

    public int First { get; }

    /// <summary>0: other agents have them all, and gangs get none here.</summary>
    public int Count => _held is null ? 0 : InBlock - 1;

    /// <param name="stateFolder">An agent takes the block that it had before, as gangs may still use it.</param>
    public static GangPorts Reserve(string stateFolder) => Reserve(stateFolder, IPAddress.Loopback);

    /// <summary>Shares the blocks with those who hold theirs at the same address.</summary>
    public static GangPorts Reserve(string stateFolder, IPAddress address)
    {
        var note = Path.Combine(stateFolder, "gang-ports");
        _ = int.TryParse(WholeFile.Line(note), NumberStyles.None, CultureInfo.InvariantCulture, out var before);
        var blocks = Enumerable.Range(0, (Until - From) / InBlock).Select(block => From + (block * InBlock));
        foreach (var first in blocks.OrderByDescending(first => first == before))
        {
            if (Listening(new IPEndPoint(address, first)) is not { } held) continue;
            WholeFile.Write(note, string.Create(CultureInfo.InvariantCulture, $"{first}\n"));
            return new GangPorts(held, first);
        }

        return new GangPorts(null, 0);
    }

    /// <summary>Does nobody listen there?</summary>
    public static bool IsFree(int port)
    {
        using var socket = Bound(new IPEndPoint(IPAddress.Loopback, port));
        return socket is not null;
    }

    /// <summary>A process that is just being started has a copy of the socket, which would listen on.</summary>
    public void Dispose()
    {
        if (OperatingSystem.IsLinux() && _held is { SafeHandle.IsClosed: false }) _held.Shutdown(SocketShutdown.Both);
        _held?.Dispose();
    }

    /// <summary>
    /// Null: it is somebody else's. Others may bind what is only bound, so agents that start together may all get that
    /// far, and the first one that listens has it.
    /// </summary>
    private static Socket? Listening(IPEndPoint port)
    {
        if (Bound(port) is not { } socket) return null;
        try
        {
            socket.Listen();
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }

    /// <summary>Null: somebody listens there. Old connections of a program that is gone do not count.</summary>
    private static Socket? Bound(IPEndPoint port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(port);
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }
}
