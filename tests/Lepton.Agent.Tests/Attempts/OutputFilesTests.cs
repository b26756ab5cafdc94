using System.Diagnostics;
using System.Net.Sockets;
using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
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
    [InlineData("*.txt", "b.txt")]
    [InlineData("logs/*", "logs/a.txt")]
    [InlineData("logs", "logs/a.txt,logs/deep/c.txt")]
    [InlineData("logs/", "logs/a.txt,logs/deep/c.txt")]
    [InlineData("**/*.txt", "b.txt,logs/a.txt,logs/deep/c.txt")]
    [InlineData("**", "b.txt,logs/a.txt,logs/deep/c.txt,model.zip")]
    [InlineData("?.txt", "b.txt")]
    [InlineData("log*", "logs/a.txt,logs/deep/c.txt")]      // names no file: folders, with everything in them
    [InlineData("*/deep*", "logs/deep/c.txt")]
    public void Finds_names_and_globs(string pattern, string expected)
    {
        var found = Choose(pattern);

        Assert.Empty(found.Missing);
        Assert.Equal(expected.Split(','), found.Names);
    }

    [Fact]
    public void A_file_matched_twice_is_kept_once() => Assert.Equal(["model.zip"], Choose("model.zip", "*.zip").Names);

    [Theory]
    [InlineData("model.bin")]
    [InlineData("modelXzip")]
    public void What_is_missing_is_named_and_what_is_there_is_kept(string pattern)
    {
        var found = Choose("b.txt", pattern);

        Assert.Equal(["b.txt"], found.Names);
        Assert.Equal(
            $"declared output '{pattern}' was not written; LEPTON_OUTPUT_DIR holds b.txt, logs/a.txt, logs/deep/c.txt, model.zip",
            Assert.Single(found.Missing));
        Assert.Equal(["logs/a.txt", "logs/deep/c.txt", "model.zip"], found.Unnamed);
    }

    [Fact]
    public void A_link_is_its_content_while_it_stays_in_the_folders_of_the_task()
    {
        File.CreateSymbolicLink(Path.Combine(_folder, "latest.zip"), "model.zip");
        File.CreateSymbolicLink(Path.Combine(_folder, "newest"), "logs");
        File.CreateSymbolicLink(Path.Combine(_folder, "logs/back"), "..");
        File.CreateSymbolicLink(Path.Combine(_folder, "gone.zip"), "nothing");

        Assert.Equal(["latest.zip"], Choose("latest.zip").Names);
        Assert.Equal(["newest/a.txt", "newest/deep/c.txt"], Choose("newest").Names);
        Assert.Equal(
            "declared output 'out.txt' was not written; "
            + "'out.txt' is a link to /etc/hostname, out of the folders of the task",
            Assert.Single(Choose("out.txt").Missing));
        Assert.Equal(
            "declared output 'gone.zip' was not written; 'gone.zip' is a link to nothing",
            Assert.Single(Choose("gone.zip").Missing));
        Assert.Empty(Choose("*").Missing);
    }

    [Fact]
    public void Pipes_sockets_and_empty_folders_are_passed_over()
    {
        Process.Start("mkfifo", [Path.Combine(_folder, "control")]).WaitForExit();
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, 0);
        socket.Bind(new UnixDomainSocketEndPoint(Path.Combine(_folder, "door")));

        var found = Choose("control", "door", "empty");

        Assert.Empty(found.Names);
        Assert.Empty(found.Missing);
        Assert.Equal(["'control' is a named pipe", "'door' is a socket", "'empty' is an empty folder"], found.Passed);
    }

    [Fact]
    public void Names_that_are_not_UTF8_can_be_read_back()
    {
        const string Script = "cd \"$0\"; : >\"$(printf 'caf\\351.bin')\"; : >'caf\\xE9.bin'; : >'two\nlines .bin'";
        Process.Start("sh", ["-c", Script, _folder]).WaitForExit();

        Assert.Equal([@"caf\x5CxE9.bin", @"caf\xE9.bin", "two\nlines .bin"], Choose("*.bin").Names);
        Assert.Equal([@"caf\xE9.bin"], Choose("caf?.bin").Names);
        Assert.Equal([@"caf\xE9.bin"], Choose(@"caf\xE9.bin").Names);
        Assert.Equal([(byte)'c', (byte)'a', (byte)'f', 0xE9, .. ".bin"u8], RawName.ToBytes(@"caf\xE9.bin"));
        Assert.Equal(@"caf\xE9.bin"u8.ToArray(), RawName.ToBytes(@"caf\x5CxE9.bin"));
    }

    private void Write(string name)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(_folder, name))!);
        File.WriteAllText(Path.Combine(_folder, name), name);
    }

    private OutputFiles Choose(params string[] patterns) =>
        OutputFiles.Choose(new TaskFolder(_folder, [_folder]).Read(), patterns);
}
