using System.Collections.Immutable;
using Lepton.Agent.Keeping;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Attempts;

public sealed class AttemptRunTests : IAsyncDisposable
{
    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task Runs_a_command_to_its_end_and_tells_when()
    {
        var assignment = _bench.Assignment(["sh", "-c", "echo hello"]);

        var end = await _bench.Run(assignment);

        Assert.Equal(AttemptEndCause.Completed, end.Cause);
        Assert.Equal(0, end.ExitCode);
        Assert.Equal(await _bench.Reports.HasStarted(assignment.Attempt), end.StartedAt);
        Assert.True(end.EndedAt >= end.StartedAt);
        Assert.Equal("hello\n", _bench.Data.Log(assignment.Attempt));
        Assert.Equal(_bench.Data.Log(assignment.Attempt).Length, end.LogBytes);
    }

    [Theory]
    [InlineData("echo broken; exit 3", 3, null, "exit code 3; its last line: broken")]
    [InlineData("echo broken; echo =====; exit 3", 3, null, "exit code 3; its last line: broken")]
    [InlineData("kill -SEGV $$", 139, 11, "killed by signal 11 (SIGSEGV)")]
    [InlineData("kill -USR1 $$", 138, 10, "killed by signal 10 (SIGUSR1)")]
    [InlineData("exec /no/such/program", 127, null, "exit code 127")]
    public async Task A_failing_program_says_how(string script, int exit, int? signal, string message)
    {
        var end = await _bench.Run(_bench.Assignment(["sh", "-c", script]));

        Assert.Equal(AttemptEndCause.ExitNonZero, end.Cause);
        Assert.Equal(exit, end.ExitCode);
        Assert.Equal(signal, end.Signal);
        Assert.Equal(exit == 3 ? "; its last line: broken" : null, end.LogQuote);
        Assert.StartsWith(message, end.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_metric_that_is_no_figure_is_named_however_short_the_program_runs()
    {
        var assignment = _bench.Assignment(["sh", "-c", "echo loss 0,25 >$LEPTON_METRICS_FILE"]);

        await _bench.Run(assignment);

        Assert.Contains(
            "not a metric and is ignored, as are all like it: 'loss 0,25'", _bench.Data.Log(assignment.Attempt),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_that_is_not_there_is_named()
    {
        var end = await _bench.Run(_bench.Assignment(["no-such-program-here"]));

        Assert.Equal(AttemptEndCause.ExitNonZero, end.Cause);
        Assert.Contains("'no-such-program-here' was not found", end.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_task_is_told_who_and_where_it_is_and_gets_nothing_else_of_the_agents_environment()
    {
        Environment.SetEnvironmentVariable("AGENT_SECRET", "hidden");
        var assignment = _bench.Assignment(
            ["sh", "-c", "env | sort; pwd; echo \"$1\"", "sh", "${grid.rate}-${index}-$${x}"],
            t => t with { Env = ImmutableSortedDictionary<string, string>.Empty.Add("RATE", "r=${grid.rate}"), CheckpointEvery = TimeSpan.FromSeconds(30) },
            r => r with { Grid = ImmutableSortedDictionary<string, string>.Empty.Add("rate", "0.1") });

        await _bench.Run(assignment);

        var log = _bench.Data.Log(assignment.Attempt).Split('\n');
        var folder = _bench.HomeOf(assignment);
        Assert.Contains($"LEPTON_TASK_ID={assignment.Attempt.Task}", log);
        Assert.Contains("LEPTON_ATTEMPT=1", log);
        Assert.Contains($"LEPTON_ATTEMPT_ID={assignment.Attempt}", log);
        Assert.Contains("LEPTON_JOB_NAME=job", log);
        Assert.Contains("LEPTON_REGION=us-east", log);
        Assert.Contains("LEPTON_NODE=n01", log);
        Assert.Contains("LEPTON_INDEX=0", log);
        Assert.Contains($"LEPTON_OUTPUT_DIR={folder}/out", log);
        Assert.Contains($"LEPTON_METRICS_FILE={folder}/metrics.jsonl", log);
        Assert.Contains($"CHECKPOINT_DIR={folder}/checkpoint", log);
        Assert.Contains("LEPTON_CHECKPOINT_EVERY=30", log);
        Assert.Contains("RATE=r=0.1", log);
        Assert.Contains($"{folder}/work", log);
        Assert.Contains("0.1-0-${x}", log);
        Assert.DoesNotContain(log, l => l.StartsWith("AGENT_SECRET", StringComparison.Ordinal) || l.StartsWith("RESTORE_FROM", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_array_counts_from_its_first_index()
    {
        var assignment = _bench.Assignment(
            ["sh", "-c", "echo \"$0 $LEPTON_INDEX\"", "${index}"],
            t => t with { FirstIndex = 100 },
            r => r with { IndexInGroup = 3 });

        await _bench.Run(assignment);

        Assert.Contains("103 103", _bench.Data.Log(assignment.Attempt).Split('\n'));
    }

    [Theory]
    [InlineData("CHECKPOINT_DIR", "/srv/checkpoints")]
    [InlineData("RESTORE_FROM", "")]
    [InlineData("PYTHONUNBUFFERED", "")]
    [InlineData("PYTHONUNBUFFERED", "0")]
    [InlineData("PATH", "/nowhere:/usr/bin:/bin")]
    public async Task The_spec_has_the_last_word_on_what_is_not_ours_alone(string name, string value)
    {
        var assignment = _bench.Assignment(["env"], t => t with { Env = t.Env.Add(name, value) });

        await _bench.Run(assignment);

        var log = _bench.Data.Log(assignment.Attempt).Split('\n');
        Assert.Contains($"{name}={value}", log);
        Assert.Contains($"LEPTON_CHECKPOINT_DIR={_bench.HomeOf(assignment)}/checkpoint", log);
    }

    [Fact]
    public async Task Python_is_told_to_print_at_once()
    {
        var assignment = _bench.Assignment(["env"]);

        await _bench.Run(assignment);

        Assert.Contains("PYTHONUNBUFFERED=1", _bench.Data.Log(assignment.Attempt).Split('\n'));
    }

    [Theory]
    [InlineData("A-B", "cannot be passed on")]
    [InlineData("LEPTON_TASK_ID", "is set by the agent")]
    public async Task A_variable_that_cannot_be_set_is_refused(string name, string why)
    {
        var end = await _bench.Run(_bench.Assignment(["true"], t => t with { Env = t.Env.Add(name, "x") }));

        Assert.Equal(AttemptEndCause.Internal, end.Cause);
        Assert.Contains(why, end.Message, StringComparison.Ordinal);
        Assert.Null(end.StartedAt);
    }

    [Fact]
    public async Task Declared_outputs_are_kept_by_hash()
    {
        var end = await _bench.Run(_bench.Assignment(["sh", "-c", "echo m >$LEPTON_OUTPUT_DIR/model.zip; echo x >$LEPTON_OUTPUT_DIR/other"], t => t with { Outputs = ["model.zip"], Residency = new Residency(["us-*"], [FakeRegionData.Region]) }, r => r with { Tenant = new TenantId("vision") }));

        Assert.Equal(
            [FakeRegionData.Region, FakeRegionData.Region], _bench.Data.Residencies.SelectMany(r => r.Value!.Regions));
        Assert.All(_bench.Data.Teams, team => Assert.Equal("vision", team.Value));
        Assert.NotEmpty(_bench.Data.Teams);
        Assert.Equal(AttemptEndCause.Completed, end.Cause);
        var artifact = Assert.Single(end.Artifacts, output => !output.IsUndeclared);
        Assert.Equal(new ArtifactRef("model.zip", FakeRegionData.Region, _bench.Data.Keep("m\n"), 2), artifact);
    }

    [Fact]
    public async Task A_declared_output_that_is_missing_fails_the_attempt()
    {
        var end = await _bench.Run(_bench.Assignment(["sh", "-c", "echo x >$LEPTON_OUTPUT_DIR/other"], t => t with { Outputs = ["model.zip"] }));

        Assert.Equal(AttemptEndCause.Internal, end.Cause);
        Assert.Equal("declared output 'model.zip' was not written; LEPTON_OUTPUT_DIR holds other", end.Message);
    }

    [Fact]
    public async Task Outputs_wait_for_a_region_that_is_away()
    {
        _bench.Data.Away = true;
        var assignment = _bench.Assignment(["sh", "-c", "echo m >$LEPTON_OUTPUT_DIR/m"], t => t with { Outputs = ["m"] });
        _bench.Host.Start(assignment);
        await Within.So(() => SessionRecord.ReadEnd(_bench.InTask(assignment.Attempt, "pid")) is not null, "the task is over");
        Assert.False(_bench.Reports.IsEnded(assignment.Attempt));

        _bench.Data.Away = false;

        Assert.Single((await _bench.Reports.HasEnded(assignment.Attempt)).Artifacts);
    }

    [Fact]
    public async Task Reports_figures_while_the_task_runs_and_at_its_end()
    {
        var assignment = _bench.Assignment(
            ["sh", "-c", "echo '{\"name\":\"loss\",\"value\":0.5,\"step\":1}' >>$LEPTON_METRICS_FILE; while [ ! -e go ]; do sleep 0.05; done; echo '{\"name\":\"loss\",\"value\":0.1,\"step\":9}' >>$LEPTON_METRICS_FILE"]);
        _bench.Host.Start(assignment);

        await Within.So(() => _bench.Reports.Metrics(assignment.Attempt).Contains(new MetricValue("loss", 0.5, 1)), "the first figure is reported");
        await File.WriteAllTextAsync(_bench.InTask(assignment.Attempt, "work/go"), "");
        var end = await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.Equal([new MetricValue("loss", 0.1, 9)], end.Metrics);
    }

    [Fact]
    public async Task A_stopped_attempt_ends_with_the_cause_of_the_stop()
    {
        var assignment = _bench.Assignment(["sh", "-c", "trap 'exit 0' TERM; echo r >ready; while :; do sleep 0.05; done"]);
        _bench.Host.Start(assignment);
        await Within.Line(_bench.InTask(assignment.Attempt, "work/ready"));

        _bench.Host.Stop(assignment.Attempt, AttemptEndCause.Cancelled, TimeSpan.FromMinutes(1));
        var end = await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.Equal(AttemptEndCause.Cancelled, end.Cause);
        Assert.Equal(0, end.ExitCode);
    }

    [Fact]
    public async Task Nothing_lives_when_the_end_is_reported()
    {
        var assignment = _bench.Assignment(["sh", "-c", "setsid sh -c 'echo $$ >escaped; exec sleep 600' & while [ ! -s escaped ]; do sleep 0.05; done"]);

        await _bench.Run(assignment);

        var escaped = int.Parse((await Within.Line(_bench.InTask(assignment.Attempt, "work/escaped"))), null);
        Assert.False(Lepton.Agent.Processes.ProcStat.Read(escaped) is { IsLiving: true });
    }

    [Fact]
    public async Task An_attempt_whose_lease_ran_out_says_so()
    {
        _bench.Deadline.Renew(_bench.Clock.GetUtcNow() + TimeSpan.FromSeconds(1));

        var end = await _bench.Run(_bench.Assignment(["sleep", "600"], Bench.Stopping));

        Assert.Equal(AttemptEndCause.LeaseExpired, end.Cause);
    }

    [Fact]
    public async Task A_program_that_somebody_kills_is_told_with_the_signal()
    {
        var assignment = _bench.Assignment(["sh", "-c", "echo r >ready; exec sleep 600"]);
        _bench.Host.Start(assignment);
        await Within.Line(_bench.InTask(assignment.Attempt, "work/ready"));

        await Within.Line(_bench.InTask(assignment.Attempt, "pid"));
        Native.Kill(Lepton.Agent.Processes.ProcessIdentity.Read(_bench.InTask(assignment.Attempt, "pid"))!.Value.Pid, Native.SigKill);
        var end = await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.Equal((AttemptEndCause.ExitNonZero, 137, 9), (end.Cause, end.ExitCode, end.Signal));
    }

    [Fact]
    public async Task A_forgotten_attempt_leaves_nothing_on_disk()
    {
        var assignment = _bench.Assignment(["true"]);
        await _bench.Run(assignment);
        Assert.True(Directory.Exists(_bench.TaskFolder(assignment.Attempt)));

        _bench.Host.Forget(assignment.Attempt);
        await _bench.Host.Drained();

        Assert.False(Directory.Exists(_bench.TaskFolder(assignment.Attempt)));
    }
}
