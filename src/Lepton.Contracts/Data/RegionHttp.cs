using System.Net;
using Lepton.Client.Http;

namespace Lepton.Contracts;

/// <summary>HTTP as agents and regions speak it with regions: made here only, so that no proxy comes between two processes of one machine.</summary>
public static class RegionHttp
{
    /// <summary>
    /// Connections that take the proxy of the environment (<c>http_proxy</c> and its kin) for other machines only. .NET itself would send
    /// 127.0.0.1 to the proxy too, unless <c>no_proxy</c> names it.
    /// </summary>
    public static SocketsHttpHandler NewHandler() => new()
    {
        Proxy = new DirectLoopback(HttpClient.DefaultProxy),
        ConnectCallback = AnyAddress.Connect,
        SslOptions = TrustedAuthorities.OfThisProcess(),
    };

    public static HttpClient NewClient(TimeSpan timeout) => new(NewHandler()) { Timeout = timeout };

    /// <summary>The same, with a key where callers sign in.</summary>
    public static HttpClient NewClient(Func<CancellationToken, Task<string?>> key, TimeSpan timeout) =>
        new(new KeyedHandler(key, NewHandler())) { Timeout = timeout };

    private sealed class DirectLoopback(IWebProxy others) : IWebProxy
    {
        public ICredentials? Credentials
        {
            get => others.Credentials;
            set => others.Credentials = value;
        }

        public Uri? GetProxy(Uri destination) => destination.IsLoopback ? null : others.GetProxy(destination);

        public bool IsBypassed(Uri host) => host.IsLoopback || others.IsBypassed(host);
    }
}
