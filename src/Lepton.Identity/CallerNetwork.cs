using System.Net;
using System.Net.Sockets;

namespace Lepton.Identity;

/// <summary>Names a caller without a key for limits. An IPv6 host can use any address of its /64 network.</summary>
internal static class CallerNetwork
{
    /// <summary>Each of these addresses stands for an IPv4 host (RFC 6052).</summary>
    private static readonly IPNetwork s_nat64 = IPNetwork.Parse("64:ff9b::/96");

    public static string Of(IPAddress? address) => address switch
    {
        { IsIPv4MappedToIPv6: true } => $"{address.MapToIPv4()}",
        { AddressFamily: AddressFamily.InterNetworkV6 } when !s_nat64.Contains(address) =>
            $"{new IPNetwork(address, 64)}",
        _ => $"{address}",
    };
}
