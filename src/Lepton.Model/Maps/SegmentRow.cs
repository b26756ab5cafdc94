using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>Replaces the rows of <see cref="Size"/> ranges that were accepted in a row. It never changes.</summary>
/// <param name="Step">The index of the map's first worker.</param>
/// <param name="HighestFirst">The highest first item of a range in this segment or an earlier one.</param>
[GenerateSerializer, Immutable, Alias("SegmentRow")]
internal sealed record SegmentRow(
    [property: Id(0)] JobId Job,
    [property: Id(1)] int Step,
    [property: Id(2)] int Number,
    [property: Id(3)] int HighestFirst,
    [property: Id(4)] ImmutableArray<RangeResults> Ranges,
    [property: Id(5)] DateTimeOffset AcceptedAt) : Row
{
    public const int Size = 256;

    public override string Key => KeyOf(Job, Step, Number);

    public override RowIndex Index => new("", false, "", "", AcceptedAt);

    /// <summary>It sorts after the rows that it replaces, so a scan during a merge misses no file.</summary>
    public static string KeyOf(JobId job, int step, int number) =>
        FormattableString.Invariant($"{RangeRow.PrefixOf(job)}{step:D8}/s{number:D10}");
}
