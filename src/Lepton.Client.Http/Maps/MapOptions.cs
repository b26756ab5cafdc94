namespace Lepton.Client;

/// <summary>How a map runs.</summary>
public sealed record MapOptions
{
    /// <summary>Default: at least 1, and up to 8 on spare capacity.</summary>
    public SpecWorkers? Workers { get; init; }

    /// <inheritdoc cref="SpecMap.Batch"/>
    public int? Batch { get; init; }

    /// <inheritdoc cref="SpecMap.Retries"/>
    public int? Retries { get; init; }

    /// <inheritdoc cref="SpecMap.Timeout"/>
    public TimeSpan? Timeout { get; init; }

    /// <summary>What each worker needs.</summary>
    public SpecResources? Resources { get; init; }

    /// <summary>
    /// The rest of the job, such as its name, queue and placement. Unless its <see cref="SpecWork.Run"/> has a command,
    /// a script or arguments, the workers run this program.
    /// </summary>
    public LeptonSpec? Spec { get; init; }

    /// <summary>The key of the submit. Default: the client makes one.</summary>
    public string? IdempotencyKey { get; init; }
}
