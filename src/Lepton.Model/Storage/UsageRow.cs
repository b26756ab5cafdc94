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

    /// <summary>The regions whose ledgers are copied here, under <see cref="BuddyJobs.MirrorOf"/>.</summary>
    [Id(6)] public ImmutableArray<RegionId> CopiesOf { get; init; }

    /// <summary>Set from a start until the ledger has been compared with its buddy's copy.</summary>
    [Id(7)] public LedgerBaseline? Baseline { get; init; }

    /// <summary>A recovered copy has the usage before this minute, so restored nodes do not charge it again.</summary>
    [Id(8)] public long RecoveredUntil { get; init; }

    public override string Key => KeyOf(Region);

    public override RowIndex Index => new("", true, "", "", DateTimeOffset.UnixEpoch);

    /// <summary>The row after a restore. The buddy's copy may include all usage since the stored baseline.</summary>
    public UsageRow Behind() => this with { Baseline = null };

    public static string KeyOf(RegionId region) => $"usage/{region}";
}

/// <summary>A ledger as a start has found it. A copy with a higher number proves that the store lost writes.</summary>
/// <param name="Minute">The minute of that start.</param>
/// <param name="Backdated">The usage before that minute that was charged after it.</param>
[GenerateSerializer, Immutable, Alias("LedgerBaseline")]
internal sealed record LedgerBaseline(
    [property: Id(0)] long Number,
    [property: Id(1)] ImmutableArray<UsageLine> Open,
    [property: Id(2)] long Minute,
    [property: Id(3)] ImmutableArray<UsageSpan> Backdated);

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

    /// <summary>The region whose ledger this is a copy of; null: it is a page of the own ledger.</summary>
    [Id(3)] public RegionId? CopyOf { get; init; }

    public override string Key =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{DateOnly.FromDayNumber(Day):yyyy-MM-dd}/{Number}");

    public override RowIndex Index => new("", false, "", "", UsageLine.StartOf(Day));
}
