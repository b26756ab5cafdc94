using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class ScheduleDrainTests
{
    private static readonly NodeId Node = new(FakeFleet.West, "n01");

    private readonly FakeFleet _fleet = new();

    [Theory]
    [InlineData(-1, "has passed")]
    [InlineData(0, "has passed")]
    [InlineData(9_000, "more than 365 days ahead")]
    public async Task A_wrong_time_drains_nothing(int hours, string words)
    {
        Answer();

        var refused = await Assert.ThrowsAsync<LeptonException>(
            () => _fleet.Client().ScheduleDrainAsync($"{Node}", FakeFleet.Noon.AddHours(hours)));

        Assert.Contains(words, refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(_fleet.Asked, asked => asked.Message is HoldNode);
    }

    [Fact]
    public async Task The_deadline_counts_from_the_start()
    {
        Answer();
        var (at, deadline) = (FakeFleet.Noon.AddHours(1), TimeSpan.FromHours(2));

        var held = await _fleet.Client().ScheduleDrainAsync($"{Node}", at, deadline, "new disk");

        var wish = _fleet.Asked.Select(asked => asked.Message).OfType<HoldNode>().Single();
        Assert.Equal(new HoldNode(Node, NodeHold.Draining, 1, "new disk") { At = at, Deadline = deadline }, wish);
        Assert.Equal(at + deadline, held.Deadline);
    }

    private void Answer()
    {
        var row = new NodeRow { Node = Node, Epoch = new(1), Phase = NodePhase.Ready };
        _fleet.Answer(Address.Of(Node), _ => new NodeDescription(row, []));
    }
}
