using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Nodes;

namespace Lepton.Scheduling.Tests.StateMachines.Outages;

/// <summary>Long leases, pauses and stalls, as a node of us-east sees them.</summary>
public sealed class NodeOutageTests
{
    private static readonly RegionSettings s_settings = Some.Settings();
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_giveUp = s_settings.NodeLease + s_settings.LeaseMargin;
    private static readonly AttemptId s_own = Some.Attempt(), s_guest = new(new(new JobId(Some.West, "j"), 0), 1);

    private readonly MachineHarness _node = new MachineHarness(() => new NodeMachine(Some.N1, s_settings))
    {
        Agrees = static message => message is ConfirmGrant or NodeChanged or AttemptStarted ? Ack.Done : null,
    }.Activate();

    private long _sequence;
    private LeaseReply? _last;

    private NodePhase Phase => _node.RowAs<NodeRow>().Phase;

    [Fact]
    public void Is_not_given_up_within_an_announced_outage_even_after_a_restart()
    {
        Run(s_own);
        var call = Announce();

        Assert.Equal((s_hour, true), (Beat(Held(s_own)).Lease, _last!.IsLong));
        Assert.Equal(Ack.Done, _node.ReplyTo(call));
        _node.Restart().Pass(s_hour);
        Assert.NotEqual(NodePhase.Lost, Phase);
        _node.Pass(TimeSpan.FromMinutes(4));
        Assert.Equal(NodePhase.Lost, Phase);
    }

    [Fact]
    public void Keeps_its_promise_until_the_agent_shows_the_short_lease()
    {
        Run(s_own);
        Announce();
        Beat(Held(s_own));
        _node.Restart();

        Assert.Equal(s_settings.NodeLease, Beat(Held(s_own)).Lease);
        _node.Pass(s_giveUp * 2);
        Assert.NotEqual(NodePhase.Lost, Phase);
        Beat(Held(s_own));
        _node.Pass(s_giveUp);
        Assert.Equal(NodePhase.Lost, Phase);
    }

    [Fact]
    public void A_removed_node_is_not_waited_for()
    {
        Run(s_own);
        Announce();
        Beat(Held(s_own));

        _node.Ask(new HoldNode(Some.N1, NodeHold.Removed, 1, null));
        _node.Pass(s_giveUp);

        Assert.Equal(NodePhase.Lost, Phase);
    }

    [Fact]
    public void A_guest_whose_owner_has_promised_nothing_is_paused_before_the_long_lease()
    {
        Run(s_guest);
        Announce();

        Assert.Equal(s_guest, Assert.Single(Beat(Held(s_guest)).Pause));
        Assert.False(_last!.IsLong);
        Assert.True(Beat(Held(s_guest, isPaused: true)).IsLong);
        Assert.False(_node.HasWaiting<StillWanted>());
    }

    [Fact]
    public void Resumes_its_own_attempt_at_once_and_kills_one_that_it_gave_up()
    {
        Run(s_own);
        _node.Restart();
        Assert.Equal(s_own, Assert.Single(Beat(Held(s_own, isPaused: true)).Resume));

        _node.Pass(s_giveUp);

        Assert.Null(Assert.Single(Beat(Held(s_own, isPaused: true)).Stop).Grace);
        Assert.Empty(_last!.Resume);
    }

    [Fact]
    public void Resumes_a_guest_only_on_a_fresh_answer_of_its_owner()
    {
        Run(s_guest);
        Assert.Empty(Beat(Held(s_guest, isPaused: true)).Resume);
        _node.Pass(s_settings.NodeLease / 2);
        _node.Answer<StillWanted>(Ack.Done);
        Assert.Empty(Beat(Held(s_guest, isPaused: true)).Resume);

        Assert.True(_node.Answer<StillWanted>(Ack.Done).Resumes);

        Assert.Equal(s_guest, Assert.Single(Beat(Held(s_guest, isPaused: true)).Resume));
    }

    [Fact]
    public void Kills_a_paused_guest_that_its_owner_has_replaced()
    {
        Run(s_guest);
        Beat(Held(s_guest, isPaused: true));

        _node.Answer<StillWanted>(new Stale("attempt", 1, 2));

        Assert.Null(Assert.Single(Beat(Held(s_guest, isPaused: true)).Stop).Grace);
        Assert.Empty(_last!.Resume);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_expired_lease_is_an_outage_only_if_the_region_was_away(bool wasAway)
    {
        _node.Pass(TimeSpan.FromSeconds(1));
        Run(s_own);
        if (wasAway) _node.Restart();

        Beat(Held(s_own) with { End = Some.End(AttemptEndCause.LeaseExpired) });

        Assert.Equal(wasAway, _node.Waiting<AttemptEnded>().End.IsOutage);
    }

    [Fact]
    public void Waits_while_its_region_says_so()
    {
        Run(s_own);
        _node.Ask(new AwaitAgent(_node.Now + (s_giveUp * 3)));

        _node.Pass(s_giveUp * 2);
        Assert.NotEqual(NodePhase.Lost, Phase);
        _node.Pass(s_giveUp);
        Assert.Equal(NodePhase.Lost, Phase);
    }

    [Fact]
    public void After_a_stall_the_agent_gets_a_whole_lease()
    {
        var (silence, row) = (new AgentSilence(s_settings), new NodeRow { Node = Some.N1, Epoch = default, Phase = 0 });
        var start = new Moment(MachineHarness.Start, 1);
        silence.Begin(start);
        silence.Watch(row, TimeSpan.Zero, start, new Effects());

        silence.Wake(start with { At = start.At + s_hour });

        Assert.Equal(start.At + s_hour + s_giveUp, silence.GiveUpAt(row, TimeSpan.Zero));
    }

    private static AgentAttempt Held(AttemptId attempt, bool isPaused = false) =>
        new(attempt, Some.Epoch1, TaskPhase.Running, MachineHarness.Start, null, []) { IsPaused = isPaused };

    private void Run(AttemptId attempt)
    {
        Beat();
        _node.Ask(new Offer(attempt, Some.Run() with { Task = attempt.Task }, Some.Epoch1));
        Assert.Single(Beat().Assign);
        Beat(Held(attempt));
    }

    private CallId Announce(params RegionId[] owners) => _node.Post(
        new ExtendLease(Some.N1, new(_node.Now + s_hour, _node.Now.AddSeconds(30)), [Some.East, .. owners]));

    /// <summary>Sends the heartbeat of an agent that has obeyed the last reply.</summary>
    private LeaseReply Beat(params AgentAttempt[] held)
    {
        var beat = new AgentBeat(Some.N1, 1, ++_sequence, Some.Node(), [.. held], false)
        {
            LeaseLeft = _last?.Lease ?? TimeSpan.Zero,
            Remembered = _last?.NodeEpoch ?? Epoch.None,
        };
        return _last = Assert.IsType<LeaseReply>(_node.Ask(beat));
    }
}
