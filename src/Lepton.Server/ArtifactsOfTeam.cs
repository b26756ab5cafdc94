using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Selects the artifacts that are in a region and that a team has.</summary>
/// <exception cref="StoreUnavailableException">The region does not answer.</exception>
public delegate Task<IReadOnlyCollection<string>> ArtifactsOfTeam(
    RegionEndpoint region, TenantId team, IReadOnlyCollection<string> hashes, CancellationToken cancel);
