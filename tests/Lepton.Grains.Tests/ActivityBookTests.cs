using System.Collections.Immutable;
using Lepton.Grains.Watching;
using Lepton.Model;

namespace Lepton.Grains.Tests;

public sealed class ActivityBookTests
{
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    private readonly List<NodeId> _asked = [];
    private readonly ActivityBook _book;

    public ActivityBookTests() => _book = new(nodes =>
    {
        _asked.AddRange(nodes);
        return Task.FromResult(nodes.Select(node => new NodeActivity(node, [])).ToImmutableArray());
    });

    [Theory]
    [InlineData(250, 1)]
    [InlineData(1_000, 4)]
    public async Task Each_node_has_one_turn_in_a_round_and_all_are_told(int count, int looks)
    {
        var nodes = await Known(count);

        for (var i = 0; i < looks; i++) Assert.Equal(count, (await _book.Look(nodes, [], s_second)).Length);

        Assert.Equal(nodes.Select(node => node.Node).Order(), _asked.Order());
    }

    [Fact]
    public async Task Changed_and_watched_nodes_do_not_wait_for_their_turn_and_gone_ones_are_dropped()
    {
        var nodes = await Known(1_000);

        var told = await _book.Look(nodes.SetItem(900, Node(900)).RemoveAt(0), ["n800"], s_second);

        Assert.Equal((999, 252), (told.Length, _asked.Count));
        Assert.Equal(["n800", "n900"], _asked.Take(2).Select(node => node.Name));
    }

    private static NodeView Node(int number) =>
        new(new(new("us-east"), $"n{number}"), NodePhase.Ready, default, default, 0, default, "")
        {
            Devices = [default!],
        };

    private async Task<ImmutableArray<NodeView>> Known(int count)
    {
        ImmutableArray<NodeView> nodes = [.. Enumerable.Range(0, count).Select(Node)];
        await _book.Look(nodes, [], s_second);
        _asked.Clear();
        return nodes;
    }
}
