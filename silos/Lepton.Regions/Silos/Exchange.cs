using Lepton.Client.Wire;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Lepton.Regions.Silos;

/// <summary>A request and its response in memory, in the form that ASP.NET Core takes from a server.</summary>
internal sealed class Exchange
    : HttpResponseFeature, IHttpRequestBodyDetectionFeature, IHttpRequestLifetimeFeature, IDisposable
{
    private readonly HttpRequestFeature _request;
    private readonly MemoryStream _written = new();
    private readonly StreamResponseBodyFeature _body;
    private readonly CancellationTokenSource _abort;
    private readonly Stack<(Func<object, Task> Call, object State)> _starting = [], _completed = [];

    public Exchange(ApiRequest request, Uri url, CancellationToken stopping)
    {
        _body = new StreamResponseBodyFeature(_written);
        _abort = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        RequestAborted = _abort.Token;
        _request = new HttpRequestFeature
        {
            Protocol = HttpProtocol.Http11,
            Scheme = url.Scheme,
            Method = request.Method,
            Path = PathString.FromUriComponent(url.AbsolutePath).Value!,
            QueryString = url.Query,
            RawTarget = url.PathAndQuery,
            Body = new MemoryStream(request.Body, writable: false),
        };
        foreach (var (name, value) in request.Headers) _request.Headers[name] = value;
        (_request.Headers.Host, _request.Headers.ContentLength) = (url.Authority, request.Body.Length);
    }

    public bool CanHaveBody => _request.Headers.ContentLength > 0;

    public CancellationToken RequestAborted { get; set; }

    public override bool HasStarted => _written.Length > 0;

    public FeatureCollection Features()
    {
        var features = new FeatureCollection();
        features.Set(this);
        features.Set<IHttpRequestFeature>(_request);
        features.Set<IHttpRequestBodyDetectionFeature>(this);
        features.Set<IHttpRequestLifetimeFeature>(this);
        features.Set<IHttpResponseFeature>(this);
        features.Set<IHttpResponseBodyFeature>(_body);
        return features;
    }

    public override void OnStarting(Func<object, Task> callback, object state) => _starting.Push((callback, state));

    public override void OnCompleted(Func<object, Task> callback, object state) => _completed.Push((callback, state));

    public void Abort() => _abort.Cancel();

    /// <summary>Nothing is sent before the end, so the response starts and completes at once.</summary>
    public async Task Complete()
    {
        await _body.CompleteAsync();
        while (_starting.TryPop(out var next) || _completed.TryPop(out next)) await next.Call(next.State);
    }

    public ApiAnswer Answer() => new(
        StatusCode, [.. Headers.Select(one => KeyValuePair.Create(one.Key, $"{one.Value}"))], _written.ToArray());

    public void Dispose() => _abort.Dispose();
}
