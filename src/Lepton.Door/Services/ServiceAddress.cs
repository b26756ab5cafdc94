using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>How a request names its service.</summary>
internal enum AddressKind
{
    /// <summary>It is below <c>/services/TEAM/NAME</c>, on the origin of the dashboard.</summary>
    Path,

    /// <summary>It goes to the host <c>NAME--TEAM.DOMAIN</c>, which is an origin of its own.</summary>
    Host,

    /// <summary>The proxy of another region has judged it and passed it on.</summary>
    Hop,
}

/// <param name="Path">The path that the replica sees.</param>
internal readonly record struct ServiceAddress(ServiceId Service, AddressKind Kind, PathString Path)
{
    /// <summary>
    /// Names the service of a request from another region. It is no part of the path, so that no path can lead such
    /// a request out of the proxy and into the API.
    /// </summary>
    public const string HopHeader = "Lepton-Hop";

    public const string LocalDomain = "localhost";

    private const string Prefix = "/services/";

    /// <summary>The model by which the region's OpenAI address has found the service; null: it was not used.</summary>
    public string? Model { get; init; }

    /// <summary>The value of <see cref="Caller.Header"/> for the replica; null: the caller has shown no key.</summary>
    public string? CallerHeader { get; init; }

    public string PathPrefix => Model is null ? $"{Prefix}{Service}" : "";

    /// <summary>
    /// Returns path and query for the replica as the caller has spelled them; null: they are unusual.
    /// </summary>
    public string? TargetIn(string sent)
    {
        if (Kind != AddressKind.Path) return sent.StartsWith('/') ? sent : null;
        var prefix = $"{PathPrefix}/";
        return sent.StartsWith(prefix, StringComparison.Ordinal) ? sent[(prefix.Length - 1)..] : null;
    }

    /// <summary>Returns null for a request that is not for a service.</summary>
    public static ServiceAddress? Of(HttpRequest request, string? domain)
    {
        if (request.Headers.TryGetValue(HopHeader, out var hop))
        {
            _ = ServiceId.TryParse(hop.ToString(), out var named);
            return new ServiceAddress(named, AddressKind.Hop, request.Path);
        }

        var host = request.Host.Host;
        if ((OfHost(host, domain) ?? (request.IsHttps ? null : OfHost(host, LocalDomain))) is { } service)
        {
            return new ServiceAddress(service, AddressKind.Host, request.Path);
        }

        if (request.Path.Value is not { } path || !path.StartsWith(Prefix, StringComparison.Ordinal)) return null;
        if (path[Prefix.Length..].Split('/', 3) is not [{ Length: > 0 } team, { Length: > 0 } name, .. var rest])
        {
            return null;
        }

        var within = new PathString(rest is [var more] ? $"/{more}" : "/");
        return new ServiceAddress(new ServiceId(new TenantId(team), name), AddressKind.Path, within);
    }

    /// <summary>Every host below the domain is a service's, so that none of them shows the dashboard.</summary>
    public static ServiceId? OfHost(string host, string? domain)
    {
        if (domain is null || host.Length <= domain.Length + 1 || host[^(domain.Length + 1)] != '.') return null;
        if (!host.EndsWith(domain, StringComparison.OrdinalIgnoreCase)) return null;
        var parts = host[..^(domain.Length + 1)].ToLowerInvariant().Split("--", 2);
        return new ServiceId(new TenantId(parts is [_, var team] ? team : ""), parts[0]);
    }
}
