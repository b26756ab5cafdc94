using System.Text;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

/// <summary><c>outputs</c> and <c>download</c>: what a job has left, and into which files it comes.</summary>
public sealed class OutputsTests : IDisposable
{
    private const string Job = "us-east.01AAA";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lepton-outputs-");

    public void Dispose() => _folder.Delete(recursive: true);

    private string In(string name) => Path.Combine(_folder.FullName, name);

    private static async Task<ApiServer> With(params (int Task, string Name, string Content)[] outputs)
    {
        var server = await ApiServer.Start();
        var tasks = outputs.Select(o => o.Task).DefaultIfEmpty().Max() + 1;
        server.Lepton.Jobs.Add(FakeLepton.AJob(Job, "Succeeded", tasks));
        for (var i = 0; i < tasks; i++) server.Lepton.Tasks.Add(FakeLepton.ATask($"{Job}/{i}", "Succeeded"));
        foreach (var (task, name, content) in outputs) server.Lepton.Output($"{Job}/{task}", name, Encoding.UTF8.GetBytes(content));
        return server;
    }

    [Theory]
    [InlineData("download", 0)]
    [InlineData("download", 1)]
    [InlineData("outputs", 1)]
    public async Task Fails_while_the_list_of_a_task_s_files_cannot_be_read(string command, int task)
    {
        await using var server = await With((0, "a", "first"), (task, "all-outputs.json", "[]"));
        var files = server.Lepton.Tasks[task].Artifacts;
        server.Lepton.Tasks[task] = server.Lepton.Tasks[task] with
        {
            Artifacts = files.SetItem(files.Length - 1, files[^1] with { Lists = 300 }),
        };
        string[] into = command == "download" ? ["-o", In("results")] : [];

        var run = await CliRun.Of(["--server", $"{server.Address}", command, Job, .. into], "", time: new HastyClock());

        Assert.Equal(7, run.Exit);
        Assert.Contains("has a list of 300 files in us-east", run.Err, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lists_task_name_size_and_region()
    {
        await using var server = await With((0, "model.zip", "0123456789"), (1, "logs/a.csv", ""));
        var run = await CliRun.Of(server, "outputs", Job);
        Assert.Equal(["TASK  NAME        SIZE  REGION", "0     model.zip   10 B  us-east", "1     logs/a.csv  0 B   us-east"], run.Lines);
        Assert.Equal(["0/model.zip", "1/logs/a.csv"], (await CliRun.Of(server, "outputs", Job, "-o", "name")).Lines);
        Assert.Equal(["1/logs/a.csv"], (await CliRun.Of(server, "outputs", Job, "*.csv", "-o", "name")).Lines);
        Assert.Contains($"\"task\":\"{Job}/1\",\"name\":\"logs/a.csv\"", (await CliRun.Of(server, "outputs", Job, "--task", "1-3", "-o", "json")).Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(new[] { Job }, new[] { "0/model", "1/logs/a", "2/model" })]
    [InlineData(new[] { Job, "--task", "0,2" }, new[] { "0/model", "2/model" })]
    [InlineData(new[] { Job, "--task", "2" }, new[] { "model" })]
    [InlineData(new[] { Job + "/1" }, new[] { "logs/a" })]
    [InlineData(new[] { Job, "logs" }, new[] { "1/logs/a" })]
    [InlineData(new[] { Job, "0/*", "2/model" }, new[] { "0/model", "2/model" })]
    public async Task Puts_files_of_one_task_side_by_side_and_those_of_several_into_a_folder_each(string[] args, string[] files)
    {
        await using var server = await With((0, "model", "zero"), (1, "logs/a", "one"), (2, "model", "two"));
        var run = await CliRun.Of(server, ["download", .. args, "-o", In("results")]);
        Assert.Equal((0, ""), (run.Exit, run.Err));
        Assert.Equal(files, Directory.EnumerateFiles(In("results"), "*", SearchOption.AllDirectories).Select(f => Path.GetRelativePath(In("results"), f)).Order(StringComparer.Ordinal));
        Assert.Empty(Directory.EnumerateDirectories(In("results"), ".*"));
    }

    [Fact]
    public async Task Links_and_empty_folders_arrive_and_nothing_is_written_through_a_link()
    {
        await using var server = await With(
            (0, "step/m", "m"), (0, "latest/m", "m"), (0, "empty", ""), (0, "up", ""), (0, "up/bad", ""));
        var task = server.Lepton.Tasks[0];
        server.Lepton.Tasks[0] = task with
        {
            Artifacts =
            [
                .. task.Artifacts.Select(file => file.Name switch
                {
                    "latest/m" => file with { Via = "latest", ViaTarget = "step" },
                    "empty" => file with { Folder = true },
                    "up" or "up/bad" => file with { Link = ".." },
                    _ => file,
                }),
            ],
        };

        var all = await CliRun.Of(server, "download", Job, "-o", In("all"));
        var again = await CliRun.Of(server, "download", Job, "step", "latest", "empty", "-o", In("all"));
        await CliRun.Of(server, "download", Job, "latest", "-o", In("one"));

        Assert.Equal((5, 0), (all.Exit, again.Exit));
        Assert.Equal("step", new FileInfo(In("all/latest")).LinkTarget);
        Assert.Equal("..", new FileInfo(In("all/up")).LinkTarget);
        Assert.True(Directory.Exists(In("all/empty")));
        Assert.False(Path.Exists(In("bad")));
        Assert.Equal("m", File.ReadAllText(In("one/latest/m")));
    }

    [Theory]
    [InlineData("../outside")]
    [InlineData("a/../../outside")]
    [InlineData("/outside")]
    [InlineData("a//b")]
    [InlineData(".lepton-unfinished/x")]
    [InlineData("link/outside")]
    public async Task Never_writes_outside_of_the_folder(string name)
    {
        Directory.CreateDirectory(In("results"));
        Directory.CreateSymbolicLink(In("results/link"), _folder.FullName);
        await using var server = await With((0, name, "x"), (0, "good", "y"));
        var run = await CliRun.Of(server, "download", Job, "-o", In("results"));
        Assert.Equal(5, run.Exit);
        Assert.Contains("is left out", run.Err, StringComparison.Ordinal);
        Assert.Equal("y", File.ReadAllText(In("results/good")));
        Assert.Equal([In("results/good")], _folder.EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint }).Select(f => f.FullName));
    }

    [Fact]
    public async Task Goes_on_where_the_way_broke()
    {
        await using var server = await With((0, "model", new string('x', 300_000) + "end"));
        var ways = 0;
        server.Lepton.OutputWay = content => ++ways == 1 ? new Breaking(content, 200_000) : content;
        var run = await CliRun.Of(server, "download", Job, "-o", In("results"));
        Assert.Equal((0, 2), (run.Exit, ways));
        Assert.EndsWith("xend", File.ReadAllText(In("results/model")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Interrupted_it_says_that_the_same_command_goes_on()
    {
        await using var server = await With((0, "model", "0123456789"));
        using var keys = new CancellationTokenSource();
        server.Lepton.OutputWay = stream =>
        {
            keys.Cancel();
            return stream;
        };
        var run = await CliRun.Of(["download", Job, "-o", In("results"), "--server", server.Address.ToString()], "", interrupted: keys.Token);
        Assert.Equal(
            (130, "error: Stopped; the download is not complete.\n  Run the same command again to resume.\n"),
            (run.Exit, run.Err));
    }

    [Fact]
    public async Task Leaves_a_file_alone_that_holds_something_else_unless_it_is_told_to_replace_it()
    {
        await using var server = await With((0, "model", "new"));
        Directory.CreateDirectory(In("results"));
        File.WriteAllText(In("results/model"), "old");
        var refused = await CliRun.Of(server, "download", Job, "-o", In("results"));
        Assert.Equal((5, "old"), (refused.Exit, File.ReadAllText(In("results/model"))));
        Assert.Contains("--force", refused.Err, StringComparison.Ordinal);
        Assert.Equal(0, (await CliRun.Of(server, "download", Job, "-o", In("results"), "--force")).Exit);
        Assert.Equal("new", File.ReadAllText(In("results/model")));
        Assert.Equal(0, (await CliRun.Of(server, "download", Job, "-o", In("results"))).Exit);
    }

    [Fact]
    public async Task Keeps_nothing_whose_content_is_not_what_the_task_wrote()
    {
        await using var server = await With((0, "model", "right"));
        server.Lepton.OutputWay = _ => new MemoryStream("wrong"u8.ToArray());
        var run = await CliRun.Of(server, "download", Job, "-o", In("results"));
        Assert.Equal(1, run.Exit);
        Assert.False(File.Exists(In("results/model")));
    }

    [Theory]
    [InlineData(new[] { Job, "nope*" }, 4, "No output matches 'nope*'.")]
    [InlineData(new[] { Job, "--task", "1-x" }, 2, "--task is '1-x'")]
    [InlineData(new[] { Job + "/0", "--task", "1" }, 2, "Leave one of them out.")]
    [InlineData(new[] { Job, "-o", "json" }, 2, "--output json")]
    public async Task Says_why_nothing_comes(string[] args, int exit, string says)
    {
        await using var server = await With((0, "model", "x"));
        var run = await CliRun.Of(server, ["download", .. args]);
        Assert.Equal(exit, run.Exit);
        Assert.Contains(says, run.Err, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Says_what_to_declare_where_a_job_has_left_nothing()
    {
        await using var server = await With();
        var run = await CliRun.Of(server, "download", Job);
        Assert.Equal(4, run.Exit);
        Assert.Contains("LEPTON_OUTPUT_DIR", run.Err, StringComparison.Ordinal);
    }

    /// <summary>Ends in the middle, as a connection does.</summary>
    private sealed class Breaking(Stream content, int after) : MemoryStream(((MemoryStream)content).ToArray())
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            Position >= after ? throw new IOException("broken") : base.ReadAsync(buffer[..(int)Math.Min(buffer.Length, after - Position)], cancellationToken);

        public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
            ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();
    }

    /// <summary>A minute passes between two looks at it.</summary>
    private sealed class HastyClock : TimeProvider
    {
        private long _looks;

        public override long GetTimestamp() => Interlocked.Increment(ref _looks) * 60 * TimestampFrequency;
    }
}
