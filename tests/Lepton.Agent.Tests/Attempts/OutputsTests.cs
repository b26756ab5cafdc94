using System.Text;
using Lepton.Agent.Disks;
using Lepton.Agent.Holding;
using Lepton.Agent.Tests.Disks;
using Lepton.Agent.Tests.Kit;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Tests.Attempts;

/// <summary>
/// What an attempt leaves in its output folder is kept, however it ended and whatever else lies there.
/// </summary>
public sealed class OutputsTests : IAsyncDisposable
{
    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData(
        "",
        "model.bin,plots/*.png",
        AttemptEndCause.Internal,
        "declared output 'plots/*.png' was not written; LEPTON_OUTPUT_DIR holds model.bin")]
    [InlineData("exit 3", "model.bin", AttemptEndCause.ExitNonZero, "exit code 3")]
    [InlineData(
        "mkfifo control",
        "*",
        AttemptEndCause.Completed,
        "left out of the outputs, as it is a pipe, socket or device: control")]
    [InlineData(
        "echo k >.env", "*.bin", AttemptEndCause.Completed, "not uploaded, as it may hold a secret: .env")]
    public async Task What_is_there_is_kept(string more, string outputs, AttemptEndCause cause, string message)
    {
        var end = await Run("echo m >model.bin\n" + more, outputs);

        Assert.Equal((cause, message), (end.Cause, end.Message));
        Assert.Equal("model.bin", Assert.Single(end.Artifacts).Name);
    }

    /// <summary>As PyTorch does it: the process of rank 0 saves the model.</summary>
    [Theory]
    [InlineData(true, AttemptEndCause.Internal)]
    [InlineData(false, AttemptEndCause.Completed)]
    public async Task Of_a_gang_the_first_member_has_to_write_the_outputs(bool isFirst, AttemptEndCause cause)
    {
        var member = Assignment("echo p >../work/part-of-$RANK", "model.bin,plots/*.png,part-*");
        var me = member.Attempt.Task.Index;
        var first = isFirst ? me : me - 1;
        var gang = new GangRun(first, [first, first + 1], new Epoch(1), 1);

        var end = await _bench.Run(member with { Run = member.Run with { Gang = gang } });

        Assert.Equal(cause, end.Cause);
        Assert.StartsWith("part-of-", Assert.Single(end.Artifacts).Name, StringComparison.Ordinal);
        Assert.Equal(isFirst, _bench.Data.Log(member.Attempt).Contains("'model.bin' was not written", StringComparison.Ordinal));
    }

    [Fact]
    public async Task What_a_cancelled_attempt_has_written_is_kept()
    {
        var assignment = Assignment("echo m >model.bin; echo r >ready; exec sleep 600", "model.bin");
        _bench.Host.Start(assignment);
        await Within.Line(_bench.InTask(assignment.Attempt, "out/ready"));

        _bench.Host.Stop(assignment.Attempt, AttemptEndCause.Cancelled, null);
        var end = await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.Equal(AttemptEndCause.Cancelled, end.Cause);
        Assert.Equal(["model.bin", "ready"], end.Artifacts.Select(a => a.Name));
    }

    [Fact]
    public async Task What_a_program_writes_where_it_runs_is_an_output_too()
    {
        const string Script = "cd ../work; mkdir runs; echo m >model.pt; echo c >runs/curve.csv; echo x >x.log";
        var end = await Run(Script, "model.pt,runs/*.csv");

        Assert.Equal(["model.pt=m\n", "runs/curve.csv=c\n"], end.Artifacts.Select(a => $"{a.Name}={Text(a)}"));
        Assert.Equal(AttemptEndCause.Completed, end.Cause);
        Assert.Equal(
            "kept from the working folder, as LEPTON_OUTPUT_DIR has none: model.pt, runs/curve.csv", end.Message);
    }

    [Theory]
    [InlineData("touch -d 2020-01-01 model.pt", "model.pt")]        // as files that the task brought along
    [InlineData("echo x >train.py", "*")]
    public async Task What_is_no_result_of_the_program_is_none(string script, string outputs)
    {
        var end = await Run("cd ../work; " + script, outputs);

        Assert.Equal((AttemptEndCause.Internal, 0), (end.Cause, end.Artifacts.Length));
        Assert.Equal($"declared output '{outputs}' was not written; LEPTON_OUTPUT_DIR holds nothing", end.Message);
    }

    [Theory]
    [InlineData("mkdir a; echo x >a/result.json; echo y >../work/other", 1)]
    [InlineData("true", 0)]
    [InlineData("seq 1001 | xargs touch", 1001)]
    public async Task Without_patterns_the_whole_output_folder_is_kept(string script, int count)
    {
        var end = await Run(script, "");

        Assert.Equal((AttemptEndCause.Completed, ""), (end.Cause, end.Message));
        Assert.Equal(count, OutputList.In(end.Artifacts)?.Listed ?? end.Artifacts.Length);
    }

    [Fact]
    public async Task Files_that_no_pattern_names_are_kept_and_later_steps_do_not_get_them()
    {
        var end = await Run("echo x >forgotten.bin; echo m >model.pt", "*.pt");

        Assert.Equal(["forgotten.bin=x\n", "model.pt=m\n"], end.Artifacts.Select(a => $"{a.Name}={Text(a)}"));
        Assert.Equal("model.pt\n", await InNextStep(end, "ls"));
    }

    [Theory]
    [InlineData("*", "data>/datasets\nempty>\nlatest>step\nstep>\nm\n")]
    [InlineData("latest", "latest>\nm\n")]
    public async Task A_link_arrives_as_a_link_unless_its_target_stays_behind(string outputs, string seen)
    {
        var end = await Run("mkdir step empty; echo m >step/.m; ln -s step latest; ln -s /datasets data", outputs);

        Assert.Equal(seen, await InNextStep(end, "for f in *; do echo \"$f>$(readlink $f)\"; done; cat latest/.m"));
    }

    [Fact]
    public async Task Links_and_odd_names_arrive_with_their_content()
    {
        const string Script = "echo a >a.bin; ln -s a.bin link.bin; ln a.bin hard.bin; "
            + "echo l >\"$(printf 'caf\\351.bin')\"; : >'an empty one.bin'";
        var end = await Run(Script, "*.bin");

        Assert.Equal(AttemptEndCause.Completed, end.Cause);
        Assert.Equal(
            ["a.bin=a\n", "an empty one.bin=", "caf\\xE9.bin=l\n", "hard.bin=a\n", "link.bin=a\n"],
            end.Artifacts.Select(a => $"{a.Name}={Text(a)}"));
        Assert.Equal(@"names that are not UTF-8 are written with \xHH for a byte: caf\xE9.bin", end.Message);
        _bench.Host.Forget(_last!.Attempt);
        await _bench.Host.Drained();
        Assert.False(Directory.Exists(_bench.TaskFolder(_last.Attempt)));
    }

    [Fact]
    [IntegrationTier]
    public async Task Thousands_of_outputs_are_all_kept_and_the_record_stays_small()
    {
        const int Count = 2_600;
        const string Script = "echo m >z-model.bin; i=0; "
            + " while [ $i -lt 2600 ]; do echo $i >shard-$i.txt; i=$((i+1)); done";
        var end = await Run(Script, "z-model.bin,*.txt");

        Assert.Equal((AttemptEndCause.Completed, ""), (end.Cause, end.Message));
        Assert.Equal(OutputList.InRecordAtMost, end.Artifacts.Length);
        Assert.Equal("z-model.bin", end.Artifacts[0].Name);
        var list = OutputList.In(end.Artifacts)!;
        using var content = new MemoryStream(_bench.Data.Artifacts[list.Sha256]);
        var all = await OutputList.Read(content, TestContext.Current.CancellationToken);
        Assert.Equal((Count + 1, Count + 1), (list.Listed, all.Length));
        Assert.Equal(all.Sum(a => a.SizeBytes), end.Artifacts.Sum(a => a.Listed > 0 ? a.ListedBytes : a.SizeBytes));

        var next = _bench.Assignment(
            ["sh", "-c", "ls $0/0 | wc -l; cat $0/0/shard-2599.txt", "${outputs.train}"],
            run: r => r with { Upstream = [new UpstreamOutput("train", 0, end.Artifacts)] });
        await _bench.Run(next);

        Assert.Equal("2601\n2599\n", _bench.Data.Log(next.Attempt));
    }

    [Fact]
    public async Task A_task_waits_for_a_full_disk_without_a_limit_and_says_why()
    {
        var assignment = Assignment("head -c 3145728 /dev/zero >model.bin", "model.bin");
        var (disk, looks) = (new FakeDisk { Others = 998 << 20, Files = { [assignment.Attempt] = 1 << 20 } }, 0);
        disk.Looked = () => Interlocked.Increment(ref looks);
        (_bench.Parts.SharedDisk, _bench.Parts.KeepFileWithin) = (new SharedDisk(disk), TimeSpan.Zero);
        _bench.Host.Start(assignment);
        await Within.So(() => Volatile.Read(ref looks) >= 3, "more tries than the limit allows");

        Assert.StartsWith("it has 3 MiB, and the disk", Refusal(assignment), StringComparison.Ordinal);
        disk.Others = 0;
        var end = await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.Equal((AttemptEndCause.Completed, "", 1), (end.Cause, end.Message, end.Artifacts.Length));
        Assert.Null(Refusal(assignment));
    }

    [Theory]
    [InlineData(AttemptEndCause.Cancelled)]
    [InlineData(AttemptEndCause.Preempted)]
    public async Task A_stop_ends_the_wait_and_leaves_outputs_and_checkpoint_on_the_node(AttemptEndCause cause)
    {
        var assignment = Assignment("echo m >model.bin; echo s >../checkpoint/state", "");
        (_bench.Data.Away, _bench.Parts.KeepFileWithin) = (true, TimeSpan.Zero);
        _bench.Host.Start(assignment);
        await Within.So(() => Refusal(assignment) is not null, "the refusal");

        _bench.Host.Stop(assignment.Attempt, cause, TimeSpan.FromSeconds(1));
        var end = await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.NotEqual(AttemptEndCause.Completed, end.Cause);
        var aside = Path.Combine(Assert.Single(_bench.Parts.Held.Sets).Folder, "out");
        Assert.Equal(["model.bin", "unsent-checkpoint/state"], end.WorkingFiles!.Value.Select(file => file.Name));
        Assert.Equal("m\n", await File.ReadAllTextAsync(Path.Combine(aside, "model.bin")));
        Assert.Equal("s\n", await File.ReadAllTextAsync(Path.Combine(aside, "unsent-checkpoint/state")));
    }

    [Fact]
    public async Task Results_that_the_region_does_not_take_in_time_reach_it_later_as_working_files()
    {
        var assignment = Assignment("echo m >../work/m; mkdir best; ln -s ../../work/m best/model.bin", "best");
        _bench.Data.Slow = true;
        _bench.Host.Start(assignment);
        await Within.Limit(_bench.Data.SlowPut, "the output to be offered");

        _bench.Host.KeepUntil(_bench.Clock.GetUtcNow());
        var end = await _bench.Reports.HasEnded(assignment.Attempt);
        _bench.Host.Forget(assignment.Attempt);
        await _bench.Host.Drained();

        var held = Assert.Single(end.WorkingFiles!.Value);
        Assert.Equal(("best/model.bin", "n01"), (held.Name, held.Held?.Node.Name));
        _bench.Data.Slow = false;
        await new HeldMover(_bench.Parts.Held, _bench.Data).Step(TestContext.Current.CancellationToken);
        var stored = Assert.Single(_bench.Data.Recorded[assignment.Attempt]);
        Assert.Equal("m\n"u8, _bench.Data.Artifacts[stored.Sha256]);
    }

    [Fact]
    public async Task An_output_waits_for_the_room_that_another_task_takes()
    {
        var assignment = Assignment("head -c 3145728 /dev/zero >model.bin", "model.bin");
        var other = _bench.NewAttempt();
        var disk = new FakeDisk { Others = 990 << 20, Files = { [other] = 9 << 20 } };
        disk.Looked = () => disk.Files.Clear();     // it ends
        _bench.Parts.SharedDisk = new SharedDisk(disk);

        var end = await _bench.Run(assignment);

        Assert.Equal((AttemptEndCause.Completed, "", 1), (end.Cause, end.Message, end.Artifacts.Length));
        Assert.Empty(disk.Files);
    }

    private Assignment? _last;

    private Assignment Assignment(string script, string outputs) => _last = _bench.Assignment(
        ["sh", "-c", "cd $LEPTON_OUTPUT_DIR; " + script],
        t => t with { Outputs = [.. outputs.Split(',', StringSplitOptions.RemoveEmptyEntries)] });

    private string? Refusal(Assignment of) => _bench.Reports.Progress.GetValueOrDefault(of.Attempt)?.Refusal;

    private async Task<string> InNextStep(AttemptEnd end, string script)
    {
        var next = _bench.Assignment(
            ["sh", "-c", $"cd $0/0; {script}", "${outputs.train}"],
            run: r => r with { Upstream = [new UpstreamOutput("train", 0, end.Artifacts)] });
        await _bench.Run(next);
        return _bench.Data.Log(next.Attempt);
    }

    private Task<AttemptEnd> Run(string script, string outputs) => _bench.Run(Assignment(script, outputs));

    private string Text(ArtifactRef artifact) => Encoding.UTF8.GetString(_bench.Data.Artifacts[artifact.Sha256]);
}
