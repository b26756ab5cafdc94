using Lepton.Agent.Keeping;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Keeping;

/// <summary>All that a task prints stands in its log, in order.</summary>
[IntegrationTier]
public sealed class LogPipeTests : IAsyncDisposable
{
    /// <summary>Far more than a pipe holds.</summary>
    private const string Much = "seq 100000";
    private const string Waits = "echo r >ready; while [ ! -e go ]; do sleep 0.05; done 2>/dev/null";

    private static readonly string s_much = string.Concat(Enumerable.Range(1, 100_000).Select(n => $"{n}\n"));

    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData("echo two >/dev/stderr")]
    [InlineData("echo two >/dev/stdout")]
    [InlineData("echo two >/proc/self/fd/1")]
    [InlineData("echo two | tee /dev/stderr >/dev/null")]
    [InlineData("exec 2>/dev/stdout; echo two >&2")]
    public async Task A_program_that_opens_its_output_anew_loses_nothing(string second)
    {
        var assignment = _bench.Assignment(["sh", "-c", $"echo one; {second}; echo three; printf four >&2"]);

        await _bench.Run(assignment);

        Assert.Equal("one\ntwo\nthree\nfour", _bench.Data.Log(assignment.Attempt));
    }

    [Fact]
    public async Task Tasks_that_print_much_at_the_same_time_have_whole_logs_of_their_own()
    {
        var all = Enumerable.Range(0, 8).Select(n => _bench.Assignment(["sh", "-c", $"{Much}; echo end {n}"])).ToList();

        await Task.WhenAll(all.Select(_bench.Run));

        Assert.All(all, (one, n) => Assert.Equal($"{s_much}end {n}\n", _bench.Data.Log(one.Attempt)));
    }

    [Fact]
    public async Task A_program_that_makes_its_output_non_blocking_lets_no_other_one_fail()
    {
        const string First = "echo first | dd oflag=nonblock status=none";
        const string AtOnce = $"{Much} | dd bs=1M iflag=fullblock status=none";
        var assignment = _bench.Assignment(["sh", "-c", $"{First}; {Waits}; {AtOnce}"]);
        _bench.Host.Start(assignment);
        await Within.Line(_bench.InTask(assignment.Attempt, "log"));

        await File.WriteAllTextAsync(_bench.InTask(assignment.Attempt, "work/go"), "");

        Assert.Equal(0, (await _bench.Reports.HasEnded(assignment.Attempt)).ExitCode);
        Assert.Equal($"first\n{s_much}", _bench.Data.Log(assignment.Attempt));
    }

    [Theory]
    [InlineData("exec sh program")]
    [InlineData("timeout 600 sh program; true")]
    public async Task The_agent_keeps_what_a_task_prints_after_its_keeper_was_killed(string script)
    {
        var keeper = await _bench.Keepers.Begin();
        var program = $"trap '{Much}; exit 0' TERM; {Waits}";
        string[] command = ["sh", "-c", $"cat >program <<'E'\n{program}\nE\n{script}"];
        var assignment = _bench.Assignment(command, t => t with { Grace = TimeSpan.FromMinutes(10) });
        _bench.Host.Start(assignment);
        await _bench.Reports.HasStarted(assignment.Attempt);
        await Within.Line(_bench.InTask(assignment.Attempt, "work/ready"));

        Native.Kill(keeper.Pid, Native.SigKill);

        Assert.Equal(AttemptEndCause.NodeLost, (await _bench.Reports.HasEnded(assignment.Attempt)).Cause);
        Assert.Equal(s_much, _bench.Data.Log(assignment.Attempt));
    }

    [Fact]
    public async Task The_guard_keeps_what_a_task_prints_after_keeper_and_agent_were_killed()
    {
        var (keeper, attempt) = (await _bench.Keepers.Begin(), _bench.NewAttempt());
        await _bench.Launch(attempt, TimeSpan.Zero, "sh", "-c", $"{Waits}; {Much}");
        _bench.Keepers.Dispose();

        Native.Kill(keeper.Pid, Native.SigKill);
        await File.WriteAllTextAsync(_bench.InTask(attempt, "go"), "");

        await Within.So(() => File.ReadAllText(_bench.InTask(attempt, "log")) == s_much, "the log is whole");
    }

    [Fact]
    public void A_log_says_what_a_full_disk_did_not_take()
    {
        var log = Path.Combine(_bench.Folder, "log");
        File.CreateSymbolicLink(log, "/dev/full");
        var pipe = LogPipe.Make(_bench.Folder)!;
        Native.Append(pipe.Path, "lost\n");
        Assert.True(pipe.Copy());

        File.Delete(log);
        Native.Append(pipe.Path, "kept\n");
        pipe.Close();

        const string Note = "[lepton: 5 bytes of this log are lost here: no space left on device]";
        Assert.Equal($"\n{Note}\nkept\n", File.ReadAllText(log));
    }
}
