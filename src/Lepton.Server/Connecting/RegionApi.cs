using System.Diagnostics;
using System.Net;
using Lepton.Contracts;

namespace Lepton.Server;

/// <summary>
/// The REST API of a region, for a program that knows only the region's Orleans gateway. A region that restarts is
/// waited for, and found again if its API listens at another port then.
/// </summary>
internal sealed class RegionApi : DelegatingHandler, IAsyncDisposable
{
    private static readonly TimeSpan s_backWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    private readonly GatewayWay _way;
    private readonly HttpClient _http;
    private volatile Uri _api;

    /// <param name="api">As the region has told it.</param>
    /// <param name="key">Gives the key of now; null: nobody signs in.</param>
    public RegionApi(GatewayWay way, Uri api, Func<CancellationToken, Task<string?>> key)
        : base(new KeyedHandler(key, NewHandler(way)) { AsksEachTime = way.TokenProvider is not null })
    {
        (_way, _api) = (way, api);
        _http = new HttpClient(this) { BaseAddress = api, Timeout = HttpLepton.DefaultTimeout };
        var uploads = new HttpClient(this, disposeHandler: false) { Timeout = HttpLepton.UploadTimeout };
        Lepton = new HttpLepton(_http) { UploadClient = uploads };
    }

    public ILepton Lepton { get; }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();        // and with it this handler
        return ValueTask.CompletedTask;
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        while (true)
        {
            request.RequestUri = new Uri(_api, request.RequestUri!.PathAndQuery);
            try
            {
                return await base.SendAsync(request, cancellationToken);
            }
            catch (HttpRequestException silent) when (
                silent.HttpRequestError == HttpRequestError.ConnectionError
                && Stopwatch.GetElapsedTime(began) < s_backWithin)
            {
                await Task.Delay(s_pause, cancellationToken);
            }

            if ((await _way.Ask(cancellationToken)).Api is { } now) _api = now;
        }
    }

    private static SocketsHttpHandler NewHandler(GatewayWay way)
    {
        var handler = RegionHttp.NewHandler();
        handler.AllowAutoRedirect = false;
        handler.AutomaticDecompression = DecompressionMethods.All;
        handler.SslOptions.CertificateChainPolicy = way.Tls?.Policy();
        return handler;
    }
}
