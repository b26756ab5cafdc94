using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>Lets the open calls of services end before the silo stops.</summary>
internal sealed class CallDrain(TimeProvider time)
{
    /// <summary>New calls are still served for this long, so that load balancers notice the failing probe.</summary>
    public static readonly TimeSpan Notice = TimeSpan.FromSeconds(5);

    /// <summary>A silo whose last call or probe is older than this needs no notice.</summary>
    private static readonly TimeSpan s_idle = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan s_abortWithin = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly HashSet<HttpContext> _open = [];
    private readonly TaskCompletionSource _empty = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private DateTimeOffset _calledAt, _probedAt;
    private bool _isStopping, _isClosed;

    /// <summary>Answers the readiness probe: false once the silo is stopping.</summary>
    public bool Probe()
    {
        lock (_gate)
        {
            _probedAt = time.GetUtcNow();
            return !_isStopping;
        }
    }

    /// <exception cref="DoorRefusal">The silo takes no more calls.</exception>
    public void Enter(HttpContext call)
    {
        lock (_gate)
        {
            if (_isStopping) call.Connection.RequestClose();
            if (_isClosed)
            {
                throw new DoorRefusal(503, "Busy", "This silo is stopping.", "Send it again.") { IsAway = true };
            }

            _calledAt = time.GetUtcNow();
            _open.Add(call);
        }
    }

    public void Leave(HttpContext call)
    {
        lock (_gate)
        {
            if (_open.Remove(call) && _isClosed && _open.Count == 0) _empty.TrySetResult();
        }
    }

    /// <summary>Returns the number of calls that had to be aborted at the limit.</summary>
    public async Task<int> Run(TimeSpan limit)
    {
        var (now, notice) = (time.GetUtcNow(), limit < Notice ? limit : Notice);
        lock (_gate)
        {
            _isStopping = true;
            if (now - _calledAt > s_idle || now - _probedAt > s_idle) notice = TimeSpan.Zero;
        }

        var over = _empty.Task.WaitAsync(limit, time);
        await Task.Delay(notice, time);
        lock (_gate)
        {
            _isClosed = true;
            if (_open.Count == 0) return 0;
        }

        await over.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        HttpContext[] left;
        lock (_gate) Array.ForEach(left = [.. _open], call => call.Abort());

        // A call is counted when it has ended, and the counts must reach the ledger before the silo stops.
        await _empty.Task.WaitAsync(s_abortWithin, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return left.Length;
    }
}
