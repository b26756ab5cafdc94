using System.Net;

namespace Lepton;

/// <summary>The address of an Orleans gateway as regions write it: host:port.</summary>
internal static class GatewayAddress
{
    /// <exception cref="FormatException">Not host:port.</exception>
    public static async Task<IPEndPoint> Resolve(string gateway, CancellationToken cancel) =>
        (await ResolveAll(gateway, cancel))[0];

    /// <summary>The addresses of the name that are of the same family as its first.</summary>
    internal static async Task<IPEndPoint[]> ResolveAll(string gateway, CancellationToken cancel)
    {
        if (IPEndPoint.TryParse(gateway, out var known) && known.Port > 0) return [known];
        var colon = gateway.LastIndexOf(':');
        if (colon <= 0 || !ushort.TryParse(gateway.AsSpan(colon + 1), out var port))
        {
            throw new FormatException($"'{gateway}' is not an address. Write it as host:port.");
        }

        var addresses = await Dns.GetHostAddressesAsync(gateway[..colon], cancel);
        return [.. addresses.Where(a => a.AddressFamily == addresses[0].AddressFamily).Select(At)];

        IPEndPoint At(IPAddress address) => new(address, port);
    }
}
