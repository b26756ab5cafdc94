using System.Threading.RateLimiting;

namespace Lepton.Regions;

/// <summary>
/// Admits the machines' TLS handshakes in batches, as fast as lease renewals allow. After a restart thousands come at
/// once. Side by side they would starve the region's start and the heartbeats of those that are back.
/// </summary>
/// <remarks>The newest goes first: regions and uploads wait only seconds for a connection.</remarks>
/// <param name="batch">The handshakes that may begin at once.</param>
/// <param name="window">The open share of the congestion window.</param>
/// <param name="time">The clock.</param>
internal sealed class HandshakeQueue(int batch, Func<double> window, TimeProvider time) : IDisposable
{
    public const int BatchPerCore = 10;

    public static readonly TimeSpan ShortestTurn = TimeSpan.FromMilliseconds(100);

    /// <summary>Machines get in even while the window is smallest.</summary>
    public static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(2);

    private readonly ConcurrencyLimiter _turns = new(new()
    {
        PermitLimit = batch,
        QueueLimit = Identity.RegisterState.MostMembers,
        QueueProcessingOrder = QueueProcessingOrder.NewestFirst,
    });

    /// <exception cref="OperationCanceledException">The connection has ended, or the queue is full.</exception>
    public async ValueTask Enter(CancellationToken closed, CancellationToken timedOut)
    {
        using var gone = CancellationTokenSource.CreateLinkedTokenSource(closed, timedOut);
        var turn = await _turns.AcquireAsync(1, gone.Token);
        if (!turn.IsAcquired) throw new OperationCanceledException("Too many machines wait for a handshake.");
        BackgroundTask.Observe(End(turn));
    }

    public void Dispose() => _turns.Dispose();

    /// <summary>A turn does not wait for its machine, so a slow one holds up nobody.</summary>
    private async Task End(RateLimitLease turn)
    {
        using var held = turn;
        var isCrowded = _turns.GetStatistics()?.CurrentQueuedCount > batch;
        var length = isCrowded ? ShortestTurn / window() : ShortestTurn;
        await Task.Delay(length < LongestTurn ? length : LongestTurn, time);
    }
}
