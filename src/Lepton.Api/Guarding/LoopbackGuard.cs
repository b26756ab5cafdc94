using System.Net;
using Lepton.Api.Errors;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Http;

namespace Lepton.Api.Guarding;

/// <summary>
/// A server without authentication serves this machine only, and no web page that happens to be open on it: no other network address, no
/// foreign Host (a name that an attacker's DNS points at 127.0.0.1), no foreign Origin, no cross-site fetch, and no write that a page could
/// send as a plain form.
/// </summary>
internal sealed class LoopbackGuard(RequestDelegate next)
{
    private static readonly string[] Hosts = ["127.0.0.1", "localhost", "[::1]"];

    public Task InvokeAsync(HttpContext context) =>
        Refusal(context) is { } refusal ? ProblemWriter.Write(context, refusal) : next(context);

    private static LeptonException? Refusal(HttpContext context)
    {
        var request = context.Request;
        var connection = context.Connection;
        if (!IsLoopback(connection.LocalIpAddress) || !IsLoopback(connection.RemoteIpAddress))
        {
            return LeptonException.Of(
                ProblemCodes.NotLoopback,
                $"This server has no authentication and serves its own machine only; {connection.RemoteIpAddress} came in on {connection.LocalIpAddress}.",
                "Ask from the machine itself (127.0.0.1), for example through an SSH tunnel.");
        }

        return OfForeignPage(request, "http", Hosts, connection.LocalPort);
    }

    /// <summary>Refuses what a page of another site makes a browser send, to any server that browsers reach.</summary>
    /// <param name="request">The request.</param>
    /// <param name="scheme">http or https.</param>
    /// <param name="hosts">What the server is called; the first name is told.</param>
    /// <param name="port">Where browsers reach it.</param>
    internal static LeptonException? OfForeignPage(HttpRequest request, string scheme, string[] hosts, int port)
    {
        if (!IsOwnHost(request.Host, scheme, hosts, port))
        {
            return LeptonException.Of(
                ProblemCodes.ForbiddenHost,
                $"Host '{request.Host}' is not this server.",
                $"Use {string.Join(" or ", hosts.Where(h => h[0] != '[' || hosts.Length == 1).Select(h => $"{scheme}://{h}:{port}"))}.");
        }

        if (request.Headers.Origin.Any(o => !IsOwnOrigin(o, scheme, hosts, port)))
        {
            return LeptonException.Of(
                ProblemCodes.ForbiddenOrigin,
                $"Pages of '{request.Headers.Origin}' may not use this server.",
                "Open the server's own pages, or call it from a program.");
        }

        if (!IsReturn(request) && request.Headers["Sec-Fetch-Site"].Any(site => site == "cross-site" || (site == "same-site" && !IsRead(request))))
        {
            return LeptonException.Of(
                ProblemCodes.ForbiddenOrigin,
                "The request was made by another site's page (Sec-Fetch-Site).",
                $"Type {scheme}://{hosts[0]}:{port} into the address bar, or call the server from a program.");
        }

        return request.Path.StartsWithSegments("/api") && !IsRead(request) && !IsOfNoForm(request)
            ? LeptonException.Of(
                ProblemCodes.UnsupportedMediaType,
                request.ContentType is null
                    ? $"{request.Method} came without a Content-Type."
                    : $"Content-Type '{request.ContentType}' is not accepted here.",
                "Send application/json.")
            : null;
    }

    private static bool IsLoopback(IPAddress? address) => address is not null && IPAddress.IsLoopback(address);

    private static bool IsOwnHost(HostString host, string scheme, string[] hosts, int port) =>
        host.HasValue && hosts.Contains(host.Host, StringComparer.OrdinalIgnoreCase) && (host.Port ?? UsualPort(scheme)) == port;

    private static bool IsOwnOrigin(string? origin, string scheme, string[] hosts, int port) =>
        origin is not null && hosts.Any(h => string.Equals(origin, OriginOf(scheme, h, port), StringComparison.OrdinalIgnoreCase));

    private static string OriginOf(string scheme, string host, int port) => port == UsualPort(scheme) ? $"{scheme}://{host}" : $"{scheme}://{host}:{port}";

    private static int UsualPort(string scheme) => scheme == "https" ? 443 : 80;

    /// <summary>Somebody who comes back from where people sign in: what it brings is checked there.</summary>
    private static bool IsReturn(HttpRequest request) => HttpMethods.IsGet(request.Method) && request.Path == "/sign-in/callback";

    private static bool IsRead(HttpRequest request) => HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method);

    private static bool IsOfNoForm(HttpRequest request)
    {
        var empty = request.ContentLength is null or 0 && request.ContentType is null && !request.Headers.ContainsKey("Transfer-Encoding");
        return (HttpMethods.IsDelete(request.Method) && empty) || request.HasJsonContentType() || (BodyReader.IsYaml(request) && TakesYaml(request.Path));
    }

    private static bool TakesYaml(PathString path) => path.Value is
        (LeptonApi.Prefix + "/tasks") or (LeptonApi.Prefix + "/tasks:validate") or (LeptonApi.Prefix + "/regions:apply");
}
