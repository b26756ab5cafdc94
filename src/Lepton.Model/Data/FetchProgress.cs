using Orleans;

namespace Lepton.Model;

[GenerateSerializer, Alias("TransferKind")]
internal enum TransferKind
{
    Inputs,
    CheckpointDownload,
    CheckpointUpload,
}

/// <summary>How far a transfer of a task's files is.</summary>
[GenerateSerializer, Immutable, Alias("FetchProgress")]
internal sealed record FetchProgress([property: Id(0)] long Bytes, [property: Id(1)] long TotalBytes)
{
    [Id(820)] public TransferKind Kind { get; init; }

    /// <summary>0 if it is not known.</summary>
    [Id(821)] public double BytesPerSecond { get; init; }

    /// <summary>Why the region does not take the results of the attempt, which waits for that.</summary>
    [Id(2205)] public string? Refusal { get; init; }

    /// <summary>Adds up the transfers of the same kind as the first, unless one is refused. Null without any.</summary>
    public static FetchProgress? Sum(IEnumerable<FetchProgress?> parts) => parts.Aggregate(
        (FetchProgress?)null,
        (sum, part) => part?.Refusal is not null ? part : sum is null || part?.Kind != sum.Kind ? sum ?? part : sum with
        {
            Bytes = sum.Bytes + part.Bytes,
            TotalBytes = sum.TotalBytes + part.TotalBytes,
            BytesPerSecond = sum.BytesPerSecond + part.BytesPerSecond,
        });

    public override string ToString() => $"{Readable.Size(Bytes)} of {Readable.Size(TotalBytes)}";
}

/// <summary>A node to its region, and that to a guest's owner: this attempt transfers files.</summary>
/// <param name="Progress">Null: it has ceased to.</param>
[GenerateSerializer, Immutable, Alias("TaskFetches")]
internal sealed record TaskFetches(
    [property: Id(0)] AttemptId Attempt, [property: Id(1)] FetchProgress? Progress) : Message
{
    [Id(820)] internal CompletedSave? LastSave { get; init; }

    /// <summary>The region that passes it on to the owner.</summary>
    [Id(821)] internal RegionId? Host { get; init; }

    /// <summary>The host restarts the attempt on other nodes of its own.</summary>
    [Id(972)] internal bool Restarts { get; init; }
}
