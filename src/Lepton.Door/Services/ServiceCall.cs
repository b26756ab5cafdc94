using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Forwarder;

namespace Lepton.Door;

/// <summary>What all requests of a silo share.</summary>
internal sealed record CallTools(IHttpForwarder Forwarder, IDoorRegion Region, IDoorKeys? Keys, TimeProvider Time)
{
    public KeptBodies Bodies { get; } = new();

    public CallDrain Drain { get; init; } = new(Time);

    /// <summary>Without sign-in, gives the refusal for a local caller who does not own the region.</summary>
    public Func<HttpContext, DoorRefusal?> NotOwner { get; init; } = static _ => null;

    /// <summary>The memory for the bodies that the OpenAI address reads.</summary>
    public BodyMemory ModelBodies { get; init; } = new(512L << 20);
}

/// <summary>
/// One request to a service: it finds a destination, and another one if the first has not started it.
/// </summary>
/// <param name="hop">What the region says that has passed it on; null: it comes from a caller.</param>
[SuppressMessage("Design", "CA1001", Justification = "A sender owns no handler, so it has nothing to dispose.")]
internal sealed class ServiceCall(ServiceAddress address, ServiceRoute route, ServiceHop? hop, CallTools tools)
    : HttpTransformer
{
    private static readonly ForwarderRequestConfig s_toReplica = new()
    {
        Version = HttpVersion.Version20,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        ActivityTimeout = ReplicaProtocol.LongestSilence,
    };

    private static readonly ForwarderRequestConfig s_toRegion = new()
    {
        Version = HttpVersion.Version11,
        ActivityTimeout = ReplicaProtocol.LongestSilence,
    };

    private static readonly TimeSpan s_restWhenFull = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_restWhenAway = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_restOfRegion = TimeSpan.FromSeconds(1);

    private readonly ServiceRules _rules = route.Definition.Rules;
    private readonly long _began = tools.Time.GetTimestamp();
    private TimeSpan? _deadline;
    private byte[]? _body;
    private CallSender? _sender;
    private RouteWish _wish;
    private bool _maySecondTry;

    /// <summary>Why the last try has reached no replica; null: it has reached one, or may have.</summary>
    private string? _notStarted;
    private bool _triesAgain, _isBroken;

    /// <summary>The status with which the last try was answered; 0: it was not.</summary>
    private int _status;

    private ErrorEvents? _events;

    /// <summary>A replica had the request when its caller left or its deadline passed.</summary>
    public bool WasAborted { get; private set; }

    /// <summary>The time until the answer began; null: none did.</summary>
    public TimeSpan? Latency { get; private set; }

    private TimeSpan Elapsed => tools.Time.GetElapsedTime(_began);

    /// <exception cref="DoorRefusal">The proxy answers in place of a replica.</exception>
    public async ValueTask<CallOutcome> Run(HttpContext context)
    {
        var isUpgrade = context.Features.Get<IHttpUpgradeFeature>()?.IsUpgradableRequest == true
            || HttpMethods.IsConnect(context.Request.Method);
        _deadline = isUpgrade ? null : CallHeaders.DeadlineOf(context.Request.Headers, _rules.Deadline);
        RequireSmallBody(context);
        _wish = RouteWish.Of(context.Request, route, address.Model ?? hop?.Model, mayHop: hop is null);
        CallHeaders.Prepare(context, address);
        using var limit = _deadline is { } time ? new CancellationTokenSource(time, tools.Time) : null;
        using var link = limit is null ? default : context.RequestAborted.Register(limit.Cancel);
        var cancel = limit?.Token ?? context.RequestAborted;
        var owner = BodyOwner.Of(address.CallerHeader, context);
        try
        {
            _body = await tools.Bodies.Read(context, owner, cancel);
            _maySecondTry = _rules.IsIdempotent && _body is not null && !isUpgrade;
            return await Tries(context, cancel);
        }
        catch (Exception ended) when (ended is OperationCanceledException or IOException)
        {
            if (context.RequestAborted.IsCancellationRequested) return CallOutcome.Abandoned;
            if (ended is BadHttpRequestException bad)
            {
                throw bad.StatusCode == StatusCodes.Status413PayloadTooLarge
                    ? TooLarge("more")
                    : new DoorRefusal(bad.StatusCode, "BadParameter", bad.Message);
            }
            if (ended is IOException) return CallOutcome.Abandoned;
            throw new DoorRefusal(
                StatusCodes.Status504GatewayTimeout,
                "DeadlineExceeded",
                FormattableString.Invariant($"No replica answered within {_deadline?.TotalMilliseconds} ms."));
        }
        finally
        {
            tools.Bodies.GiveBack(owner, _body);
        }
    }

    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix, CancellationToken cancel)
    {
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancel);
        var target = address.TargetIn(httpContext.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
        if (target is not null) proxyRequest.RequestUri = ReplicaProtocol.Join(destinationPrefix, target);
        var headers = proxyRequest.Headers;
        if (_deadline - Elapsed is { } left) headers.TryAddWithoutValidation(CallHeaders.Deadline, Text(left));
        if (_sender!.Held is ReplicaDestination replica)
        {
            if (_rules.Host is { } host) headers.Host = host;
            headers.TryAddWithoutValidation(ReplicaProtocol.ReplicaHeader, replica.Name);
            headers.TryAddWithoutValidation(
                ReplicaProtocol.LimitHeader, _rules.Limit.ToString(CultureInfo.InvariantCulture));
            return;
        }

        headers.Host = null;
        if (_wish.Revision is { } revision) headers.TryAddWithoutValidation(CallHeaders.Revision, NumberOf(revision));
        headers.TryAddWithoutValidation(ServiceAddress.HopHeader, address.Service.ToString());
        if (tools.Keys?.OwnToken is { } key) headers.TryAddWithoutValidation(ServiceHop.KeyHeader, key);
        var isDemand = !route.Serves || _wish.Session is not null;
        var mayWait = !route.Serves || _body is null || _wish.Session is not null;
        new ServiceHop(mayWait, isDemand) { Model = address.Model }.Write(proxyRequest);
    }

    public override async ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancel)
    {
        if (proxyResponse is null) return false;
        if (proxyResponse.Headers.NonValidated.TryGetValues(ReplicaProtocol.NotStartedHeader, out var why))
        {
            _notStarted = why.ToString();
            return false;
        }

        _status = (int)proxyResponse.StatusCode;
        _isBroken = proxyResponse.Headers.NonValidated.Contains(ReplicaProtocol.BrokenHeader);
        _triesAgain = _status is 502 or 503 or 504 && MaySecondTry();
        if (_triesAgain || _isBroken) return false;
        Latency = Elapsed;
        await base.TransformResponseAsync(httpContext, proxyResponse, cancel);
        CallHeaders.Answer(httpContext.Response.Headers, address.Kind, _sender!.Held);
        if (_sender.Held is ReplicaDestination from)
        {
            httpContext.Response.Headers[CallHeaders.Revision] = NumberOf(from.Revision);
        }

        Redirects.Rewrite(httpContext, address, _rules.Host);
        if (_rules.HasAffinityCookie) Session.SetCookie(httpContext, address, _wish.Session);
        if (_status == 200 && ErrorEvents.AreIn(httpContext.Response.ContentType))
        {
            httpContext.Response.Body = new ObservedStream(httpContext.Response.Body, (_events = new()).Read);
        }

        if (ReplicaProtocol.IsStream(proxyResponse)) await httpContext.Response.Body.FlushAsync(cancel);
        return true;
    }

    private async ValueTask<CallOutcome> Tries(HttpContext context, CancellationToken cancel)
    {
        if (_rules.Route == RequestRouting.Prefix) _wish = _wish with { Prompt = PromptPrefix.Of(_body) };
        for (var isRepeat = false; ; isRepeat = true)
        {
            if ((route.TryTake(_wish) ?? await Wait(isRepeat, cancel)) is not { } destination)
            {
                context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
                context.Response.Headers[ReplicaProtocol.NotStartedHeader] = ReplicaProtocol.Full;
                return CallOutcome.Refused;
            }

            var error = await Try(context, destination, cancel);
            var isAnswered = error == ForwarderError.None && _notStarted is null && !_triesAgain && !_isBroken;
            if (context.Response.HasStarted || isAnswered) return OutcomeOf(context, error);

            cancel.ThrowIfCancellationRequested();
            if (error == ForwarderError.RequestBodyClient) throw Forwarding.CallerFault(context);
            if (_notStarted is null ? !_triesAgain && !MaySecondTry() : _body is null) throw Broken();
            if (_notStarted is null) (_wish, _maySecondTry) = (_wish with { Not = _sender!.Held }, false);
            context.Response.Clear();
        }
    }

    /// <returns>Null: the region that has passed the request on should find another place for it.</returns>
    private async Task<Destination?> Wait(bool isRepeat, CancellationToken cancel)
    {
        if (hop is { MayWait: false }) return null;
        var left = _rules.Wait - Elapsed;
        using var limit = new CancellationTokenSource(left > TimeSpan.Zero ? left : TimeSpan.Zero, tools.Time);
        var exhausted = hop is null || _body is null ? default : route.Exhausted.Token;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, limit.Token, exhausted);
        try
        {
            return await route.Wait(_wish, isRepeat, either.Token) ?? throw Busy(
                $"{_rules.MaxWaiting} requests wait for service {address.Service} already.");
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            if (exhausted.IsCancellationRequested) return null;
            var waited = FormattableString.Invariant($"{_rules.Wait.TotalSeconds} s");
            var what = route.HasReady ? "free" : "ready";
            throw Busy($"No replica of service {address.Service} was {what} within {waited}.");
        }
    }

    private DoorRefusal Busy(string detail)
    {
        if (hop?.IsDemand != false) route.Tally.Unserved();
        return DoorRefusal.Busy(detail);
    }

    private async ValueTask<ForwarderError> Try(HttpContext context, Destination to, CancellationToken cancel)
    {
        (_notStarted, _triesAgain, _isBroken, _status, _sender) = (null, false, false, 0, null);
        var (way, prefix, config) = to is PeerDestination peer
            ? (tools.Region.Peers, tools.Region.AddressOf(peer.Region)?.AbsoluteUri, s_toRegion)
            : (((ReplicaDestination)to).Tunnel, NodeTunnel.Address, s_toReplica);
        var (error, began, body) = (ForwarderError.None, tools.Time.GetTimestamp(), context.Response.Body);
        using var lost = to is PeerDestination { Lost.Token: var token }
            ? CancellationTokenSource.CreateLinkedTokenSource(cancel, token)
            : null;
        try
        {
            if (way is null || prefix is null)
            {
                _notStarted = ReplicaProtocol.Away;
                return error;
            }

            var hedges = _maySecondTry && to is ReplicaDestination && _rules.HedgeAfter is not null;
            _sender = new CallSender(route, to, way, _body)
            {
                Hedge = hedges ? (_rules.HedgeAfter!.Value, tools.Time) : null,
                Wish = _wish,
            };
            error = await tools.Forwarder.SendAsync(context, prefix, _sender, config, this, lost?.Token ?? cancel);
            if (error != ForwarderError.None && Forwarding.NeverLeft(context)) _notStarted = ReplicaProtocol.Away;
            WasAborted = _notStarted is null && error != ForwarderError.None && cancel.IsCancellationRequested;
            if (_notStarted is null) Count(context, error, began);
            return error;
        }
        finally
        {
            if (_events is not null) context.Response.Body = body;
            var rest = _notStarted is null ? TimeSpan.Zero
                : _notStarted == ReplicaProtocol.Full && to is ReplicaDestination ? s_restWhenFull
                : _notStarted == ReplicaProtocol.Full || to is ReplicaDestination ? s_restWhenAway
                : s_restOfRegion;
            route.GiveBack(_sender?.Held ?? to, rest);
        }
    }

    /// <summary>A try without an answer is an error also if its caller left, as that is how a hang shows.</summary>
    /// <remarks>A caller who names the revision could steer errors to it, so its requests do not count.</remarks>
    private void Count(HttpContext context, ForwarderError error, long began)
    {
        route.Tally.Served(began);
        if (_sender!.Held is not ReplicaDestination replica || _wish.Revision is not null) return;
        if (error == ForwarderError.RequestBodyClient) return;
        var status = _status == 0 || error == ForwarderError.ResponseBodyDestination ? 502 : _events?.Status ?? _status;
        route.Count(replica, status, _wish, address.CallerHeader ?? CallHeaders.AddressOf(context.Request));
    }

    private string? NumberOf(ServiceVersion revision) =>
        route.Definition.Find(revision)?.Number.ToString(CultureInfo.InvariantCulture);

    private bool MaySecondTry() => _maySecondTry && !_sender!.HasHedged && route.HasOtherThan(_sender.Held, _wish);

    private CallOutcome OutcomeOf(HttpContext context, ForwarderError error) => error switch
    {
        _ when _events?.Status >= 500 => CallOutcome.Error,
        ForwarderError.None when context.Response.StatusCode == 429 => CallOutcome.Refused,
        ForwarderError.None => context.Response.StatusCode >= 500 ? CallOutcome.Error : CallOutcome.Answered,
        ForwarderError.ResponseBodyDestination => CallOutcome.Error,
        // A WebSocket seldom ends in order at both ends.
        >= ForwarderError.UpgradeRequestCanceled and <= ForwarderError.UpgradeResponseDestination =>
            CallOutcome.Answered,
        _ => context.RequestAborted.IsCancellationRequested ? CallOutcome.Abandoned : CallOutcome.Error,
    };

    private void RequireSmallBody(HttpContext context)
    {
        if (context.Request.ContentLength > _rules.MaxBodyBytes) throw TooLarge($"{context.Request.ContentLength}");
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
        {
            limit.MaxRequestBodySize = _rules.MaxBodyBytes;
        }
    }

    private DoorRefusal TooLarge(string bytes) => new(
        StatusCodes.Status413PayloadTooLarge,
        "TooLarge",
        $"The limit of a body is {_rules.MaxBodyBytes} bytes, and this one has {bytes}.",
        "Raise requests.maxBody.");

    private DoorRefusal Broken() => _notStarted is null
        ? new(502, "ReplicaFailed", "The connection to the replica broke. It may have worked on the request.")
        : new(503, "Busy", "The request reached no replica, and its body was not kept.", "Send it again.");

    private static string Text(TimeSpan left) =>
        Math.Max(0, (long)left.TotalMilliseconds).ToString(CultureInfo.InvariantCulture);
}
