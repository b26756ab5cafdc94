using System.Collections.Immutable;
using System.Globalization;
using Orleans;

namespace Lepton.Model;

/// <summary>Why a region removes something. There is no other reason.</summary>
[GenerateSerializer, Alias("DeletionReason")]
internal enum DeletionReason
{
    /// <summary>A person has ordered it.</summary>
    Person,

    /// <summary>An age that an operator has set.</summary>
    AgeRule,

    /// <summary>A total size that an operator has set.</summary>
    SizeRule,

    /// <summary>A checkpoint that newer ones have replaced.</summary>
    Replaced,

    /// <summary>A copy of a file that its own region still has.</summary>
    Copy,

    /// <summary>An upload that no job names.</summary>
    Unnamed,

    /// <summary>An old job that Lepton has submitted itself, such as a replica.</summary>
    Bookkeeping,
}

/// <summary>What a deletion takes of a job.</summary>
[GenerateSerializer, Alias("DeletedPart")]
internal enum DeletedPart
{
    WorkingFiles,

    /// <summary>Its outputs, checkpoints, working files and uploads. The record and the logs stay.</summary>
    Files,

    /// <summary>Some or all of its logs.</summary>
    Logs,

    /// <summary>The record, with all files and logs.</summary>
    Job,
}

/// <summary>Says who has deleted what of a job, and when.</summary>
/// <param name="By">The person, or the rule's setting, such as <c>retention.jobs</c>.</param>
[GenerateSerializer, Immutable, Alias("Deletion")]
internal sealed record Deletion(
    [property: Id(0)] DeletedPart Part,
    [property: Id(1)] DeletionReason Reason,
    [property: Id(2)] string By,
    [property: Id(3)] DateTimeOffset At)
{
    /// <summary>It takes only what this region's store has; null: everything, also on nodes.</summary>
    [Id(4)] public RegionId? Region { get; init; }

    /// <summary>Such as "deleted by ada on 2027-01-09".</summary>
    public string Words => string.Create(
        CultureInfo.InvariantCulture,
        $"deleted by {By}{(Region is { } region ? $" of {region}" : "")} on {At.UtcDateTime:yyyy-MM-dd}");

    /// <summary>Whether it takes that part of its job in that region.</summary>
    public bool Takes(DeletedPart part, RegionId? region) => (Region is null || Region == region)
        && (Part == part || Part == DeletedPart.Job || (Part, part) is (DeletedPart.Files, DeletedPart.WorkingFiles));
}

/// <summary>What the removal of a deleted job must know of it.</summary>
/// <param name="Files">The files that its spec has named.</param>
[GenerateSerializer, Immutable, Alias("JobRemains")]
internal sealed record JobRemains([property: Id(0)] ImmutableArray<ArtifactRef> Files)
{
    /// <summary>When the first part of it was deleted.</summary>
    [Id(1)] public DateTimeOffset Since { get; init; }

    /// <summary>Its name, if a retry may have taken over some of its tasks.</summary>
    [Id(2)] public string? Name { get; init; }
}
