using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>A row of a buddy job, by its key at its home.</summary>
/// <param name="ExpectedETag">The version that it replaces at the holder.</param>
/// <param name="Value">Null: the row is deleted.</param>
[GenerateSerializer, Immutable, Alias("KeptRow")]
internal sealed record KeptRow(
    [property: Id(0)] string Key, [property: Id(1)] long ExpectedETag, [property: Id(2)] StoredMachine? Value);

/// <summary>
/// To the holder's mirror: store these rows at the buddy, then here. Replies <see cref="RowsKept"/>,
/// <see cref="Stale"/> for another ETag, or <see cref="Refused"/>. Without rows it proves that this is the holder.
/// </summary>
[GenerateSerializer, Immutable, Alias("KeepRows")]
internal sealed record KeepRows(
    [property: Id(0)] Epoch HeldSince, [property: Id(1)] ImmutableArray<KeptRow> Rows) : Message;

/// <param name="Keys">The keys in the store. The shell adds their new ETags.</param>
[GenerateSerializer, Immutable, Alias("RowsKept")]
internal sealed record RowsKept([property: Id(0)] ImmutableArray<string> Keys) : Reply
{
    [Id(1)] public ImmutableArray<long> ETags { get; init; }
}

/// <summary>
/// To the holder's mirror: have these files here and at the buddy. Replies <see cref="Ack"/>, <see cref="Busy"/> while
/// a region that has them is silent, or <see cref="Refused"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("KeepFiles")]
internal sealed record KeepFiles([property: Id(0)] ImmutableArray<ArtifactRef> Files) : Message;

/// <summary>Holder to buddy: follow this stream. Replies <see cref="MirrorOpened"/> or <see cref="Stale"/>.</summary>
/// <param name="Applied">The last batch that the holder has stored.</param>
/// <param name="IsNew">The receiver drops its rows, and gets all of them.</param>
[GenerateSerializer, Immutable, Alias("OpenMirror")]
internal sealed record OpenMirror(
    [property: Id(0)] Holding Holding,
    [property: Id(1)] MirrorStream Stream,
    [property: Id(2)] long Copy,
    [property: Id(3)] long Applied,
    [property: Id(4)] bool IsNew) : Message;

[GenerateSerializer, Alias("MirrorStanding")]
internal enum MirrorStanding
{
    Ready,

    /// <summary>The receiver still deletes the rows of an earlier copy.</summary>
    Clearing,

    /// <summary>The receiver does not have the copy, or has less of it than the holder.</summary>
    Behind,

    /// <summary>The holder's store has gone back.</summary>
    Ahead,
}

/// <param name="Tail">The keys that the receiver may have newer than the holder.</param>
[GenerateSerializer, Immutable, Alias("MirrorOpened")]
internal sealed record MirrorOpened(
    [property: Id(0)] MirrorStanding Standing,
    [property: Id(1)] long Applied,
    [property: Id(2)] ImmutableArray<string> Tail) : Reply
{
    /// <summary>The abilities of the receiver's silo.</summary>
    [Id(3)] public ImmutableArray<string> Abilities { get; init; }
}

/// <summary>Holder to buddy: store this batch. Replies <see cref="Ack"/>, or <see cref="Stale"/>.</summary>
/// <param name="Number">Batches are stored in the order of their numbers; 0: this is only a heartbeat.</param>
/// <param name="Applied">The last batch that the holder has stored.</param>
/// <param name="SentAt">By the holder's clock.</param>
[GenerateSerializer, Immutable, Alias("ShipRows")]
internal sealed record ShipRows(
    [property: Id(0)] MirrorStream Stream,
    [property: Id(1)] long Number,
    [property: Id(2)] long Applied,
    [property: Id(3)] DateTimeOffset SentAt,
    [property: Id(4)] ImmutableArray<KeptRow> Rows) : Message
{
    /// <summary>Null: they have not changed.</summary>
    [Id(5)] public HoldingTerms? Terms { get; init; }
}

/// <summary>A mirror to its own host: read these keys of the store. Replies <see cref="RowsRead"/>.</summary>
[GenerateSerializer, Immutable, Alias("ReadRows")]
internal sealed record ReadRows(
    [property: Id(0)] ImmutableArray<string> Keys, [property: Id(1)] bool WithValues) : Message;

/// <param name="Rows">One for each key, with its present ETag.</param>
[GenerateSerializer, Immutable, Alias("RowsRead")]
internal sealed record RowsRead([property: Id(0)] ImmutableArray<KeptRow> Rows) : Reply;

/// <summary>A mirror to its own host: list the rows with these prefixes. Replies <see cref="RowsListed"/>.</summary>
[GenerateSerializer, Immutable, Alias("ListRows")]
internal sealed record ListRows([property: Id(0)] ImmutableArray<string> Prefixes) : Message;

/// <param name="Residencies">The different residencies of the jobs among the rows.</param>
[GenerateSerializer, Immutable, Alias("RowsListed")]
internal sealed record RowsListed(
    [property: Id(0)] ImmutableArray<string> Keys, [property: Id(1)] ImmutableArray<Residency> Residencies) : Reply;

/// <summary>
/// A mirror to a host: fetch these files, and what the lists among them name. Replies <see cref="FilesFetched"/>,
/// <see cref="Busy"/> while that goes on, or <see cref="Refused"/> if they may not be there.
/// </summary>
[GenerateSerializer, Immutable, Alias("FetchFiles")]
internal sealed record FetchFiles([property: Id(0)] ImmutableArray<ArtifactRef> Files) : Message;

/// <param name="Missing">The hashes of those that are not whole there.</param>
/// <param name="Trouble">Why they may exist all the same; null: every region has said that it lacks them.</param>
[GenerateSerializer, Immutable, Alias("FilesFetched")]
internal sealed record FilesFetched(
    [property: Id(0)] ImmutableArray<string> Missing, [property: Id(1)] string? Trouble) : Reply;
