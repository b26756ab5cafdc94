using System.Globalization;
using Lepton.Links;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Lepton.Door;

/// <summary>What the proxy reads, adds and removes in the headers of a request and its answer.</summary>
internal static class CallHeaders
{
    /// <summary>A caller may shorten its deadline with it, and a replica reads in it how much is left.</summary>
    public const string Deadline = "Lepton-Deadline-Ms";

    /// <summary>In a request it names the revision that must answer, and in an answer the one that did.</summary>
    public const string Revision = "Lepton-Revision";

    private const string Own = "Lepton-";
    private const string For = "X-Forwarded-For", Host = "X-Forwarded-Host";
    private const string Proto = "X-Forwarded-Proto", Prefix = "X-Forwarded-Prefix";

    /// <summary>These act on a whole origin, and that of a path address is the dashboard's.</summary>
    private static readonly string[] s_ofOrigin =
    [
        "Set-Cookie", "Clear-Site-Data", "Service-Worker-Allowed", "Strict-Transport-Security",
        "Access-Control-Allow-Credentials", "NEL", "Report-To",
    ];

    /// <summary>Lets the bytes of headers pass a server unchanged.</summary>
    public static void KeepBytes(KestrelServerOptions server) =>
        server.RequestHeaderEncodingSelector = server.ResponseHeaderEncodingSelector = ReplicaProtocol.HeaderEncoding;

    /// <exception cref="DoorRefusal">The header is no number of milliseconds.</exception>
    public static TimeSpan? DeadlineOf(IHeaderDictionary headers, TimeSpan? ofService)
    {
        if (!headers.TryGetValue(Deadline, out var text)) return ofService;
        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds))
        {
            throw new DoorRefusal(400, "BadParameter", $"{Deadline} is not a whole number of milliseconds.");
        }

        var asked = TimeSpan.FromMilliseconds(milliseconds);
        return ofService < asked ? ofService : asked;
    }

    /// <summary>Makes the request the one that a replica sees. What a caller has claimed in it is dropped.</summary>
    public static void Prepare(HttpContext context, ServiceAddress address)
    {
        var (request, headers) = (context.Request, context.Request.Headers);
        List<string>? own = null;
        foreach (var (name, _) in headers)
        {
            if (name.StartsWith(Own, StringComparison.OrdinalIgnoreCase)) (own ??= []).Add(name);
        }

        foreach (var name in own ?? []) headers.Remove(name);
        // WSGI and CGI read an underscore as a hyphen.
        headers.Remove("Lepton_Caller");
        headers[Caller.Header] = address.CallerHeader;
        // The body is on its way, or was asked for by reading it.
        headers.Expect = default;
        request.Path = address.Path;
        if (address.Kind == AddressKind.Hop)
        {
            if (headers[Host] is [{ Length: > 0 } first]) headers.Host = first;
            return;
        }

        var from = context.Connection.RemoteIpAddress;
        headers.Remove("Forwarded");
        headers[For] = (from is { IsIPv4MappedToIPv6: true } ? from.MapToIPv4() : from)?.ToString();
        (headers[Host], headers[Proto]) = (request.Host.Value, request.Scheme);
        headers[Prefix] = address is { Kind: AddressKind.Path, Model: null } ? address.PathPrefix : null;
    }

    /// <summary>Returns the caller's IP address from a prepared request.</summary>
    public static string AddressOf(HttpRequest request) => request.Headers[For].ToString();

    public static void Answer(IHeaderDictionary headers, AddressKind kind, Destination from)
    {
        if (from is ReplicaDestination replica) headers[ReplicaProtocol.ReplicaHeader] = replica.Name;
        if (kind == AddressKind.Path)
        {
            foreach (var name in s_ofOrigin) headers.Remove(name);
            headers.Append("Content-Security-Policy", "sandbox");
            headers.XContentTypeOptions = "nosniff";
        }
        else if (headers.SetCookie.Count > 0)
        {
            headers.SetCookie = headers.SetCookie
                .Where(cookie => cookie?.Contains(DoorGuard.Cookie, StringComparison.OrdinalIgnoreCase) == false)
                .ToArray();
        }
    }
}
