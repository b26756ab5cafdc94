using Lepton.Model;

namespace Lepton.Specs.Tests;

/// <summary>
/// Files that travel with a task: a folder where somebody submits, an artifact where the spec is taken.
/// </summary>
public sealed class FilesSpecsTests
{
    private const string Sha = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    [Theory]
    [InlineData(".", "/home/me/specs")]
    [InlineData("./src/", "/home/me/specs/src")]
    [InlineData("..", "/home/me")]
    [InlineData("/srv/code", "/srv/code")]
    [InlineData("file://./src", "/home/me/specs/src")]
    [InlineData("with blank", "/home/me/specs/with blank")]
    public void A_folder_lies_beside_the_spec(string files, string path) =>
        Assert.Equal(path, Texts.Document(Texts.Task($"files: {files}"), Texts.InFolder).Files!.Uri);

    [Fact]
    public void A_server_takes_only_what_was_sent()
    {
        Texts.RefusedWith(
            Texts.Task("files: ."),
            "files: \".\" is a folder of the machine that submits, which this server never sees. Use `lepton submit`, "
            + "which uploads it, or give `artifact:` and the SHA-256 of a tar file that the region has. line 5:8");
        Assert.StartsWith(
            "files: \"artifact:12\" is not an artifact.",
            Assert.Single(Texts.Refused(Texts.Task("files: artifact:12"))), StringComparison.Ordinal);
        Assert.StartsWith(
            "files.uri: \"file:///a\" is not an artifact.",
            Assert.Single(Texts.Refused(Texts.Task("files: {uri: file:///a}"))), StringComparison.Ordinal);
    }

    [Fact]
    public void Tasks_of_a_job_inherit_them_and_may_have_their_own()
    {
        var spec = Texts.Accepted(Texts.Job(
            $"- {{name: a, run: {{command: [x]}}}}\n- {{name: b, run: {{command: [x]}}, files: 'artifact:{Sha.ToUpperInvariant()}'}}",
            $"files: {{uri: 'artifact:{Sha}', region: us-east}}"));
        Assert.Equal(new InputRef($"artifact:{Sha}", new RegionId("us-east"), 0), spec.Groups[0].Template.Files);
        Assert.Equal(new InputRef($"artifact:{Sha}", null, 0), spec.Groups[1].Template.Files);
        Assert.Equal(spec.Source, Texts.Accepted(spec.Source).Source);
    }
}
