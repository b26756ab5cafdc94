using System.Net.Sockets;
using Lepton.Folders.Packing;

namespace Lepton.Folders.Tests;

/// <summary>The walk for macOS and Windows packs the same bytes, with the same notes, as the one for Linux.</summary>
public sealed class ManagedDiskTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("chmod 751 a.py; chmod 700 sub; touch -d 2001-02-03 a.py; mkdir none", 0)]
    [InlineData("touch empty .hidden 'é b' 'x\\x41'", 0)]
    [InlineData("git init -q; echo '*.py' >.gitignore; git add -f a.py; echo '!b.txt' >sub/.leptonignore", 1)]
    [InlineData("ln -s a.py file; ln -s sub folder; ln -s \"$PWD/sub/b.txt\" absolute; ln -s gone broken", 0)]
    [InlineData("ln -s ../out/data.txt file; ln -s ../out/deep folder; ln -s folder/../data.txt behind", 0)]
    [InlineData("ln -s .. parent; ln -s /no/such broken; ln -s one two; ln -s two one; ln -s ../../in sub/top", 2)]
    [InlineData("mkfifo pipe; ln -s /dev/null device", 2)]
    [InlineData("echo sub >.gitignore; ln -s sub/b.txt link", 2)]
    [IntegrationTier]
    public void Packs_what_the_linux_walk_packs(string commands, int notes)
    {
        _scratch.WriteAll("in/a.py", "in/sub/b.txt", "in/sub/c.py", "out/data.txt", "out/deep/d.txt");
        _scratch.Run("sh", "-ec", $"ln -s in linked; cd in; {commands}");
        AssertSame("in", notes);
        AssertSame("linked", notes);
    }

    [Fact]
    public void Names_a_socket_and_leaves_it_out()
    {
        _scratch.Write("in/a.py");
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(_scratch.In("in/socket")));
        AssertSame("in", notes: 1);
    }

    private void AssertSame(string folder, int notes)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var linux = PackedFolder.Of(_scratch.In(folder), [], cancel);
        using var managed = PackedFolder.Of(new ManagedDisk(), _scratch.In(folder), [], onlyNamed: false, cancel);
        Assert.Equal(linux.Notes, managed.Notes);
        Assert.Equal((linux.Files, linux.Sha256), (managed.Files, managed.Sha256));
        Assert.Equal(notes, managed.Notes.Count);
        Assert.NotEqual(0, managed.Files);
    }
}
