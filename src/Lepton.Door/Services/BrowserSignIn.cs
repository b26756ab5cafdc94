using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;

namespace Lepton.Door;

/// <summary>
/// Signs a browser in at the host of a service. The dashboard gives it a ticket, which becomes a cookie of that host
/// here. The cookie's key can call this service and nothing else.
/// </summary>
internal sealed class BrowserSignIn(IDoorKeys keys)
{
    public const string Path = "/.lepton/sign-in";

    public static bool IsPage(HttpRequest request) =>
        HttpMethods.IsGet(request.Method)
        && request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase);

    public void Begin(HttpContext context) => context.Response.Redirect(
        keys.SignInFor(context.Request.GetEncodedUrl(), context.Request.IsHttps).AbsoluteUri);

    /// <exception cref="DoorRefusal">The ticket was used, or is too old.</exception>
    public async Task End(HttpContext context)
    {
        var query = context.Request.Query;
        var token = await keys.TakeTicket(query["ticket"].ToString()) ?? throw new DoorRefusal(
            403, "SignInEnded", "This sign-in link was used before, or is too old.", "Open the service's page again.");
        var options = new CookieOptions { HttpOnly = true, Secure = true, SameSite = SameSiteMode.Lax, Path = "/" };
        context.Response.Cookies.Append(DoorGuard.Cookie, token, options);
        context.Response.Headers.CacheControl = "no-store";
        var to = query["to"].ToString();
        var isLocal = to is ['/', ..] and not ['/', '/' or '\\', ..] && to.All(c => c is > ' ' and <= '~');
        context.Response.Redirect(isLocal ? to : "/");
    }
}
