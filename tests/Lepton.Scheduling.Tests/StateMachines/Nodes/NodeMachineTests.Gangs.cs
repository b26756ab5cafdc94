using Lepton.Model;
using Lepton.Scheduling.StateMachines.Nodes;

namespace Lepton.Scheduling.Tests.StateMachines.Nodes;

/// <summary>Members of a gang are handed out with the addresses of all, and with a port of their own.</summary>
public sealed partial class NodeMachineTests
{
    private const int FirstPort = 30_500;

    private static GangRun Gang(params int[] members) => new(members[0], [.. members], new Epoch(1), members[0]);

    /// <summary>A node that its agent says is at 10.0.0.1, with so many ports.</summary>
    private MachineHarness Reachable(int ports = 4)
    {
        var node = new MachineHarness(() => new NodeMachine(Some.N1, Settings), Settings).Activate();
        var beat = Message(1, ++_sequence);
        node.Ask(beat with { Spec = beat.Spec with { Address = "10.0.0.1", FirstPort = FirstPort, Ports = ports } });
        return node;
    }

    private static Offer Member(int index, GangRun gang, bool isNoOp = false)
    {
        var offer = Offer(index: index, milli: 100);
        var template = offer.Run.Template with { InAgentNoOp = isNoOp };
        return offer with { Run = offer.Run with { Gang = gang, Template = template } };
    }

    [Fact]
    public void A_member_is_handed_out_when_the_nodes_of_all_have_said_where_they_are()
    {
        var node = Reachable();
        node.Ask(Member(0, Gang(0, 1)));
        node.Answer<ConfirmGrant>(new GangComplete([Some.N1, Some.N2]));
        Assert.Empty(Beat(node).Assign);

        Assert.Equal(Some.N2, node.Answer<AskPlace>(new MeetingPlace("10.0.0.2", 0)).Node);

        var assigned = Assert.Single(Beat(node).Assign);
        Assert.Equal([Some.N1, Some.N2], assigned.GangNodes);
        Assert.Equal(["10.0.0.1", "10.0.0.2"], assigned.GangAddresses);
        Assert.Equal(FirstPort, assigned.GangPort);
    }

    [Fact]
    public void A_gang_takes_a_key()
    {
        var node = Reachable();
        node.Ask(Member(0, Gang(0, 1)));
        node.Answer<ConfirmGrant>(new GangComplete([Some.N1, Some.N2]));

        node.Answer<AskPlace>(new MeetingPlace("10.0.0.2", 0));

        Assert.True(Assert.Single(Beat(node).Assign).GangTakesKey);
    }

    [Theory]
    [InlineData("nfs", "default", "nfs")]
    [InlineData("nfs", "vision", null)]
    [InlineData("other", "default", null)]
    public void A_gang_shares_the_volume_that_all_nodes_offer_its_team(string name, string team, string? used)
    {
        var (node, offer) = (Reachable(), Member(0, Gang(0, 1)));
        var beat = Message(1, ++_sequence);
        var ours = TaskNeeds.AllOfAgents.AddRange(VolumeAbilities.OfferedForCheckpoints("nfs", []));
        node.Ask(beat with { Spec = beat.Spec with { Abilities = ours } });
        var task = offer.Run.Template with { CheckpointFolder = "out", GangSize = 2 };
        node.Ask(offer with { Run = offer.Run with { Template = task, Tenant = new("default") } });
        node.Answer<ConfirmGrant>(new GangComplete([Some.N1, Some.N2]));

        var theirs = VolumeAbilities.OfferedForCheckpoints(name, [new(team)]);
        node.Answer<AskPlace>(new MeetingPlace("10.0.0.2", 0) { CheckpointAbilities = [.. theirs] });

        var lease = node.Ask(beat with { Sequence = ++_sequence, Spec = beat.Spec with { Abilities = ours } });
        Assert.Equal(used, Assert.Single(Assert.IsType<LeaseReply>(lease).Assign).CheckpointVolume);
    }

    [Fact]
    public void The_node_of_the_first_member_tells_the_port_of_this_gang_also_after_a_restart()
    {
        var node = Reachable();
        node.Ask(Member(0, Gang(0, 1)));
        node.Ask(Member(2, Gang(2, 3)));
        node.Ask(Member(5, Gang(4, 5)));

        node.Restart();

        MeetingPlace Ask(int first) =>
            Assert.IsType<MeetingPlace>(node.Ask(new AskPlace(Some.N1, Some.Attempt(index: 1), Some.Task(first))));
        Assert.Equal([FirstPort, FirstPort + 1, 0], new[] { 0, 2, 4 }.Select(first => Ask(first).Port));
        Assert.Equal("10.0.0.1", Ask(0).Address);
    }

    [Fact]
    public void No_two_gangs_have_one_port_and_those_beyond_the_last_have_none()
    {
        var node = Reachable(ports: 3);
        for (var first = 0; first < 8; first += 2) node.Ask(Member(first, Gang(first, first + 1)));

        Assert.Equal(
            [FirstPort, FirstPort + 1, FirstPort + 2, 0], node.RowAs<NodeRow>().Grants.Select(g => g.GangPort));
    }

    [Fact]
    public void A_node_that_refuses_to_name_its_place_keeps_nobody_waiting()
    {
        var node = Reachable();
        node.Ask(Member(1, Gang(0, 1)));
        node.Answer<ConfirmGrant>(new GangComplete([Some.N2, Some.N1]));
        node.Answer<AskPlace>(new Refused(RefusalCode.Invalid, "does not take AskPlace"));

        var assigned = Assert.Single(Beat(node).Assign);
        Assert.Equal(["", "10.0.0.1"], assigned.GangAddresses);
        Assert.Equal(0, assigned.GangPort);
    }

    [Fact]
    public void What_runs_no_process_asks_nobody()
    {
        var node = Reachable();
        node.Ask(Member(0, Gang(0, 1), isNoOp: true));
        node.Answer<ConfirmGrant>(new GangComplete([Some.N1, Some.N2]));

        Assert.False(node.HasWaiting<AskPlace>());
        Assert.Single(Beat(node).Assign);
    }
}
