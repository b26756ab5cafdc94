using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>The settings that all regions share, their history, and whether each region has them.</summary>
public sealed record FleetSettings
{
    /// <summary>The version that was asked for, or the one in force. Null if the fleet has no settings yet.</summary>
    public SettingsVersionDetail? Version { get; init; }

    /// <summary>That version as YAML.</summary>
    public string? File { get; init; }

    /// <summary>The versions that are kept, from the one in force to the oldest.</summary>
    public ImmutableArray<SettingsVersionDetail> History { get; init; } = [];

    public ImmutableArray<RegionSettingsDetail> Regions { get; init; } = [];
}

/// <summary>One version of the fleet's settings.</summary>
public sealed record SettingsVersionDetail
{
    public const string InForce = "InForce", Replaced = "Replaced", Lost = "Lost";

    /// <summary>It tells apart two versions of one number, which were applied concurrently.</summary>
    public required string Id { get; init; }

    public required long Number { get; init; }

    /// <summary><c>InForce</c>, <c>Replaced</c>, or <c>Lost</c> if a concurrent version has overruled it.</summary>
    public required string State { get; init; }

    /// <summary>It has lost, and nothing was applied since that became known.</summary>
    public bool IsConflict { get; init; }

    public required DateTimeOffset At { get; init; }

    public required string By { get; init; }

    /// <summary>The region through which it was applied.</summary>
    public required string Region { get; init; }

    /// <summary>Says that it was adopted or rolled back to.</summary>
    public string? Note { get; init; }

    /// <summary>What it has changed, such as <c>queues</c> or <c>regions.NAME.prices</c>.</summary>
    public ImmutableArray<string> Sections { get; init; } = [];
}

/// <summary>How one region stands to the fleet's settings.</summary>
public sealed record RegionSettingsDetail
{
    public const string Current = "Current", Behind = "Behind", Unreachable = "Unreachable";

    public required string Region { get; init; }

    /// <summary><c>Current</c>, <c>Behind</c>, or <c>Unreachable</c> if it is silent and not known to lag.</summary>
    public required string State { get; init; }

    /// <summary>The number of the version that it has. Null if it has none, or does not answer.</summary>
    public long? Version { get; init; }

    /// <summary>Why it is not current.</summary>
    public ImmutableArray<string> Reasons { get; init; } = [];

    /// <summary>The sections that the fleet does not state, and that the region sets for itself.</summary>
    public ImmutableArray<string> OwnSections { get; init; } = [];

    /// <summary>What is in force there, as YAML without secrets. Null unless this region alone was asked for.</summary>
    public string? File { get; init; }

    /// <summary>What an apply has changed there, or what a diff has found.</summary>
    public ImmutableArray<SettingDetail> Changes { get; init; } = [];

    /// <summary>What is valid and probably not meant.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>How the settings of a diff would weaken authentication there. Null if they would not.</summary>
    public string? Weakening { get; init; }
}

/// <summary>New settings for the fleet. Set one of <c>File</c>, <c>RollBackTo</c> and <c>Adopt</c>.</summary>
public sealed record FleetSettingsRequest
{
    /// <summary>The text of the fleet's file, in YAML or JSON.</summary>
    public string? File { get; init; }

    /// <summary>The sections that the file leaves out stay as they are.</summary>
    public bool Merge { get; init; }

    /// <summary>The number or id of an earlier version.</summary>
    public string? RollBackTo { get; init; }

    /// <summary>What is in force in the regions becomes the fleet's settings.</summary>
    public bool Adopt { get; init; }

    /// <summary>
    /// The sections that may be removed, such as <c>budgets</c> or <c>regions.NAME.prices</c>. With <c>signIn</c>,
    /// authentication may also be weakened. Without this, an apply that does either is refused.
    /// </summary>
    public ImmutableArray<string>? Confirm { get; init; }

    /// <summary>A diff compares this region only.</summary>
    public string? Region { get; init; }
}

/// <summary>How the fleet's settings were changed, or would be.</summary>
public sealed record FleetSettingsChange
{
    /// <summary>Something was changed, or would be.</summary>
    public bool Differs { get; init; }

    /// <summary>The number of the version in force after the call. Null if there is none.</summary>
    public long? Version { get; init; }

    /// <summary>The new settings as YAML.</summary>
    public required string File { get; init; }

    /// <summary>The sections that differ from the version that was in force.</summary>
    public ImmutableArray<string> Sections { get; init; } = [];

    public ImmutableArray<RegionSettingsDetail> Regions { get; init; } = [];

    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>Each change once, with the regions that have it.</summary>
    internal ILookup<SettingDetail, string> ByValue() => Regions
        .SelectMany(region => region.Changes, (region, change) => (change, region.Region))
        .ToLookup(one => one.change, one => one.Region);
}
