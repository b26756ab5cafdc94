using System.Globalization;
using System.Net.Sockets;
using Lepton.Agent.Attempts;
using Lepton.Agent.Gangs;

namespace Lepton.Agent.Serving;

/// <summary>The port of one replica. No agent of this machine hands it out again while this object lives.</summary>
/// <remarks>
/// A model may load for minutes before it listens, so a free port proves nothing. An abstract Unix socket of the port's
/// name holds it. The ports lie above those that the kernel hands out.
/// </remarks>
internal sealed class ReplicaPort : IDisposable
{
    public const int First = 61_000, Count = 2_500;

    private readonly Socket? _held;

    private ReplicaPort(int number, Socket? held) => (Number, _held) = (number, held);

    public int Number { get; }

    /// <exception cref="PreparationException">No port is free.</exception>
    public static ReplicaPort Take(AttemptFolder folder)
    {
        var offset = Random.Shared.Next(Count);
        foreach (var port in Enumerable.Range(0, Count).Select(i => First + ((offset + i) % Count)))
        {
            if (!GangPorts.IsFree(port) || Hold(port) is not { } held) continue;
            WholeFile.Write(FileIn(folder), string.Create(CultureInfo.InvariantCulture, $"{port}\n"));
            return new ReplicaPort(port, held);
        }

        throw new PreparationException($"None of the ports {First} to {First + Count - 1} is free for a replica.")
        {
            MayWorkLater = true,
        };
    }

    /// <summary>Returns the port that an earlier agent gave to an attempt, or null if it has none.</summary>
    public static ReplicaPort? Find(AttemptFolder folder) =>
        int.TryParse(WholeFile.Line(FileIn(folder)), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            ? new ReplicaPort(port, Hold(port))
            : null;

    public void Dispose() => _held?.Dispose();

    private static string FileIn(AttemptFolder folder) => Path.Combine(folder.Path, "port");

    private static Socket? Hold(int port)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Bind(new UnixDomainSocketEndPoint(FormattableString.Invariant($"\0lepton-port-{port}")));
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }
}
