using System.Globalization;
using System.Text;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>Requests that belong at one replica.</summary>
/// <param name="Replica">The hash of the replica that its cookie names; null: the id's hash chooses one.</param>
internal readonly record struct Session(ulong Id, ulong? Replica)
{
    private const string Cookie = "lepton-affinity";

    /// <summary>These bits of a cookie's id are those of the hash of its replica's region.</summary>
    private const ulong RegionBits = 0xFF_FFFF;

    public bool IsIn(ulong region) => ((Id ^ region) & RegionBits) == 0;

    /// <summary>Returns null for a request that has neither the service's header nor the proxy's cookie.</summary>
    public static Session? Of(HttpRequest request, ServiceRules rules)
    {
        if (rules.AffinityHeader is { } name && request.Headers[name] is [{ Length: > 0 } value, ..])
        {
            return new Session(Hash(value), null);
        }

        return rules.HasAffinityCookie ? OfCookie(request) : null;
    }

    /// <summary>Returns a <c>Cookie</c> header with only the proxy's cookie, or null if the request lacks it.</summary>
    public static string? OwnCookie(HttpRequest request) => OfCookie(request)?.AsCookie();

    /// <summary>Binds the caller to the replica that has answered, unless its cookie does so already.</summary>
    public static void SetCookie(HttpContext context, ServiceAddress address, Session? known)
    {
        var headers = context.Response.Headers;
        if (address.Kind == AddressKind.Hop || headers[ReplicaProtocol.ReplicaHeader] is not [{ } attempt]) return;
        var (id, region) = (known?.Id ?? (ulong)Random.Shared.NextInt64(), Hash(attempt.Split('.')[0]));
        var session = new Session((id & ~RegionBits) | (region & RegionBits), Hash(attempt.Split('#')[0]));
        if (session == known) return;
        var path = address.Model is not null ? ModelRouter.Prefix
            : address.Kind == AddressKind.Path ? address.PathPrefix
            : "/";
        var secure = context.Request.IsHttps ? "; Secure" : "";
        headers.Append("Set-Cookie", $"{session.AsCookie()}; Path={path}; HttpOnly; SameSite=Lax{secure}");
    }

    private static Session? OfCookie(HttpRequest request) =>
        UInt128.TryParse(request.Cookies[Cookie], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var both)
            ? new Session((ulong)(both >> 64), (ulong)both)
            : null;

    private static ulong Hash(string text) => Fnv.Of(Encoding.UTF8.GetBytes(text));

    private string AsCookie() => FormattableString.Invariant($"{Cookie}={Id:x16}{Replica:x16}");
}
