using Orleans;

namespace Lepton.Model;

/// <summary>The state of a region's own certificate.</summary>
/// <param name="RenewsAt">When its renewal is due.</param>
/// <param name="HoldsAuthority">The region has the key of the organisation's certificate authority.</param>
[GenerateSerializer, Immutable, Alias("RegionCertificate")]
internal sealed record RegionCertificate(
    [property: Id(0)] DateTimeOffset ExpiresAt,
    [property: Id(1)] DateTimeOffset RenewsAt,
    [property: Id(2)] bool HoldsAuthority)
{
    /// <summary>The region as whose buddy it has the key; null: it made or imported it, or has none.</summary>
    [Id(3)] public string? LentBy { get; init; }
}
