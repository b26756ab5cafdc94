namespace Lepton.Model.Tests;

public sealed class DataUriTests
{
    private static readonly string s_hash = string.Concat(Enumerable.Repeat("0aF9", 16));

    [Theory]
    [InlineData("file:///data/a.csv", "/data/a.csv")]
    [InlineData("FILE://LocalHost/data/a%20b.csv", "/data/a b.csv")]
    [InlineData("file://./a.csv", "./a.csv")]
    [InlineData("file://host/a.csv", "host/a.csv")]
    [InlineData("file://", "")]
    public void A_file_has_a_path(string text, string path)
    {
        var uri = DataUri.Parse(text);

        Assert.Equal((DataScheme.File, path, null), (uri.Scheme, uri.Path, uri.Sha256));
    }

    [Theory]
    [InlineData("artifact:", "", true)]
    [InlineData("Artifact:", "", true)]
    [InlineData("artifact://", "/", false)]
    public void An_artifact_has_a_hash_in_lower_case(string before, string after, bool isExact)
    {
        var uri = DataUri.Parse(before + s_hash + after);

        Assert.Equal((s_hash.ToLowerInvariant(), isExact, null), (uri.Sha256, uri.IsExactArtifact, uri.Path));
    }

    [Fact]
    public void An_exact_artifact_has_64_hex_digits() => Assert.All(
        ["", s_hash[1..], s_hash + "0", "g" + s_hash[1..]],
        digits => Assert.False(DataUri.Parse("artifact:" + digits).IsExactArtifact));

    [Theory]
    [InlineData("s3://bucket/key", "s3:")]
    [InlineData("git+ssh://host/path", "git+ssh:")]
    [InlineData("file:/data", "file:")]
    [InlineData("/data/a:b", "")]
    [InlineData("3d:model", "")]
    [InlineData("data", "")]
    [InlineData("", "")]
    public void Other_texts_have_an_unknown_scheme_or_none(string text, string scheme)
    {
        var uri = DataUri.Parse(text);

        Assert.Equal(scheme.Length == 0 ? DataScheme.None : DataScheme.Unknown, uri.Scheme);
        Assert.Equal((scheme, null, null), (uri.SchemeText, uri.Path, uri.Sha256));
    }
}
