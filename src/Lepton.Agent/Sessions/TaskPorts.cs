using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Sessions;

/// <summary>
/// Connects to the TCP ports on which a task's own processes listen. Tasks and containers share the machine's network,
/// so the kernel's table of sockets has to say whose a port is.
/// </summary>
internal sealed class TaskPorts(TaskId task, ProcessTree tree)
{
    public const string OwnNetwork = "/proc/net";

    private static readonly string[] s_tables = ["tcp", "tcp6"];

    /// <summary>Holds the inodes of the sockets that a process of the task was seen with.</summary>
    private readonly ConcurrentDictionary<long, bool> _own = [];

    /// <summary>The folder in which the kernel describes the task's network. A pod may have its own.</summary>
    public string Network { get; init; } = OwnNetwork;

    public Func<AddressFamily, Socket> NewSocket { get; init; } =
        family => new Socket(family, SocketType.Stream, ProtocolType.Tcp);

    /// <summary>Finds an address at which only the task can get a connection to this port.</summary>
    /// <exception cref="SessionRefusedException">The task does not listen on the port.</exception>
    public (IPAddress Bound, IPAddress Target) Find(int port)
    {
        var listeners = Listeners(port);
        foreach (var bound in listeners[true])
        {
            var target = bound.Equals(IPAddress.Any) ? IPAddress.Loopback
                : !bound.Equals(IPAddress.IPv6Any) ? bound
                : HasIPv6Loopback() ? IPAddress.IPv6Loopback
                : IPAddress.Loopback;
            if (!listeners[false].Any(foreign => Shadows(foreign, bound, target))) return (bound, target);
        }

        throw NotListening(port);
    }

    /// <summary>Says whether a connection to this port of 127.0.0.1 can reach only the task.</summary>
    public bool TakesLoopback(int port)
    {
        var listeners = Listeners(port);
        return listeners[true].Intersect([IPAddress.Loopback, IPAddress.Any, IPAddress.IPv6Any])
            .Any(bound => !listeners[false].Any(foreign => Shadows(foreign, bound, IPAddress.Loopback)));
    }

    /// <exception cref="SessionRefusedException">The task does not listen on the port.</exception>
    public async Task<Socket> Connect(int port, CancellationToken cancel)
    {
        var (bound, target) = Find(port);
        Socket? socket = null;
        try
        {
            socket = NewSocket(target.AddressFamily);
            socket.NoDelay = true;
            await socket.ConnectAsync(target, port, cancel);
            // The port may have changed hands. It may also be closed, as debuggers take one connection only.
            var now = Listeners(port);
            var isStillOwn = now[true].Contains(bound)
                ? !now[false].Any(foreign => Shadows(foreign, bound, target))
                : !now[false].Any();
            if (isStillOwn) return socket;
        }
        catch (Exception failure) when (failure is SocketException or IOException or OperationCanceledException)
        {
            // The task has closed the port meanwhile, or the caller has left.
        }

        socket?.Dispose();
        throw NotListening(port);
    }

    /// <summary>Reads the sockets that listen on a port out of <c>/proc/net/tcp</c> or <c>tcp6</c>.</summary>
    private static IEnumerable<(IPAddress Address, long Inode)> Read(IEnumerable<string> table, int port)
    {
        var ending = $":{port:X4}";
        foreach (var line in table)
        {
            var columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (columns is not [_, var local, _, "0A", _, _, _, _, _, var inode, ..]) continue;
            if (!local.EndsWith(ending, StringComparison.Ordinal)) continue;
            // The kernel writes an address as numbers of 32 bits in the machine's byte order.
            var address = new IPAddress([.. local[..^ending.Length].Chunk(8).SelectMany(word =>
                BitConverter.GetBytes(uint.Parse(word, NumberStyles.HexNumber, CultureInfo.InvariantCulture)))]);
            yield return (
                address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address,
                long.Parse(inode, CultureInfo.InvariantCulture));
        }
    }

    /// <summary>Returns the addresses that are listened on, keyed by whether they are the task's.</summary>
    private ILookup<bool, IPAddress> Listeners(int port)
    {
        var listeners = s_tables.Select(table => Path.Combine(Network, table)).Where(File.Exists)
            .SelectMany(table => Read(File.ReadLines(table), port)).ToList();
        if (listeners.Exists(listener => !_own.ContainsKey(listener.Inode))) FindOwn(listeners.Select(l => l.Inode));
        return listeners.ToLookup(listener => _own.ContainsKey(listener.Inode), listener => listener.Address);
    }

    /// <summary>The kernel prefers an exact address to a wildcard, and an IPv4 socket for IPv4.</summary>
    private static bool Shadows(IPAddress foreign, IPAddress bound, IPAddress target) =>
        foreign.Equals(bound) || foreign.Equals(target)
        || (target.AddressFamily != bound.AddressFamily && foreign.Equals(IPAddress.Any));

    /// <summary>Where IPv6 is switched off, a program can still listen on <c>::</c>, and is reached by IPv4.</summary>
    private bool HasIPv6Loopback() => Path.Combine(Network, "if_inet6") is var table && File.Exists(table)
        && File.ReadLines(table).Any(line => line.StartsWith($"{1:x32}", StringComparison.Ordinal));

    private void FindOwn(IEnumerable<long> inodes)
    {
        var wanted = inodes.Distinct().ToDictionary(inode => $"socket:[{inode}]");
        foreach (var pid in tree.Pids())
        {
            foreach (var target in OpenFiles(pid))
            {
                if (target is not null && wanted.TryGetValue(target, out var inode)) _own[inode] = true;
            }
        }
    }

    private static string?[] OpenFiles(int pid)
    {
        try
        {
            return Array.ConvertAll(Directory.GetFileSystemEntries($"/proc/{pid}/fd"), TargetOf);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static string? TargetOf(string descriptor)
    {
        try
        {
            return new FileInfo(descriptor).LinkTarget;
        }
        catch (Exception closed) when (closed is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private SessionRefusedException NotListening(int port) => new(
        $"No process of {task} listens on port {port}.",
        "Only the task's own ports can be forwarded. Its server may still be starting.");
}
