using System.Diagnostics;
using Lepton.Client.Wire;

namespace Lepton.Client.Connecting;

/// <summary>
/// Takes requests to a region that is known by its gateway: through the grain where the gateway allows that, or else
/// over HTTP. It finds the region again when silos restart, come and go.
/// </summary>
internal sealed class RegionConnection(string region, string gateway, string? key) : HttpMessageHandler
{
    /// <summary>A region that starts reads its store first.</summary>
    private static readonly TimeSpan s_openWithin = TimeSpan.FromSeconds(30);

    /// <summary>How long a call waits for a silo that restarts.</summary>
    private static readonly TimeSpan s_restart = TimeSpan.FromSeconds(10);

    /// <summary>How long a call is repeated while other silos take over from a lost one.</summary>
    private static readonly TimeSpan s_failover = TimeSpan.FromSeconds(90);

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    private readonly SemaphoreSlim _opening = new(1);
    private readonly CancellationTokenSource _closing = new();
    private volatile Opened? _opened;
    private volatile ApiGrainClient? _grain;

    public string? Authority { get; set; }

    public Func<CancellationToken, ValueTask<string?>>? TokenProvider { get; set; }

    private bool IsOpen => _opened is { } open && (_grain is not null || !open.Way.Said.OffersGrain);

    public HttpClient NewClient(TimeSpan timeout) => new(this, disposeHandler: false)
    {
        BaseAddress = new Uri($"orleans://{region}/"), Timeout = timeout,
    };

    /// <summary>Connects if need be, and returns the key for the next request.</summary>
    /// <exception cref="LeptonException">The region does not answer, or refuses the key.</exception>
    public async ValueTask<string?> Prepare(CancellationToken cancel)
    {
        ObjectDisposedException.ThrowIf(_closing.IsCancellationRequested, typeof(OrleansLepton));
        if (!IsOpen) await Open(cancel);
        var way = _opened!.Way;
        return await way.RenewKey(cancel) ?? way.Said.OwnerKey;
    }

    /// <summary>Whether a failed request may succeed now. It waits a moment before it says so.</summary>
    /// <exception cref="LeptonException">The region no longer takes the key.</exception>
    public async Task<bool> Recovers(LeptonException failure, TimeSpan taken, CancellationToken cancel)
    {
        if (!IsOpen) return false;
        var way = _opened!.Way;

        // The key that a gateway lends is new at each start of the region.
        var isOutdated = failure.Code == ProblemCodes.NotSignedIn && way is { Key: null, Said.OwnerKey: not null };
        if (!isOutdated && !ProblemCodes.IsTransient(failure.Code)) return false;
        RequireAdmitted(way, await way.Ask(cancel));
        var isWorthIt = (taken < s_restart && (isOutdated || failure.Code == ProblemCodes.ServerUnreachable))
            || (taken < s_failover && await way.IsFailingOver(cancel));
        if (isWorthIt) await Task.Delay(s_pause, cancel);
        return isWorthIt;
    }

    public async ValueTask Close()
    {
        await _closing.CancelAsync();
        await _opening.WaitAsync();
        var (opened, grain) = (_opened, _grain);
        _grain = null;
        _opening.Release();
        opened?.Http.Dispose();
        if (grain is not null) await grain.DisposeAsync();
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var (way, http) = _opened!;
        var (said, target) = (way.Said, request.RequestUri!.PathAndQuery);
        var isSmall = target.StartsWith("/api/", StringComparison.Ordinal)
            && !request.Options.TryGetValue(LeptonClient.IsStreamed, out _);
        try
        {
            if (isSmall && said.OffersGrain && _grain is { } grain
                && await grain.Send(request, cancellationToken) is { } answer)
            {
                return answer;
            }

            request.RequestUri = new Uri(said.Api!, target);
            return await http.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException silent) when (silent.HttpRequestError == HttpRequestError.ConnectionError)
        {
            throw Unreachable(silent.Message, silent);
        }
    }

    private async Task Open(CancellationToken cancel)
    {
        // The connection's loops outlive this call, and must not keep its span.
        Activity.Current = null;
        var first = TokenProvider is null ? key : (await TokenProvider(cancel))?.Trim() ?? key;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel, _closing.Token);
        limit.CancelAfter(s_openWithin);
        var hasTurn = false;
        try
        {
            await _opening.WaitAsync(limit.Token);
            hasTurn = true;
            var (way, _) = _opened ??= await Find(first, limit.Token);
            if (IsOpen) return;
            _grain = await ApiGrainClient.Start(region, way, said => RequireAdmitted(way, said), limit.Token);
        }
        catch (Exception failure) when (failure is not LeptonException && !cancel.IsCancellationRequested)
        {
            ObjectDisposedException.ThrowIf(_closing.IsCancellationRequested, typeof(OrleansLepton));
            throw Unreachable(
                limit.IsCancellationRequested ? $"not within {s_openWithin.TotalSeconds:0} s" : failure.Message,
                failure);
        }
        finally
        {
            if (hasTurn) _opening.Release();
        }
    }

    private async Task<Opened> Find(string? first, CancellationToken cancel)
    {
        var way = await GatewayWay.To(region, gateway, first, Authority, cancel);
        way.TokenProvider = TokenProvider;
        while (true)
        {
            RequireAdmitted(way, await way.Ask(cancel));
            if (way.Said.Api is not null) break;
            await Task.Delay(s_pause, cancel);
        }

        using (ExecutionContext.SuppressFlow()) BackgroundTask.Observe(Task.Run(() => Learn(way), default));
        var http = HttpLepton.NewHandler(useProxy: false);
        http.SslOptions.CertificateChainPolicy = way.Tls?.Policy();
        return new Opened(way, new HttpMessageInvoker(http));
    }

    /// <summary>Silos come and go while a program runs.</summary>
    private async Task Learn(GatewayWay way)
    {
        while (!_closing.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(KnownGateways.LearnEvery, _closing.Token);
                await way.Ask(_closing.Token);
            }
            catch (Exception)
            {
                // The program's own calls meet the same, also from its token provider, and say so.
            }
        }
    }

    private void RequireAdmitted(GatewayWay way, GatewayAnswer said)
    {
        if (said is not { Refusal: { } why, Api: null }) return;
        throw LeptonException.Of(
            way.Key is null ? ProblemCodes.NotSignedIn : ProblemCodes.NotAllowed,
            $"Region {region} refuses these credentials at {way.Address}: {why}");
    }

    private LeptonException Unreachable(string why, Exception inner) => LeptonException.Of(
        ProblemCodes.ServerUnreachable,
        $"Region {region} does not answer at {gateway}: {why.TrimEnd('.')}.",
        "It may not be running, or this may be another region's gateway: `lepton up` and the region file "
        + "name the addresses. Other machines need its privateAddress, and a key.",
        inner: inner);

    private sealed record Opened(GatewayWay Way, HttpMessageInvoker Http);
}
