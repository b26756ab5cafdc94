using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>Keeps a replica's redirects to its own paths within the address that the caller has used.</summary>
internal static class Redirects
{
    /// <param name="host">The <c>Host</c> header that the replica got in place of the caller's.</param>
    public static void Rewrite(HttpContext context, ServiceAddress address, string? host)
    {
        var (request, headers) = (context.Request, context.Response.Headers);
        if (address.Kind == AddressKind.Hop || headers.Location is not [{ } location]) return;
        var (origin, path) = ("", location);
        if (location.Split('/', 4) is ["http:" or "https:" or "", "", var authority, .. var rest] parts)
        {
            if (!Is(request.Host.Value) && !Is(host)) return;
            origin = $"{(request.IsHttps ? "https:" : parts[0])}//{request.Host}";
            path = $"/{rest.FirstOrDefault()}";

            bool Is(string? own) => authority.Equals(own, StringComparison.OrdinalIgnoreCase);
        }

        // A program that knows its root path has added the prefix itself.
        var prefix = address.Kind == AddressKind.Path ? address.PathPrefix : "";
        var hasPrefix = path.StartsWith(prefix, StringComparison.Ordinal)
            && path.AsSpan(prefix.Length) is [] or ['/' or '?' or '#', ..];
        if (path.StartsWith('/')) headers.Location = origin + (hasPrefix ? path : prefix + path);
    }
}
