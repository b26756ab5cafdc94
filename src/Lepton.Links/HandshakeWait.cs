namespace Lepton.Links;

/// <summary>A silo lets the TLS handshakes of machines queue when many connect at once.</summary>
internal static class HandshakeWait
{
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(120);

    /// <summary>
    /// How long to wait in that queue. A stalled silo looks the same, so time must remain to try another. The wait
    /// also grows with timeouts in a row, or a crowd that does not know its size would never get in.
    /// </summary>
    public static TimeSpan Of(TimeSpan returnWithin, int timeouts)
    {
        var seconds = Math.Max(returnWithin.TotalSeconds * 0.6, 5.0 * (timeouts - 1));
        return TimeSpan.FromSeconds(Math.Min(seconds, Longest.TotalSeconds) * (0.5 + (Random.Shared.NextDouble() / 2)));
    }

    /// <summary>Gives the handshake its wait, while the TCP connection keeps its short limit.</summary>
    public static void Allow(SocketsHttpHandler handler, TimeSpan connectWithin, TimeSpan wait)
    {
        handler.ConnectTimeout = connectWithin + wait;
        if (wait <= TimeSpan.Zero || handler.ConnectCallback is not { } connect) return;
        handler.ConnectCallback = async (context, cancel) =>
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            limit.CancelAfter(connectWithin);
            return await connect(context, limit.Token);
        };
    }
}
