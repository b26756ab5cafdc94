using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Checkpoints;

/// <summary>Checkpoints leave the machine while the attempt runs, so that they are there when it is gone.</summary>
[IntegrationTier]
public sealed class AttemptCheckpointsTests : IAsyncDisposable
{
    private const string Waiting = "while [ ! -e ../work/go ]; do sleep 0.05; done; ";

    private static readonly TimeSpan s_every = TimeSpan.FromMilliseconds(200);

    private readonly SkippingClock _clock = new();
    private readonly Bench _bench;

    public AttemptCheckpointsTests() => _bench = new(change: parts => parts with { SaveClock = _clock });

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task What_a_program_just_writes_is_kept_while_it_runs_and_lies_there_for_the_next_attempt()
    {
        var first = await Written("echo 7 >state; printf 'raw' >\"$(printf 'b\\351.bin')\"");
        var kept = await Saved(first, 1);
        Assert.Equal((2, 5), (kept.Files, kept.SizeBytes));

        const string Reading = "cat $CHECKPOINT_DIR/state $RESTORE_FROM/state "
            + "\"$CHECKPOINT_DIR/$(printf 'b\\351.bin')\"";
        var next = _bench.Assignment(["sh", "-c", Reading], run: r => r with { RestoreFrom = kept.Reference });
        await _bench.Run(next);

        Assert.Equal("7\n7\nraw", _bench.Data.Log(next.Attempt));
    }

    [Fact]
    public async Task A_save_leaves_the_node_without_a_setting()
    {
        var assignment = _bench.Assignment(["sh", "-c", "echo 7 >$CHECKPOINT_DIR/state; exec sleep 600"]);
        Assert.Null(assignment.Run.Template.CheckpointEvery);

        _bench.Host.Start(assignment);

        Assert.Equal(1, (await Saved(assignment.Attempt, 1)).Files);
    }

    /// <summary>Many programs go on from the newest file: max(files, key=os.path.getmtime).</summary>
    [Fact]
    public async Task Files_come_back_with_their_times()
    {
        const string Saving = "for i in 9 10; do echo $i >step-$i; touch -d @10$i.5 step-$i; done";
        var kept = await Saved(await Written(Saving), 1);

        const string Looking = "cd $CHECKPOINT_DIR; stat -c %n=%Y step-*; cd $RESTORE_FROM; ls -t | head -n 1";
        var next = _bench.Assignment(["sh", "-c", Looking], run: r => r with { RestoreFrom = kept.Reference });
        await _bench.Run(next);

        Assert.Equal("step-10=1010\nstep-9=109\nstep-10\n", _bench.Data.Log(next.Attempt));
    }

    [Fact]
    public async Task Only_what_changed_is_sent_again()
    {
        const string Weights = "head -c 3000000 /dev/zero >weights; ";
        var attempt = await Written(Weights + "echo 1 >state", then: Waiting + "echo 2 >state; ");
        var first = await Saved(attempt, 1);
        var sent = _bench.Data.SentBytes;

        await File.WriteAllTextAsync(_bench.InTask(attempt, "work/go"), "");
        var second = await Saved(attempt, 2);

        Assert.NotEqual(first.Reference, second.Reference);
        Assert.Equal(3_000_002, second.SizeBytes);
        Assert.InRange(_bench.Data.SentBytes - sent, 2, 2_000);         // the state, and the index of the set
    }

    [Fact]
    public async Task A_set_that_is_being_written_is_never_used()
    {
        var attempt = Begin("echo 1 >state; " + Waiting + "(printf 2; : >../work/half; exec sleep 600) >state");
        var whole = await Saved(attempt, 1);
        await File.WriteAllTextAsync(_bench.InTask(attempt, "work/go"), "");
        await Within.So(() => File.Exists(_bench.InTask(attempt, "work/half")), "half of the next state is written");

        _bench.Host.Stop(attempt, AttemptEndCause.LeaseExpired, null);
        var end = await _bench.Reports.HasEnded(attempt);

        Assert.Equal(whole.Reference, end.CheckpointRef);
        Assert.Equal([whole], _bench.Reports.Checkpoints(attempt));
        Assert.Equal("2", await Next(end.LeftFiles!, "cat state"));
    }

    [Fact]
    public async Task A_program_that_saves_faster_than_its_sets_travel_has_them_kept()
    {
        var (attempt, step) = (Begin("exec sleep 600"), 0);
        await _bench.Reports.HasStarted(attempt);
        _bench.Data.WhilePut = () =>
        {
            // The first upload must not seem so long that the next save is complete before its end.
            if (step < 2) _clock.Skips = step == 0;
            File.WriteAllText(_bench.InTask(attempt, "work/new"), $"step {++step}");
            File.Move(_bench.InTask(attempt, "work/new"), _bench.InTask(attempt, "checkpoint/state"), overwrite: true);
        };
        _bench.Data.WhilePut();
        await Within.So(() => _bench.Data.Artifacts.Count >= 2, "the first file and its index to arrive");

        var kept = await Saved(attempt, 2);

        string[] reading = ["sh", "-c", "cat $CHECKPOINT_DIR/state"];
        var next = _bench.Assignment(reading, run: r => r with { RestoreFrom = kept.Reference });
        await _bench.Run(next);
        Assert.Equal("step 3", _bench.Data.Log(next.Attempt));
    }

    [Fact]
    public async Task A_file_that_is_always_written_over_while_it_travels_is_kept_from_a_copy()
    {
        var attempt = Begin("exec sleep 600");
        await _bench.Reports.HasStarted(attempt);
        _bench.Data.WhilePut = () => Native.Append(_bench.InTask(attempt, "checkpoint/state"), "more");
        await File.WriteAllTextAsync(_bench.InTask(attempt, "checkpoint/state"), "first");

        Assert.Matches("^first(more)+$", await Next((await Saved(attempt, 1)).Reference, "cat state; rm state"));
    }

    [Fact]
    public async Task The_log_tells_why_uploads_keep_failing()
    {
        _bench.Data.WhilePut = () => throw new InvalidDataException("it is too large");
        var attempt = Begin("echo 7 >state; echo r >../work/ready; exec sleep 600");
        await Within.Line(_bench.InTask(attempt, "work/ready"));

        const string Told = "[lepton: checkpoints are not kept now: it is too large]\n";
        await SkipUntil(() => _bench.Data.Log(attempt) == Told, "the log to say so");

        Assert.Empty(_bench.Reports.Checkpoints(attempt));
    }

    [Fact]
    public async Task A_region_that_is_away_gets_the_set_when_it_is_back()
    {
        _bench.Data.Away = true;
        var attempt = Begin("echo 7 >state; exec sleep 600");
        await SkipUntil(() => _bench.Data.Asked > 0, "the set to be offered");
        Assert.Empty(_bench.Reports.Checkpoints(attempt));

        _bench.Data.Away = false;

        Assert.Equal(1, (await Saved(attempt, 1)).Files);
    }

    [Fact]
    public async Task With_a_manifest_the_set_is_what_that_names()
    {
        const string Manifest = "printf '{\"step\":40,\"files\":[\"a\"]}' >m; mv m manifest.json";
        var attempt = await Written("echo 7 >a; echo x >b.half; " + Manifest);

        var kept = await Saved(attempt, 1);

        Assert.Equal((40, 2), (kept.Step, kept.Files));
    }

    [Fact]
    public async Task A_folder_in_a_manifest_stands_for_its_files()
    {
        const string Files = "mkdir -p s/deep s2; echo 1 >s/a; echo 2 >s/deep/b; echo 3 >s2/c; ";

        var kept = await Saved(await Written(Files + "echo '{\"files\":[\"s\"]}' >m; mv m manifest.json"), 1);

        Assert.Equal("./manifest.json\n./s/a\n./s/deep/b\n", await Next(kept.Reference, "find . -type f | sort"));
    }

    [Fact]
    public async Task The_log_tells_of_a_manifest_that_names_what_is_not_there()
    {
        var attempt = Begin("echo '{\"files\":[\"modle.pt\"]}' >m; mv m manifest.json; exec sleep 600");

        await Within.So(() => _bench.Data.Log(attempt).Contains("names 'modle.pt'", StringComparison.Ordinal), "it");
    }

    [Fact]
    public async Task A_restored_file_that_is_half_written_over_replaces_no_set()
    {
        var kept = await Saved(await Written("echo 7 >a; echo '{\"files\":[\"a\"]}' >m; mv m manifest.json"), 1);
        string[] killed = ["sh", "-c", "cd $CHECKPOINT_DIR; printf 8 >a; touch -d '1 minute' a; kill -9 $$"];

        var end = await _bench.Run(_bench.Assignment(killed, run: r => r with { RestoreFrom = kept.Reference }));

        Assert.Null(end.CheckpointRef);
        Assert.Contains("'a' was written to after its manifest", end.Message, StringComparison.Ordinal);
        Assert.Equal("8", await Next(end.LeftFiles!, "cat a"));
    }

    [Theory]
    [InlineData("ln -s step-1 latest", "readlink latest; cat latest/a", "step-1\n1\n")]
    [InlineData("ln -s $CHECKPOINT_DIR/step-1/ latest", "readlink latest", "step-1\n")]
    [InlineData("mkdir b; ln -s ../step-1/a b/last", "readlink b/last; cat $RESTORE_FROM/b/last", "../step-1/a\n1\n")]
    [InlineData("echo 2 >../work/w; ln -s ../work/w far", "readlink far; cat far", "2\n")]
    public async Task Links_within_a_set_come_back_as_links(string linking, string looking, string seen)
    {
        var saving = $"cd $CHECKPOINT_DIR; trap 'exit 0' TERM; mkdir step-1; echo 1 >step-1/a; {linking}; "
            + "echo r >../work/ready; while :; do sleep 0.05; done";
        var assignment = _bench.Assignment(["sh", "-c", saving]);

        await StopShell(assignment);
        var end = await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.Equal(seen, await Next(end.CheckpointRef!, looking));
    }

    [Theory]
    [InlineData("sh saver; echo done", true)]
    [InlineData("sh -c 'sh saver; true'; true", true)]
    [InlineData("timeout 600 sh saver; true", true)]
    [InlineData("sh saver 2>&1 | tee copy", true)]
    [InlineData("HOW='kill -9 $$' sh saver | tee copy", false)]
    [InlineData("HOW='exec timeout -s 9 0.01 sleep 9' sh saver; true", false)]
    public async Task What_a_program_below_a_shell_saves_when_it_is_stopped_is_kept(string script, bool isWhole)
    {
        const string Saver = "trap 'while [ ! -e go ]; do sleep 0.05; done; echo 9 >$CHECKPOINT_DIR/state; "
            + "eval \"$HOW\"; exit 0' TERM; echo r >ready; while :; do sleep 0.05; done";
        var assignment = _bench.Assignment(
            ["sh", "-c", $"cat >saver <<'E'\n{Saver}\nE\n{script}"],
            t => t with { CheckpointEvery = TimeSpan.FromHours(1) });

        await StopShell(assignment);
        await File.WriteAllTextAsync(_bench.InTask(assignment.Attempt, "work/go"), "");
        var end = await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.True(isWhole == end.LeftFiles is null, end.Message);
        Assert.Equal("9\n", await Next(end.CheckpointRef!, "cat state"));
    }

    [Theory]
    [InlineData("exit 143", "sleep 600", true)]
    [InlineData("trap - TERM; kill $$", "sleep 600", false)]
    [InlineData("wait $!; exit 143", "tail -f /dev/null", false)]
    public async Task Code_143_counts_as_a_finished_save_if_a_handler_chose_it(string exit, string child, bool isWhole)
    {
        var script = $"trap 'echo 9 >$CHECKPOINT_DIR/state; {exit}' TERM; {child} & "
            + "while grep -qx sh /proc/$!/comm; do :; done; echo r >ready; wait";
        var assignment = _bench.Assignment(
            ["sh", "-c", script], t => t with { CheckpointEvery = TimeSpan.FromDays(1) });
        _bench.Host.Start(assignment);
        await Within.Line(_bench.InTask(assignment.Attempt, "work/ready"));

        _bench.Host.Stop(assignment.Attempt, AttemptEndCause.Preempted, TimeSpan.FromHours(1));

        var end = await _bench.Reports.HasEnded(assignment.Attempt);
        Assert.Equal((143, isWhole), (end.ExitCode, end.LeftFiles is null));
    }

    [Theory]
    [InlineData("{\"epoch\":3}")]
    [InlineData("[{\"shard\":0}]")]
    public async Task A_manifest_of_something_else_is_a_file_like_any_other(string manifest)
    {
        var kept = await Saved(await Written($"echo 7 >a; echo '{manifest}' >manifest.json"), 1);

        Assert.Equal((0, 2), (kept.Step, kept.Files));
    }

    [Theory]
    [InlineData("{")]
    [InlineData("{\"files\":1}")]
    [InlineData("{\"files\":[\"a\"],\"sha256\":{\"a\":\"0\",\"a\":\"1\"}}")]
    [InlineData("{\"files\":[\"\\ud800\", 7, null]}")]
    [InlineData("{\"files\":[\"../../assignment.json\"]}")]
    public async Task A_manifest_that_is_none_harms_nobody(string manifest)
    {
        const string Writing = "cd $CHECKPOINT_DIR; printf %s \"$0\" >manifest.json; sleep 0.5";
        var assignment = _bench.Assignment(["sh", "-c", Writing, manifest], t => t with { CheckpointEvery = s_every });

        var end = await _bench.Run(assignment);

        Assert.Equal((AttemptEndCause.Completed, ""), (end.Cause, end.Message));
        Assert.Empty(_bench.Reports.Checkpoints(assignment.Attempt));
    }

    /// <summary>The attempt is preempted once it is ready. Its folder moves when its last process ends.</summary>
    private async Task StopShell(Assignment assignment)
    {
        _bench.Host.Start(assignment);
        await Within.Line(_bench.InTask(assignment.Attempt, "work/ready"));
        await Within.Line(_bench.InTask(assignment.Attempt, "pid"));
        var shell = ProcessIdentity.Read(_bench.InTask(assignment.Attempt, "pid"))!.Value.Pid;
        _bench.Host.Stop(assignment.Attempt, AttemptEndCause.Preempted, TimeSpan.FromMinutes(10));
        await Within.So(() => ProcStat.Read(shell) is null, "the shell to be gone");
    }

    /// <summary>What a script prints in the checkpoint folder of the next attempt.</summary>
    private async Task<string> Next(string set, string script)
    {
        string[] command = ["sh", "-c", $"cd $CHECKPOINT_DIR; {script}"];
        var next = _bench.Assignment(command, run: r => r with { RestoreFrom = set });
        await _bench.Run(next);
        return _bench.Data.Log(next.Attempt);
    }

    private AttemptId Begin(string script)
    {
        string[] command = ["sh", "-c", "cd $CHECKPOINT_DIR; " + script];
        var assignment = _bench.Assignment(command, t => t with { CheckpointEvery = s_every });
        _bench.Host.Start(assignment);
        return assignment.Attempt;
    }

    /// <summary>The region is away until the last file is there: no pause of the shell makes a part a set.</summary>
    private async Task<AttemptId> Written(string files, string then = "")
    {
        _bench.Data.Away = true;
        var attempt = Begin($"{files}; echo r >../work/ready; {then}exec sleep 600");
        await Within.Line(_bench.InTask(attempt, "work/ready"));
        _bench.Data.Away = false;
        return attempt;
    }

    private async Task<KeptCheckpoint> Saved(AttemptId attempt, int number)
    {
        await SkipUntil(() => _bench.Reports.Checkpoints(attempt).Count >= number, $"checkpoint {number} of {attempt}");
        return _bench.Reports.Checkpoints(attempt)[number - 1];
    }

    private async Task SkipUntil(Func<bool> isSo, string what)
    {
        _clock.Skips = true;
        await Within.So(isSo, what);
        _clock.Skips = false;
    }

    /// <summary>While it skips, five more seconds pass between two looks into the checkpoint folder.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        private readonly BootClock _real = new();
        private int _skipped;

        public bool Skips { get; set; }

        public override DateTimeOffset GetUtcNow() => _real.GetUtcNow().AddSeconds(_skipped);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (Skips) Interlocked.Add(ref _skipped, 5);
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
