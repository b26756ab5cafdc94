using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Agents;
using StopAttempt = Lepton.Scheduling.StateMachines.Agents.StopAttempt;

namespace Lepton.Scheduling.Tests.StateMachines.Outages;

/// <summary>What an agent does with its attempts while its region is silent, and afterwards.</summary>
public sealed class AgentOutageTests
{
    private static readonly TimeSpan s_lease = TimeSpan.FromSeconds(15), s_hour = TimeSpan.FromHours(1);

    private readonly AgentMachine _agent =
        new(Some.N1, 1, Some.Node(), new AgentSettings(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5)));

    private readonly AgentEffects _fx = new();
    private DateTimeOffset _now = MachineHarness.Start;

    private Moment Now => new(_now, 1);

    [Fact]
    public void Pauses_at_the_end_of_the_lease_and_resumes_only_when_told()
    {
        Run();

        Assert.IsType<PauseAttempt>(Assert.Single(Pass(s_lease)));
        _agent.Paused(Some.Attempt(), _now, _fx);
        Assert.Empty(Pass(s_hour));
        Assert.True(Assert.Single(Beat(reply => reply).Attempts).IsPaused);
        Assert.Empty(Orders());
        Beat(reply => reply with { Resume = [Some.Attempt()] });

        Assert.Equal(new ResumeAttempt(Some.Attempt(), s_hour), Assert.Single(Orders()));
    }

    [Theory]
    [InlineData(false, 15)]
    [InlineData(true, 3615)]
    public void A_pause_is_charged_only_if_the_attempt_continues(bool resumes, int seconds)
    {
        RunAndPause();
        Pass(s_hour);
        if (resumes) Beat(reply => reply with { Resume = [Some.Attempt()] });

        _agent.Ended(Some.Attempt(), Some.End(AttemptEndCause.Superseded) with { EndedAt = _now }, Now, _fx);

        var end = Assert.Single(_agent.NextBeat(Now).Attempts).End!;
        Assert.Equal(MachineHarness.Start.AddSeconds(seconds), end.ChargedUntil);
    }

    [Fact]
    public void A_reply_that_comes_after_its_lease_resumes_nothing()
    {
        RunAndPause();
        var beat = _agent.NextBeat(Now);
        _now += s_lease;

        _agent.BeatAnswered(beat.Sequence, Lease(beat) with { Resume = [Some.Attempt()] }, Now, _fx);

        Assert.Empty(Orders());
    }

    [Fact]
    public void Paused_time_does_not_count_for_the_time_limit()
    {
        RunAndPause(Some.Template(timeLimit: TimeSpan.FromSeconds(20)));
        Assert.Empty(Pass(s_hour));
        Beat(reply => reply with { Resume = [Some.Attempt()] });
        Orders();

        Assert.Empty(Pass(TimeSpan.FromSeconds(4)));
        var stop = Assert.IsType<StopAttempt>(Assert.Single(Pass(TimeSpan.FromSeconds(1))));
        Assert.Equal(AttemptEndCause.TimedOut, stop.Cause);
        _agent.Ended(Some.Attempt(), Some.End(AttemptEndCause.ExitNonZero) with { EndedAt = _now }, Now, _fx);
        var end = Assert.Single(_agent.NextBeat(Now).Attempts).End!;
        Assert.Equal((s_hour, TimeSpan.FromSeconds(20)), (end.Paused, end.RunTime));
    }

    [Theory]
    [InlineData(DisconnectAction.Pause)]
    [InlineData(DisconnectAction.Run)]
    public void Kills_an_attempt_that_has_had_no_lease_for_as_long_as_it_may(DisconnectAction then)
    {
        Run(Some.Template() with { Disconnect = new(then, s_hour) });
        Assert.Equal(then == DisconnectAction.Pause ? 1 : 0, Pass(s_lease).Count);

        Assert.Empty(Pass(s_hour - TimeSpan.FromSeconds(1)));

        var kill = new StopAttempt(Some.Attempt(), AttemptEndCause.LeaseExpired, null);
        Assert.Equal(kill, Assert.Single(Pass(TimeSpan.FromSeconds(1))));
    }

    [Fact]
    public void A_long_lease_holds_until_the_next_reply_takes_it_back()
    {
        Run();
        Beat(reply => reply with { Lease = s_hour, IsLong = true });
        Assert.Empty(Pass(s_hour / 2));

        Assert.Equal(s_hour / 2, Beat(reply => reply).LeaseLeft);

        Assert.Equal(s_lease, _agent.NextBeat(Now).LeaseLeft);
        Assert.IsType<PauseAttempt>(Assert.Single(Pass(s_lease)));
    }

    [Fact]
    public void Reports_the_long_lease_that_an_earlier_agent_left()
    {
        _agent.Inherit(_now + s_hour);

        Assert.Equal(s_hour, _agent.NextBeat(Now).LeaseLeft);
    }

    private static LeaseReply Lease(AgentBeat beat) =>
        new(Some.Epoch1, beat.Sequence, s_lease, [], [], [], TimeSpan.FromSeconds(1));

    private void Run(TaskTemplate? template = null)
    {
        Beat(reply => reply with { Assign = [new Assignment(Some.Attempt(), Some.Epoch1, Some.Run(0, template))] });
        _agent.Started(Some.Attempt(), _now);
        Orders();
    }

    private void RunAndPause(TaskTemplate? template = null)
    {
        Run(template);
        Pass(s_lease);
        _agent.Paused(Some.Attempt(), _now, _fx);
    }

    private AgentBeat Beat(Func<LeaseReply, LeaseReply> change)
    {
        var beat = _agent.NextBeat(Now);
        _agent.BeatAnswered(beat.Sequence, change(Lease(beat)), Now, _fx);
        return beat;
    }

    private List<AgentEffect> Pass(TimeSpan time)
    {
        _now += time;
        _agent.Tick(Now, _fx);
        return Orders();
    }

    /// <summary>Takes the effects that concern attempts.</summary>
    private List<AgentEffect> Orders()
    {
        var orders = _fx.Items.Where(effect => effect is not (BeatNow or RenewDeadline)).ToList();
        _fx.Clear();
        return orders;
    }
}
