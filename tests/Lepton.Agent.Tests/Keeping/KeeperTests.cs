using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Keeping;

[IntegrationTier]
public sealed class KeeperTests : IAsyncDisposable
{
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(0.3);
    private static readonly TimeSpan s_longGrace = TimeSpan.FromMinutes(5);

    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task Records_the_exit_code_and_the_output_of_the_command()
    {
        var attempt = _bench.NewAttempt();

        var process = await _bench.Launch(attempt, s_grace, "sh", "-c", "echo out; echo err >&2; exit 7");
        await Within.Limit(process.Exited, "the keeper to end");

        Assert.Equal(7, process.End!.Value.Code);
        Assert.Equal("out\nerr\n", await File.ReadAllTextAsync(_bench.InTask(attempt, "log")));
        Assert.False(process.End!.Value.LeaseRanOut);
    }

    [Fact]
    public async Task Hands_arguments_over_as_they_are()
    {
        var attempt = _bench.NewAttempt();

        var process = await _bench.Launch(attempt, s_grace, "printf", "[%s]", "a b", "$HOME", "'\"", "*", "`id`", "", ";exit 3", "--");
        await Within.Limit(process.Exited, "the keeper to end");

        Assert.Equal("[a b][$HOME]['\"][*][`id`][][;exit 3][--]", await File.ReadAllTextAsync(_bench.InTask(attempt, "log")));
    }

    [Fact]
    public async Task A_command_is_a_program_and_never_a_builtin_of_the_shell()
    {
        var attempt = _bench.NewAttempt();

        var process = await _bench.Launch(attempt, s_grace, "exit", "3");
        await Within.Limit(process.Exited, "the keeper to end");

        Assert.Equal(127, process.End!.Value.Code);
    }

    [Fact]
    public async Task The_task_sees_its_own_environment_and_no_descriptor_of_ours()
    {
        var attempt = _bench.NewAttempt();
        await using var ours = File.Create(Path.Combine(_bench.Folder, "ours"));
        Native.KeepDescriptorsFromChildren();

        var process = await _bench.Launch(attempt, s_grace, new Dictionary<string, string> { ["until"] = "mine", ["code"] = "mine" }, "sh", "-c", "env; ls /proc/$$/fd");
        await Within.Limit(process.Exited, "the keeper to end");

        var log = await File.ReadAllLinesAsync(_bench.InTask(attempt, "log"));
        Assert.Contains("until=mine", log);
        Assert.Contains("code=mine", log);
        Assert.DoesNotContain(log, l => l.Contains("__lepton", StringComparison.Ordinal));
        Assert.Equal(["0", "1", "2"], log.Where(l => int.TryParse(l, out _)));
    }

    [Fact]
    public async Task Keeps_the_exit_code_when_the_group_gets_SIGTERM()
    {
        var attempt = _bench.NewAttempt();
        var process = await _bench.Launch(attempt, s_grace, "sh", "-c", "trap 'exit 42' TERM; echo ready >ready; while :; do sleep 0.05; done");
        await Within.Line(_bench.InTask(attempt, "ready"));

        Assert.True(Native.Kill(-process.Identity.Pid, Native.SigTerm));
        await Within.Limit(process.Exited, "the keeper to end after SIGTERM");

        Assert.Equal(42, process.End!.Value.Code);
    }

    [Fact]
    public async Task A_deadline_that_is_nearer_than_the_grace_asks_without_any_agent()
    {
        var attempt = _bench.NewAttempt();
        var process = await Ready(attempt, s_longGrace, "trap 'echo asked >asked' TERM");

        await _bench.ShortenLease(s_longGrace);

        Assert.Equal("asked", await Within.Line(_bench.InTask(attempt, "asked")));
        Assert.False(process.Exited.IsCompleted);
    }

    [Fact]
    public async Task A_passed_deadline_kills_without_any_agent()
    {
        var process = await Ready(_bench.NewAttempt(), s_grace, "trap : TERM");
        await _bench.HoldGuard();

        var until = await _bench.ShortenLease(TimeSpan.FromSeconds(3));
        await Within.Limit(process.Exited, "the keeper to end its session at the deadline");

        Assert.True(process.End!.Value.LeaseRanOut);
        Assert.Equal(128 + Native.SigKill, process.End!.Value.Code);
        Assert.True(_bench.Clock.GetUtcNow() > until - TimeSpan.FromSeconds(0.5), "it has all of its lease but a moment");
    }

    [Fact]
    public async Task A_task_that_ends_in_its_grace_keeps_its_exit_code_beside_the_mark()
    {
        var process = await Ready(_bench.NewAttempt(), s_longGrace, "trap 'exit 9' TERM");

        await _bench.ShortenLease(s_longGrace);
        await Within.Limit(process.Exited, "the task to end in its grace");

        Assert.Equal(9, process.End!.Value.Code);
        Assert.True(process.End!.Value.LeaseRanOut);
    }

    [Fact]
    public async Task A_renewed_deadline_keeps_the_task_alive()
    {
        var attempt = _bench.NewAttempt();
        await _bench.Keepers.Begin();
        var first = await _bench.ShortenLease(TimeSpan.FromSeconds(3));

        // The keeper goes by the first deadline until that is near, so the renewal can be there before the task.
        _bench.Deadline.Renew(_bench.Clock.GetUtcNow() + TimeSpan.FromMinutes(5));
        const string Script = "while [ ! -e go ]; do sleep 0.05; done; exit 5";
        var process = await _bench.Launch(attempt, s_grace, "sh", "-c", Script);
        await Within.So(() => _bench.Clock.GetUtcNow() > first + TimeSpan.FromSeconds(0.5), "the first deadline has passed");
        Assert.False(process.Exited.IsCompleted);
        await File.WriteAllTextAsync(_bench.InTask(attempt, "go"), "");
        await Within.Limit(process.Exited, "the task to end by itself");

        Assert.Equal(5, process.End!.Value.Code);
    }

    [Theory]
    [InlineData("garbage\n")]
    [InlineData("99999999.9")]
    [InlineData("")]
    [InlineData(null)]
    public async Task A_deadline_that_became_unreadable_stays_the_last_known_one(string? content)
    {
        var attempt = _bench.NewAttempt();
        var process = await _bench.Launch(attempt, s_grace, "sh", "-c", "echo ready >ready; exec sleep 600");
        await Within.Line(_bench.InTask(attempt, "ready"));
        await _bench.HoldGuard();
        await _bench.ShortenLease(TimeSpan.FromSeconds(3));

        if (content is null) File.Delete(_bench.Deadline.Path);
        else await File.WriteAllTextAsync(_bench.Deadline.Path, content);
        await Within.Limit(process.Exited, "the keeper to end at the deadline it knew");

        Assert.True(process.End!.Value.LeaseRanOut);
    }

    [Fact]
    public async Task After_the_deadline_nothing_begins()
    {
        var attempt = _bench.NewAttempt();
        _bench.Deadline.Renew(_bench.Clock.GetUtcNow() - TimeSpan.FromSeconds(1));

        var process = await _bench.Launch(attempt, s_grace, "touch", "ran");
        await Within.Limit(process.Exited, "the keeper to refuse");

        Assert.False(File.Exists(_bench.InTask(attempt, "ran")));
        Assert.True(process.End!.Value.LeaseRanOut);
    }

    [Fact]
    public async Task Without_a_deadline_nothing_runs()
    {
        var attempt = _bench.NewAttempt();
        File.Delete(_bench.Deadline.Path);

        var process = await _bench.Launch(attempt, s_grace, "touch", "ran");
        await Within.Limit(process.Exited, "the keeper to refuse");

        Assert.False(File.Exists(_bench.InTask(attempt, "ran")));
        Assert.True(process.End!.Value.LeaseRanOut);
    }

    [Fact]
    public async Task The_deadline_also_ends_who_left_the_session()
    {
        var attempt = _bench.NewAttempt();
        var process = await _bench.Launch(attempt, s_grace, "sh", "-c", "setsid sh -c 'echo $$ >escaped; exec sleep 600' & wait; sleep 600");
        var escaped = int.Parse(await Within.Line(_bench.InTask(attempt, "escaped")), null);
        await _bench.HoldGuard();

        await _bench.ShortenLease(TimeSpan.FromSeconds(1));
        await Within.Limit(process.Exited, "the keeper to end its session");

        await Within.So(() => Lepton.Agent.Processes.ProcStat.Read(escaped) is not { IsLiving: true }, "the escaped process is gone");
    }

    [Fact]
    public async Task What_the_command_leaves_in_its_group_ends_with_it_and_so_does_the_watcher()
    {
        var attempt = _bench.NewAttempt();

        var process = await _bench.Launch(attempt, s_grace, "sh", "-c", "sleep 600 & echo $! >stray");
        var stray = int.Parse(await Within.Line(_bench.InTask(attempt, "stray")), null);
        await Within.Limit(process.Exited, "the keeper to end");

        await Within.So(() => Lepton.Agent.Processes.ProcStat.Read(stray) is not { IsLiving: true }, "the stray is gone");
        await Within.So(
            () => !Lepton.Agent.Processes.ProcFile.Pids().Any(p => Lepton.Agent.Processes.ProcStat.Read(p) is { IsLiving: true } s && s.Session == process.Identity.Pid),
            "the session is empty");
    }

    /// <summary>A shell that has set its trap, under the long lease of the bench.</summary>
    private async Task<IAttemptProcess> Ready(AttemptId attempt, TimeSpan grace, string trap)
    {
        var script = $"{trap}; echo ready >ready; while :; do sleep 0.05; done";
        var process = await _bench.Launch(attempt, grace, "sh", "-c", script);
        await Within.Line(_bench.InTask(attempt, "ready"));
        return process;
    }
}
