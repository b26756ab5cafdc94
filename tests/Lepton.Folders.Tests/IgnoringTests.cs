using Lepton.Folders.Ignoring;
using Lepton.Folders.Packing;
using Lepton.Linux;

namespace Lepton.Folders.Tests;

public sealed class IgnoringTests
{
    [Theory]
    [InlineData("*.pyc", "a/b.pyc", true)]
    [InlineData("[Ll]og", "MyLog", false)]
    [InlineData("/build", "src/build", false)]
    [InlineData("a/**/b", "a/b", true)]
    [InlineData("a/**", "a", false)]
    [InlineData("**/x", "a/b/x", true)]
    [InlineData("\\!keep", "!keep", true)]
    [InlineData("[!a]*", "b", true)]
    [InlineData("[a", "[a", false)]
    [InlineData("a\\ ", "a ", true)]
    [InlineData("a  ", "a", true)]
    [InlineData("[[:digit:]]?", "7x", true)]
    [InlineData("a*a*a*a*a*a*a*a*a*a*a*a*b", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", false)]
    public void A_pattern_means_what_it_means_to_git(string pattern, string path, bool matches) =>
        Assert.Equal(matches, IgnoreRule.Of(pattern)!.Matches(path.Split('/'), isFolder: false));

    /// <summary>
    /// Patterns by chance, in files at two levels, over a tree of odd names: git is asked which files it would take.
    /// </summary>
    [Fact]
    [IntegrationTier]
    public void Leaves_out_exactly_what_git_leaves_out()
    {
        using var scratch = new Scratch();
        if (!File.Exists("/usr/bin/git")) Assert.Skip("There is no git. Run: apt-get install git");
        scratch.Run("git", "init", "-q", ".");
        string[] names = [
            "a", "b", "ab", "MyLog", "log", "Log", "a.txt", "b.txt", "foo bar", "x.pyc", ".dot", "c++", "[a]", "a#",
            "!b"];
        string[] atoms = [
            "a", "b", "ab", "*", "**", "?", "[a-b]", "[Ll]og", "log", "*.txt", "*.pyc", "a*", "*b", "foo bar",
            "foo\\ bar", ".dot", "!b", "\\!b", "a#", "\\#", "[!a]*", "[^b]", "c++", "\\[a\\]", "*Log", "[[:alpha:]]*"];
        var chance = new Random(7);
        string Any(string[] of) => of[chance.Next(of.Length)];
        for (var i = 0; i < 120; i++)
        {
            var path = string.Join('/', Enumerable.Range(0, chance.Next(1, 5)).Select(_ => Any(names)));
            var steps = path.Split('/');
            var above = Enumerable.Range(1, steps.Length - 1).Select(n => string.Join('/', steps.Take(n)));
            if (!Directory.Exists(scratch.In(path)) && !above.Any(a => File.Exists(scratch.In(a)))) scratch.Write(path);
        }

        string Maybe(int oneIn, string text) => chance.Next(oneIn) == 0 ? text : "";
        string Pattern()
        {
            var pattern = string.Join('/', Enumerable.Range(0, chance.Next(1, 4)).Select(_ => Any(atoms)));
            return Maybe(5, "!") + Maybe(4, "/") + pattern + Maybe(4, "/") + Maybe(9, "  ");
        }

        for (var round = 0; round < 150; round++)
        {
            scratch.Write(
                ".gitignore", string.Join('\n', Enumerable.Range(0, chance.Next(1, 5)).Select(_ => Pattern())));
            scratch.Write(
                "a/.gitignore", string.Join("\r\n", Enumerable.Range(0, chance.Next(0, 3)).Select(_ => Pattern())));
            var git = scratch.Run("git", "ls-files", "-o", "--exclude-standard", "-z").Split(
                '\0', StringSplitOptions.RemoveEmptyEntries);
            var found = new FolderWalk(IDisk.OfThisSystem, scratch.Path, []).Find()
                .Where(e => e.Kind == FileKind.File).Select(e => e.Name);
            Assert.Equal(git.Order(StringComparer.Ordinal), found.Order(StringComparer.Ordinal));
        }
    }
}
