using System.Net;
using Lepton.Api.Guarding;
using Lepton.Door;
using Lepton.Linux;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;

namespace Lepton.Regions.SignIn;

/// <summary>
/// Finds the <see cref="LocalCaller"/> of each plain request to a region without sign-in. It stands before the proxy of
/// services and the API, which refuse strangers. The https address has guards of its own.
/// </summary>
internal sealed class OwnerGuard : IStartupFilter
{
    /// <summary>A browser gives a host's cookies to all its ports, so each fleet needs a name of its own.</summary>
    private const string Cookie = "lepton-owner-";

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Use(Invoke);
        next(app);
    };

    /// <summary>Whether a program of root or of the silo's user is at the other end.</summary>
    public static bool IsOwners(EndPoint? near, EndPoint? far) =>
        (near, far) is (IPEndPoint own, IPEndPoint other)
        && ConnectionOwner.IsOwnOrRoot(ConnectionOwner.Of(own, other));

    private static Task Invoke(HttpContext context, RequestDelegate next)
    {
        var request = context.Request;
        if (request.IsHttps || context.Features.Get<LocalCaller>() is not null) return next(context);
        var followsLink = TakeParameter(request);
        if (followsLink)
        {
            var options = new CookieOptions { HttpOnly = true, SameSite = SameSiteMode.Strict };
            context.Response.Cookies.Append($"{Cookie}{context.Connection.LocalPort}", OwnerLink.Token, options);
            if (BrowserSignIn.IsPage(request))
            {
                // The address bar must not keep the token.
                context.Response.Headers.CacheControl = "no-store";
                context.Response.Redirect(request.GetEncodedUrl());
                return Task.CompletedTask;
            }
        }

        var hasLink = TakeCookies(request) || followsLink || ShowsHeader(request);
        context.Features.Set(hasLink ? LocalCaller.WithLink : OfConnection(context));
        return next(context);
    }

    /// <summary>The kernel is asked once for each connection.</summary>
    private static LocalCaller OfConnection(HttpContext context)
    {
        var (items, call) = (context.Features.Get<IConnectionItemsFeature>()!.Items, context.Connection);
        if (items.TryGetValue(typeof(LocalCaller), out var known)) return (LocalCaller)known!;
        var near = new IPEndPoint(call.LocalIpAddress!, call.LocalPort);
        var far = new IPEndPoint(call.RemoteIpAddress!, call.RemotePort);
        var caller = IsOwners(near, far) ? LocalCaller.Owner : LocalCaller.Stranger;
        items[typeof(LocalCaller)] = caller;
        return caller;
    }

    /// <summary>The proxy removes these headers itself, as it does for every key of Lepton's.</summary>
    private static bool ShowsHeader(HttpRequest request) =>
        (request.Headers.Authorization.Count > 0 && OwnerLink.Admits(KeyHandler.TokenOf(request)))
        || OwnerLink.Admits(request.Headers["x-api-key"]);

    /// <summary>A parameter of the same name with another value stays, because it may be a service's own.</summary>
    private static bool TakeParameter(HttpRequest request)
    {
        if (!request.QueryString.HasValue || !OwnerLink.Admits(request.Query[OwnerLink.Parameter])) return false;
        request.QueryString = QueryString.Create(request.Query.Where(one => one.Key != OwnerLink.Parameter));
        return true;
    }

    /// <summary>Removes the cookies of links, so that no replica of a service sees them.</summary>
    private static bool TakeCookies(HttpRequest request)
    {
        if (request.Headers.Cookie.Count == 0) return false;
        var cookies = string.Join(';', request.Headers.Cookie.AsEnumerable())
            .Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .ToLookup(cookie => cookie.StartsWith(Cookie, StringComparison.Ordinal));
        if (!cookies.Contains(true)) return false;
        request.Headers.Cookie = cookies.Contains(false) ? string.Join("; ", cookies[false]) : null;
        return cookies[true].Any(cookie => OwnerLink.Admits(cookie.Split('=', 2)[^1]));
    }
}
