namespace Lepton.Contracts;

/// <summary>Reads byte ranges for agents and silos. It ends stalled requests, and repeats broken ones.</summary>
/// <param name="stallLimit">A request that brings nothing for this long is broken.</param>
internal sealed class RangeClient(HttpMessageInvoker http, TimeSpan stallLimit, TimeProvider time)
{
    /// <summary>The tries in a row that may bring nothing.</summary>
    public int Tries { get; init; } = 1;

    /// <summary>More tries follow until so much time has passed since the first of them failed.</summary>
    public TimeSpan RetryLimit { get; init; }

    /// <summary>The pause before the next try, by the number of pauses since the last progress.</summary>
    public Func<int, TimeSpan> Pause { get; init; } = _ => TimeSpan.Zero;

    /// <summary>The only version of HTTP that the server speaks; null: each request says.</summary>
    public Version? Version { get; init; }

    /// <summary>Returns when the headers have arrived.</summary>
    /// <exception cref="BrokenTransferException">The server cannot be reached, or stays silent.</exception>
    public async Task<RangeResponse> Send(HttpRequestMessage request, CancellationToken cancel)
    {
        if (Version is { } only)
        {
            (request.Version, request.VersionPolicy) = (only, HttpVersionPolicy.RequestVersionExact);
        }

        var stall = new StallTimer(stallLimit, time);
        try
        {
            var answer = await stall.Watch(Begin, request, cancel);
            return new(answer, stall);
        }
        catch
        {
            stall.Dispose();
            throw;
        }
    }

    /// <summary>Repeats a transfer that breaks. The limits begin anew whenever a try has brought something.</summary>
    /// <param name="transfer">Asks for what is still missing.</param>
    /// <param name="arrived">The bytes so far.</param>
    /// <param name="isPatient">If false, the first try is the last unless something has arrived.</param>
    /// <exception cref="BrokenTransferException">The last failure, once the limits are reached.</exception>
    public async Task Repeat(Func<Task> transfer, Func<long> arrived, bool isPatient, CancellationToken cancel)
    {
        var (failures, since, seen) = (0, 0L, arrived());
        while (true)
        {
            try
            {
                await transfer();
                return;
            }
            catch (BrokenTransferException broken)
            {
                if (seen < (seen = arrived())) failures = 0;
                if (++failures == 1) since = time.GetTimestamp();
                broken.Tries = failures;
                if ((failures >= Tries && time.GetElapsedTime(since) >= RetryLimit) || (!isPatient && seen == 0)) throw;
            }

            await Task.Delay(Pause(failures - 1), time, cancel);
        }
    }

    /// <summary>By default, an <see cref="HttpClient"/> would read the whole body into memory.</summary>
    private ValueTask<HttpResponseMessage> Begin(HttpRequestMessage request, CancellationToken cancel) => new(
        http is HttpClient client
            ? client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel)
            : http.SendAsync(request, cancel));
}

/// <summary>The network or the server has failed, not the content or the disk, so another try may work.</summary>
/// <param name="why">A clause without a full stop.</param>
internal sealed class BrokenTransferException(string why, Exception? inner = null) : IOException(why, inner)
{
    /// <summary>The tries in a row that have failed since the last progress.</summary>
    public int Tries { get; set; }
}
