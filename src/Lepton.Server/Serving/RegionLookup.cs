using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Looks regions and nodes up in the directory of the fleet.</summary>
internal static class RegionLookup
{
    public static IReadOnlyList<RegionId> RegionIds(this RegionDirectory directory) =>
        [.. directory.Regions.Select(r => r.Region)];

    /// <exception cref="StoreUnavailableException">The region has left the fleet, so it is unreachable.</exception>
    public static RegionEndpoint EndpointOf(this RegionDirectory directory, RegionId region) =>
        directory.All.FirstOrDefault(known => known.Region == region)
        ?? throw new StoreUnavailableException($"Region {region} does not belong to the fleet.", false);

    /// <param name="of">The id in which the name stood, for the error.</param>
    /// <exception cref="LeptonException">The fleet has no such region.</exception>
    public static RegionId RegionNamed(this RegionDirectory directory, string name, string? of = null) =>
        directory.Regions.FirstOrDefault(r => r.Region.Value == name)?.Region
        ?? throw LeptonException.Of(
            ProblemCodes.NotFound,
            of is null || of == name ? $"There is no region '{name}'." : $"There is no region '{name}' for '{of}'.",
            $"Use one of: {string.Join(", ", directory.Regions.Select(r => r.Region))}.");

    /// <exception cref="LeptonException">The id is malformed, or the fleet has no such region.</exception>
    public static NodeId NodeNamed(this RegionDirectory directory, string id)
    {
        var node = ParseNode(id);
        _ = directory.RegionNamed(node.Region.Value);
        return node;
    }

    /// <exception cref="LeptonException">The id is malformed.</exception>
    public static NodeId ParseNode(string id) => NodeId.TryParse(id, out var node) ? node : throw LeptonException.Of(
        ProblemCodes.BadParameter, $"'{id}' is not a node.", "Name it as region/name, as `lepton nodes` shows it.");
}
