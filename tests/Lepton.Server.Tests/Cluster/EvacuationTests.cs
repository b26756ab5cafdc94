using Lepton.Client.Wire;
using Lepton.Model;
using static Lepton.Server.Tests.Cluster.FakeFleet;

namespace Lepton.Server.Tests.Cluster;

public sealed class EvacuationTests
{
    private readonly FakeFleet _fleet = new();
    private readonly Dictionary<string, NodeRow> _nodes = [];
    private readonly List<Holding> _others = [];
    private Holding _own = new(East, new Epoch(2), East, West, 7) { Buddies = [West] };
    private int _attempts;
    private int _machines;
    private Evacuate? _stored = new(false);

    public EvacuationTests()
    {
        var voters = new VoterList(new Epoch(1), 1, [East, West, South]);
        foreach (var region in voters.Regions)
        {
            _fleet.Answer(
                Address.Seat(region),
                _ => new SeatWord(voters.Term, East, default, voters, default, true, true)
                {
                    Held = [_own, .. _others],
                });
            _fleet.Answer(BuddyRoutes.Mirror(region, East), _ => new MirrorView(_own, true) { IsServing = true });
        }

        _fleet.Answer(Address.Of(East), message => message is Evacuate order ? Store(order) : new RegionView(
            ASummary(East, Noon) with { Buddies = [West], IsEvacuated = IsEvacuated, RentedMachines = _machines },
            [.. _nodes.Select(n => ANode(East, n.Key, default) with { Phase = n.Value.Phase, Attempts = _attempts })],
            [])
        {
            EvacuationNumber = _stored?.Number,
        });
        Add("n01", NodeHold.None, null);
    }

    private bool IsEvacuated => _stored?.IsOn == true;

    [Fact]
    public async Task Hands_the_jobs_over_only_when_the_nodes_are_empty()
    {
        _attempts = 2;
        Assert.Equal("us-east/n01", Assert.Single((await Step(dryRun: true)).Nodes));
        Assert.Equal(NodeHold.None, _nodes["n01"].Hold);
        await Step();
        Assert.Equal("Waiting for 2 attempts to end.", (await Step()).Message);
        _attempts = 0;
        Assert.True((await Step(dryRun: true)).HasNextStep);
        Assert.DoesNotContain(_fleet.Asked, asked => asked.Message is Evacuate { Number: 0 });

        Assert.False((await Step()).IsDone);
        Assert.Contains(_fleet.Asked, asked => asked.Message is Evacuate { IsOn: true, Number: 0 });
        _own = _own.HeldBy(West, East) with { IsEvacuated = true };
        Assert.True((await Step()).IsDone);
    }

    [Fact]
    public async Task A_repeat_only_brings_a_deadline_forward()
    {
        foreach (var (asked, left) in new (int?, int)[] { (2, 2), (null, 2), (3, 2), (1, 1) })
        {
            await _fleet.Client().EvacuateRegionAsync("us-east", asked is { } h ? TimeSpan.FromHours(h) : null);
            Assert.Equal(Noon.AddHours(left), _nodes["n01"].DrainDeadline);
        }
    }

    [Fact]
    public async Task Undo_puts_each_node_back_as_it_was()
    {
        Add("n02", NodeHold.Cordoned, "a fan is loud");
        Add("n03", NodeHold.Draining, "new disks");
        await Step();
        Assert.All(_nodes.Values, node => Assert.Equal(NodeHold.Draining, node.Hold));
        await _fleet.Client().ResumeRegionAsync("us-east");
        Assert.Equal(
            [(NodeHold.None, null), (NodeHold.Cordoned, "a fan is loud"), (NodeHold.Draining, "new disks")],
            _nodes.Values.Select(node => (node.Hold, node.HoldReason)));
    }

    [Fact]
    public async Task Warns_of_what_the_region_keeps_for_others_and_of_a_lost_majority()
    {
        Assert.Empty((await Step(dryRun: true)).Warnings);
        _others.AddRange([new(South, new Epoch(3), East, null, 1), new(West, new Epoch(2), West, East, 1)]);
        _fleet.Silent.Add(South);
        Assert.Collection(
            (await Step(dryRun: true)).Warnings,
            said => Assert.Matches("stands in for ap-south.*nobody serves them", said),
            said => Assert.Matches("copy of the buddy jobs of eu-west", said),
            said => Assert.Matches("no majority", said),
            said => Assert.Matches("did not say which of their work depends", said));
    }

    [Fact]
    public async Task The_region_stores_it_and_it_is_done_when_no_machine_is_rented()
    {
        (_own, _machines) = (_own.HeldBy(West, East) with { IsEvacuated = true }, 2);
        _nodes.Clear();
        Assert.Equal((true, false), ((await Step(dryRun: true)).HasNextStep, IsEvacuated));

        Assert.True(await Step() is { IsDone: false, Message: "Waiting for its pools to give back 2 machines." });
        _machines = 0;
        Assert.Equal((true, true), ((await Step(dryRun: true)).IsDone, IsEvacuated));
        await _fleet.Client().ResumeRegionAsync("us-east");
        Assert.Equal(new Evacuate(false) { Number = 2 }, _stored);
    }

    [Fact]
    public async Task Undo_needs_no_reason_but_knows_those_of_version_0_2_0()
    {
        await Step();
        _nodes["n01"] = _nodes["n01"] with { HoldReason = "other words" };
        Add("n02", NodeHold.Draining, "its region is evacuated");
        Add("n03", NodeHold.Draining, "its region is evacuated; it was cordoned: a fan is loud");
        Add("n04", NodeHold.Draining, "its region is evacuated next week");

        await _fleet.Client().ResumeRegionAsync("us-east");

        Assert.Equal(
            [NodeHold.None, NodeHold.None, NodeHold.Cordoned, NodeHold.Draining], _nodes.Values.Select(n => n.Hold));
    }

    private Ack Store(Evacuate order)
    {
        _stored = order;
        return Ack.Done;
    }

    private Task<Evacuation> Step(bool dryRun = false) => _fleet.Client().EvacuateRegionAsync("us-east", null, dryRun);

    private void Add(string name, NodeHold hold, string? reason)
    {
        var id = new NodeId(East, name);
        Hold(new HoldNode(id, hold, 1, reason));
        _fleet.Answer(Address.Of(id), message =>
        {
            if (message is HoldNode order) Hold(order);
            return new NodeDescription(_nodes[name], []);
        });
    }

    private void Hold(HoldNode order) => _nodes[order.Node.Name] = new NodeRow
    {
        Node = order.Node,
        Epoch = new Epoch(1),
        Phase = order.Hold == NodeHold.None ? NodePhase.Ready : Enum.Parse<NodePhase>(order.Hold.ToString()),
        Hold = order.Hold,
        HoldReason = order.Reason,
        BeforeEvacuation = order.BeforeEvacuation,
        DrainDeadline = Noon + order.Deadline,
    };
}
