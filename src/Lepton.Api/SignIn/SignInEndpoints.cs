using Lepton.Api.Guarding;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.SignIn;

/// <summary>Where people sign in with a browser.</summary>
internal static class SignInEndpoints
{
    private const long LargestForm = 16 * 1024;

    public static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet("/sign-in", (HttpContext http, ICallers callers, string? to) => Show(http, callers, to)).ExcludeFromDescription();
        app.MapPost("/sign-in", Begin).ExcludeFromDescription();
        app.MapPost("/sign-out", End).ExcludeFromDescription();
    }

    /// <exception cref="LeptonException">It is none, or too large.</exception>
    public static async Task<IFormCollection> Form(HttpContext http)
    {
        if (!http.Request.HasFormContentType || http.Request.ContentLength is null or > LargestForm)
        {
            throw LeptonException.Of(ProblemCodes.UnsupportedMediaType, "This address takes the form of its own page.", "Open the page first.");
        }

        return await http.Request.ReadFormAsync(http.RequestAborted);
    }

    private static Task Show(HttpContext http, ICallers callers, string? to, LeptonException? refused = null)
    {
        var next = SignInPage.Local(to);
        if (refused is null && http.Request.Headers["Sec-Fetch-Site"] == "cross-site")
        {
            // A browser sends its key only when it comes from a page of this server.
            var link = $"<p><a href=\"{SignInPage.Text(next)}\">Continue</a></p>";
            return SignInPage.Write(http, "Lepton", link, next: next);
        }

        var why = refused is null ? "" : $"<p class=\"bad\" role=\"alert\">{SignInPage.Text(refused.Message)} {SignInPage.Text(refused.Problem.Hint)}</p>";
        var other = callers.Issuer is { } issuer
            ? $"<a class=\"other\" href=\"/sign-in/issuer?to={Uri.EscapeDataString(next)}\">Sign in with {SignInPage.Text(issuer)}</a><p>Or with an API key:</p>"
            : "";
        return SignInPage.Write(
            http,
            "Sign in",
            $"""
            {why}{other}
            <form method="post" action="/sign-in">
            <input type="hidden" name="to" value="{SignInPage.Text(next)}">
            <label for="key">API key</label>
            <input id="key" name="key" type="password" autocomplete="current-password" required autofocus spellcheck="false">
            <button>Sign in</button>
            </form>
            <p>An admin makes keys: <code>lepton key create</code></p>
            """,
            refused?.Problem.Status ?? StatusCodes.Status200OK);
    }

    private static async Task Begin(HttpContext http, ICallers callers, CallerSlot slot)
    {
        var form = await Form(http);
        try
        {
            var caller = slot.Caller = await callers.Find(form["key"].ToString().Trim(), http.RequestAborted);
            KeyCookie.Write(http, await callers.Begin(caller, AccessRoles.Admin, http.RequestAborted));
            AuditTrail.IsAbout(http, $"sign-in of {caller.Name} by browser");
            http.Response.StatusCode = StatusCodes.Status303SeeOther;
            http.Response.Headers.Location = SignInPage.Local(form["to"]);
        }
        catch (LeptonException refused)
        {
            await Show(http, callers, form["to"], refused);
        }
    }

    private static async Task End(HttpContext http, ICallers callers)
    {
        if (KeyCookie.Read(http.Request) is { } token)
        {
            try
            {
                var caller = await callers.Find(token, http.RequestAborted);
                AuditTrail.IsAbout(http, $"sign-out of {caller.Name}");
                await caller.Lepton.SignOutAsync(http.RequestAborted);
            }
            catch (LeptonException)
            {
                // It had ended before.
            }
        }

        KeyCookie.Clear(http);
        http.Response.StatusCode = StatusCodes.Status303SeeOther;
        http.Response.Headers.Location = "/sign-in";
    }
}
