using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>What a call has deleted, or in a dry run would delete.</summary>
public sealed record DeletionReport
{
    public required ImmutableArray<DeletedJob> Items { get; init; }

    /// <summary>Their size together. Files that other jobs share are counted, although they stay.</summary>
    public required long Bytes { get; init; }

    public required bool DryRun { get; init; }

    /// <summary>More jobs may match: call again with this cursor. Absent: there are no more.</summary>
    public string? NextCursor { get; init; }

    /// <summary>The regions that did not answer, whose jobs are left out. Absent: all have answered.</summary>
    public ImmutableArray<string>? Missing { get; init; }
}

/// <summary>What became of one job.</summary>
public sealed record DeletedJob
{
    public required string Id { get; init; }

    public string? Name { get; init; }

    public string? Team { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The size of the files and logs that this call takes.</summary>
    public required long Bytes { get; init; }

    /// <summary>Who had deleted it before, and when. Absent: nobody.</summary>
    public string? Earlier { get; init; }

    /// <summary>Why it is not deleted. Absent: it is.</summary>
    public Problem? Skipped { get; init; }
}

/// <summary>A part of a job that was deleted.</summary>
public sealed record JobDeletion
{
    /// <summary><c>workingFiles</c>, <c>files</c> (also outputs, checkpoints and uploads) or <c>logs</c>.</summary>
    public required string Part { get; init; }

    /// <summary>The person, or the setting of an operator's rule, such as <c>retention.artifactBytes</c>.</summary>
    public required string By { get; init; }

    public required DateTimeOffset At { get; init; }

    /// <summary>The region whose rule has taken what lay there. Absent: it was deleted everywhere.</summary>
    public string? Region { get; init; }
}
