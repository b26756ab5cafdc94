using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Lepton.Agent.Gangs;

/// <summary>Where tasks on other machines reach this one.</summary>
internal static class OwnAddress
{
    private const string Alone = "127.0.0.1";

    /// <summary>
    /// The address on the network through which the machine reaches others; without one, it only reaches itself.
    /// </summary>
    /// <remarks>An isolated cluster has no gateway. Bridges, such as Docker's, seldom lead to other nodes.</remarks>
    public static string Find()
    {
        var way = First(i => i.GetIPProperties().GatewayAddresses.Count > 0)
            ?? First(i => i.NetworkInterfaceType != NetworkInterfaceType.Loopback
                && i.OperationalStatus != OperationalStatus.Down
                && !Directory.Exists($"/sys/class/net/{i.Name}/bridge"));
        return way is null ? Alone : AddressesOf(way).First();
    }

    /// <summary>The network interface that has an address; null: none, or it is a name.</summary>
    public static string? InterfaceOf(string address) => First(i => AddressesOf(i).Contains(address))?.Name;

    private static NetworkInterface? First(Func<NetworkInterface, bool> condition)
    {
        try
        {
            return NetworkInterface.GetAllNetworkInterfaces().FirstOrDefault(i => AddressesOf(i).Any() && condition(i));
        }
        catch (NetworkInformationException)
        {
            return null;
        }
    }

    private static IEnumerable<string> AddressesOf(NetworkInterface one) =>
        from own in one.GetIPProperties().UnicastAddresses
        where own.Address.AddressFamily == AddressFamily.InterNetwork
        select own.Address.ToString();
}
