using System.Globalization;
using Orleans;

namespace Lepton.Contracts;

/// <summary>What a list is sorted by.</summary>
/// <param name="Key">For example <c>ended</c>, or <c>metric</c>.</param>
/// <param name="Of">Which metric or parameter; null: the key says it all.</param>
/// <param name="IsDescending">The largest first.</param>
[GenerateSerializer, Immutable, Alias("ListSort")]
public sealed record ListSort(
    [property: Id(0)] string Key,
    [property: Id(1)] string? Of = null,
    [property: Id(2)] bool IsDescending = false)
{
    /// <summary>What has nothing to be sorted by comes last either way; of equals the smaller id comes first.</summary>
    public int Compare(in SortPlace one, in SortPlace other)
    {
        var isNothing = one.Value.IsNothing.CompareTo(other.Value.IsNothing);
        if (isNothing != 0) return isNothing;
        if (one.Value.Rank != other.Value.Rank) return one.Value.Rank < other.Value.Rank ? -1 : 1;
        var byValue = one.Value.CompareTo(other.Value);
        if (byValue != 0) return IsDescending ? -byValue : byValue;
        return string.CompareOrdinal(one.Id, other.Id);
    }

    public override string ToString() => $"{(IsDescending ? "-" : "")}{Key}{(Of is null ? "" : $".{Of}")}";
}

/// <summary>Where something stands in a sorted list.</summary>
public readonly record struct SortPlace(SortValue Value, string Id)
{
    private const char Separator = '|';

    /// <summary>The place as a cursor, opaque to callers.</summary>
    public override string ToString()
    {
        var value = Value.Number is { } number ? string.Create(CultureInfo.InvariantCulture, $"n{number:R}")
            : Value.Text is { } text ? $"t{text}"
            : "-";
        var rank = Value.Rank == default ? "" : Value.Rank.ToString("D");
        return $"{rank}{value}{Separator}{Id}";
    }

    /// <exception cref="ArgumentException">Not a cursor of a sorted list.</exception>
    public static SortPlace Parse(string cursor)
    {
        if (cursor is [>= '1' and <= '3', 'n', ..])
        {
            var place = Parse(cursor[1..]);
            return place with { Value = place.Value with { Rank = (MetricRank)(cursor[0] - '0') } };
        }

        var at = cursor.LastIndexOf(Separator);
        if (at > 0)
        {
            var (value, id) = (cursor[1..at], cursor[(at + 1)..]);
            switch (cursor[0])
            {
                case '-' when at == 1: return new SortPlace(default, id);
                case 't': return new SortPlace(new SortValue(value), id);
                case 'n' when double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out var number):
                    return new SortPlace(new SortValue(number), id);
            }
        }

        throw new ArgumentException(
            $"'{cursor}' is not a cursor of a sorted list. Pass the cursor from the previous page unchanged.",
            nameof(cursor));
    }
}

/// <summary>A number, a text, or nothing. Numbers stand before texts.</summary>
public readonly record struct SortValue : IComparable<SortValue>
{
    public SortValue(double? number) => Number = number;

    public SortValue(string? text) => Text = text;

    /// <remarks>Milliseconds: a number holds them exactly.</remarks>
    public SortValue(DateTimeOffset? time) => Number = time?.ToUnixTimeMilliseconds();

    public SortValue(TimeSpan? span) => Number = span?.TotalSeconds;

    public double? Number { get; }

    public string? Text { get; }

    /// <summary>Goes before the value, in either direction.</summary>
    internal MetricRank Rank { get; init; }

    public bool IsNothing => Number is null && Text is null;

    /// <summary>A parameter: <c>9</c> stands before <c>10</c>.</summary>
    public static SortValue OfText(string? text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? new SortValue(number) : new SortValue(text);

    public int CompareTo(SortValue other)
    {
        if (Number is { } number && other.Number is { } second) return number.CompareTo(second);
        var isText = (Number is null).CompareTo(other.Number is null);
        if (isText != 0) return isText;
        var byLetters = string.Compare(Text, other.Text, StringComparison.OrdinalIgnoreCase);
        return byLetters != 0 ? byLetters : string.CompareOrdinal(Text, other.Text);
    }
}
