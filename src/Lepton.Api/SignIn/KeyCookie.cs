using Microsoft.AspNetCore.Http;

namespace Lepton.Api.SignIn;

/// <summary>The key of a browser. No script reads it, and no page of others makes the browser send it.</summary>
internal static class KeyCookie
{
    public static string? Read(HttpRequest request) => request.Cookies[NameOf(request.HttpContext)];

    public static void Write(HttpContext context, SignInBegun begun) => context.Response.Cookies.Append(NameOf(context), begun.Token, Options(context, begun.Who.ExpiresAt));

    public static void Clear(HttpContext context) => context.Response.Cookies.Delete(NameOf(context), Options(context, null));

    /// <summary>Somebody of several teams is choosing.</summary>
    public static void WriteChoice(HttpContext context, string choice) =>
        context.Response.Cookies.Append($"{NameOf(context)}-choice", choice, Options(context, null));

    public static string? ReadChoice(HttpRequest request) => request.Cookies[$"{NameOf(request.HttpContext)}-choice"];

    /// <summary>Browsers give cookies to every port of a machine: two fleets on one must not take each other's.</summary>
    private static string NameOf(HttpContext context) =>
        $"lepton-{context.Request.Host.Port ?? (context.Request.IsHttps ? 443 : 80)}";

    private static CookieOptions Options(HttpContext context, DateTimeOffset? until) => new()
    {
        HttpOnly = true,
        SameSite = SameSiteMode.Strict,
        Secure = context.Request.IsHttps,
        Path = "/",
        Expires = until,
    };
}
