using System.Net;
using System.Net.Http.Headers;

namespace Lepton.Contracts;

/// <summary>
/// Shows a key with each request. The key is asked for when it is first needed, and again after it was refused: a region
/// makes a new one at each start.
/// </summary>
public sealed class KeyedHandler : DelegatingHandler
{
    private readonly Func<CancellationToken, Task<string?>> _ask;
    private Task<string?>? _key;

    /// <param name="ask">Gives the key of now; null: callers do not sign in.</param>
    /// <param name="inner">Sends the request.</param>
    public KeyedHandler(Func<CancellationToken, Task<string?>> ask, HttpMessageHandler inner)
        : base(inner) => _ask = ask;

    /// <param name="key">Null: callers do not sign in.</param>
    /// <param name="inner">Sends the request.</param>
    public KeyedHandler(IMachineKey? key, HttpMessageHandler inner)
        : this(_ => Task.FromResult(key?.Token), inner)
    {
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var asked = _key;
        if (asked is not { IsCompletedSuccessfully: true }) _key = asked = _ask(cancellationToken);
        if (await asked.WaitAsync(cancellationToken) is { } key)
        {
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", key);
        }

        var answer = await base.SendAsync(request, cancellationToken);
        if (answer.StatusCode == HttpStatusCode.Unauthorized) _ = Interlocked.CompareExchange(ref _key, null, asked);
        return answer;
    }
}
