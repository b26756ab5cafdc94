using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server;

/// <summary>The side of <see cref="IRegionSettings"/> that follows the fleet's settings.</summary>
internal interface IFleetSettings
{
    /// <summary>The fleet's sections as they are in force here, without secrets.</summary>
    FleetFile InForce { get; }

    /// <summary>Puts a record in force now, unless a newer one is.</summary>
    /// <returns>Why the region differs from it, and the sections that it sets for itself.</returns>
    (IEnumerable<string> Deviations, IEnumerable<string> Own) Follow(SettingsRecord record);

    /// <summary>Finds the errors of a file that do not depend on a region's machine.</summary>
    /// <exception cref="InvalidDataException">Each line of the message is an error.</exception>
    void Check(FleetFile file);

    /// <summary>Returns what the newest version of a record would change here.</summary>
    /// <exception cref="InvalidDataException">This region cannot use it.</exception>
    (SettingsChange Change, RegionSettings Next) Read(SettingsRecord next);

    /// <summary>Says how the newest version of a record would weaken sign-in here; null: it would not.</summary>
    string? Weakening(SettingsRecord next);
}
