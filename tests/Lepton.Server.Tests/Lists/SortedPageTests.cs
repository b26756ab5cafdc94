using CsCheck;
using Lepton.Contracts;

namespace Lepton.Server.Tests.Lists;

public sealed class SortedPageTests
{
    private static readonly string[] s_texts = ["a", "B", "b|c", ""];

    private static readonly Gen<SortValue> Values = Gen.OneOf(
        Gen.Int[-3, 3].Select(n => new SortValue((double)n)),
        Gen.Int[0, 3].Select(i => new SortValue(s_texts[i])),
        Gen.Const(default(SortValue)));

    /// <summary>Whatever the order, all entries come once, those without a value last.</summary>
    [Fact]
    public void Pages_together_are_the_sorted_list() =>
        Gen.Select(Values.Array[0, 30], Gen.Int[1, 9], Gen.Bool).Sample((values, limit, isDescending) =>
        {
            var sort = new ListSort("x", null, isDescending);
            var places = values.Select((value, i) => new SortPlace(value, $"id{i:D2}")).ToList();
            var expected = places.Order(Comparer<SortPlace>.Create((a, b) => sort.Compare(a, b))).ToList();
            var shown = new List<SortPlace>();
            string? cursor = null;
            do
            {
                var page = new SortedPage<SortPlace>(sort, limit, cursor, place => place);
                foreach (var place in places) page.Meet(place);
                Assert.Equal(places.Count, page.Total);
                var (items, next) = page.Take();
                Assert.True(items.Count <= limit);
                shown.AddRange(items);
                cursor = next;
            }
            while (cursor is not null);
            Assert.Equal(expected, shown);
            Assert.True(shown.SkipWhile(p => !p.Value.IsNothing).All(p => p.Value.IsNothing));
        });

    [Fact]
    public void Numbers_in_texts_stand_in_their_order()
    {
        string?[] texts = ["10", "9", "x", null, "0.5"];
        var sort = new ListSort("param", "trees");
        var sorted = texts.Select((t, i) => new SortPlace(SortValue.OfText(t), $"{i}"))
            .Order(Comparer<SortPlace>.Create((a, b) => sort.Compare(a, b)))
            .Select(p => texts[int.Parse(p.Id, System.Globalization.CultureInfo.InvariantCulture)]);
        Assert.Equal(["0.5", "9", "10", "x", null], sorted);
    }

    [Theory]
    [InlineData("")]
    [InlineData("x")]
    [InlineData("nx|id")]
    [InlineData("-x|id")]
    [InlineData("eu-west/n01")]
    public void Refuses_a_cursor_that_is_none(string cursor) =>
        Assert.Throws<ArgumentException>(() => new SortedPage<SortPlace>(new ListSort("x"), 5, cursor, place => place));
}
