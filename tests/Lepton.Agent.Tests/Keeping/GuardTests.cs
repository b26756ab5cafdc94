using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Keeping;

/// <summary>Tasks end in time when their keeper does not see to it.</summary>
[IntegrationTier]
public sealed class GuardTests : IAsyncDisposable
{
    private const int SigStop = 19;

    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData(Native.SigKill)]
    [InlineData(SigStop)]
    public async Task A_keeper_that_is_killed_or_stopped_does_not_keep_tasks_alive_beyond_their_lease(int signal)
    {
        var keeper = (await _bench.Keepers.Begin()).Pid;
        var attempt = _bench.NewAttempt();
        var process = await _bench.Launch(attempt, TimeSpan.Zero, "sh", "-c", "setsid sleep 600 & echo $! >escaped; exec sleep 600");
        var escaped = int.Parse(await Within.Line(_bench.InTask(attempt, "escaped")), null);
        _bench.Keepers.Dispose();       // the agent is gone: nobody else ends them

        Native.Kill(keeper, signal);
        try
        {
            Assert.True(ProcStat.Read(process.Identity.Pid) is { IsLiving: true });
            _bench.Deadline.Renew(_bench.Clock.GetUtcNow() + TimeSpan.FromSeconds(1));

            await Within.So(() => ProcStat.Read(process.Identity.Pid) is not { IsLiving: true }, "the command is gone");
            await Within.So(() => ProcStat.Read(escaped) is not { IsLiving: true }, "who left its session is gone");
        }
        finally
        {
            Native.Kill(keeper, Native.SigKill);
        }
        Assert.True(new Agent.Attempts.AttemptFolder(_bench.TaskFolder(attempt)).ReadProcessEnd().LeaseRanOut);
    }

    /// <summary>The guard looks every 5 s: here it does once between the end of the keeper and that of the lease.</summary>
    [Fact]
    public async Task Tasks_whose_keeper_and_agent_are_killed_have_the_rest_of_their_lease_and_no_more()
    {
        var keeper = (await _bench.Keepers.Begin()).Pid;
        var process = await _bench.Launch(_bench.NewAttempt(), TimeSpan.Zero, "sh", "-c", "trap '' TERM; sleep 600 & wait; sleep 600");
        _bench.Keepers.Dispose();
        var until = _bench.Clock.GetUtcNow() + TimeSpan.FromSeconds(8);
        _bench.Deadline.Renew(until);

        Native.Kill(keeper, Native.SigKill);

        await Within.So(() => ProcStat.Read(process.Identity.Pid) is not { IsLiving: true }, "the command is gone");
        Assert.InRange(_bench.Clock.GetUtcNow(), until - TimeSpan.FromSeconds(1), DateTimeOffset.MaxValue);
    }

    /// <summary>The keeper knows the longer lease only, so the guard comes first.</summary>
    [Fact]
    public async Task A_task_that_the_guard_has_killed_has_lost_its_lease_and_has_not_failed()
    {
        var assignment = _bench.Assignment(["sleep", "600"], Bench.Stopping);
        var ended = _bench.Run(assignment);
        await _bench.Reports.HasStarted(assignment.Attempt);
        await _bench.ShortenLease(TimeSpan.FromMinutes(9));

        _bench.Deadline.Renew(_bench.Clock.GetUtcNow() + TimeSpan.FromSeconds(1));

        Assert.Equal(AttemptEndCause.LeaseExpired, (await ended).Cause);
    }

    [Fact]
    public async Task A_guard_that_is_killed_is_followed_by_another()
    {
        var keeper = await _bench.Keepers.Begin();
        var first = int.Parse(await Within.Line(GuardFile), null);
        Assert.Equal(keeper.Pid, ProcStat.Read(first)!.Value.Parent);

        Native.Kill(first, Native.SigKill);

        await Within.So(() => WholeFile.Line(GuardFile) is { } line && line != first.ToString(System.Globalization.CultureInfo.InvariantCulture), "there is another guard");
    }

    [Fact]
    public async Task Tasks_of_a_keeper_that_was_killed_save_their_work_and_can_start_elsewhere()
    {
        var keeper = await _bench.Keepers.Begin();
        const string Script = "sh -c 'trap \"echo s >saved; exit 0\" TERM; echo r >ready; "
            + "while :; do sleep 0.05; done'; echo on";
        var assignment = _bench.Assignment(["sh", "-c", Script], t => t with { Grace = TimeSpan.FromMinutes(10) });
        _bench.Host.Start(assignment);
        await _bench.Reports.HasStarted(assignment.Attempt);
        await Within.Line(_bench.InTask(assignment.Attempt, "work/ready"));

        Native.Kill(keeper.Pid, Native.SigKill);
        var end = await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.Equal(AttemptEndCause.NodeLost, end.Cause);
        Assert.Equal("s", WholeFile.Line(_bench.InTask(assignment.Attempt, "work/saved")));
        Assert.Equal(AttemptEndCause.Completed, (await _bench.Run(_bench.Assignment(["true"]))).Cause);
    }

    [Fact]
    public async Task Deadlines_are_written_and_read_by_the_clock_that_shells_see()
    {
        // As inside of an LXC container: the machine has been up for longer than /proc/uptime says.
        var uptime = Path.Combine(_bench.Folder, "uptime");
        await File.WriteAllTextAsync(uptime, "100.00 50.00\n");
        var clock = new UptimeClock(uptime);
        var deadline = new DeadlineFile(_bench.Folder, _bench.Clock, clock);

        deadline.Renew(_bench.Clock.GetUtcNow() + TimeSpan.FromHours(1));

        var written = decimal.Parse(WholeFile.Line(deadline.Path)!, System.Globalization.CultureInfo.InvariantCulture);
        Assert.InRange(written, 100m + 3000m, 100m + 3600m);
        Assert.InRange(new Lease(_bench.Folder, clock).Left()!.Value, TimeSpan.FromMinutes(50), TimeSpan.FromMinutes(60));

        var lease = new Lease(_bench.Folder, clock);
        lease.Read();
        var first = lease.Until;
        lease.Read();
        Assert.Equal(first, lease.Until);
    }

    private string GuardFile => Path.Combine(_bench.Folder, "keeper", "guard");
}
