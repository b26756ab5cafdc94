using System.Net;
using Lepton.Client.Http;

namespace Lepton.Client;

/// <summary>Lepton over its REST API. Reads, cancels and keyed submits are repeated when a connection breaks; they change nothing twice.</summary>
/// <param name="http">Its base address is the server's root. Belongs to the caller.</param>
public sealed class HttpLepton(HttpClient http, TimeProvider? time = null)
    : LeptonClient(http, time ?? TimeProvider.System)
{
    /// <summary>How long an answer may take.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    /// <summary>How long an upload may take.</summary>
    public static readonly TimeSpan UploadTimeout = TimeSpan.FromHours(1);

    /// <summary>This limit is for TCP alone. TLS needs CPU time, so it may take as long as an answer.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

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
        init => Sender.Token = value;
    }

    /// <summary>
    /// Gives a token that expires, such as that of a managed identity. It is asked before each request, so it should
    /// keep its token until that is due.
    /// </summary>
    public Func<CancellationToken, ValueTask<string?>>? TokenProvider
    {
        init => Sender.TokenProvider = value;
    }

    /// <summary>
    /// Whether calls that are safe to repeat go to another region of the fleet while the server does not answer. The
    /// key goes with them. It is on unless you bring your own <see cref="HttpClient"/>.
    /// </summary>
    public bool FailsOver
    {
        get => Failover is not null;
        init => Failover = value ? new Failover(Sender.Http, Time) { Say = line => OnFailover?.Invoke(line) } : null;
    }

    /// <summary>Gets one line when the client goes to another region. By default it is written to stderr.</summary>
    public Action<string>? OnFailover { get; init; } = static line => Console.Error.WriteLine($"lepton: {line}");

    /// <summary>Sends uploads, which may need a longer time-out. Null: they go the way of all other calls.</summary>
    public HttpClient? UploadClient
    {
        get => Uploads;
        init => Uploads = value;
    }

    /// <summary>An HTTP client for a server: a loopback address is never asked through a proxy.</summary>
    public static HttpClient NewHttpClient(Uri server, TimeSpan? timeout = null) =>
        new(NewHandler(!server.IsLoopback)) { BaseAddress = RootOf(server), Timeout = timeout ?? DefaultTimeout };

    internal static SocketsHttpHandler NewHandler(bool useProxy) => new()
    {
        ConnectTimeout = DefaultTimeout,
        ConnectCallback = (context, cancel) => AnyAddress.ConnectWithin(ConnectTimeout, context, cancel),
        SslOptions = TrustedAuthorities.OfThisProcess(),
        UseProxy = useProxy,
        AllowAutoRedirect = false,
        AutomaticDecompression = DecompressionMethods.All,
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    };

    internal static Uri RootOf(Uri server) =>
        server.AbsoluteUri.EndsWith('/') ? server : new Uri(server.AbsoluteUri + "/");
}
