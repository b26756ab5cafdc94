using System.Formats.Tar;

namespace Lepton.Folders.Tests;

/// <summary>What git ignores stays, and what git tracks travels. Git and tar themselves make the inputs.</summary>
public sealed class GitFolderTests : IDisposable
{
    private const string Commit = "git -c user.name=a -c user.email=a@example.com commit -qm one";

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("p", "sub/main.py")]
    [InlineData("p/sub", "main.py")]
    [InlineData("other/sub", "main.py")]
    [IntegrationTier]
    public void All_ignore_lists_of_git_count(string folder, string expected)
    {
        Shell($"""
            git init -q p; cd p; mkdir sub; : >sub/main.py; git add .; {Commit}; git worktree add -q ../other
            echo .local >>.git/info/exclude; echo '*.pem' >../ignored; git config core.excludesFile "$PWD/../ignored"
            for top in . ../other; do : >$top/sub/.local; : >$top/sub/key.pem; done
            """);

        Assert.Equal(expected, Packed(folder, out _));
    }

    [Fact]
    [IntegrationTier]
    public void What_git_tracks_travels_unless_leptonignore_names_it()
    {
        Shell("""
            git init -q p; cd p; mkdir -p data/deep inner/data; printf 'data/\n*.csv\n' >.gitignore
            : >data/deep/loader.py; : >data/deep/large.bin; : >a.csv; : >b.csv; : >c.csv; echo b.csv >.leptonignore
            git add -f data/deep/loader.py a.csv b.csv
            cd inner; git init -q .; : >data/x.py; : >data/y.py; git add -f data/x.py
            """);

        Assert.Equal(".gitignore .leptonignore a.csv data/deep/loader.py inner/data/x.py", Packed("p", out var notes));
        Assert.Contains(
            ": c.csv, data/deep/large.bin, inner/data/y.py. ", Assert.Single(notes), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("true", ".gitignore")]
    [InlineData("false", ".gitignore Logs/a")]
    [IntegrationTier]
    public void Case_counts_where_it_does_for_git(string ignoresCase, string expected)
    {
        Shell($"""
            git init -q p; cd p; git config core.ignoreCase {ignoresCase}; mkdir Logs; : >Logs/a; echo logs/ >.gitignore
            """);

        Assert.Equal(expected, Packed("p", out _));
    }

    [Fact]
    public void Scripts_with_CRLF_get_one_note()
    {
        Shell("""
            mkdir p; cd p; printf 'set -e\r\n' | tee run.sh >notes.txt; printf 'set -e\n' >good.sh
            printf '#!/usr/bin/python3\r\n' | tee train.py >helper.py
            """);

        Packed("p", out var notes, "train.py");

        Assert.EndsWith(": run.sh, train.py. Save them with LF", Assert.Single(notes), StringComparison.Ordinal);
    }

    [Fact]
    public void A_link_to_an_ignored_file_and_an_ignored_environment_get_a_note()
    {
        Shell("""
            mkdir -p p/local p/.venv/bin; cd p; printf 'local/\n.venv/\n' >.gitignore; : >local/a.ini
            ln -s local/a.ini settings.ini; : >.venv/pyvenv.cfg; : >.venv/bin/python
            """);

        Packed("p", out var notes, ".venv/bin/python");

        Assert.Collection(
            notes,
            note => Assert.StartsWith("the Python environment '.venv' is ignored", note, StringComparison.Ordinal),
            note => Assert.StartsWith("'settings.ini' is a link to 'local/a.ini'", note, StringComparison.Ordinal),
            note => Assert.StartsWith("ignored by git, and not uploaded: local. ", note, StringComparison.Ordinal));
    }

    [Fact]
    public void Files_that_another_program_has_locked_travel()
    {
        Shell("mkdir p; : >p/cache.lock; : >p/.gitignore");
        using var locked = new FileStream(_scratch.In("p/cache.lock"), FileMode.Open, FileAccess.Write, FileShare.None);
        using var rules = new FileStream(_scratch.In("p/.gitignore"), FileMode.Open, FileAccess.Write, FileShare.None);

        Assert.Equal(".gitignore cache.lock", Packed("p", out _));
    }

    [Theory]
    [InlineData("git archive HEAD -o ../archive")]
    [InlineData("git archive --format=tar.gz HEAD -o ../archive")]
    [InlineData("tar cf ../archive a b")]
    [InlineData("tar czf ../archive a b")]
    [IntegrationTier]
    public async Task Archives_of_git_and_tar_are_laid_out(string pack)
    {
        Shell($"git init -q p; cd p; echo same >a; ln a b; git add .; {Commit}; {pack}");

        await using var archive = File.OpenRead(_scratch.In("archive"));
        await FolderUnpacker.Unpack(archive, _scratch.Folder("there"), CancellationToken.None);

        Assert.Equal("a\nb\nsame\nsame\n", _scratch.Run("sh", "-c", "cd there; ls -A; cat a b"));
    }

    private void Shell(string script) => _scratch.Run("sh", "-ec", script);

    private string Packed(string folder, out IReadOnlyList<string> notes, params string[] named)
    {
        using var packed = PackedFolder.Of(_scratch.In(folder), named, CancellationToken.None);
        using var reader = new TarReader(packed.Open(), leaveOpen: true);
        var names = new List<string>();
        while (reader.GetNextEntry() is { } entry)
        {
            if (entry.EntryType != TarEntryType.Directory) names.Add(entry.Name);
        }

        notes = packed.Notes;
        return string.Join(' ', names);
    }
}
