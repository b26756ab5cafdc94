using Lepton.Links;

namespace Lepton.Door;

/// <summary>
/// Sends one try of a request for the forwarder, with the body that was kept. If the service hedges, a late try gets
/// a twin at another replica, and the first good answer counts.
/// </summary>
internal sealed class CallSender(ServiceRoute route, Destination first, HttpMessageInvoker way, byte[]? body)
    : HttpMessageInvoker(s_unused, disposeHandler: false)
{
    private static readonly HttpMessageHandler s_unused = new SocketsHttpHandler();

    /// <summary>The destination whose place is still held: that of the answer that counts.</summary>
    public Destination Held { get; private set; } = first;

    /// <summary>After this long a twin is sent; null: never.</summary>
    public (TimeSpan After, TimeProvider Time)? Hedge { get; init; }

    public RouteWish Wish { get; init; }

    public bool HasHedged { get; private set; }

    public override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (Hedge is { } hedge) return Race(request, hedge.After, hedge.Time, cancellationToken);
        if (body is { Length: > 0 }) request.Content = ContentLike(request);
        return way.SendAsync(request, cancellationToken);
    }

    private async Task<HttpResponseMessage> Race(
        HttpRequestMessage request, TimeSpan after, TimeProvider time, CancellationToken cancel)
    {
        using var stopOne = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var one = way.SendAsync(CopyFor((ReplicaDestination)Held, request), stopOne.Token);
        await ((Task)one).WaitAsync(after, time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (one.IsCompleted || route.TryTake(Wish with { MayHop = false, Not = Held }) is not { } other)
        {
            return await one;
        }

        HasHedged = true;
        using var stopTwo = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var replica = (ReplicaDestination)other;
        var two = (replica.Tunnel ?? way).SendAsync(CopyFor(replica, request), stopTwo.Token);
        var winner = await Task.WhenAny(one, two);
        if (!IsGood(winner))
        {
            var slower = winner == one ? two : one;
            await ((Task)slower).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            winner = IsGood(slower) ? slower : one;
        }

        var (loser, stop) = winner == one ? (two, stopTwo) : (one, stopOne);
        await stop.CancelAsync();
        await ((Task)loser).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (loser.IsCompletedSuccessfully) (await loser).Dispose();
        route.GiveBack(winner == one ? other : Held);
        if (winner == two) Held = other;
        return await winner;
    }

    private static bool IsGood(Task<HttpResponseMessage> answer) =>
        answer.IsCompletedSuccessfully && (int)answer.Result.StatusCode < 500;

    private HttpRequestMessage CopyFor(ReplicaDestination replica, HttpRequestMessage request)
    {
        var copy = new HttpRequestMessage(request.Method, request.RequestUri)
        {
            Version = request.Version,
            VersionPolicy = request.VersionPolicy,
            Content = request.Content is null ? null : ContentLike(request),
        };
        foreach (var (name, values) in request.Headers.NonValidated)
        {
            if (name != ReplicaProtocol.ReplicaHeader) copy.Headers.TryAddWithoutValidation(name, values);
        }

        copy.Headers.TryAddWithoutValidation(ReplicaProtocol.ReplicaHeader, replica.Name);
        return copy;
    }

    private ByteArrayContent ContentLike(HttpRequestMessage request)
    {
        var content = new ByteArrayContent(body!);
        if (request.Content is not { } hidden) return content;
        foreach (var (name, values) in hidden.Headers.NonValidated)
        {
            // The forwarder has taken the body for an empty one.
            if (name != "Content-Length") content.Headers.TryAddWithoutValidation(name, values);
        }

        return content;
    }
}
