using System.Text.RegularExpressions;
using Lepton.Model;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Lepton.Door;

/// <summary>Holds callers to the <c>paths</c> of a service.</summary>
/// <remarks>
/// A replica gets the path as the caller has spelled it, and servers differ in how they decode it. So that spelling
/// must match exactly, and what a <c>*</c> stands for must not lead upwards under any decoding.
/// </remarks>
internal static partial class AllowedPaths
{
    private const string All = "/*";
    private const int MostDecodings = 3;

    /// <summary>Some frameworks route by these in place of the path.</summary>
    private static readonly string[] s_overrides = ["X-Original-URL", "X-Rewrite-URL"];

    /// <exception cref="DoorRefusal">The service does not list the path.</exception>
    public static void Require(HttpContext context, ServiceAddress address, ServiceRules rules)
    {
        if (rules.Callers?.Paths?.Names is not { } listed || listed.Contains(All)) return;
        var sent = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var path = address.TargetIn(sent)?.Split('?', 2)[0] ?? address.Path.ToUriComponent();
        if (!listed.Any(pattern => Matches(pattern, path)))
        {
            throw new DoorRefusal(
                StatusCodes.Status403Forbidden,
                "NotAllowed",
                $"Callers of service {address.Service} may not use this path.",
                "Use one that its spec lists under `paths`.");
        }

        foreach (var name in s_overrides) context.Request.Headers.Remove(name);
    }

    private static bool Matches(string pattern, string path) => pattern.EndsWith(All, StringComparison.Ordinal)
        ? path.AsSpan().StartsWith(pattern.AsSpan(..^1)) && StaysBelow(path[(pattern.Length - 1)..])
        : path == pattern;

    private static bool StaysBelow(string rest)
    {
        for (var round = 0; round < MostDecodings; round++) rest = Uri.UnescapeDataString(rest);
        return !Unsafe().IsMatch(rest);
    }

    /// <summary>Finds a part of two dots or more, a control character, or an escape that stays undecoded.</summary>
    [GeneratedRegex(@"(^|[/\\])\.\.[. ]*($|[/\\;?#])|\p{Cc}|%([0-9A-Fa-f]{2}|[uU][0-9A-Fa-f]{4})")]
    private static partial Regex Unsafe();
}
