using System.Collections.Immutable;
using System.Globalization;
using Orleans;

namespace Lepton.Model;

/// <summary>What an entry of the journal reports.</summary>
[GenerateSerializer, Alias("JournalKind")]
internal enum JournalKind
{
    Gap,
    Submitted,
    AttemptStarted,
    AttemptEnded,
    Succeeded,
    Failed,
    Cancelled,
}

/// <summary>One event of a job, for programs.</summary>
[GenerateSerializer, Immutable, Alias("JournalEntry")]
internal sealed record JournalEntry([property: Id(0)] JournalKind Kind, [property: Id(1)] DateTimeOffset At)
{
    /// <summary>Grows with each entry of a region, and is near the ticks of the time when it was stored.</summary>
    [Id(2)] public long Number { get; init; }

    [Id(3)] public JobId? Job { get; init; }

    [Id(4)] public string? Team { get; init; }

    [Id(5)] public string? Name { get; init; }

    [Id(6)] public string? Message { get; init; }

    [Id(7)] public int? Index { get; init; }

    [Id(8)] public int? Attempt { get; init; }

    [Id(9)] public NodeId? Node { get; init; }

    [Id(10)] public AttemptEndCause? Cause { get; init; }

    [Id(11)] public int? ExitCode { get; init; }

    /// <summary>The only regions that show its message; null: all do.</summary>
    [Id(12)] public Residency? Residency { get; init; }

    /// <summary>How late the job or the task is that ends with this entry.</summary>
    [Id(13)] public TimeSpan? LateBy { get; init; }

    public static JournalEntry Gap(DateTimeOffset at, string why) => new(JournalKind.Gap, at) { Message = why };

    public static JournalEntry Submit(JobId job, JobSpec spec, DateTimeOffset at) =>
        new(JournalKind.Submitted, at) { Job = job, Team = spec.Tenant.Value, Name = spec.Name };

    public static JournalEntry End(JobId job, JobSpec spec, JobPhase phase, DateTimeOffset at, string? message) =>
        Submit(job, spec, at) with
        {
            Kind = phase == JobPhase.Succeeded ? JournalKind.Succeeded
                : phase == JobPhase.Failed ? JournalKind.Failed
                : JournalKind.Cancelled,
            Message = string.IsNullOrEmpty(message) ? null : message,
            Residency = spec.Residency,
        };
}

/// <summary>A page of a region's journal of job events. It is written once, and has at least one entry.</summary>
/// <remarks>Its key names the entry before it, so a reader finds the next page, and two writers conflict.</remarks>
[GenerateSerializer, Immutable, Alias("JournalRow")]
internal sealed record JournalRow : Row
{
    public const string Prefix = "journal/";

    /// <summary>The number of the entry before its first; 0: the journal begins here.</summary>
    [Id(0)] public required long After { get; init; }

    [Id(1)] public required ImmutableArray<JournalEntry> Entries { get; init; }

    /// <summary>Tells the starts of silos apart.</summary>
    [Id(2)] public required string Writer { get; init; }

    [Id(3)] public required DateTimeOffset At { get; init; }

    public long Last => Entries[^1].Number;

    public override string Key => KeyAfter(After);

    public override RowIndex Index => new("", false, "", "", At);

    public static string KeyAfter(long number) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{number:D19}");
}
