using Lepton.Cli.Downloads;

namespace Lepton.Cli.Tests.Output;

public sealed class LocalNamesTests
{
    [Theory]
    [InlineData("a cat?.png|12:30/log", "a cat%3F.png|12%3A30/log")]
    [InlineData("aux.json|runs/Com1|auxiliary|nul .txt", "%61ux.json|runs/%43om1|auxiliary|%6Eul .txt")]
    [InlineData(@"end./x |a\b|.hidden", "end%2E/x%20|a%5Cb|.hidden")]
    [InlineData("a?|a%3F", "a%3F~2|a%3F")]
    [InlineData("a.png|A.png|a~2.png", "a~3.png|A.png|a~2.png")]
    public void Windows_gets_names_that_it_allows(string paths, string names) =>
        Assert.Equal(names, Local(paths, isWindows: true, ignoresCase: true));

    [Fact]
    public void A_Mac_keeps_both_of_two_names_that_differ_in_case() =>
        Assert.Equal("a~2.png|A.png|b?", Local("a.png|A.png|b?", isWindows: false, ignoresCase: true));

    [Fact]
    public void Linux_keeps_all_names() =>
        Assert.Equal("a.png|A.png|aux", Local("a.png|A.png|aux", isWindows: false, ignoresCase: false));

    private static string Local(string paths, bool isWindows, bool ignoresCase)
    {
        var names = LocalNames.Of(paths.Split('|'), isWindows, ignoresCase);
        return string.Join('|', paths.Split('|').Select(path => names[path]));
    }
}
