using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.StateMachines.Nodes;
using Lepton.Scheduling.StateMachines.Regions;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>A gang of two, from the agents' meters through two nodes to the region and back.</summary>
public sealed class WatchdogTests
{
    private static readonly ProgressPolicy s_auto = new(null, TimeSpan.FromMinutes(10));
    private static readonly ProgressPolicy s_minute = s_auto with { Timeout = TimeSpan.FromMinutes(1) };

    private readonly MachineHarness _region = new(() => new RegionMachine(Some.East, Some.Settings()));
    private Member[] _members = [];

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void One_member_keeps_its_gang_alive_and_all_are_ended_after_the_timeout(int reporter)
    {
        Start(s_minute);
        Run(900, reporter);

        AssertEndedAfter(60);
        Assert.Equal("TaskNoProgress", Assert.Single(_region.Told).Kind);
        var end = _members[0].End();
        Assert.InRange(end.Stalled.TotalSeconds, 60, 63);
        Assert.Matches(@"^It made no progress for 1m(\ds)?\.", end.Message);
    }

    [Theory]
    [InlineData(0, 1, 600)]
    [InlineData(1, 1, 600)]
    [InlineData(10, 1, 120)]
    [InlineData(3, 200, 1000)]
    public void Auto_follows_the_longest_gap_once_there_is_one(int steps, int gap, int timeout)
    {
        Start(s_auto);
        Run(steps * gap, reporter: 0, gap);

        AssertEndedAfter(timeout);
    }

    [Fact]
    public void A_restarted_agent_counts_anew_and_its_node_remembers_the_gap()
    {
        Start(s_auto);
        Run(590, reporter: 0, gap: 200);

        _members[0].RestartAgent();

        AssertEndedAfter(1000);
    }

    [Fact]
    public void The_pause_of_a_member_that_reports_nothing_does_not_count()
    {
        Start(s_minute);
        Run(100, reporter: 0);

        _members[1].IsPaused = true;
        Run(300);
        _members[1].IsPaused = false;

        AssertEndedAfter(60);
    }

    [Fact]
    public void A_gang_with_a_silent_agent_is_not_judged()
    {
        Start(s_minute);
        Run(100, reporter: 0);
        Run(43);

        _members[1].IsSilent = true;
        Run(20);

        Assert.Null(_members[0].Stop);
    }

    [Fact]
    public void A_verdict_is_dropped_if_the_next_heartbeat_shows_a_pause()
    {
        Start(s_minute);
        Run(10, reporter: 0);
        Run(60);
        Assert.Contains(_region.AllSent, sent => sent.Body is StallVerdict { Action: StallAction.End });

        foreach (var member in _members) member.IsPaused = true;
        Run(5);

        Assert.All(_members, member => Assert.Null(member.Stop));
    }

    [Fact]
    public void The_end_of_the_reporting_member_is_progress()
    {
        Start(s_minute);
        Run(900, reporter: 0);

        _region.Ask(new TaskSettled(Some.Task()));
        _members = _members[1..];

        AssertEndedAfter(60);
    }

    [Fact]
    public void Without_the_field_a_stall_is_told_once_across_a_restart_and_ends_with_the_next_step()
    {
        Start(null);
        Run(10, reporter: 0);
        var lastStep = _region.Now;
        Run(200);
        foreach (var member in _members) member.Node.Restart();
        Run(99);
        Assert.All(_members, member => Assert.Equal(lastStep, member.Told.StalledSince));

        Run(3, reporter: 0);

        Assert.Single(_region.Told);
        Assert.All(_members, member => Assert.True(member is { Stop: null, Told.StalledSince: null }));
        Assert.Equal(300, _members[0].Told.Stalled.TotalSeconds);
    }

    [Fact]
    public void A_gang_that_reports_nothing_gets_no_warning_and_a_new_region_hears_of_it_again()
    {
        Start(null);
        Run(3600);
        _members[0].Node.Ask(new FenceNode(Some.N1, new Epoch(9)));
        Run(1);

        Assert.Empty(_region.Told);
        Assert.Equal([2, 1], _members.Select(one => one.Node.AllSent.Count(sent => sent.Body is ActivityChanged)));
    }

    private void AssertEndedAfter(int seconds)
    {
        Run(seconds - 1);
        Assert.All(_members, member => Assert.Null(member.Stop));
        Run(3);
        Assert.All(_members, member => Assert.Equal(AttemptEndCause.Stalled, member.Stop?.Cause));
    }

    private void Start(ProgressPolicy? policy)
    {
        var template = Some.Template(4000) with { GangSize = 2, Progress = policy };
        var spec = Some.Node();
        _region.Activate().Answer<ClaimOwnership>(RegionHarness.Seat);
        foreach (var node in new[] { Some.N1, Some.N2 }) _region.Ask(Specs.Says(node, spec: spec));
        _region.Ask(Specs.Ready(Specs.Job(Specs.Group("main", 0, 2, template))));
        _region.AnswerDispatches();
        var orders = _region.AllSent.Select(sent => sent.Body).OfType<Dispatch>();
        _members = [.. orders.Select(order => new Member(order.Run.Task.Index, order.Node!.Value, template))];
        Assert.Equal(2, _members.Length);
    }

    private void Run(int seconds, int? reporter = null, int gap = 1)
    {
        for (var second = 1; second <= seconds; second++)
        {
            _region.Pass(TimeSpan.FromSeconds(1));
            foreach (var member in _members)
            {
                member.Beat(member.Attempt.Task.Index == reporter && second % gap == 0);
                var node = member.Node;
                while (node.HasWaiting<ActivityChanged>()) _region.Ask(node.Answer<ActivityChanged>(Ack.Done));
            }

            while (_region.HasWaiting<StallVerdict>())
            {
                var verdict = _region.Answer<StallVerdict>(Ack.Done);
                _members.Single(member => member.Attempt == verdict.Attempt).Node.Ask(verdict);
            }
        }
    }

    private sealed class Member
    {
        private readonly NodeId _id;
        private readonly TaskTemplate _template;
        private ActivityMeter _meter;
        private long _beats;

        public Member(int index, NodeId id, TaskTemplate template)
        {
            (Attempt, _id, _template) = (Some.Attempt(1, index), id, template);
            Node = new MachineHarness(() => new NodeMachine(id, Some.Settings()))
            {
                Agrees = static message => message is ActivityChanged or AttemptEnded ? null : Ack.Done,
            }.Activate();
            Node.Ask(new AgentBeat(id, 1, ++_beats, Some.Node(), [], false));
            Node.Ask(new Offer(Attempt, Some.Run(index), Some.Epoch1));
            _meter = new(template, Node.Now);
        }

        public AttemptId Attempt { get; }

        public MachineHarness Node { get; }

        public bool IsPaused { get; set; }

        public bool IsSilent { get; set; }

        public StopOrder? Stop { get; private set; }

        public AttemptStarted Told => Node.AllSent.Select(sent => sent.Body).OfType<AttemptStarted>().Last();

        public void RestartAgent() => _meter = new(_template, Node.Now);

        public void Beat(bool hasAdvanced)
        {
            Node.Pass(TimeSpan.FromSeconds(1));
            if (IsPaused) _meter.Interrupt(Node.Now);
            _meter.Observe(Node.Now, hasAdvanced);
            if (!IsSilent) Stop = Send(null).Stop.SingleOrDefault();
        }

        public AttemptEnd End()
        {
            Send(AttemptEnd.Bare(AttemptEndCause.Stalled, "It was killed.", Node.Now));
            return Node.Waiting<AttemptEnded>().End;
        }

        private LeaseReply Send(AttemptEnd? end)
        {
            var held = new AgentAttempt(Attempt, Some.Epoch1, TaskPhase.Running, MachineHarness.Start, end, [])
            {
                Activity = _meter.Activity, IsPaused = IsPaused,
            };
            return (LeaseReply)Node.Ask(new AgentBeat(_id, 1, ++_beats, Some.Node(), [held], false))!;
        }
    }
}
