using Lepton.Contracts;

namespace Lepton.Agent.Holding;

/// <summary>The numbers that decide where held files lie, and when they move.</summary>
internal sealed record HeldOptions
{
    /// <summary>So few files go with the end of their attempt, if the store takes them in time.</summary>
    public (int Files, long Bytes, TimeSpan Within) WithEnd { get; init; } = (256, 16 << 20, TimeSpan.FromSeconds(10));

    /// <summary>The store is asked for space before each batch. A larger file is a batch of its own.</summary>
    public (int Files, long Bytes) Batch { get; init; } = (1000, 32 << 20);

    /// <summary>A record names more files by lists.</summary>
    public int InRecord { get; init; } = WorkingFileList.InRecordAtMost;

    /// <summary>The files in one list, which the silo reads into memory.</summary>
    public int InList { get; init; } = 50_000;

    /// <summary>The pause after a refusal, and between two questions about deleted jobs.</summary>
    public TimeSpan Retry { get; init; } = TimeSpan.FromSeconds(5);

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
