namespace Lepton.Hosting;

/// <summary>An <see cref="Contracts.IArtifactStore"/> on a blob store. Only such a store knows teams.</summary>
internal interface IHasRegionArtifacts
{
    RegionArtifacts Local { get; }
}
