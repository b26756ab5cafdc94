using System.Diagnostics;
using System.Net.Sockets;
using Lepton.Agent.Attempts;
using Lepton.Linux;

namespace Lepton.Agent.Tests.Attempts;

public sealed class OutputFilesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-out-").FullName;

    public OutputFilesTests()
    {
        foreach (var name in new[] { "model.zip", "b.txt", "logs/a.txt", "logs/deep/c.txt" }) Write(name);
        Directory.CreateDirectory(Path.Combine(_folder, "empty"));
        File.CreateSymbolicLink(Path.Combine(_folder, "out.txt"), "/etc/hostname");
    }

    public void Dispose() => new AttemptFolder(_folder).Delete();       // also what .NET has no name for

    [Theory]
    [InlineData("model.zip", "model.zip")]
    [InlineData("*.txt", "b.txt,out.txt")]
    [InlineData("logs/*", "logs/a.txt,logs/deep/c.txt")]
    [InlineData("logs", "logs/a.txt,logs/deep/c.txt")]
    [InlineData("logs/", "logs/a.txt,logs/deep/c.txt")]
    [InlineData("**/*.txt", "b.txt,logs/a.txt,logs/deep/c.txt,out.txt")]
    [InlineData("**", "b.txt,empty,logs/a.txt,logs/deep/c.txt,model.zip,out.txt")]
    [InlineData("*", "b.txt,empty,logs/a.txt,logs/deep/c.txt,model.zip,out.txt")]
    [InlineData("?.txt", "b.txt")]
    [InlineData("log*", "logs/a.txt,logs/deep/c.txt")]
    [InlineData("*/deep*", "logs/deep/c.txt")]
    public void Finds_names_and_globs(string pattern, string expected)
    {
        var found = Choose(pattern);

        Assert.Empty(found.Missing);
        Assert.Equal(expected.Split(','), Names(found));
    }

    [Fact]
    public void A_file_matched_twice_is_kept_once() =>
        Assert.Equal(["model.zip"], Names(Choose("model.zip", "*.zip")));

    [Theory]
    [InlineData("model.bin")]
    [InlineData("modelXzip")]
    public void What_is_missing_is_named_and_what_is_there_is_kept(string pattern)
    {
        var found = Choose("b.txt", pattern);

        Assert.Equal(["b.txt"], Names(found));
        Assert.Equal(
            $"declared output '{pattern}' was not written; LEPTON_OUTPUT_DIR holds b.txt, logs/a.txt, logs/deep/c.txt, model.zip",
            Assert.Single(found.Missing));
    }

    [Fact]
    public void A_link_is_its_content_while_it_stays_in_the_folders_of_the_task()
    {
        File.CreateSymbolicLink(Path.Combine(_folder, "latest.zip"), "model.zip");
        File.CreateSymbolicLink(Path.Combine(_folder, "newest"), "logs");
        File.CreateSymbolicLink(Path.Combine(_folder, "logs/back"), "..");
        File.CreateSymbolicLink(Path.Combine(_folder, "gone.zip"), "nothing");

        Assert.Equal(["latest.zip"], Names(Choose("latest.zip")));
        Assert.Equal(["newest/a.txt", "newest/back", "newest/deep/c.txt"], Names(Choose("newest")));
        Assert.Equal(
            "declared output 'out.txt' was not written; "
            + "'out.txt' is a link to /etc/hostname, which is no file of the task",
            Assert.Single(Choose("out.txt").Missing));
        Assert.Equal(
            "declared output 'gone.zip' was not written; 'gone.zip' is a link to nothing, which is no file of the task",
            Assert.Single(Choose("gone.zip").Missing));
        Assert.Empty(Choose("*").Missing);
    }

    [Fact]
    public void Pipes_sockets_and_empty_folders_are_not_missing()
    {
        Process.Start("mkfifo", [Path.Combine(_folder, "control")]).WaitForExit();
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, 0);
        socket.Bind(new UnixDomainSocketEndPoint(Path.Combine(_folder, "door")));

        var found = Choose("control", "door", "empty");

        Assert.Empty(found.Missing);
        Assert.Equal("a pipe, socket or device: control, door", Left().Note);
    }

    [Fact]
    public void Names_that_are_not_UTF8_can_be_read_back()
    {
        const string Script = "cd \"$0\"; : >\"$(printf 'caf\\351.bin')\"; : >'caf\\xE9.bin'; : >'two\nlines .bin'";
        Process.Start("sh", ["-c", Script, _folder]).WaitForExit();

        Assert.Equal([@"caf\x5CxE9.bin", @"caf\xE9.bin", "two\nlines .bin"], Names(Choose("*.bin")));
        Assert.Equal([@"caf\xE9.bin"], Names(Choose("caf?.bin")));
        Assert.Equal([@"caf\xE9.bin"], Names(Choose(@"caf\xE9.bin")));
        Assert.Equal([(byte)'c', (byte)'a', (byte)'f', 0xE9, .. ".bin"u8], RawName.ToBytes(@"caf\xE9.bin"));
        Assert.Equal(@"caf\xE9.bin"u8.ToArray(), RawName.ToBytes(@"caf\x5CxE9.bin"));
    }

    private void Write(string name)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(_folder, name))!);
        File.WriteAllText(Path.Combine(_folder, name), name);
    }

    private static IEnumerable<string> Names(OutputFiles found) => found.Named.Order(StringComparer.Ordinal);

    private LeftList Left() => new FolderWalk(_folder, [_folder]) { FollowsLinks = true }.List();

    private OutputFiles Choose(params string[] patterns) => OutputFiles.Choose(Left(), patterns);
}
