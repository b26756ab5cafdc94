using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>Implements CORS for the services whose spec lists origins. It never allows cookies.</summary>
internal static class CrossOrigin
{
    public static bool IsListed(HttpRequest request, ServiceRules? rules) =>
        rules?.Callers is { } callers && request.Headers.Origin is [{ } origin] && IsPrintable(origin)
        && (callers.Origins.Contains(origin) || callers.Origins.Contains("*"));

    /// <summary>Has the answer's CORS headers replaced. Returns true for a preflight, which it answers.</summary>
    /// <exception cref="DoorRefusal">It is the preflight of an origin that is not listed.</exception>
    public static bool Handle(HttpContext context, bool isListed)
    {
        var (asked, answer) = (context.Request.Headers, context.Response.Headers);
        var origin = isListed ? asked.Origin : default;
        context.Response.OnStarting(() =>
        {
            (answer.AccessControlAllowOrigin, answer.AccessControlAllowCredentials) = (origin, default);
            if (isListed) answer.AccessControlExposeHeaders = "*";
            answer.Append("Vary", "Origin");
            return Task.CompletedTask;
        });
        var (method, headers) = (asked.AccessControlRequestMethod, asked.AccessControlRequestHeaders);
        if (!HttpMethods.IsOptions(context.Request.Method) || method.Count == 0) return false;
        if (!isListed || !IsPrintable($"{method}{headers}")) throw DoorGuard.ForbiddenOrigin();
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        (answer.AccessControlAllowMethods, answer.AccessControlAllowHeaders) = (method, headers);
        answer.AccessControlMaxAge = "600";
        return true;
    }

    private static bool IsPrintable(string text) => !text.AsSpan().ContainsAnyExceptInRange(' ', '~');
}
