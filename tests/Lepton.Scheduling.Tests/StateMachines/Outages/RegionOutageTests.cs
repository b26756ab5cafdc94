using Lepton.Model;
using Lepton.Scheduling.Tests.StateMachines.Regions;

namespace Lepton.Scheduling.Tests.StateMachines.Outages;

/// <summary>What us-east agrees with eu-west for an outage, and what it makes of silent nodes.</summary>
public sealed class RegionOutageTests
{
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1), s_second = TimeSpan.FromSeconds(1);
    private static readonly AnnounceOutage s_announce = new(s_hour, TimeSpan.FromSeconds(20));
    private static readonly TaskId s_guest = new(new JobId(Some.West, "j"), 0);

    [Fact]
    public void An_idle_region_stops_at_once_and_stores_nothing()
    {
        var region = RegionHarness.Confirmed().WithNodes(Some.N1);

        Assert.Null(Assert.IsType<OutageAnnounced>(region.Ask(s_announce)).Until);
        Assert.Null(region.RowAs<RegionRow>().Outage);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Guests_are_covered_only_if_their_owner_gives_the_lease(bool gives)
    {
        var region = WithGuest(gives);

        var call = region.Post(s_announce);
        region.Pass(s_second * 4);

        Assert.Equal(gives, region.Answer<ExtendLease>(Ack.Done).Owners.Contains(Some.West));
        var done = Assert.IsType<OutageAnnounced>(region.Pass(s_second).ReplyTo(call));
        Assert.Equal((0, gives), (done.Unleased.Length, done.UnleasedRegions.IsEmpty));
    }

    [Theory]
    [InlineData(10, 10)]
    [InlineData(4_800, 12)]
    public void The_time_for_an_announcement_grows_with_the_nodes(int nodes, int seconds)
    {
        var region = WithGuest(gives: true);
        for (var n = 1; n < nodes; n++) region.Ask(Specs.Says(new NodeId(Some.East, $"idle{n}")));

        var call = region.Post(s_announce);

        Assert.Null(region.Pass(s_second * (seconds - 0.5)).ReplyTo(call));
        Assert.Equal([Some.N1], Assert.IsType<OutageAnnounced>(region.Pass(s_second).ReplyTo(call)).Unleased);
    }

    [Fact]
    public void Wants_the_lease_until_no_node_holds_one()
    {
        var region = WithGuest(gives: true);
        region.Post(s_announce);
        region.Pass(s_second * 37);
        var row = new NodeRow { Node = Some.N1, Epoch = Some.Epoch1, Phase = NodePhase.Joining };

        region.Answer<DescribeNode>(new NodeDescription(row with { LongLeaseUntil = region.Now + s_hour }, []));
        region.Pass(s_second * 5);
        Assert.True(LastBeat(region).LongLeaseWanted > s_hour / 2);
        region.Answer<DescribeNode>(new NodeDescription(row, []));
        region.Pass(s_second * 6);

        Assert.Equal(TimeSpan.Zero, LastBeat(region).LongLeaseWanted);
    }

    [Fact]
    public void An_owner_keeps_its_promise_through_a_restart_until_a_later_heartbeat_waives_it()
    {
        var region = RegionHarness.Confirmed();
        var wants = new RegionBeat(RegionHarness.Summary(Some.West, sequence: 5)) { LongLeaseWanted = s_hour };
        Assert.Equal(s_hour, Assert.IsType<RegionBeatReply>(region.Ask(wants)).LongLease);
        region.Restart();

        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West, sequence: 4)));
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West, sequence: 6)) { LongLeaseHeld = s_hour });
        Assert.True(Assert.Single(region.RowAs<RegionRow>().Promises).Until >= region.Now + s_hour);
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West, sequence: 7)));

        Assert.Empty(region.RowAs<RegionRow>().Promises);
    }

    [Fact]
    public void Guests_run_on_under_the_long_lease_of_their_owner()
    {
        var region = WithGuest(gives: false);
        region.Agrees = message => message is RegionBeat ? Reply(TimeSpan.FromMinutes(5)) : null;
        region.Pass(s_second);
        region.Agrees = static message => message is RegionBeat ? new Unanswered("away") : null;

        Assert.False(region.Pass(TimeSpan.FromMinutes(4)).HasWaiting<OwnerLost>());
        Assert.True(region.Pass(TimeSpan.FromMinutes(1.1)).HasWaiting<OwnerLost>());
    }

    [Theory]
    [InlineData(5, 9, true)]
    [InlineData(5, 10, false)]
    [InlineData(4, 4, false)]
    public void Waits_and_alerts_when_most_nodes_and_at_least_five_are_silent(int silent, int all, bool waits)
    {
        NodeId[] nodes = [.. Enumerable.Range(1, all).Select(n => new NodeId(Some.East, $"n{n}"))];
        var settings = Some.Settings() with { OutageLease = TimeSpan.FromMinutes(1) };
        var region = RegionHarness.Confirmed(settings).WithNodes(nodes);

        foreach (var node in nodes[..silent])
        {
            var said = Specs.Says(node);
            region.Ask(said with { Version = said.Version + 1, Phase = NodePhase.Suspect, IsSilent = true });
        }

        region.Pass(s_second * 2);
        Assert.Equal(waits ? silent : 0, region.View().AwaitedNodes);
        Assert.Equal(waits ? 1 : 0, region.Told.Count(told => told.Kind == "NodesSilent"));
        Assert.Equal(waits, region.HasWaiting<AwaitAgent>());
        Assert.Equal(0, region.Pass(settings.OutageLease).View().AwaitedNodes);
    }

    [Fact]
    public void A_large_region_waits_for_the_last_agents_as_long_as_some_keep_returning()
    {
        NodeId[] nodes = [.. Enumerable.Range(1, 600).Select(n => new NodeId(Some.East, $"n{n}"))];
        var region = RegionHarness.Confirmed();
        region.Agrees = message => message is AwaitAgent ? Ack.Done : null;
        foreach (var node in nodes) region.Ask(Specs.Says(node) with { IsSilent = true });
        region.Pass(s_second * 2);
        var orders = region.AllSent.Count(sent => sent.Body is AwaitAgent && sent.To == Address.Of(nodes[^1]));
        region.Pass(s_second * 2);
        Assert.Equal(orders, region.AllSent.Count(sent => sent.Body is AwaitAgent && sent.To == Address.Of(nodes[^1])));

        foreach (var returning in (NodeId[][])[nodes[..570], nodes[570..580], nodes[580..590]])
        {
            foreach (var said in returning.Select(node => Specs.Says(node)))
            {
                Assert.Equal(new RegionSize(600), region.Ask(said with { Version = said.Version + 1 }));
            }

            region.Pass(s_second * 50);
        }

        Assert.Equal(10, region.View().AwaitedNodes);
        Assert.Equal(0, region.Pass(s_second * 15).View().AwaitedNodes);
    }

    [Fact]
    public void A_task_takes_the_default_of_its_cohort_along()
    {
        var policy = new DisconnectPolicy(DisconnectAction.Run, s_hour);
        QueueSettings cohort = new() { Name = "lab", Disconnect = policy };
        QueueSettings queue = new() { Name = QueueSettings.DefaultName, Parent = "lab" };
        var region = RegionHarness.Confirmed(Some.Settings() with { Queues = [cohort, queue] }).WithNodes(Some.N1);

        region.Ask(Specs.Ready(Specs.Job(Specs.Group("a", 0, 1))));

        Assert.Equal(policy, Assert.Single(region.Dispatches()).Run.Disconnect);
    }

    private static RegionBeat LastBeat(MachineHarness region) =>
        region.AllSent.Select(sent => sent.Body).OfType<RegionBeat>().Last();

    private static RegionBeatReply Reply(TimeSpan lease) => new(RegionHarness.Summary(Some.West)) { LongLease = lease };

    private static MachineHarness WithGuest(bool gives)
    {
        var region = RegionHarness.Confirmed().WithNodes(Some.N1);
        region.Agrees = message => message is RegionBeat beat ? Reply(gives ? beat.LongLeaseWanted : default) : null;
        region.Ask(new GuestWaits(new AttemptId(s_guest, 1), Some.Run() with { Task = s_guest }));
        region.Answer<RegionBeat>(Reply(default));
        region.AnswerDispatches();
        return region;
    }
}
