using System.Net.Sockets;
using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;
using Microsoft.Extensions.Logging.Abstractions;

namespace Lepton.Agent.Tests.Keeping;

/// <summary>A keeper that lives and does nothing, under an agent that lives and renews the lease.</summary>
[IntegrationTier]
public sealed class KeeperWatchTests : IAsyncDisposable
{
    private const int SigStop = 19;

    private readonly Bench _bench = new();
    private bool _isSilent;

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task One_that_was_stopped_goes_on_and_no_task_loses_its_work()
    {
        var assignment = _bench.Assignment(["sh", "-c", "echo r >ready; while [ ! -e go ]; do sleep 0.05; done; exit 7"]);
        _bench.Host.Start(assignment);
        await Within.Line(_bench.InTask(assignment.Attempt, "work/ready"));
        var keeper = (await _bench.Keepers.Begin()).Pid;
        var watch = Watch(_bench.Keepers);

        Native.Kill(keeper, SigStop);
        await Within.So(() => ProcStat.Read(keeper) is { State: 'T' }, "the keeper to stop");
        while (ProcStat.Read(keeper) is { State: 'T' }) await watch.Look();
        Assert.True(_isSilent);

        await File.WriteAllTextAsync(_bench.InTask(assignment.Attempt, "work/go"), "");
        var end = await _bench.Reports.HasEnded(assignment.Attempt);
        await watch.Look();

        Assert.Equal((AttemptEndCause.ExitNonZero, 7), (end.Cause, end.ExitCode));
        Assert.False(_isSilent);
    }

    [Fact]
    public async Task One_that_hangs_is_ended_and_another_starts_the_next_tasks()
    {
        const string Build = "hanging";
        using var keepers = new Keepers(_bench.Folder, _bench.Exits, Build);
        using var door = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        door.Bind(new UnixDomainSocketEndPoint(Path.Combine(_bench.Folder, "keeper", Build + ".sock")));
        door.Listen();
        var stand = await _bench.Launch(_bench.NewAttempt(), TimeSpan.Zero, "sleep", "600");
        var opening = keepers.Begin();
        using var agent = await door.AcceptAsync();
        agent.Send(new Frame("hello", [("pid", Frame.Text(stand.Identity.Pid))]).ToBytes());
        agent.Send(new Frame("all", []).ToBytes());
        var first = await opening;
        var started = keepers.Start(_bench.Plan(_bench.NewAttempt(), "true"));
        var watch = Watch(keepers);

        while (keepers.Living.Contains(first)) await watch.Look();

        await Within.Limit(stand.Exited, "the one that hangs to be ended");
        await Assert.ThrowsAsync<KeeperLostException>(() => started);
        var process = await keepers.Start(_bench.Plan(_bench.NewAttempt(), "sh", "-c", "exit 3"));
        await Within.Limit(process.Exited, "a task of the next keeper to end");
        Assert.Equal(3, process.End?.Code);
        await watch.Look();
        Assert.False(_isSilent);
    }

    /// <summary>Until the end is reported nobody starts the next attempt.</summary>
    [Fact]
    public async Task The_end_of_its_tasks_is_told_when_nothing_of_them_lives()
    {
        const string Script = "setsid sleep 600 & echo $! >escaped; trap 'echo s >saved; exit 0' TERM; "
            + "echo r >ready; while :; do sleep 0.05; done";
        var assignment = _bench.Assignment(["sh", "-c", Script], t => t with { Grace = TimeSpan.FromMinutes(10) });
        _bench.Host.Start(assignment);
        await _bench.Reports.HasStarted(assignment.Attempt);     // a start that is not told yet is broken off
        await Within.Line(_bench.InTask(assignment.Attempt, "work/ready"));
        var escaped = int.Parse(await Within.Line(_bench.InTask(assignment.Attempt, "work/escaped")), null);
        var keeper = await _bench.Keepers.Begin();
        Native.Kill(keeper.Pid, SigStop);

        await _bench.Keepers.Replace(keeper);
        var end = await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.False(ProcStat.Read(escaped) is { IsLiving: true });
        Assert.False(ProcStat.Read(keeper.Pid) is { IsLiving: true });
        Assert.Equal("s", WholeFile.Line(_bench.InTask(assignment.Attempt, "work/saved")));
        Assert.Equal(AttemptEndCause.NodeLost, end.Cause);
        Assert.Contains("ended or hung", end.Message, StringComparison.Ordinal);
        Assert.Equal(AttemptEndCause.Completed, (await _bench.Run(_bench.Assignment(["true"]))).Cause);
    }

    [Fact]
    public async Task An_agent_that_comes_back_wakes_the_keeper_it_finds_stopped()
    {
        var attempt = _bench.NewAttempt();
        int keeper;
        using (var before = new Keepers(_bench.Folder, _bench.Exits))
        {
            keeper = (await before.Begin()).Pid;
            await before.Start(_bench.Plan(attempt, "sleep", "600"));
        }

        Native.Kill(keeper, SigStop);
        using var next = new Keepers(_bench.Folder, _bench.Exits) { LookAfter = TimeSpan.FromMilliseconds(50) };
        await Within.Limit(next.Join(), "the keeper to answer");

        Assert.Equal([keeper], next.Processes);
        next.Find(attempt)!.Stop(TimeSpan.Zero, ask: false);
    }

    private KeeperWatch Watch(Keepers keepers) => new(keepers, isSilent => _isSilent = isSilent, NullLogger.Instance);
}
