using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>The node that holds working files of an attempt, which are not in the store.</summary>
/// <param name="Disk">See <see cref="HeldTotals.Disk"/>.</param>
[GenerateSerializer, Immutable, Alias("HeldPlace")]
internal sealed record HeldPlace(
    [property: Id(0)] NodeId Node, [property: Id(1)] string Disk, [property: Id(2)] AttemptId Attempt)
{
    /// <summary>The files have gone with the machine, or were removed from its disk.</summary>
    [Id(3)] public bool IsLost { get; init; }

    /// <summary>A node with a certificate has named the hashes. The store gives only what that node has sent.</summary>
    [Id(4)] public bool IsUnproven { get; init; }

    /// <summary>The node does not answer. It is found out for each reader, and never stored.</summary>
    [Id(5)] public bool IsSilent { get; init; }

    /// <summary>Why the files do not move to the store now. It is never stored either.</summary>
    [Id(6)] public string? Why { get; init; }

    /// <summary>The place as its node's record tells it.</summary>
    /// <param name="node">Null if the region no longer knows the node.</param>
    public HeldPlace By(NodeRow? node) =>
        IsLost || node is null or { GivesUpFiles: true } || (node.Held is { } held && held.Disk != Disk)
            ? this with { IsLost = true }
            : this with { IsSilent = node.Phase == NodePhase.Lost, Why = node.Held?.Why };
}

/// <summary>The working files that a node has yet to move to the store.</summary>
/// <param name="Disk">A random name of the agent's folder. An agent with another one lacks the earlier files.</param>
/// <param name="Why">Why they do not move now; null: they do.</param>
[GenerateSerializer, Immutable, Alias("HeldTotals")]
internal sealed record HeldTotals(
    [property: Id(0)] string Disk,
    [property: Id(1)] int Attempts,
    [property: Id(2)] long Bytes,
    [property: Id(3)] string? Why)
{
    public bool IsMoving => Attempts > 0 && Why is null;
}

/// <summary>
/// The region of a node to a task: where the working files of an ended attempt lie now. Replies <see cref="Ack"/>,
/// <see cref="Busy"/> while the task has not heard of the end, or <see cref="Refused"/> (NotFound).
/// </summary>
[GenerateSerializer, Immutable, Alias("WorkingFilesMoved")]
internal sealed record WorkingFilesMoved(
    [property: Id(0)] AttemptId Attempt,
    [property: Id(1)] NodeId Node,
    [property: Id(2)] ImmutableArray<ArtifactRef> Files) : Message;

/// <summary>
/// The region of a node to a task: what an attempt has uploaded, in case the task has declared it lost. Replies as
/// <see cref="WorkingFilesMoved"/> does.
/// </summary>
[GenerateSerializer, Immutable, Alias("ResultsLeft")]
internal sealed record ResultsLeft(
    [property: Id(0)] AttemptId Attempt,
    [property: Id(1)] NodeId Node,
    [property: Id(2)] ImmutableArray<ArtifactRef> Outputs,
    [property: Id(3)] string? Checkpoint) : Message;
