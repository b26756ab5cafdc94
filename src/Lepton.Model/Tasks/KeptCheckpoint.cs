using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>A whole set of checkpoint files that a region keeps.</summary>
/// <param name="Reference">Region and index of the set, <c>region/sha256</c>: what the next attempt goes on
/// from.</param>
/// <param name="SavedAt">Since when the set was whole on its node: work done after that is lost with the node.</param>
/// <param name="Step">As the task's manifest says; 0: it has none.</param>
[GenerateSerializer, Immutable, Alias("KeptCheckpoint")]
public sealed record KeptCheckpoint(
    [property: Id(0)] string Reference,
    [property: Id(1)] DateTimeOffset SavedAt,
    [property: Id(2)] long Step,
    [property: Id(3)] int Files,
    [property: Id(4)] long SizeBytes)
{
    /// <summary>Sets of one task that a region keeps, the newest ones.</summary>
    public const int SetsKept = 2;

    /// <summary>The attempt's newest progress report when the set was uploaded.</summary>
    [Id(310)] internal StepProgress? Progress { get; init; }

    /// <summary>A hash of the contents of its files. Unlike the reference, it ignores names and times.</summary>
    [Id(440)] internal string? Content { get; init; }

    /// <summary>How long the attempt had been paused when the set was saved.</summary>
    [Id(480)] internal TimeSpan Paused { get; init; }

    /// <summary>How long the attempt had been stalled when the set was saved.</summary>
    [Id(481)] internal TimeSpan Stalled { get; init; }

    /// <summary>Null unless a gang member has saved it without a manifest.</summary>
    [Id(810)] internal SaveTime? Save { get; init; }

    /// <summary>Null in a set that 0.3.0 has stored.</summary>
    [Id(820)] internal CheckpointProfile? Profile { get; init; }
}

/// <summary>Sets in the order in which they were written.</summary>
public static class KeptCheckpoints
{
    /// <summary>The newest sets with this one; what is older than they are, or known, changes nothing.</summary>
    public static ImmutableArray<KeptCheckpoint> With(this ImmutableArray<KeptCheckpoint> sets, KeptCheckpoint saved)
    {
        if (sets.IsDefaultOrEmpty) return [saved];
        if (saved.SavedAt <= sets[^1].SavedAt || saved.Reference == sets[^1].Reference) return sets;
        var more = sets.Add(saved);
        return more.Length > KeptCheckpoint.SetsKept ? more.RemoveAt(0) : more;
    }
}
