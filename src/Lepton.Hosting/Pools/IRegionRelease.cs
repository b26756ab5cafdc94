namespace Lepton.Hosting.Pools;

/// <summary>The release archives that the region serves to invited machines.</summary>
internal interface IRegionRelease
{
    /// <summary>The SHA-256 of each archive, by its platform.</summary>
    Task<IReadOnlyDictionary<string, string>> Hashes();
}
