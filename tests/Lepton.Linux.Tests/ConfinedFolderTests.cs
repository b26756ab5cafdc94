using System.Runtime.InteropServices;
using System.Text;

namespace Lepton.Linux.Tests;

public sealed class ConfinedFolderTests : IDisposable
{
    private readonly string _top = Directory.CreateTempSubdirectory("lepton-confined-").FullName;
    private readonly ConfinedFolder _folder;

    public ConfinedFolderTests()
    {
        new ConfinedFolder(In("outside")).Write("canary", "secret");
        _folder = new(In("work"), [In("work"), In("other")]);
        _folder.Write("a/file", "x");
    }

    public void Dispose() => new ConfinedFolder(_top).Delete();

    [Theory]
    [InlineData("../outside/canary")]
    [InlineData(@"\x2E\x2E/outside/canary")]
    [InlineData(@"..\x2Foutside\x2Fcanary")]
    [InlineData(@"..\x00/outside/canary")]
    public void A_name_that_leads_out_is_refused(string name)
    {
        Assert.Throws<InvalidDataException>(() => _folder.Write(name, "x"));
        Assert.Throws<InvalidDataException>(() => _folder.MakeWay(name));
        Assert.Null(_folder.StateOf(name));
        AssertUntouched();
    }

    [Fact]
    public void Reads_follow_links_into_the_roots_only()
    {
        new ConfinedFolder(In("other")).Write(@"caf\xE9", "xy");
        new ConfinedFolder(In("work2")).Write("file", "x");
        _folder.MakeLink("relative", "a/../a");
        _folder.MakeLink("absolute", In(@"other/caf\xE9"));
        _folder.MakeLink("beside", "../work2");

        Assert.Equal(1, _folder.StateOf("relative/file")?.SizeBytes);
        Assert.Equal(2, _folder.StateOf("absolute")?.SizeBytes);
        Assert.Null(_folder.StateOf("beside/file"));
        Assert.Empty(_folder.Entries("beside"));
        Assert.Equal(["a", "a/file", "absolute", "beside", "relative"], _folder.Entries().Select(e => e.Name).Order());
    }

    [Fact]
    public void Changes_follow_no_link()
    {
        _folder.MakeLink("folder", In("outside"));
        _folder.MakeLink("file", In("outside/canary"));

        if (FileRights.User == 0) _folder.Give(1, 1, except: _ => false);
        Assert.Throws<IOException>(() => _folder.Write("folder/canary", "x"));
        Assert.Throws<IOException>(() => _folder.MakeFolder("folder"));
        _folder.Write("file", "x");
        _folder.Delete();

        AssertUntouched();
    }

    [Fact]
    public void A_tree_that_is_deeper_than_any_path_is_removed()
    {
        var deep = string.Join('/', Enumerable.Repeat(new string('d', 30), 100));
        _folder.MakeFolder(deep);
        var other = new ConfinedFolder(In("other"));
        other.MoveIn(In("work"), deep);

        other.Delete();

        Assert.False(Path.Exists(In("other")));
    }

    [Fact]
    public async Task A_task_that_keeps_swapping_a_folder_and_a_link_leads_no_call_out()
    {
        const int WorkingFolder = -100, Exchange = 2;
        using var done = new CancellationTokenSource();
        var (one, other) = (Encoding.UTF8.GetBytes(In("work/a\0")), Encoding.UTF8.GetBytes(In("work/b\0")));
        var swapping = Task.Run(() =>
        {
            while (!done.IsCancellationRequested) _ = Rename(WorkingFolder, one, WorkingFolder, other, Exchange);
        });
        Action[] calls =
        [
            () => _folder.MakeFolder("a"),
            () => _folder.MakeLink("b", In("outside")),
            () => Assert.DoesNotContain(_folder.Entries(), entry => entry.ReadState()?.SizeBytes == "secret".Length
                && entry.Kind == FileKind.File),
            () => Assert.NotEqual("secret".Length, _folder.StateOf("a/canary")?.SizeBytes),
            () => _folder.Write("a/canary", "x"),
            () => _folder.MakeWay("a/canary"),
            _folder.Delete,
        ];

        var failures = Enumerable.Repeat(calls, 300).SelectMany(all => all).Select(Record.Exception).ToList();
        await done.CancelAsync();
        await swapping;

        Assert.DoesNotContain(failures, failure => failure is not (null or IOException));
        AssertUntouched();
    }

    private void AssertUntouched()
    {
        Assert.Equal("secret", File.ReadAllText(Assert.Single(Directory.GetFileSystemEntries(In("outside")))));
        Assert.Equal(FileRights.User, FileCalls.StateOf(In("outside/canary"))?.Owner);
    }

    private string In(string name) => Path.Combine(_top, name);

    [DllImport("libc", EntryPoint = "renameat2")]
    private static extern int Rename(int folder, byte[] name, int newFolder, byte[] newName, int flags);
}
