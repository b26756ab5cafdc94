namespace Lepton.Client.Wire;

/// <summary>A bucket of a region, as its last check has found it.</summary>
public sealed record RegionBucket
{
    public required string Prefix { get; init; }

    /// <summary><c>ok</c>, <c>flawed</c> (its flaws are worked around), <c>away</c> or <c>unusable</c>.</summary>
    public required string State { get; init; }

    public required string Message { get; init; }
}
