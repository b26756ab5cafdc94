namespace Lepton.Specs;

/// <summary>What a spec describes.</summary>
public enum SpecKind
{
    /// <summary>One task.</summary>
    Task,

    /// <summary>Several equal tasks.</summary>
    TaskArray,

    /// <summary>Tasks that start together or not at all.</summary>
    Gang,

    /// <summary>Several different tasks.</summary>
    Job,

    /// <summary>Replicas that answer requests.</summary>
    Service,
}

/// <summary>How durable an accepted job is before it is acknowledged.</summary>
public enum Durability
{
    Region,
    Buddy,
}

/// <summary>
/// A job spec as its author wrote it, typed: absent fields are null, nothing is filled in. The fields of one task stand at the top level for
/// kind Task and TaskArray; for kind Job they are what the tasks inherit.
/// </summary>
public sealed record JobDocument : WorkDocument
{
    public string ApiVersion { get; init; } = "";

    public SpecKind Kind { get; init; }

    public string Name { get; init; } = "";

    public string? Queue { get; init; }

    /// <summary>0 to 100, higher first.</summary>
    public int? Priority { get; init; }

    public Durability? Durability { get; init; }

    public ArrayDocument? Array { get; init; }

    /// <summary>Lists of inputs by name, in the given order.</summary>
    public ValueList<Named<ValueList<InputDocument>>>? Inputs { get; init; }

    public ValueList<TaskDocument>? Tasks { get; init; }

    /// <summary>How many tasks of a Job run at a time.</summary>
    internal int? Parallelism { get; init; }

    internal AfterDocument? After { get; init; }

    internal ScheduleDocument? Schedule { get; init; }

    /// <summary>Names of the region's webhooks.</summary>
    internal ValueList<string>? Notify { get; init; }

    internal ReplicasDocument? Replicas { get; init; }

    internal ReadyDocument? Ready { get; init; }

    internal RequestsDocument? Requests { get; init; }

    internal UpdateDocument? Update { get; init; }

    internal ValueList<string>? Models { get; init; }

    internal ValueList<string>? Origins { get; init; }

    internal ValueList<string>? Paths { get; init; }

    internal RateLimitDocument? RateLimit { get; init; }

    internal string? MetricsPath { get; init; }

    internal Model.ServiceAccess? Access { get; init; }
}

/// <summary>How many tasks an array has.</summary>
public sealed record ArrayDocument
{
    public int Count { get; init; }

    /// <summary>What the first task reads as its index; null: 0.</summary>
    public int? First { get; init; }

    /// <summary>How many tasks run at a time; null: as many as there is room for.</summary>
    public int? Parallelism { get; init; }
}

/// <summary>One input: a file or an artifact, and where it lies.</summary>
public sealed record InputDocument
{
    /// <summary>
    /// A URI of a store, <c>file:///absolute/path</c> or <c>artifact:</c> + SHA-256. Relative files are resolved.
    /// </summary>
    public string Uri { get; init; } = "";

    public string? Region { get; init; }

    public long? SizeBytes { get; init; }

    /// <summary>The globs that choose the files of an <c>hf://</c> folder; null: all.</summary>
    public ValueList<string>? Include { get; init; }

    /// <summary>The version to which the submit has pinned an object. No text gives it.</summary>
    internal string? Version { get; init; }

    /// <summary>See <see cref="Model.InputRef.PrefixLength"/>.</summary>
    internal int PrefixLength { get; init; }
}
