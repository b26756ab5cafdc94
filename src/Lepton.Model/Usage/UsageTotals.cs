using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What a region decides by: the spending of this month, and the recent usage of its queues.</summary>
/// <param name="Number">Grows with each change.</param>
/// <param name="At">The time to which <see cref="Recent"/> has decayed.</param>
/// <param name="Month">The start of the month that <see cref="Spent"/> is of.</param>
[GenerateSerializer, Immutable, Alias("UsageTotals")]
internal sealed record UsageTotals(
    [property: Id(0)] long Number,
    [property: Id(1)] DateTimeOffset At,
    [property: Id(2)] DateTimeOffset Month,
    [property: Id(3)] ImmutableArray<TeamSpending> Spent,
    [property: Id(4)] ImmutableArray<RecentUsage> Recent,
    [property: Id(5)] PriceHistory Prices)
{
    /// <summary>When the ledger began.</summary>
    [Id(6)] public DateTimeOffset Since { get; init; }

    /// <summary>The weight that is left of usage after some time; none without a half-life.</summary>
    public static double Decay(TimeSpan age, TimeSpan halfLife) =>
        halfLife <= TimeSpan.Zero ? 0 : Math.Pow(0.5, Math.Max(0, age / halfLife));
}

/// <param name="Warned">The highest part of its budget that an event has told of; 0: none.</param>
[GenerateSerializer, Immutable, Alias("TeamSpending")]
internal sealed record TeamSpending(
    [property: Id(0)] string Team, [property: Id(1)] double UsdMicros, [property: Id(2)] double Warned);

/// <summary>The exponentially weighted mean of what a queue held, in the units of quotas.</summary>
/// <param name="Resource"><c>cpu</c>, <c>memory</c> or a kind of device.</param>
[GenerateSerializer, Immutable, Alias("RecentUsage")]
internal sealed record RecentUsage(
    [property: Id(0)] string Queue, [property: Id(1)] string Resource, [property: Id(2)] double Mean);
