using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>The checkpoints that one task restores.</summary>
/// <param name="Set">See <see cref="RunSpec.RestoreFrom"/>.</param>
/// <param name="GangSets">See <see cref="RunSpec.GangSets"/>.</param>
[GenerateSerializer, Immutable, Alias("RestoreSpec")]
internal sealed record RestoreSpec(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] TenantId Team,
    [property: Id(2)] string? Set,
    [property: Id(3)] ImmutableArray<string?>? GangSets)
{
    [Id(4)] public int Rank { get; init; }

    [Id(5)] public int Members { get; init; }

    /// <summary>The spec names the program's own checkpoint folder.</summary>
    [Id(6)] public bool HasOwnFolder { get; init; }

    /// <summary>The other members of its gang on the same node.</summary>
    [Id(7)] public int Neighbours { get; init; }

    /// <inheritdoc cref="VolumeAbilities.MayShareFolder"/>
    [Id(8)] public bool MayShareFolder { get; init; }

    public IEnumerable<string> References => (GangSets ?? []).Prepend(Set).OfType<string>().Distinct();

    public static RestoreSpec Of(RunSpec run, int neighbours) =>
        new(run.Task, run.Tenant, run.RestoreFrom, run.Gang is null ? null : run.GangSets)
        {
            Rank = run.RankInWorld(),
            Members = run.Template.HasRoles() ? run.Template.WorldRanks().Count : run.Gang?.Members.Length ?? 1,
            HasOwnFolder = run.Template.CheckpointFolder is not null,
            Neighbours = neighbours,
            MayShareFolder = run.MayShareFolder(),
        };
}

/// <summary>
/// A region to a node, and the node to its agent: download this checkpoint for a task that has no attempt there yet.
/// The order lapses unless it is repeated. Replies <see cref="PrefetchState"/>.
/// </summary>
/// <param name="Number">Grows with each new order of the region.</param>
[GenerateSerializer, Immutable, Alias("Prefetch")]
internal sealed record Prefetch([property: Id(0)] RestoreSpec Restore, [property: Id(1)] (Epoch, long) Number)
    : Message;

[GenerateSerializer, Alias("PrefetchPhase")]
internal enum PrefetchPhase
{
    Downloading,
    Done,

    /// <summary>The checkpoint is damaged, or the cache cannot hold it. The attempt deals with both.</summary>
    Skipped,

    /// <summary>The transfer has failed, or the disk is too small.</summary>
    Failed,
}

[GenerateSerializer, Immutable, Alias("PrefetchState")]
internal sealed record PrefetchState(
    [property: Id(0)] TaskId Task, [property: Id(1)] (Epoch, long) Number, [property: Id(2)] PrefetchPhase Phase)
    : Reply
{
    [Id(3)] public FetchProgress? Progress { get; init; }

    [Id(4)] public string? Failure { get; init; }

    /// <summary>Null unless enough bytes have come from another region.</summary>
    [Id(5)] public LinkRate? Rate { get; init; }
}

/// <summary>A node to its region: a prefetch has ended. Without this, the region hears of it a little later.</summary>
[GenerateSerializer, Immutable, Alias("PrefetchEnded")]
internal sealed record PrefetchEnded([property: Id(0)] PrefetchState State) : Message;

/// <summary>The measured rate at which checkpoints arrive from another region.</summary>
[GenerateSerializer, Immutable, Alias("LinkRate")]
internal sealed record LinkRate([property: Id(0)] RegionId From, [property: Id(1)] double MegabitPerSecond);

/// <summary>
/// A draining node to its region: stop this attempt at its next save, in time for the deadline. Replies
/// <see cref="Ack"/>, or <see cref="Refused"/> if the node should stop it now.
/// </summary>
[GenerateSerializer, Immutable, Alias("StopAtSave")]
internal sealed record StopAtSave(
    [property: Id(0)] AttemptId Attempt, [property: Id(1)] DateTimeOffset Deadline, [property: Id(2)] string Why)
    : Message;

/// <summary>No process of an attempt lives, so its resources are free. Its uploads continue.</summary>
[GenerateSerializer, Immutable, Alias("ProgramExit")]
internal sealed record ProgramExit([property: Id(0)] DateTimeOffset At, [property: Id(1)] AttemptEndCause Cause);

/// <summary>A move that waits for a transfer or a save of this attempt.</summary>
[GenerateSerializer, Immutable, Alias("PendingMove")]
internal sealed record PendingMove([property: Id(0)] MoveTask Move, [property: Id(1)] int Attempt);
