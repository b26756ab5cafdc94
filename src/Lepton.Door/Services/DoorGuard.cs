using System.Net;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>Decides who may call a service, and keeps Lepton's credentials from its replicas.</summary>
internal sealed class DoorGuard(IDoorRegion region, IDoorKeys? keys, Func<HttpContext, DoorRefusal?> notOwner)
{
    /// <summary>The prefix binds the cookie to its host, so that no other service can set it.</summary>
    public const string Cookie = "__Host-lepton-service";

    private const string Bearer = "Bearer ", KeyPrefix = "lep_", KeyHeader = "x-api-key";

    /// <summary>Identifies the caller at a service's own address.</summary>
    /// <param name="rules">Null: the service is not known.</param>
    /// <exception cref="DoorRefusal">The caller is not let in.</exception>
    public async ValueTask<Caller> Identify(HttpContext context, AddressKind kind, ServiceRules? rules)
    {
        var (request, headers) = (context.Request, context.Request.Headers);
        if (kind == AddressKind.Hop)
        {
            await RequireRegion(context, headers[ServiceHop.KeyHeader].ToString());
            return default;
        }

        var token = TakeOwnKey(headers);
        var cookie = kind == AddressKind.Host ? request.Cookies[Cookie] : null;
        // The dashboard's cookie comes along on its origin.
        if (kind == AddressKind.Path) headers.Cookie = Session.OwnCookie(request);
        else if (cookie is not null) headers.Cookie = WithoutOurs(headers.Cookie.ToString());

        if (keys is null && !request.IsHttps) RequireLocalHost(request, kind);
        if (rules?.Access == ServiceAccess.Anybody)
        {
            return keys is null || token is null ? default : await TryFind(token, context) with { Token = null };
        }

        if (keys is null)
        {
            if (request.IsHttps) throw NoSignIn();
            if (notOwner(context) is { } refusal) throw refusal;
            if (IsForeignPage(request) && !CrossOrigin.IsListed(request, rules)) throw ForbiddenOrigin();
            return default;
        }

        if (cookie is not null && token is null) token = IsForeignPage(request) ? throw ForbiddenOrigin() : cookie;
        else token = TakeToken(headers, token) ?? throw NoKey();
        return new Caller(await keys.Find(token, context.RequestAborted), token);
    }

    /// <summary>Identifies the caller at the OpenAI address, where the service is not known yet.</summary>
    /// <exception cref="DoorRefusal">The caller is not let in.</exception>
    public async ValueTask<Caller> Identify(HttpContext context)
    {
        var (request, headers) = (context.Request, context.Request.Headers);
        var own = TakeOwnKey(headers);
        headers.Cookie = Session.OwnCookie(request);
        if (keys is null)
        {
            if (request.IsHttps) return new Caller { Refusal = NoSignIn() };
            RequireLocalHost(request, AddressKind.Path);
            return new Caller { Refusal = notOwner(context) };
        }

        if (TakeToken(headers, own) is not { } token) return new Caller { Refusal = NoKey() };
        // OpenAI's clients insist on a key, so a caller who has none sends any word.
        var caller = await TryFind(token, context);
        return own is not null && caller.Refusal is { } refusal ? throw refusal : caller;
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

    public static bool Allows(Caller caller, ServiceDefinition service)
    {
        if (service.Rules.Access == ServiceAccess.Anybody) return true;
        if (caller.Key is not { } key) return caller.Refusal is null;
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
        if (notOwner(context) is { } refusal) throw refusal;
        var isRegion = context.Request.IsHttps
            ? region.IsRegion(context)
            : keys is null || (await keys.Find(token, context.RequestAborted)).Role == AccessRole.Machine;
        if (isRegion) return;
        throw new DoorRefusal(403, "NotAllowed", $"Only regions may send {ServiceAddress.HopHeader}.");
    }

    private async ValueTask<Caller> TryFind(string token, HttpContext context)
    {
        try
        {
            return new Caller(await keys!.Find(token, context.RequestAborted), token);
        }
        catch (DoorRefusal refusal)
        {
            return new Caller { Refusal = refusal };
        }
    }

    /// <summary>Removes Lepton's keys from both headers, and returns the first. A program's own key stays.</summary>
    private static string? TakeOwnKey(IHeaderDictionary headers)
    {
        var bearer = TokenOf(headers) is var token && IsOwn(token) ? token : null;
        var other = headers.TryGetValue(KeyHeader, out var values) ? values.FirstOrDefault(IsOwn) : null;
        if (bearer is not null) headers.Authorization = default;
        if (other is not null) headers.Remove(KeyHeader);
        return bearer ?? other;

        static bool IsOwn(string? key) => key?.StartsWith(KeyPrefix, StringComparison.Ordinal) == true;
    }

    /// <summary>Without a key of Lepton's, a token of the issuer may be in either header.</summary>
    private static string? TakeToken(IHeaderDictionary headers, string? own)
    {
        var token = own ?? TokenOf(headers) ?? (headers[KeyHeader] is [{ Length: > 0 } one] ? one : null);
        headers.Authorization = default;
        if (headers[KeyHeader] == token) headers.Remove(KeyHeader);
        return token;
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

    /// <summary>Says whether a page of another origin has made the request, other than by a link.</summary>
    public static bool IsForeignPage(HttpRequest request)
    {
        var (headers, site) = (request.Headers, request.Headers["Sec-Fetch-Site"]);
        return headers.Origin is [{ } origin]
            ? !origin.Equals($"{request.Scheme}://{request.Host}", StringComparison.OrdinalIgnoreCase)
            : headers.Origin.Count > 0 || ((site == "cross-site" || site == "same-site")
                && !(HttpMethods.IsGet(request.Method) && headers["Sec-Fetch-Dest"] == "document"));
    }

    public static DoorRefusal ForbiddenOrigin() => new(
        403,
        "ForbiddenOrigin",
        "Pages of other origins may not use this service.",
        "Call it from a program, or list the origin under `origins` in its spec.");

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
