using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>The settings that all regions of the fleet share.</summary>
public interface ILeptonSettings
{
    /// <summary>Returns the fleet's settings, their history, and whether each region has them.</summary>
    /// <param name="version">The number or id of a version; null for the one in force.</param>
    /// <param name="cancel">Ends the call.</param>
    Task<FleetSettings> GetFleetSettingsAsync(string? version = null, CancellationToken cancel = default);

    /// <summary>Returns what is in force in one region.</summary>
    Task<RegionSettingsDetail> GetRegionSettingsAsync(string region, CancellationToken cancel = default);

    /// <summary>Checks new settings in every region, and returns what they would change.</summary>
    Task<FleetSettingsChange> DiffFleetSettingsAsync(
        FleetSettingsRequest request, CancellationToken cancel = default);

    /// <summary>Makes a new version of the fleet's settings. Regions that are away get it when they return.</summary>
    Task<FleetSettingsChange> ApplyFleetSettingsAsync(
        FleetSettingsRequest request, CancellationToken cancel = default);
}
