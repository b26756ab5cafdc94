using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// To the region that owns a task: let it run there instead. Replies <see cref="MoveBegun"/> once room is kept for it and it
/// was told to stop, or <see cref="Refused"/> with what speaks against it; then it runs on as if nobody had asked.
/// </summary>
/// <param name="Task">The task; a gang moves as a whole with any of its members.</param>
/// <param name="To">The region where it is to run.</param>
/// <param name="Restart">It may begin anew: without this only a task that keeps checkpoints is moved.</param>
/// <param name="Why">For people.</param>
[GenerateSerializer, Immutable, Alias("MoveTask")]
public sealed record MoveTask(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] RegionId To,
    [property: Id(2)] bool Restart,
    [property: Id(3)] string Why) : Message
{
    /// <summary>The model that it is to get there; null: any that it asks for.</summary>
    [Id(350)] internal string? Model { get; init; }

    /// <summary>The task is stopped at its next save.</summary>
    [Id(820)] internal bool WaitsForSave { get; init; }

    /// <summary>See <see cref="KeepRoom.Replaces"/>.</summary>
    [Id(830)] internal TaskId? Replaces { get; init; }

    /// <summary>The attempt that is stopped for a rehearsal. The task then restarts without a target.</summary>
    [Id(965)] internal int? Rehearse { get; init; }

    /// <summary>Set for a move to spot, which may stay within its region: the machines that it may go to.</summary>
    [Id(1900)] internal OfferChoice? Offers { get; init; }
}

/// <summary>It saves what it has done and stops; then it goes on in the other region.</summary>
/// <param name="Indexes">What moves: the task, or all members of its gang.</param>
[GenerateSerializer, Immutable, Alias("MoveBegun")]
public sealed record MoveBegun(
    [property: Id(0)] RegionId From,
    [property: Id(1)] RegionId To,
    [property: Id(2)] ImmutableArray<int> Indexes,
    [property: Id(3)] TimeSpan Grace) : Reply;

/// <summary>
/// Region to region: keep room for a task of mine that is about to come. Replies <see cref="RoomKept"/>, or
/// <see cref="Refused"/> when there is none now.
/// </summary>
/// <param name="Task">The task; of a gang its first member.</param>
/// <param name="Run">What it asks for.</param>
/// <param name="Members">Members of its gang; 1 for a task.</param>
[GenerateSerializer, Immutable, Alias("KeepRoom")]
public sealed record KeepRoom(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] RunSpec Run,
    [property: Id(2)] int Members) : Message
{
    /// <summary>A plan has weighed the move against the work that waits in the receiver.</summary>
    [Id(350)] internal bool IsPlanned { get; init; }

    /// <summary>The newest checkpoint of each member, to download while they still run.</summary>
    [Id(820)] internal ImmutableArray<string?> CopyAhead { get; init; }

    /// <summary>The capacity was asked for before, and is needed for longer.</summary>
    [Id(821)] internal bool IsRenewal { get; init; }

    /// <summary>The task has a large checkpoint, or waits for a save.</summary>
    [Id(822)] internal bool MayTakeLong { get; init; }

    /// <summary>The task that leaves the receiver in a swap, and whose capacity counts as free.</summary>
    [Id(830)] internal TaskId? Replaces { get; init; }

    /// <summary>The attempt that moves between nodes of the receiver; 0: it comes from another region.</summary>
    [Id(1900)] internal int WithinFrom { get; init; }
}

/// <summary>Nobody else is given this room until then.</summary>
[GenerateSerializer, Immutable, Alias("RoomKept")]
public sealed record RoomKept([property: Id(0)] DateTimeOffset Until) : Reply
{
    /// <summary>Null if nothing is copied ahead.</summary>
    [Id(820)] internal PrefetchState? CopyAhead { get; init; }
}
