using System.Collections.Immutable;

namespace Lepton.Client.Http;

/// <summary>A region, and the root of its REST API.</summary>
internal sealed record RegionAddress(string Region, Uri Server)
{
    public override string ToString() => $"{Region}={Server.AbsoluteUri}";
}

/// <summary>Reads and writes the value of <see cref="LeptonHeaders.OtherRegions"/>.</summary>
internal static class OtherRegions
{
    /// <summary>Leaves out what is no address, and each address to which a key must not go.</summary>
    /// <param name="text">The value of the header.</param>
    /// <param name="namedBy">The server that has sent it.</param>
    public static ImmutableArray<RegionAddress> Parse(string? text, Uri namedBy) =>
    [
        .. from entry in (text ?? "").Split(',', StringSplitOptions.TrimEntries)
           let parts = entry.Split('=', 2)
           where parts is [{ Length: > 0 }, _]
           let server = Uri.TryCreate(parts[1], UriKind.Absolute, out var address) ? address : null
           where server is not null && MayName(namedBy, server)
           select new RegionAddress(parts[0], new Uri(server, "/")),
    ];

    public static string Format(IEnumerable<RegionAddress> regions) => string.Join(", ", regions);

    public static bool IsSameServer(Uri one, Uri other) =>
        Uri.Compare(one, other, UriComponents.SchemeAndServer, UriFormat.UriEscaped, StringComparison.Ordinal) == 0;

    /// <summary>Plain http stays on this machine, and no other machine can name an address of this one.</summary>
    private static bool MayName(Uri server, Uri named) => named.Scheme == Uri.UriSchemeHttps
        ? server.IsLoopback || !named.IsLoopback
        : named is { Scheme: "http", IsLoopback: true } && server is { Scheme: "http", IsLoopback: true };
}
