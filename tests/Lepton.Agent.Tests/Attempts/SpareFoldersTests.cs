using Lepton.Agent.Attempts;
using Lepton.Agent.Logs;
using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Tests.Attempts;

/// <summary>Folders of attempts that are over serve the next ones, unless their task has used them.</summary>
public sealed class SpareFoldersTests : IAsyncDisposable
{
    private readonly Bench _bench = new();
    private readonly Watch _time = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task The_next_attempt_finds_nothing_of_the_one_before_it()
    {
        var spares = new SpareFolders(_bench.Folder, _time);
        var first = await Begun(spares, isFromSpare: false);
        spares.Make();
        _time.Advance();
        var second = await Begun(spares, isFromSpare: true);
        second.SaveEnd(AttemptEnd.Bare(AttemptEndCause.Completed, "", DateTimeOffset.UnixEpoch));
        await File.WriteAllTextAsync(second.Metrics, "loss");

        Assert.True(spares.TakeBack(second));

        var third = await Begun(spares, isFromSpare: true);
        Assert.Null(third.ReadEnd());
        Assert.Null(third.ReadProcessEnd().Code);
        Assert.False(File.Exists(third.Metrics));
        Assert.False(Directory.Exists(second.Path));
        Assert.True(Directory.Exists(first.Path));
    }

    [Theory]
    [InlineData("a file that is there no more")]
    [InlineData("a right")]
    [InlineData("a folder beside")]
    [InlineData("a folder in its place")]
    [InlineData("a file whose name is not UTF-8")]
    public async Task A_folder_that_its_task_has_touched_is_not_used_again(string what)
    {
        var spares = new SpareFolders(_bench.Folder, _time);
        spares.Make();
        _time.Advance();
        var folder = await Begun(spares, isFromSpare: true);
        await KernelTimeGoesOn();

        switch (what)
        {
            case "a right":
                if (!OperatingSystem.IsLinux()) return;
                File.SetUnixFileMode(folder.Checkpoint, UnixFileMode.UserRead | UnixFileMode.UserExecute);
                break;
            case "a folder beside":
                Directory.CreateDirectory(folder.Inputs);
                break;
            case "a folder in its place":
                Directory.Delete(folder.Work);
                Directory.CreateDirectory(folder.Work);
                break;
            case "a file whose name is not UTF-8":
                var name = RawName.ToText([0xff]);
                await File.WriteAllTextAsync(Path.Combine(folder.Path, name), "1");
                FileCalls.Name(folder.Path, name);
                break;
            default:
                await File.WriteAllTextAsync(Path.Combine(folder.Out, "result"), "1");
                File.Delete(Path.Combine(folder.Out, "result"));
                break;
        }

        Assert.False(spares.TakeBack(folder));
    }

    [Fact]
    public async Task A_folder_too_new_to_show_changes_is_used_once()
    {
        var spares = new SpareFolders(_bench.Folder, _time);
        spares.Make();

        Assert.False(spares.TakeBack(await Begun(spares, isFromSpare: true)));
    }

    [Fact]
    public async Task Tasks_one_after_the_other_run_in_empty_folders()
    {
        const string Script = "ls -A . ../out ../checkpoint; cat ../end.json 2>/dev/null | tr -d ' '; echo used >file$LEPTON_INDEX";
        for (var i = 0; i < 6; i++)
        {
            var assignment = _bench.Assignment(["sh", "-c", i % 2 == 0 ? "exit 0" : Script]);
            var end = await _bench.Run(assignment);
            Assert.Equal(AttemptEndCause.Completed, end.Cause);
            Assert.Equal(i % 2 == 0 ? "" : ".:\n\n../checkpoint:\n\n../out:\n", _bench.Data.Log(assignment.Attempt));
            _bench.Host.Forget(assignment.Attempt);
            await _bench.Host.Drained();
        }
    }

    [Theory]
    [InlineData("nothing", true)]
    [InlineData("a figure", false)]
    [InlineData("a figure that is there no more", false)]
    [InlineData("a figure and the time as it was", false)]
    [InlineData("an output", false)]
    public async Task What_a_task_leaves_is_seen_without_a_look_into_the_folder(string what, bool hasNoResults)
    {
        var spares = new SpareFolders(_bench.Folder, _time);
        await UsedBefore(spares);
        var folder = await Begun(spares, isFromSpare: true);
        var time = Directory.GetLastWriteTimeUtc(folder.Path);

        if (what.StartsWith("a figure", StringComparison.Ordinal)) await File.WriteAllTextAsync(folder.Metrics, "loss 1\n");
        if (what == "a figure that is there no more") File.Delete(folder.Metrics);
        if (what == "a figure and the time as it was") Directory.SetLastWriteTimeUtc(folder.Path, time);
        if (what == "an output") await File.WriteAllTextAsync(Path.Combine(folder.Out, "model"), "1");

        Assert.Equal(hasNoResults, folder.HasNoResults());
        Assert.Equal(what != "an output", spares.TakeBack(folder));
        if (what == "an output") return;
        var next = await Begun(spares, isFromSpare: true);
        Assert.False(File.Exists(next.Metrics));
        Assert.Null(next.ReadEnd());
        Assert.Null(next.ReadProcessEnd().Code);
    }

    [Fact]
    public async Task An_agent_that_ends_before_it_has_written_to_a_used_folder_leaves_nothing_to_adopt()
    {
        var spares = new SpareFolders(_bench.Folder, _time);
        await UsedBefore(spares);
        var folder = AttemptFolder.Of(_bench.Folder, _bench.Assignment(["true"]).Attempt);

        Assert.True(spares.TryTake(folder.Path, out _));

        // An agent of the last release takes the assignment for its own, but finds neither end nor process.
        Assert.NotNull(AgentJson.Read<Assignment>(await File.ReadAllTextAsync(Path.Combine(folder.Path, "assignment.json"))));
        Assert.Null(folder.ReadEnd());
        Assert.Null(ProcessIdentity.Read(folder.Pid));
        Assert.Null(folder.ReadAssignment());
        await _bench.Host.Recover((a, _, _) => Assert.Fail($"{a.Attempt} was adopted"));
        Assert.False(Directory.Exists(folder.Path));
    }

    [Fact]
    public async Task What_a_task_reports_from_a_used_folder_arrives()
    {
        await using var bench = new Bench(new LogLimits { LookEvery = TimeSpan.FromMinutes(1) });
        var host = (bench.Parts with { Spares = new SpareFolders(bench.Folder, _time) }).NewHost(bench.Reports);
        string[] quiet = ["true"], reports = ["sh", "-c", "echo loss 0.5 1 >$LEPTON_METRICS_FILE; echo said"];
        foreach (var command in new[] { quiet, quiet, quiet, reports, quiet, quiet })
        {
            var assignment = bench.Assignment(command);
            host.Start(assignment);
            var end = await bench.Reports.HasEnded(assignment.Attempt);

            Assert.Equal(AttemptEndCause.Completed, end.Cause);
            Assert.Equal(command == reports ? [new MetricValue("loss", 0.5, 1)] : [], end.Metrics);
            Assert.Equal(command == reports ? "said\n" : "", bench.Data.Log(assignment.Attempt));
            await KernelTimeGoesOn();
            Directory.SetLastWriteTimeUtc(bench.TaskFolder(assignment.Attempt), DateTime.UnixEpoch);
            host.Forget(assignment.Attempt);
            await host.Drained();
            _time.Advance();
        }

        var last = bench.Assignment(["sh", "-c", "echo 1 >$LEPTON_OUTPUT_DIR/model"], t => t with { Outputs = ["model"] });
        host.Start(last);
        Assert.Equal("model", Assert.Single((await bench.Reports.HasEnded(last.Attempt)).Artifacts).Name);
    }

    /// <summary>One is ready that an attempt has used long ago.</summary>
    private async Task UsedBefore(SpareFolders spares)
    {
        spares.Make();
        _time.Advance();
        var folder = await Begun(spares, isFromSpare: true);
        WholeFile.WriteNew(folder.Pid, [.. "boot 1 S\nmark\n0\n "u8]);
        folder.SaveEnd(AttemptEnd.Bare(AttemptEndCause.Completed, "", DateTimeOffset.UnixEpoch));
        await File.WriteAllTextAsync(folder.Log, "");
        Assert.Equal(0, folder.ReadProcessEnd().Code);
        Directory.SetLastWriteTimeUtc(folder.Path, DateTime.UnixEpoch);
        Assert.True(spares.TakeBack(folder));
    }

    private async Task<AttemptFolder> Begun(SpareFolders spares, bool isFromSpare)
    {
        var assignment = _bench.Assignment(["true"]);
        var folder = AttemptFolder.Of(_bench.Folder, assignment.Attempt);
        Directory.CreateDirectory(Path.GetDirectoryName(folder.Path)!);
        var before = Directory.GetDirectories(Path.Combine(_bench.Folder, "spare")).Length;
        folder.Create(assignment, spares);
        Assert.Equal(before - (isFromSpare ? 1 : 0), Directory.GetDirectories(Path.Combine(_bench.Folder, "spare")).Length);
        Assert.Equal(assignment.Attempt, folder.ReadAssignment()?.Attempt);
        await KernelTimeGoesOn();
        return folder;
    }

    /// <summary>The kernel notes the times of files some milliseconds apart.</summary>
    private async Task KernelTimeGoesOn()
    {
        var probe = Path.Combine(_bench.Folder, "probe");
        await File.WriteAllTextAsync(probe, "");
        var before = FileCalls.StateOf(probe)!.Value.ChangedAt;
        await Within.So(
            () =>
            {
                File.WriteAllText(probe, "");
                return FileCalls.StateOf(probe)!.Value.ChangedAt > before;
            },
            "the time of a new file to be later");
    }

    /// <summary>Tells the time as the kernel notes it, and how much has passed as the test says.</summary>
    private sealed class Watch : TimeProvider
    {
        private long _passed;

        public override long GetTimestamp() => _passed;

        public void Advance() => _passed += TimestampFrequency;
    }
}
