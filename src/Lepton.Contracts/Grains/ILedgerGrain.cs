using System.Collections.Immutable;
using Lepton.Model;
using Orleans;

namespace Lepton.Contracts;

/// <summary>What the work of a region's jobs has cost and how long it took, wherever it ran. Stateless; key 0.</summary>
public interface ILedgerGrain : IGrainWithIntegerKey
{
    [ResponseTimeout("00:01:00")]
    Task<SpentBook> Spent(SpentQuery query);

    /// <summary>Runs that completed and whose time was foretold, newest first.</summary>
    [ResponseTimeout("00:01:00")]
    Task<ImmutableArray<ForetoldRun>> Runs(SpentQuery query, int most);

    /// <summary>Runs that are over and whose start was foretold, newest first.</summary>
    [ResponseTimeout("00:01:00")]
    Task<ImmutableArray<ForetoldWait>> Starts(SpentQuery query, int most);

    /// <summary>Attempts whose speed was predicted and then measured, newest first.</summary>
    [ResponseTimeout("00:01:00")]
    Task<ImmutableArray<PredictedSpeed>> Speeds(SpentQuery query, int most) =>
        Task.FromResult(ImmutableArray<PredictedSpeed>.Empty);

    /// <summary>Jobs with a quote that have succeeded, newest first.</summary>
    [ResponseTimeout("00:01:00")]
    Task<ImmutableArray<QuotedCost>> Quotes(SpentQuery query, int most) =>
        Task.FromResult(ImmutableArray<QuotedCost>.Empty);
}

/// <summary>A job's quote and what pools have paid for it, in USD micros.</summary>
[GenerateSerializer, Immutable, Alias("QuotedCost")]
public sealed record QuotedCost(
    [property: Id(0)] JobId Job,
    [property: Id(1)] string Name,
    [property: Id(2)] DateTimeOffset EndedAt,
    [property: Id(3)] double Expected,
    [property: Id(4)] double Likely,
    [property: Id(5)] double Ceiling,
    [property: Id(6)] DateTimeOffset LatestEnd,
    [property: Id(7)] double Paid);

/// <summary>Which work counts, and how it is put together.</summary>
[GenerateSerializer, Immutable, Alias("SpentQuery")]
public sealed record SpentQuery
{
    [Id(0)] public required DateTimeOffset From { get; init; }

    [Id(1)] public required DateTimeOffset To { get; init; }

    /// <summary>Keys are <see cref="ByKeys"/>.</summary>
    [Id(2)] public ImmutableArray<string> By { get; init; } = [];

    /// <summary>All must hold; keys are <see cref="ByKeys"/> and <c>label</c>.</summary>
    [Id(3)] public ImmutableArray<ListTerm> Terms { get; init; } = [];

    /// <summary>Only this team's work; null = all.</summary>
    [Id(4)] public TenantId? Team { get; init; }

    /// <summary>See <see cref="JobQuery.Apart"/>.</summary>
    [Id(5)] internal RegionId? Apart { get; init; }

    /// <summary>The region's ledger answers, by whole days, for the work that ran in it.</summary>
    [Id(6)] internal bool FromLedger { get; init; }

    /// <summary>The region whose ledger is read from its copy here; null: the own ledger is read.</summary>
    [Id(7)] internal RegionId? CopyOf { get; init; }

    /// <summary>The homes whose buddy jobs are served here. A ledger's hourly cost includes them.</summary>
    [Id(8)] internal ImmutableArray<RegionId> StandsInFor { get; init; }

    public static readonly IReadOnlyList<string> ByKeys =
        ["team", "user", "queue", "model", "region", "job", "name", "copy", "kind", "day", "month", "key", "service"];

    /// <summary>A report that is grouped or filtered by such a key is of calls to services, not of work.</summary>
    internal static bool IsOfCalls(string key) => key is "key" or "service";

    internal bool AsksForCalls => By.Any(IsOfCalls) || (!Terms.IsDefault && Terms.Any(term => IsOfCalls(term.Key)));

    /// <summary>The keys that the ledger keeps.</summary>
    internal static readonly IReadOnlyList<string> LedgerKeys = [.. ByKeys.Except(["job", "name"])];

    public static readonly IReadOnlyList<string> TermKeys = [.. ByKeys, "label"];
}

/// <param name="IsWhole">False: there was too much to look at all of it, and the oldest is missing.</param>
[GenerateSerializer, Immutable, Alias("SpentBook")]
public sealed record SpentBook([property: Id(0)] ImmutableArray<SpentLine> Lines, [property: Id(1)] bool IsWhole)
{
    /// <summary>When the ledger that was read was last written; null: none was read.</summary>
    [Id(2)] internal DateTimeOffset? AsOf { get; init; }
}

/// <summary>What one group of work has used and cost within the span.</summary>
[GenerateSerializer, Immutable, Alias("SpentLine")]
public sealed record SpentLine
{
    /// <summary>In the order of <see cref="SpentQuery.By"/>.</summary>
    [Id(0)] public required ImmutableArray<string> Key { get; init; }

    /// <summary>Millionths of a dollar.</summary>
    [Id(1)] public double UsdMicros { get; init; }

    /// <summary>What those cost by the hour that run at the end of the span.</summary>
    [Id(2)] public double UsdMicrosPerHour { get; init; }

    [Id(3)] public double DeviceSeconds { get; init; }

    [Id(4)] public double CoreSeconds { get; init; }

    /// <summary>Device seconds in which a kernel ran, and in which none did, of attempts that were measured.</summary>
    [Id(5)] public double BusySeconds { get; init; }

    [Id(6)] public double IdleSeconds { get; init; }

    [Id(7)] public double IdleUsdMicros { get; init; }

    [Id(8)] public int Tasks { get; init; }

    [Id(9)] public int Running { get; init; }

    /// <summary>Tasks that used something without a price.</summary>
    [Id(10)] public int Unpriced { get; init; }

    /// <summary>The device seconds of the attempts that were measured.</summary>
    [Id(11)] public double MeasuredSeconds { get; init; }

    [Id(12)] public double MeasuredUsdMicros { get; init; }

    [Id(600)] internal CallAmounts? Calls { get; init; }

    public SpentLine Plus(SpentLine other) => this with
    {
        UsdMicros = UsdMicros + other.UsdMicros,
        UsdMicrosPerHour = UsdMicrosPerHour + other.UsdMicrosPerHour,
        DeviceSeconds = DeviceSeconds + other.DeviceSeconds,
        CoreSeconds = CoreSeconds + other.CoreSeconds,
        BusySeconds = BusySeconds + other.BusySeconds,
        IdleSeconds = IdleSeconds + other.IdleSeconds,
        IdleUsdMicros = IdleUsdMicros + other.IdleUsdMicros,
        Tasks = Tasks + other.Tasks,
        Running = Running + other.Running,
        Unpriced = Unpriced + other.Unpriced,
        MeasuredSeconds = MeasuredSeconds + other.MeasuredSeconds,
        MeasuredUsdMicros = MeasuredUsdMicros + other.MeasuredUsdMicros,
        Calls = CallAmounts.Sum(Calls, other.Calls),
    };
}

/// <summary>How long a run was expected to take, and how long it took.</summary>
/// <param name="Name">Its job and group.</param>
[GenerateSerializer, Immutable, Alias("ForetoldRun")]
public sealed record ForetoldRun(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] string Name,
    [property: Id(2)] DateTimeOffset EndedAt,
    [property: Id(3)] TimeSpan Expected,
    [property: Id(4)] TimeSpan Took);

/// <summary>How long a task was said to wait, and how long it waited: from the moment when that was said.</summary>
/// <param name="Name">Its job and group.</param>
[GenerateSerializer, Immutable, Alias("ForetoldWait")]
public sealed record ForetoldWait(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] string Name,
    [property: Id(2)] DateTimeOffset StartedAt,
    [property: Id(3)] TimeSpan Expected,
    [property: Id(4)] TimeSpan Took);

/// <summary>The predicted and the measured steps a second of an attempt.</summary>
/// <param name="Name">Its job and group.</param>
[GenerateSerializer, Immutable, Alias("PredictedSpeed")]
public sealed record PredictedSpeed(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] string Name,
    [property: Id(2)] string Model,
    [property: Id(3)] DateTimeOffset At,
    [property: Id(4)] double Predicted,
    [property: Id(5)] double Measured);
