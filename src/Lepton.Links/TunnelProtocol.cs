using System.Globalization;
using System.Net.Sockets;

namespace Lepton.Links;

/// <summary>
/// How an agent opens a tunnel: it upgrades an HTTP/1.1 request to a silo. From then on the silo is the HTTP/2 client
/// of that connection, and the agent is its server.
/// </summary>
internal static class TunnelProtocol
{
    public const string Route = "machines/tunnel";
    public const string Upgrade = "lepton-tunnel";

    /// <summary>The request names the agent's node. A certificate must name the same one.</summary>
    public const string NodeHeader = "Lepton-Node";

    /// <summary>The request lists the silos to which the agent has a tunnel. Each of them answers 409.</summary>
    public const string ReachedHeader = "Lepton-Reached";

    /// <summary>Lists the region's silos, the sender first. Answers 101 and 409 have it.</summary>
    public const string SilosHeader = "Lepton-Silos";

    /// <summary>A silo sends a PUT with <see cref="SilosHeader"/> to this path when the silos have changed.</summary>
    public const string SilosPath = "/silos";

    public static readonly TimeSpan PingAfter = TimeSpan.FromSeconds(15);

    /// <summary>A tunnel takes all its requests with it, so a starved machine gets much time to answer.</summary>
    public static readonly TimeSpan PingAnswerWithin = TimeSpan.FromSeconds(30);

    /// <summary>HTTP/2 and its pings begin with the first request. Until then the kernel watches the peer.</summary>
    public static void KeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 15);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 5);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 6);
    }
}

/// <summary>A silo that an agent should have a tunnel to.</summary>
/// <param name="Id">Differs with each start of the silo. It has no comma and no space.</param>
/// <param name="LocalPort">Its HTTP port, if it runs on the machine of the silo that lists it.</param>
internal readonly record struct TunnelSilo(string Id, int? LocalPort = null)
{
    public static string Write(IEnumerable<TunnelSilo> silos) =>
        string.Join(',', silos.Select(silo => silo.LocalPort is { } port ? $"{silo.Id} {port}" : silo.Id));

    public static TunnelSilo[] Read(string? text) =>
    [
        .. (text ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(entry => entry.Split(' '))
            .Select(words => new TunnelSilo(
                words[0],
                words is [_, var port] && ushort.TryParse(port, CultureInfo.InvariantCulture, out var number)
                    ? number
                    : null)),
    ];
}
