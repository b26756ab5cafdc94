namespace Lepton.Client.Wire;

/// <summary>What the tasks of a group asked, beside the most that an ended one used. Absent: not measured.</summary>
public sealed record GroupUsage
{
    public required ResourceAmount Asked { get; init; }

    /// <summary>Of each device. Absent: the spec names none.</summary>
    public long? AskedGpuMemoryBytes { get; init; }

    /// <summary>The highest average over an attempt's run.</summary>
    public long? MilliCpu { get; init; }

    public long? MemoryBytes { get; init; }

    /// <summary>On all devices of a task together.</summary>
    public long? GpuMemoryBytes { get; init; }

    /// <summary>An attempt was ended for its memory, so it needed more than was measured.</summary>
    public bool? RanOutOfMemory { get; init; }

    /// <summary>A request that fits better. Absent: the request fits.</summary>
    public ResourceAmount? Proposed { get; init; }
}

/// <summary>A webhook that tells of a job's end.</summary>
public sealed record JobWebhook
{
    public required string Name { get; init; }

    /// <summary><c>Pending</c>, <c>Delivered</c> or <c>Failed</c>.</summary>
    public required string State { get; init; }

    /// <summary>Why it has failed.</summary>
    public string? Message { get; init; }
}
