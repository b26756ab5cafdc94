using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>Who stores how much. Each list begins with the largest.</summary>
public sealed record StorageReport
{
    public required ImmutableArray<RegionDisk> Regions { get; init; }

    public required ImmutableArray<StorageUse> Teams { get; init; }

    public required ImmutableArray<StorageUse> Users { get; init; }

    /// <summary>The 20 largest jobs.</summary>
    public required ImmutableArray<StorageUse> Jobs { get; init; }

    /// <summary>Regions whose jobs are not counted, because they did not answer.</summary>
    public ImmutableArray<MissingRegion>? Missing { get; init; }
}

/// <summary>The disk on which a region keeps its files, logs and database.</summary>
public sealed record RegionDisk
{
    public required string Region { get; init; }

    public required long FreeBytes { get; init; }

    public required long TotalBytes { get; init; }

    /// <summary>It is so full that the region holds the new work of all teams.</summary>
    public required bool HoldsAll { get; init; }

    /// <summary>The teams whose new work it holds for what they store. Only operators see other teams.</summary>
    public required ImmutableArray<string> HeldTeams { get; init; }
}

/// <summary>What a team, a user or a job stores. A file that several tasks have counts for each of them.</summary>
public sealed record StorageUse
{
    public required string Team { get; init; }

    /// <summary>Null for a team, and for jobs of which no user is recorded.</summary>
    public string? User { get; init; }

    /// <summary>The id, if this is a job.</summary>
    public string? Job { get; init; }

    /// <summary>The name, if this is a job.</summary>
    public string? Name { get; init; }

    /// <summary>The sum of the four kinds.</summary>
    public required long Bytes { get; init; }

    public required long OutputBytes { get; init; }

    public required long CheckpointBytes { get; init; }

    public required long WorkingFileBytes { get; init; }

    public required long LogBytes { get; init; }
}
