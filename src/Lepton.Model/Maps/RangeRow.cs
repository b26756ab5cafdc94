using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>The results of consecutive items: one JSON line each, in an artifact or inline.</summary>
[GenerateSerializer, Immutable, Alias("RangeResults")]
internal sealed record RangeResults(
    [property: Id(0)] int First, [property: Id(1)] int Count, [property: Id(2)] ArtifactRef File)
{
    public const string FileName = "results.jsonl";
    public const int InlineBytesAtMost = 64 << 10;

    /// <summary>The items whose line is an error, in order.</summary>
    [Id(3)] public ImmutableArray<int> Failed { get; init; } = [];

    /// <summary>The lines of the file before the first item; null: the range is the whole file.</summary>
    [Id(4)] public int? Skip { get; init; }

    /// <summary>The bytes of the skipped lines; null: unknown.</summary>
    [Id(5)] public long? Offset { get; init; }

    /// <summary>The content, while it is in no artifact. <see cref="File"/> then has no hash.</summary>
    [Id(6)] public byte[]? Lines { get; init; }

    public static RangeResults Inline(int first, int count, RegionId region, byte[] lines) =>
        new(first, count, new(FileName, region, "", lines.Length)) { Lines = lines };

    public static IEnumerable<ArtifactRef> FilesOf(params IEnumerable<RangeResults> ranges) =>
        ranges.Select(range => range.File).Where(file => file.Sha256 != "").Distinct();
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

    public RangeRow ByItem() =>
        this with { Number = null, Twin = Number ?? Twin, Results = Results with { Lines = null } };

    public static string PrefixOf(JobId job) => $"{Prefix}{job}/";

    public static string PrefixOf(JobId job, int step, bool byItem) =>
        FormattableString.Invariant($"{PrefixOf(job)}{step:D8}/{(byItem ? 'i' : 'n')}");

    public static string KeyOf(JobId job, int step, bool byItem, int position) =>
        FormattableString.Invariant($"{PrefixOf(job, step, byItem)}{position:D10}");
}
