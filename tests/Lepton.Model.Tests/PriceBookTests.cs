namespace Lepton.Model.Tests;

public sealed class PriceBookTests
{
    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 7)]
    public void A_pools_price_replaces_a_built_in_one_but_not_the_operators(bool isBuiltIn, long expected)
    {
        var book = new PriceBook("", [new("H100", 7, null)]) { IsBuiltIn = isBuiltIn };

        Assert.Equal(expected, book.OnNode("H100", isSpot: false, rent: 2).Of("H100"));
        Assert.Equal(7, book.OnNode("H100", isSpot: false, rent: null).Of("H100"));
    }
}
