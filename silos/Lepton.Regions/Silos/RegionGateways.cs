using System.Net;
using Lepton.Hosting;
using Orleans.Runtime.MembershipService.SiloMetadata;

namespace Lepton.Regions.Silos;

/// <summary>Tells a program where else it reaches the region, so that it outlasts the silo that it has named.</summary>
/// <param name="metadata">Null in a region of one silo.</param>
internal sealed class RegionGateways(
    RegionConfiguration region,
    IClusterMembershipService members,
    ILocalSiloDetails self,
    ISiloMetadataCache? metadata = null)
{
    private const string Local = "lepton.gateway";
    private const string Private = "lepton.gateway.private";

    /// <summary>What a silo tells the others of its gateway.</summary>
    public static Dictionary<string, string> Metadata(RegionConfiguration region) =>
        new() { [Local] = $"{region.Gateway}", [Private] = $"{region.PrivateGateway}" };

    /// <summary>For a program whose key the API takes.</summary>
    /// <param name="refusal">Why it may not connect to Orleans; null: it may.</param>
    public GatewayAnswer Answer(string? refusal, bool isPrivate) =>
        new(refusal, region.IsSeatOnly ? null : isPrivate ? region.Public : region.Http)
        {
            OffersGrain = refusal is null, Gateways = List(isPrivate),
        };

    /// <summary>The gateways in the private network, or else those on this machine, separated by commas.</summary>
    private string List(bool isPrivate)
    {
        if (metadata is null) return "";
        var others =
            from member in members.CurrentSnapshot.Members.Values
            where member.Status == SiloStatus.Active && !member.SiloAddress.Equals(self.SiloAddress)
            where isPrivate || IsOnThisMachine(member.SiloAddress.Endpoint.Address)
            select metadata.GetSiloMetadata(member.SiloAddress).Metadata.GetValueOrDefault(isPrivate ? Private : Local);
        var own = $"{(isPrivate ? region.PrivateGateway : region.Gateway)}";
        return string.Join(',', others.Prepend(own).Where(gateway => !string.IsNullOrEmpty(gateway)).Distinct());
    }

    private bool IsOnThisMachine(IPAddress silo) =>
        IPAddress.IsLoopback(silo) || silo.Equals(self.SiloAddress.Endpoint.Address);
}
