using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Lepton.Client.Http;
using Lepton.Client.Wire;
using Microsoft.Extensions.Logging;

namespace Lepton.Client;

/// <summary>Lepton over its REST API. Reads, cancels and keyed submits are repeated when a connection breaks; they change nothing twice.</summary>
/// <param name="http">Its base address is the server's root. Belongs to the caller.</param>
public sealed partial class HttpLepton(HttpClient http, TimeProvider? time = null) : ILepton
{
    /// <summary>How long an answer may take.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    /// <summary>How long an upload may take.</summary>
    public static readonly TimeSpan UploadTimeout = TimeSpan.FromHours(1);

    /// <summary>This limit is for TCP alone. TLS needs CPU time, so it may take as long as an answer.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    private readonly Retrying _wire = new(http, time ?? TimeProvider.System);
    private readonly TimeProvider _time = time ?? TimeProvider.System;

    /// <summary>With connections of its own.</summary>
    /// <param name="server">For example <c>http://127.0.0.1:8080</c>.</param>
    public HttpLepton(Uri server)
        : this(NewHttpClient(server)) => (FailsOver, UploadClient) = (true, NewHttpClient(server, UploadTimeout));

    /// <summary>With connections of its own, signed in.</summary>
    /// <param name="server">For example <c>https://lepton.example</c>.</param>
    /// <param name="token">An API key, as <c>lepton key create</c> shows it.</param>
    public HttpLepton(Uri server, string token)
        : this(server) => Token = token;

    /// <summary>The API key that is shown with each call; null: nobody signs in to this server.</summary>
    public string? Token
    {
        init => _wire.Token = value;
    }

    /// <summary>
    /// Gives a token that expires, such as that of a managed identity. It is asked before each request, so it should
    /// keep its token until that is due.
    /// </summary>
    public Func<CancellationToken, ValueTask<string?>>? TokenProvider
    {
        init => _wire.TokenProvider = value;
    }

    /// <summary>
    /// Gets accepted jobs as information, failed calls as warnings, and each call at the debug level.
    /// </summary>
    public ILogger? Logger
    {
        init => _wire.Log = value;
    }

    /// <summary>
    /// Whether calls that are safe to repeat go to another region of the fleet while the server does not answer. The
    /// key goes with them. It is on unless you bring your own <see cref="HttpClient"/>.
    /// </summary>
    public bool FailsOver
    {
        get => Failover is not null;
        init => Failover = value ? new Failover(_wire.Http, _time) { Say = line => OnFailover?.Invoke(line) } : null;
    }

    /// <summary>Gets one line when the client goes to another region. By default it is written to stderr.</summary>
    public Action<string>? OnFailover { get; init; } = static line => Console.Error.WriteLine($"lepton: {line}");

    /// <summary>Sends uploads, which may need a longer time-out. Null: they go the way of all other calls.</summary>
    public HttpClient? UploadClient { get; init; }

    internal Failover? Failover { get; init; }

    private AnyRegion? AnyRegion => Failover is null ? null : field ??= new AnyRegion(_wire, Failover, _time);

    /// <remarks>
    /// After a link breaks, it continues behind the last message, unless the filter says otherwise. With
    /// <see cref="FailsOver"/>, a watch whose region is lost continues at another region with a snapshot.
    /// </remarks>
    public IAsyncEnumerable<WatchMessage> WatchAsync(WatchFilter filter, CancellationToken cancel = default) =>
        new WatchStream(Open, _wire, Failover, _time).Read(filter, cancel);

    /// <summary>An HTTP client for a server: a loopback address is never asked through a proxy.</summary>
    public static HttpClient NewHttpClient(Uri server, TimeSpan? timeout = null) =>
        new(new SocketsHttpHandler
        {
            ConnectTimeout = DefaultTimeout,
            ConnectCallback = (context, cancel) => AnyAddress.ConnectWithin(ConnectTimeout, context, cancel),
            SslOptions = TrustedAuthorities.OfThisProcess(),
            UseProxy = !server.IsLoopback,
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.All,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        })
        {
            BaseAddress = RootOf(server),
            Timeout = timeout ?? DefaultTimeout,
        };

    internal static Uri RootOf(Uri server) =>
        server.AbsoluteUri.EndsWith('/') ? server : new Uri(server.AbsoluteUri + "/");

    private Task<HttpResponseMessage> Send(Func<HttpRequestMessage> request, CancellationToken cancel) =>
        AnyRegion?.Send(request, isStream: false, cancel) ?? _wire.Send(request, cancel);

    /// <summary>For an answer whose body may take any time.</summary>
    private Task<HttpResponseMessage> Open(Func<HttpRequestMessage> request, CancellationToken cancel) =>
        AnyRegion?.Send(request, isStream: true, cancel) ?? _wire.Send(request, cancel);

    private Task<T> Get<T>(
        string path, JsonTypeInfo<T> type, CancellationToken cancel, [CallerMemberName] string method = "") =>
        Read(() => new HttpRequestMessage(HttpMethod.Get, path), type, cancel, method);

    private async Task<T> Read<T>(
        Func<HttpRequestMessage> request,
        JsonTypeInfo<T> type,
        CancellationToken cancel,
        [CallerMemberName] string method = "")
    {
        using var span = ClientTrace.Call(method);
        try
        {
            using var response = await Send(request, cancel);
            return await Body(response, type, cancel);
        }
        catch (Exception failure) when (ClientTrace.Failed(span, failure))
        {
            throw;
        }
    }

    private async Task<T> Body<T>(HttpResponseMessage response, JsonTypeInfo<T> type, CancellationToken cancel)
    {
        try
        {
            await using var body = await response.Content.ReadAsStreamAsync(cancel);
            return await JsonSerializer.DeserializeAsync(body, type, cancel) ?? throw new JsonException("The body is null.");
        }
        catch (JsonException e)
        {
            throw LeptonException.Of(
                ProblemCodes.UnexpectedAnswer,
                $"{response.RequestMessage?.RequestUri} answered with a body this client does not understand: {e.Message}",
                "Another program may be at this address, or client and server may be of different versions: "
                + "compare `lepton version`.",
                inner: e);
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            throw _wire.Unreachable(e);
        }
    }
}
