using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>The results of consecutive items: one JSON line each, in an artifact.</summary>
[GenerateSerializer, Immutable, Alias("RangeResults")]
internal sealed record RangeResults(
    [property: Id(0)] int First, [property: Id(1)] int Count, [property: Id(2)] ArtifactRef File)
{
    /// <summary>The items whose line is an error, in order.</summary>
    [Id(3)] public ImmutableArray<int> Failed { get; init; } = [];

    /// <summary>The lines of the file before the first item; null: the range is the whole file.</summary>
    [Id(4)] public int? Skip { get; init; }
}

/// <summary>An accepted range of a map. It is stored twice, to be read in either order without a scan.</summary>
/// <param name="Step">The index of the map's first worker.</param>
/// <param name="Number">Its place in the order of acceptance; null: the row is found by its first item.</param>
[GenerateSerializer, Immutable, Alias("RangeRow")]
internal sealed record RangeRow(
    [property: Id(0)] JobId Job,
    [property: Id(1)] int Step,
    [property: Id(2)] int? Number,
    [property: Id(3)] RangeResults Results,
    [property: Id(4)] DateTimeOffset AcceptedAt) : Row
{
    public const string Kind = "map", Prefix = Kind + "/";

    /// <summary>The number of the other row, in a row that is found by its first item.</summary>
    [Id(5)] public int Twin { get; init; }

    public override string Key => KeyOf(Job, Step, byItem: Number is null, Number ?? Results.First);

    public override RowIndex Index => new("", false, "", "", AcceptedAt);

    /// <summary>
    /// Where a reader continues who finds this numbered row at a position; null: the row does not count. A takeover
    /// in the middle of a buddy's repair can leave rows that the job has never accepted.
    /// </summary>
    public int? NextAfter(int position, bool isOrdered, int accepted) =>
        Number >= accepted || (isOrdered && Results.First != position) ? null
        : position + (isOrdered ? Results.Count : 1);

    public RangeRow ByItem() => this with { Number = null, Twin = Number ?? Twin };

    public static string PrefixOf(JobId job) => $"{Prefix}{job}/";

    public static string PrefixOf(JobId job, int step, bool byItem) =>
        FormattableString.Invariant($"{PrefixOf(job)}{step:D8}/{(byItem ? 'i' : 'n')}");

    public static string KeyOf(JobId job, int step, bool byItem, int position) =>
        FormattableString.Invariant($"{PrefixOf(job, step, byItem)}{position:D10}");
}
