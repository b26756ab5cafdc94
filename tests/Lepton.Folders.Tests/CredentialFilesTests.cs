using Lepton.Folders.Packing;
using Lepton.Linux;

namespace Lepton.Folders.Tests;

public sealed class CredentialFilesTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void Credentials_stay_and_their_lookalikes_travel()
    {
        var cases = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "credentials.txt")).Skip(1)
            .Select(line => line.Split(' ', 3)).ToList();
        foreach (var one in cases)
        {
            _scratch.Write(one[1], one is [_, _, var text] ? text.Replace(@"\n", "\n", StringComparison.Ordinal) : "x");
        }

        var expected = cases.Where(one => one[0] == "travels").Select(one => one[1]).Order(StringComparer.Ordinal);
        Assert.Equal(string.Join(' ', expected), Found("", out _));
    }

    [Theory]
    [InlineData("", "", "", ".env, .ssh/work, conf/.netrc")]
    [InlineData(".leptonignore", "!.env\n!.ssh/", ".env .ssh/work ", "conf/.netrc")]
    [InlineData(".leptonignore", "!conf/\n.ssh/", "", ".env, conf/.netrc")]
    [InlineData(".gitignore", "!.env", "", ".env, .ssh/work, conf/.netrc")]
    [InlineData(".gitignore", ".env", "", ".env, .ssh/work, conf/.netrc")]
    public void Only_a_rule_of_leptonignore_includes_one(string file, string rules, string included, string named)
    {
        _scratch.WriteAll(".env", ".ssh/work", "conf/.netrc", "train.py");
        if (file.Length > 0) _scratch.Write(file, $"{rules}\n{file}");

        Assert.Equal($"{included}train.py", Found("", out var notes, ".env", "conf"));
        Assert.StartsWith($"credentials are not uploaded: {named}. ", Assert.Single(notes), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("project")]
    [InlineData(".aws")]
    public void The_real_place_of_a_file_counts(string folder)
    {
        _scratch.WriteAll(".aws/credentials");
        File.CreateSymbolicLink(Path.Combine(_scratch.Folder("project"), "keys"), "../.aws/credentials");

        Assert.Equal("", Found(folder, out var notes));
        Assert.Single(notes);
    }

    private string Found(string folder, out IReadOnlyList<string> notes, params string[] named)
    {
        var walk = new FolderWalk(IDisk.OfThisSystem, _scratch.In(folder), named);
        var files = walk.Find().Where(entry => entry.Kind == FileKind.File).Select(entry => entry.Name);
        notes = walk.Notes;
        return string.Join(' ', files.Order(StringComparer.Ordinal));
    }
}
