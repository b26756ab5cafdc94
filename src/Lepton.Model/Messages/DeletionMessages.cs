using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// To the first of these jobs, which all have its holder: which of them were deleted, wholly or only their working
/// files? Replies <see cref="JobsDeleted"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("AskDeletions")]
internal sealed record AskDeletions([property: Id(0)] ImmutableArray<JobId> Jobs) : Message;

/// <summary>A job that is merely unknown is not among them: its region may have been restored from a backup.</summary>
[GenerateSerializer, Immutable, Alias("JobsDeleted")]
internal sealed record JobsDeleted([property: Id(0)] ImmutableArray<JobDeleted> Jobs) : Reply;

[GenerateSerializer, Immutable, Alias("JobDeleted")]
internal sealed record JobDeleted([property: Id(0)] JobId Job, [property: Id(1)] Deletion Deletion)
{
    /// <summary>Set if the whole job was deleted.</summary>
    [Id(2)] public TenantId? Team { get; init; }

    /// <summary>What the row at a job's key says has taken its working files everywhere; null: nothing has.</summary>
    public static JobDeleted? In(Row? row) => row switch
    {
        HeldKeyRow { Deletion: { } whole } key => new(key.Job, whole) { Team = key.Team },
        JobRow job when job.Deletions.OrEmpty().FirstOrDefault(d => d.Takes(DeletedPart.WorkingFiles, null)) is { } part
            => new(job.Job, part),
        _ => null,
    };
}

/// <summary>
/// To a job: record this deletion. Replies <see cref="DeletionDone"/> once durable, or <see cref="Refused"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("DeleteJob")]
internal sealed record DeleteJob([property: Id(0)] Deletion Deletion) : Message
{
    [Id(1)] public bool IsDryRun { get; init; }
}

/// <param name="Earlier">The deletion that had taken all of it already; null: there was none.</param>
[GenerateSerializer, Immutable, Alias("DeletionDone")]
internal sealed record DeletionDone([property: Id(0)] Deletion? Earlier) : Reply
{
    /// <summary>The size of what a person's deletion takes.</summary>
    [Id(1)] public long Bytes { get; init; }
}
