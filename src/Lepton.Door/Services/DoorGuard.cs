using System.Net;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>Decides who may call a service, and keeps Lepton's credentials from its replicas.</summary>
internal sealed class DoorGuard(IDoorRegion region, IDoorKeys? keys)
{
    /// <summary>The prefix binds the cookie to its host, so that no other service can set it.</summary>
    public const string Cookie = "__Host-lepton-service";

    private const string Bearer = "Bearer ", KeyPrefix = "lep_";

    /// <param name="access">Null: the service is not known.</param>
    /// <returns>The token that the caller shows; null: the caller needs none.</returns>
    /// <exception cref="DoorRefusal">The caller is not let in.</exception>
    public async ValueTask<string?> RequireToken(HttpContext context, AddressKind kind, ServiceAccess? access)
    {
        var headers = context.Request.Headers;
        var token = TokenOf(headers);
        if (kind == AddressKind.Hop)
        {
            await RequireRegion(context, headers[ServiceHop.KeyHeader].ToString());
            return null;
        }

        var isOurs = token?.StartsWith(KeyPrefix, StringComparison.Ordinal) == true;
        if (isOurs) headers.Authorization = default;
        var cookie = kind == AddressKind.Host ? context.Request.Cookies[Cookie] : null;
        // The dashboard's cookie comes along on its origin.
        if (kind == AddressKind.Path) headers.Cookie = Session.OwnCookie(context.Request);
        else if (cookie is not null) headers.Cookie = WithoutOurs(headers.Cookie.ToString());

        if (keys is null && !context.Request.IsHttps) RequireLocalHost(context.Request, kind);
        if (access == ServiceAccess.Anybody) return null;
        if (keys is null)
        {
            if (context.Request.IsHttps) throw NoSignIn();
            RequireOwnPage(context.Request);
            return null;
        }

        if (cookie is not null && !isOurs)
        {
            RequireOwnPage(context.Request);
            return cookie;
        }

        headers.Authorization = default;
        return token ?? throw NoKey();
    }

    /// <summary>Says whether a key that has opened a stream has expired or was revoked since.</summary>
    public async Task<bool> IsRefused(string token)
    {
        try
        {
            await keys!.Find(token, CancellationToken.None);
            return false;
        }
        catch (DoorRefusal refusal)
        {
            return refusal.Status == StatusCodes.Status401Unauthorized;
        }
    }

    public static bool Allows(ApiKey key, ServiceDefinition service)
    {
        if (key.Role == AccessRole.Machine) return false;
        if (key.Service is { } only && only != service.Service) return false;
        // An admin has made such a key for this very service.
        if (key is { Service: not null, Kind: ApiKeyKind.Key }) return true;
        if (key.Role is AccessRole.Operator or AccessRole.Admin) return true;
        return key.Team == service.Service.Team
            && (service.Rules.Access != ServiceAccess.Owner || key.Name == service.Owner);
    }

    private async ValueTask RequireRegion(HttpContext context, string token)
    {
        // A page under a name that its own DNS points at this machine could send the header.
        if (!context.Request.IsHttps) RequireLocalHost(context.Request, AddressKind.Hop);
        var isRegion = context.Request.IsHttps
            ? region.IsRegion(context)
            : keys is null || (await keys.Find(token, context.RequestAborted)).Role == AccessRole.Machine;
        if (isRegion) return;
        throw new DoorRefusal(403, "NotAllowed", $"Only regions may send {ServiceAddress.HopHeader}.");
    }

    private static string? TokenOf(IHeaderDictionary headers) =>
        headers.Authorization is [{ } header] && header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase)
            ? header[Bearer.Length..].Trim()
            : null;

    private static string? WithoutOurs(string cookies)
    {
        var others = cookies.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Where(cookie => !cookie.StartsWith($"{Cookie}=", StringComparison.OrdinalIgnoreCase));
        return string.Join("; ", others) is { Length: > 0 } left ? left : null;
    }

    /// <summary>A name that somebody's DNS points at this machine must not reach a server without sign-in.</summary>
    private static void RequireLocalHost(HttpRequest request, AddressKind kind)
    {
        var host = request.Host.Host;
        if (kind == AddressKind.Host || host.Equals(ServiceAddress.LocalDomain, StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address))) return;
        throw new DoorRefusal(403, "ForbiddenHost", $"Host '{request.Host}' is not this server.", "Use 127.0.0.1.");
    }

    /// <summary>Where a browser needs no key, the page of another origin may only link to the service.</summary>
    private static void RequireOwnPage(HttpRequest request)
    {
        var (headers, site) = (request.Headers, request.Headers["Sec-Fetch-Site"]);
        var isForeign = headers.Origin is [{ } origin]
            ? !origin.Equals($"{request.Scheme}://{request.Host}", StringComparison.OrdinalIgnoreCase)
            : headers.Origin.Count > 0 || ((site == "cross-site" || site == "same-site")
                && !(HttpMethods.IsGet(request.Method) && headers["Sec-Fetch-Dest"] == "document"));
        if (!isForeign) return;
        throw new DoorRefusal(
            403, "ForbiddenOrigin", "Pages of other origins may not use this service.", "Call it from a program.");
    }

    private static DoorRefusal NoKey() => new(
        401,
        "NotSignedIn",
        "This server requires sign-in, and the request has no API key.",
        "Send one as `Authorization: Bearer KEY`.");

    private static DoorRefusal NoSignIn() => new(
        401,
        "NotSignedIn",
        "This region has no sign-in, so other machines can call only services with `access: anybody`.",
        "Ask on the machine of the region, or add `signIn` to the region file.");
}
