using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>The settings of the region that answers, which may change while it runs.</summary>
public interface IRegionSettings
{
    /// <summary>What a region file would change.</summary>
    /// <exception cref="LeptonException">The file has errors.</exception>
    (SettingsChange Change, RegionSettings Next) Read(string file);

    /// <summary>Puts the settings of a file in place, once they are durable.</summary>
    /// <param name="by">Whoever asks for it.</param>
    /// <exception cref="LeptonException">Somebody else has changed them meanwhile, or the store takes nothing.</exception>
    Task Apply(string file, string by, CancellationToken cancel);
}
