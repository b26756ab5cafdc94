using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>How the settings of a region that runs were changed, or would be.</summary>
public sealed record SettingsChange
{
    public required string Region { get; init; }

    /// <summary>Nothing was changed: it was only asked what would be.</summary>
    public bool DryRun { get; init; }

    /// <summary>Empty: the region has these settings already.</summary>
    public ImmutableArray<SettingDetail> Changes { get; init; } = [];

    /// <summary>What is valid and probably not meant, such as a quota that limits nothing. Absent: nothing.</summary>
    public ImmutableArray<string>? Warnings { get; init; }

    /// <summary>The resulting scheduling settings. Only a dry run returns them.</summary>
    public SchedulingSettings? Scheduling { get; init; }
}

/// <summary>One setting that differs.</summary>
public sealed record SettingDetail
{
    /// <summary>As the region file writes it, entries of lists by name: <c>queues[nlp].weight</c>.</summary>
    public required string Field { get; init; }

    /// <summary>The current value. Null if there is none or it is not reported.</summary>
    public string? From { get; init; }

    /// <summary>Null if it is removed or not reported.</summary>
    public string? To { get; init; }

    /// <summary>It cannot change while the region runs.</summary>
    public bool NeedsRestart { get; init; }
}
