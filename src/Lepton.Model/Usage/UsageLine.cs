using Orleans;

namespace Lepton.Model;

/// <summary>The usage of one key on one day in UTC, at the prices of its time.</summary>
/// <param name="Day">As <see cref="DateOnly.DayNumber"/>.</param>
[GenerateSerializer, Immutable, Alias("UsageLine")]
internal sealed record UsageLine([property: Id(0)] int Day, [property: Id(1)] UsageKey Key)
{
    [Id(2)] public UsageAmounts Amounts { get; init; } = UsageAmounts.None;

    [Id(3)] public double UsdMicros { get; init; }

    /// <summary>The part of the cost that paid for devices on which no kernel ran.</summary>
    [Id(4)] public double IdleUsdMicros { get; init; }

    /// <summary>The attempts that used something without a price.</summary>
    [Id(5)] public double Unpriced { get; init; }

    public static int DayOf(DateTimeOffset at) => DateOnly.FromDateTime(at.UtcDateTime).DayNumber;

    public static DateTimeOffset StartOf(int day) => UsageSpan.StartOf((long)day * UsageSpan.MinutesOfDay);
}
