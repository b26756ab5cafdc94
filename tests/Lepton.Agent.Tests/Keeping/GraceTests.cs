using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Keeping;

/// <summary>A program has all of its grace, whatever has started it.</summary>
[IntegrationTier]
public sealed class GraceTests : IAsyncDisposable
{
    /// <summary>Saves when it is asked to end, and takes as long as the test likes.</summary>
    private const string Saver = "trap 'echo a >asked; while [ ! -e go ]; do sleep 0.05; done; echo saving; echo s >saved; exit 0' TERM; echo r >ready; while :; do sleep 0.05; done";

    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData("sh saver; echo the script goes on")]
    [InlineData("timeout 600 sh saver; echo the script goes on")]       // in a group of its own
    [InlineData("setsid sh saver; echo the script goes on")]            // in a session of its own
    [InlineData("sh saver & wait")]
    [InlineData("printf '#!/bin/sh\\ntrap : TERM; sh saver; exit' >job; chmod +x job; ./job; true")]
    [InlineData("sh saver 2>&1 | grep --line-buffered . | tee copy")]       // they must not end before who prints to them
    public async Task A_program_below_a_shell_saves_before_it_ends(string script)
    {
        var assignment = _bench.Assignment(["sh", "-c", $"cat >saver <<'E'\n{Saver}\nE\n{script}"]);
        _bench.Host.Start(assignment);
        await Within.Line(_bench.InTask(assignment.Attempt, "work/ready"));
        await Within.Line(_bench.InTask(assignment.Attempt, "pid"));
        var shell = ProcessIdentity.Read(_bench.InTask(assignment.Attempt, "pid"))!.Value.Pid;

        _bench.Host.Stop(assignment.Attempt, AttemptEndCause.Preempted, TimeSpan.FromMinutes(10));
        await Within.So(() => ProcStat.Read(shell) is not { IsLiving: true }, "the shell is gone");
        await Within.Line(_bench.InTask(assignment.Attempt, "work/asked"));
        Assert.False(_bench.Reports.IsEnded(assignment.Attempt));
        await File.WriteAllTextAsync(_bench.InTask(assignment.Attempt, "work/go"), "");
        var end = await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.Equal(AttemptEndCause.Preempted, end.Cause);
        Assert.Equal("s", WholeFile.Line(_bench.InTask(assignment.Attempt, "work/saved")));
        Assert.EndsWith("saving\n", _bench.Data.Log(assignment.Attempt), StringComparison.Ordinal);
    }

    /// <summary>With -v, timeout says so when it passes a signal on: that would be the program's second.</summary>
    [Theory]
    [InlineData("exec timeout -v 600 sh saver")]
    [InlineData("timeout -v 600 sh saver; true")]
    [InlineData("timeout -v --foreground 600 sh saver; true")]
    [InlineData("setsid timeout -v 600 sh saver; true")]
    [InlineData("timeout -v 600 timeout -v 500 sh saver | cat")]
    [InlineData("timeout -v 600 sh -c 'sh saver | cat'")]
    public async Task A_program_below_a_wrapper_is_asked_once(string script)
    {
        var assignment = _bench.Assignment(["sh", "-c", $"cat >saver <<'E'\n{Saver}\nE\n{script}"]);
        _bench.Host.Start(assignment);
        await Within.Line(_bench.InTask(assignment.Attempt, "work/ready"));

        _bench.Host.Stop(assignment.Attempt, AttemptEndCause.Preempted, TimeSpan.FromMinutes(10));
        await Within.Line(_bench.InTask(assignment.Attempt, "work/asked"));
        await File.WriteAllTextAsync(_bench.InTask(assignment.Attempt, "work/go"), "");
        await _bench.Reports.HasEnded(assignment.Attempt);

        var log = _bench.Data.Log(assignment.Attempt);
        Assert.DoesNotContain("timeout:", log, StringComparison.Ordinal);
        Assert.Single(log.Split('\n'), "saving");
    }

    [Fact]
    public async Task Who_is_left_when_the_grace_is_over_is_killed()
    {
        var assignment = _bench.Assignment(["sh", "-c", "sh -c 'trap : TERM; echo $$ >ready; while :; do sleep 0.05; done'; echo on"]);
        _bench.Host.Start(assignment);
        var deaf = int.Parse(await Within.Line(_bench.InTask(assignment.Attempt, "work/ready")), null);

        _bench.Host.Stop(assignment.Attempt, AttemptEndCause.Cancelled, TimeSpan.FromMilliseconds(100));
        await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.False(ProcStat.Read(deaf) is { IsLiving: true });
    }

    [Fact]
    public async Task A_stopped_process_goes_on_to_hear_that_it_is_asked()
    {
        var assignment = _bench.Assignment(["sh", "-c", "trap 'exit 5' TERM; echo r >ready; kill -STOP $$; while :; do sleep 0.05; done"]);
        _bench.Host.Start(assignment);
        await Within.Line(_bench.InTask(assignment.Attempt, "work/ready"));
        await Within.Line(_bench.InTask(assignment.Attempt, "pid"));
        var pid = ProcessIdentity.Read(_bench.InTask(assignment.Attempt, "pid"))!.Value.Pid;
        await Within.So(() => ProcStat.Read(pid)?.State == 'T', "it has stopped itself");

        _bench.Host.Stop(assignment.Attempt, AttemptEndCause.Preempted, TimeSpan.FromMinutes(10));

        Assert.Equal(5, (await _bench.Reports.HasEnded(assignment.Attempt)).ExitCode);
    }

    [Fact]
    public async Task Who_left_the_session_and_has_shed_its_mark_ends_with_the_attempt()
    {
        var assignment = _bench.Assignment(["sh", "-c", "setsid env -i /bin/sh -c 'echo $$ >escaped; exec /bin/sleep 600' & while [ ! -s escaped ]; do sleep 0.05; done"]);

        await _bench.Run(assignment);

        var escaped = int.Parse(await Within.Line(_bench.InTask(assignment.Attempt, "work/escaped")), null);
        Assert.False(ProcStat.Read(escaped) is { IsLiving: true });
    }
}
