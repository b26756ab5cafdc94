namespace Lepton.Specs;

/// <summary>When an ended attempt is followed by another.</summary>
public sealed record RetryDocument
{
    public int? Max { get; init; }

    public TimeSpan? Backoff { get; init; }

    public ValueList<RetryCause>? On { get; init; }

    internal decimal? MemoryFactor { get; init; }

    internal long? MaxMemoryBytes { get; init; }
}

/// <summary>Ends of an attempt that <c>retry.on</c> can name.</summary>
public enum RetryCause
{
    Preempted,
    NodeLost,
    LeaseExpired,
    DeviceFault,
    OutOfMemory,
    ExitNonZero,
    TimedOut,
    Stalled,
}

/// <summary>How a task may be interrupted.</summary>
public sealed record PreemptionDocument
{
    public bool? Preemptible { get; init; }

    public int? GraceSeconds { get; init; }

    public int? MaxMoves { get; init; }

    internal string? Signal { get; init; }

    internal RequeueDocument? Requeue { get; init; }
}

/// <summary>How a program asks for another attempt.</summary>
internal sealed record RequeueDocument
{
    public int? Max { get; init; }

    public ValueList<int>? ExitCodes { get; init; }
}

/// <summary>How a task saves its progress.</summary>
public sealed record CheckpointDocument
{
    public TimeSpan? Every { get; init; }

    public string? Path { get; init; }

    public string? Folder { get; init; }

    public bool? OwnFilesOnly { get; init; }

    internal bool? Shared { get; init; }

    internal ValueList<string>? ResumeArgs { get; init; }
}

/// <summary>What the author expects of the task.</summary>
public sealed record EstimateDocument
{
    public TimeSpan? Runtime { get; init; }

    public decimal? GpuUtil { get; init; }

    internal int? Steps { get; init; }

    internal ValueList<Named<decimal>>? Speed { get; init; }
}

/// <summary>What happens when a budget is used up.</summary>
public enum OnExceed
{
    Hold,
    Spot,
    Stop,
    Warn,
}

/// <summary>What the task may cost.</summary>
public sealed record BudgetDocument
{
    public decimal? MaxUsd { get; init; }

    public decimal? MaxHourlyUsd { get; init; }

    public OnExceed? OnExceed { get; init; }
}

/// <summary>Whether interruptible capacity is used.</summary>
public enum SpotUse
{
    Allow,
    Only,
    Never,
}

/// <summary>Which of several copies' results counts.</summary>
public enum AcceptRule
{
    First,
    Majority,
}

/// <summary>Copies of one task in distinct failure domains.</summary>
public sealed record RedundancyDocument
{
    public int? Copies { get; init; }

    public SpreadLevel? Spread { get; init; }

    public AcceptRule? Accept { get; init; }

    /// <summary>The file that a majority compares.</summary>
    public string? Result { get; init; }

    /// <summary>What compares two results; null: they are equal when their SHA-256 is.</summary>
    public CompareDocument? Compare { get; init; }
}

/// <summary>A program that compares the results of two copies.</summary>
public sealed record CompareDocument
{
    public RunDocument Run { get; init; } = new();

    public ResourcesDocument? Resources { get; init; }
}

/// <summary>How many tasks run at a time.</summary>
public sealed record ElasticDocument
{
    public int Min
    {
        get => StatedMin ?? (Sizes is { Count: > 0 } ? Sizes.Min() : 0);
        init => StatedMin = value;
    }

    /// <summary>Null: all there are.</summary>
    public int? Max { get; init; }

    internal int? StatedMin { get; private init; }

    internal ValueList<int>? Sizes { get; init; }

    internal BatchScope? Batch { get; init; }
}

/// <summary>Which batch size stays the same when a gang is resized.</summary>
internal enum BatchScope
{
    PerMember,
    Global,
}

/// <summary>Tasks that start together.</summary>
public sealed record GangDocument
{
    public int Size { get; init; }

    public int? MinAvailable { get; init; }

    public bool? SameRegion { get; init; }

    internal bool? MixedModels { get; init; }

    internal ValueList<RoleDocument>? Roles { get; init; }

    internal string? EndsWith { get; init; }

    internal bool? SharedWorld { get; init; }

    internal bool? Mpi { get; init; }

    internal int Members => Roles?.Sum(role => role.Count ?? 1) ?? Size;
}
