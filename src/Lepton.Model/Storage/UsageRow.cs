using System.Collections.Immutable;
using System.Globalization;
using Orleans;

namespace Lepton.Model;

/// <summary>The head of a region's ledger. Past days lie in <see cref="UsagePageRow"/>s.</summary>
[GenerateSerializer, Immutable, Alias("UsageRow")]
internal sealed record UsageRow : Row
{
    [Id(0)] public required RegionId Region { get; init; }

    [Id(2)] public required UsageTotals Totals { get; init; }

    /// <summary>The lines that are on no page yet.</summary>
    [Id(3)] public ImmutableArray<UsageLine> Open { get; init; } = [];

    /// <summary>The number of the newest page.</summary>
    [Id(4)] public long Pages { get; init; }

    /// <summary>The newest charge that was counted of each sender.</summary>
    [Id(5)] public ImmutableArray<CountedCharge> Counted { get; init; } = [];

    public override string Key => KeyOf(Region);

    public override RowIndex Index => new("", true, "", "", DateTimeOffset.UnixEpoch);

    public static string KeyOf(RegionId region) => $"usage/{region}";
}

/// <param name="Day">When it was counted.</param>
[GenerateSerializer, Immutable, Alias("CountedCharge")]
internal readonly record struct CountedCharge(
    [property: Id(0)] string From, [property: Id(1)] long Number, [property: Id(2)] int Day);

/// <summary>Lines of one past day. A page never changes: late charges make a further one.</summary>
[GenerateSerializer, Immutable, Alias("UsagePageRow")]
internal sealed record UsagePageRow(
    [property: Id(0)] int Day,
    [property: Id(1)] long Number,
    [property: Id(2)] ImmutableArray<UsageLine> Lines) : Row
{
    public const string Prefix = "usage-page/";

    public override string Key =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{DateOnly.FromDayNumber(Day):yyyy-MM-dd}/{Number}");

    public override RowIndex Index => new("", false, "", "", UsageLine.StartOf(Day));
}
