using Lepton.Contracts;
using Lepton.Model;
using Orleans.Streams;

namespace Lepton.Server;

/// <summary>Holds the settings of a server. <see cref="ClusterLepton"/> describes each of them.</summary>
/// <param name="Logs">Gives the store of logs of a region.</param>
/// <param name="Peers">Gives the API of another region, which is called with the given token.</param>
internal sealed record ServerSettings(
    Func<RegionEndpoint, ILogStore> Logs, Func<RegionEndpoint, string?, ILepton> Peers)
{
    public Func<ArtifactRef, CancellationToken, Task<Stream>>? Artifacts { get; init; }

    public Func<ArtifactRef, CancellationToken, Task<Stream>>? Contents { get; init; }

    public Func<RegionEndpoint, ILogStore>? Series { get; init; }

    public IStreamProvider? Streams { get; init; }

    public KeyBook? Keys { get; init; }

    public Func<CancellationToken, Task<string?>>? OwnToken { get; init; }

    public Func<RegionId, CancellationToken, Task<bool>>? IntroduceTo { get; init; }

    public ArtifactsOfTeam? TeamArtifacts { get; init; }

    public PinInRegion? Pins { get; init; }

    public IRegionMembers? Members { get; init; }

    public IRegionSettings? RegionSettings { get; init; }

    public string? MemoryFile { get; init; }

    public Uri? ServicePages { get; init; }

    public Uri? PublicAddress { get; init; }
}
