using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>Prices that count from a whole minute on.</summary>
[GenerateSerializer, Immutable, Alias("DatedPrices")]
internal sealed record DatedPrices([property: Id(0)] DateTimeOffset Since, [property: Id(1)] PriceBook Book);

/// <summary>The prices of a region over time, oldest first. The oldest also count before their time.</summary>
[GenerateSerializer, Immutable, Alias("PriceHistory")]
internal sealed record PriceHistory([property: Id(0)] ImmutableArray<DatedPrices> Changes)
{
    /// <summary>Older changes are dropped. What the ledger has charged by them stays.</summary>
    private const int ChangesKept = 200;

    public PriceBook Newest => Changes[^1].Book;

    public static PriceHistory Of(PriceBook book) => new([new DatedPrices(default, book)]);

    /// <summary>See <see cref="PriceBook.OnNode"/>.</summary>
    public PriceHistory OnNode(string model, bool isSpot, long? rent) => !isSpot && rent is null
        ? this
        : new([.. Changes.Select(change => change with { Book = change.Book.OnNode(model, isSpot, rent) })]);

    /// <summary>Adds prices that count from the next whole minute, if they differ.</summary>
    public PriceHistory With(PriceBook book, DateTimeOffset now)
    {
        var isSame = Newest.IsBuiltIn == book.IsBuiltIn && Newest.Prices.OrEmpty().SequenceEqual(book.Prices.OrEmpty());
        if (isSame) return this;
        var since = UsageSpan.StartOf(UsageSpan.MinuteOf(now) + 1);
        var earlier = Changes.Where(change => change.Since < since).TakeLast(ChangesKept - 1);
        return new([.. earlier, new DatedPrices(since, book)]);
    }

    /// <summary>Cuts a span of time where the prices change.</summary>
    public IEnumerable<(DateTimeOffset From, DateTimeOffset To, PriceBook Book)> Over(
        DateTimeOffset from, DateTimeOffset to)
    {
        for (var i = 0; i < Changes.Length && from < to; i++)
        {
            var end = i + 1 < Changes.Length && Changes[i + 1].Since < to ? Changes[i + 1].Since : to;
            if (end <= from) continue;
            yield return (from, end, Changes[i].Book);
            from = end;
        }
    }

    /// <summary>The mean price of an item's hour over a span, in USD micros. Without a price it is free.</summary>
    public double MeanOf(string item, DateTimeOffset from, DateTimeOffset to) =>
        Over(from, to).Sum(part => (part.Book.Of(item) ?? 0) * ((part.To - part.From) / (to - from)));
}
