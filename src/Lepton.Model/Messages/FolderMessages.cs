using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What members of a gang have done to their separate checkpoint folders. Names are relative paths.</summary>
/// <param name="Removed">Each removed name, with the time of files up to which the removal applies.</param>
/// <param name="Renamed">The former names of folders that now have another.</param>
/// <param name="Final">The folders in which members have files after their success.</param>
[GenerateSerializer, Immutable, Alias("FolderChanges")]
internal sealed record FolderChanges(
    [property: Id(0)] ImmutableArray<Removal> Removed,
    [property: Id(1)] ImmutableArray<string> Renamed,
    [property: Id(2)] ImmutableArray<string> Final) : Reply
{
    /// <summary>A member reports only its newest names of each kind.</summary>
    public const int NamesAtMost = 256;

    public static FolderChanges None { get; } = new([], [], []);
}

/// <param name="Before">In nanoseconds since 1970.</param>
[GenerateSerializer, Immutable, Alias("Removal")]
internal sealed record Removal([property: Id(0)] string Name, [property: Id(1)] long Before);

/// <summary>A member to the node of the first one. Replies the <see cref="FolderChanges"/> of the others.</summary>
/// <param name="Start">The first member, and the epoch and order of <see cref="GangRun"/>.</param>
[GenerateSerializer, Immutable, Alias("ExchangeFolders")]
internal sealed record ExchangeFolders(
    [property: Id(0)] (TaskId, Epoch, long) Start, [property: Id(1)] int Rank, [property: Id(2)] FolderChanges Own)
    : Message;
