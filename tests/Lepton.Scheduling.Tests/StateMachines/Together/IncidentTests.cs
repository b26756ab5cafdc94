using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Together;

/// <summary>A failure of a gang is one incident, which names the member that failed first.</summary>
public sealed class IncidentTests
{
    private readonly GangWorld _gang = new GangWorld().Start();

    [Theory]
    [InlineData(0, 1, 2)]
    [InlineData(0, 2, 1)]
    [InlineData(1, 0, 2)]
    [InlineData(1, 2, 0)]
    [InlineData(2, 0, 1)]
    [InlineData(2, 1, 0)]
    public void The_first_failure_is_the_result_in_any_order_of_reports(params int[] order)
    {
        foreach (var rank in order) _gang.Report(rank, rank == 2 ? _gang.Crash("bad sample") : _gang.Crash(after: 0.5));

        var incident = Assert.Single(_gang.Row.Incidents);
        Assert.Equal((2, GangWorld.Node(2), "bad sample"), (incident.Rank, incident.Node, incident.LastLines));
        Assert.Equal([0, 1], incident.Followers);
        Assert.Equal((1, "task 2: bad sample"), (_gang.Row.Failed, _gang.Row.Message));
    }

    [Fact]
    public void A_member_that_only_lost_its_peer_is_not_first_whatever_its_clock_says()
    {
        _gang.Report(0, _gang.Crash("RuntimeError: Connection closed by peer"));
        _gang.Report(1, _gang.Crash(after: 3));
        _gang.Report(2, _gang.End(AttemptEndCause.Preempted));

        Assert.Equal(1, Assert.Single(_gang.Row.Incidents).Rank);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void A_silent_node_is_awaited_and_explains_the_other_failures(bool isNodeFault, int retries)
    {
        _gang.Report(0, _gang.Crash());
        _gang.Report(1, _gang.Crash());
        _gang.Pass(TimeSpan.FromSeconds(20));
        Assert.Empty(_gang.Row.Incidents.OrEmpty());

        _gang.Report(2, _gang.End(AttemptEndCause.NodeLost) with { IsNodeFault = isNodeFault });

        Assert.Equal((2, retries), (Assert.Single(_gang.Row.Incidents).Rank, _gang.Retries));
        Assert.Equal(AttemptEndCause.NodeLost, _gang.Waits(2).Cause);
        Assert.True(_gang.Waits(0) is { Cause: AttemptEndCause.Preempted, IsFollower: true });
        Assert.Equal(GangWorld.Node(2), _gang.Waits(0).Restart!.FaultyNode);
    }

    [Fact]
    public void Several_lost_members_use_one_retry()
    {
        for (var rank = 0; rank < 3; rank++) _gang.Report(rank, _gang.End(AttemptEndCause.LeaseExpired));

        Assert.Equal(1, _gang.Retries);
    }

    [Fact]
    public void Failures_that_follow_a_drain_are_no_incident()
    {
        _gang.Report(0, _gang.Crash());
        _gang.Report(1, _gang.End(AttemptEndCause.Preempted) with { WasEvicted = true });
        _gang.Report(2, _gang.Crash());

        Assert.Empty(_gang.Row.Incidents.OrEmpty());
        Assert.All(_gang.Tasks, task => Assert.True(task.RowAs<TaskRow>() is { Phase: TaskPhase.Pending, Retries: 0 }));
    }

    [Fact]
    public void Restarts_neither_lose_nor_repeat_an_incident()
    {
        _gang.Save(10);
        _gang.Report(1, _gang.Crash());
        var question = _gang.Tasks[1].AllSent.Single(sent => sent.Body is JudgeGang).Body;
        _gang.Restart();
        _gang.Report(0, _gang.End(AttemptEndCause.Preempted));
        _gang.Report(2, _gang.End(AttemptEndCause.Preempted));
        _gang.Report(1, _gang.Crash());
        _gang.Restart();

        Assert.Equal(1, Assert.IsType<GangVerdict>(_gang.Job.Ask(question)).First);
        var job = Assert.IsType<JobDescription>(_gang.Job.Ask(new DescribeJob(Some.Job)));
        Assert.True(Assert.Single(job.Incidents) is { Rank: 1, Restarted: true, UsedRetry: true });
    }

    [Fact]
    public void A_member_of_a_replica_that_exits_with_0_awaits_its_gang_too()
    {
        var gang = new GangWorld(replica: new("chat", null, TimeSpan.FromMinutes(1))).Start();

        gang.Report(1, gang.End(AttemptEndCause.Completed));

        Assert.True(gang.Tasks[1].RowAs<TaskRow>().AwaitsGang);
    }

    [Fact]
    public void A_gang_restarts_whole_although_members_had_exited_with_0()
    {
        _gang.Save(10);
        _gang.Report(1, _gang.End(AttemptEndCause.Completed));
        _gang.Report(2, _gang.End(AttemptEndCause.Completed));
        _gang.Report(0, _gang.Crash());

        Assert.Equal((JobPhase.Active, 0), (_gang.Row.Phase, _gang.Row.Succeeded));
        Assert.True(Assert.Single(_gang.Row.Incidents) is { Rank: 0, Restarted: true });
    }
}
