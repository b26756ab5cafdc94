using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Checkpoints;

/// <summary>Checkpoints leave the machine while the attempt runs, so that they are there when it is gone.</summary>
public sealed class AttemptCheckpointsTests : IAsyncDisposable
{
    private const string Waiting = "while [ ! -e ../work/go ]; do sleep 0.05; done; ";

    private static readonly TimeSpan s_every = TimeSpan.FromMilliseconds(200);

    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task What_a_program_just_writes_is_kept_while_it_runs_and_lies_there_for_the_next_attempt()
    {
        var first = Begin("echo 7 >state; printf 'raw' >\"$(printf 'b\\351.bin')\"; exec sleep 600");
        var kept = await Saved(first, 1);
        Assert.Equal((2, 5), (kept.Files, kept.SizeBytes));

        const string Reading = "cat $CHECKPOINT_DIR/state $RESTORE_FROM/state "
            + "\"$CHECKPOINT_DIR/$(printf 'b\\351.bin')\"";
        var next = _bench.Assignment(["sh", "-c", Reading], run: r => r with { RestoreFrom = kept.Reference });
        await _bench.Run(next);

        Assert.Equal("7\n7\nraw", _bench.Data.Log(next.Attempt));
    }

    /// <summary>Many programs go on from the newest file: max(files, key=os.path.getmtime).</summary>
    [Fact]
    public async Task Files_come_back_with_their_times()
    {
        const string Saving = "for i in 9 10; do echo $i >step-$i; touch -d @10$i.5 step-$i; done; exec sleep 600";
        var kept = await Saved(Begin(Saving), 1);

        const string Looking = "cd $CHECKPOINT_DIR; stat -c %n=%Y step-*; cd $RESTORE_FROM; ls -t | head -n 1";
        var next = _bench.Assignment(["sh", "-c", Looking], run: r => r with { RestoreFrom = kept.Reference });
        await _bench.Run(next);

        Assert.Equal("step-10=1010\nstep-9=109\nstep-10\n", _bench.Data.Log(next.Attempt));
    }

    [Fact]
    public async Task Only_what_changed_is_sent_again()
    {
        const string Weights = "head -c 3000000 /dev/zero >weights; ";
        var attempt = Begin(Weights + "echo 1 >state; " + Waiting + "echo 2 >state; exec sleep 600");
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
        var looks = _bench.Data.Asked;

        _bench.Host.Stop(attempt, AttemptEndCause.LeaseExpired, null);
        var end = await _bench.Reports.HasEnded(attempt);

        Assert.Equal(whole.Reference, end.CheckpointRef);
        Assert.Equal([whole], _bench.Reports.Checkpoints(attempt));
        Assert.Equal(looks, _bench.Data.Asked);
    }

    [Fact]
    public async Task A_program_that_saves_faster_than_its_sets_travel_has_them_kept()
    {
        var (attempt, step) = (Begin("exec sleep 600"), 0);
        await _bench.Reports.HasStarted(attempt);
        _bench.Data.WhilePut = () =>
        {
            File.WriteAllText(_bench.InTask(attempt, "work/new"), $"step {++step}");
            File.Move(_bench.InTask(attempt, "work/new"), _bench.InTask(attempt, "checkpoint/state"), overwrite: true);
        };
        _bench.Data.WhilePut();

        var kept = await Saved(attempt, 2);

        string[] reading = ["sh", "-c", "cat $CHECKPOINT_DIR/state"];
        var next = _bench.Assignment(reading, run: r => r with { RestoreFrom = kept.Reference });
        await _bench.Run(next);
        Assert.Equal("step 3", _bench.Data.Log(next.Attempt));
    }

    [Fact]
    public async Task The_log_tells_of_a_file_that_is_always_written_over_while_it_travels()
    {
        var attempt = Begin("exec sleep 600");
        await _bench.Reports.HasStarted(attempt);
        _bench.Data.WhilePut = () => Native.Append(_bench.InTask(attempt, "checkpoint/state"), "more");
        await File.WriteAllTextAsync(_bench.InTask(attempt, "checkpoint/state"), "first");

        const string Told = "[lepton: checkpoints are not kept now: 'state' changed while it was read]\n";
        await Within.So(() => _bench.Data.Log(attempt) == Told, "the log to say so");

        Assert.Empty(_bench.Reports.Checkpoints(attempt));
    }

    [Fact]
    public async Task A_region_that_is_away_gets_the_set_when_it_is_back()
    {
        _bench.Data.Away = true;
        var attempt = Begin("echo 7 >state; exec sleep 600");
        await Within.So(() => _bench.Data.Asked > 0, "the set to be offered");
        Assert.Empty(_bench.Reports.Checkpoints(attempt));

        _bench.Data.Away = false;

        Assert.Equal(1, (await Saved(attempt, 1)).Files);
    }

    [Fact]
    public async Task With_a_manifest_the_set_is_what_that_names()
    {
        const string Manifest = "printf '{\"step\":40,\"files\":[\"a\"]}' >m; mv m manifest.json; ";
        var attempt = Begin("echo 7 >a; echo x >b.half; " + Manifest + "exec sleep 600");

        var kept = await Saved(attempt, 1);

        Assert.Equal((40, 2), (kept.Step, kept.Files));
    }

    [Fact]
    public async Task A_manifest_of_something_else_is_a_file_like_any_other()
    {
        var kept = await Saved(Begin("echo 7 >a; echo '{\"epoch\":3}' >manifest.json; exec sleep 600"), 1);

        Assert.Equal((0, 2), (kept.Step, kept.Files));
    }

    [Theory]
    [InlineData("{")]
    [InlineData("[1]")]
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

    private AttemptId Begin(string script)
    {
        string[] command = ["sh", "-c", "cd $CHECKPOINT_DIR; " + script];
        var assignment = _bench.Assignment(command, t => t with { CheckpointEvery = s_every });
        _bench.Host.Start(assignment);
        return assignment.Attempt;
    }

    private async Task<KeptCheckpoint> Saved(AttemptId attempt, int number)
    {
        await Within.So(() => _bench.Reports.Checkpoints(attempt).Count >= number, $"checkpoint {number} of {attempt}");
        return _bench.Reports.Checkpoints(attempt)[number - 1];
    }
}
