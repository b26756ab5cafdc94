using System.Collections.Immutable;
using Lepton.Grains.Regions;
using Lepton.Model;

namespace Lepton.Grains.Tests;

public sealed class ClusterBookTests
{
    private static readonly RegionId s_east = new("us-east");

    private readonly ClusterBook _book = new(s_east, TimeProvider.System);

    [Fact]
    public void After_a_gap_or_a_restart_only_a_full_report_is_taken()
    {
        Assert.False(_book.Take("lab", Report(7, false, "lab--a")));
        Assert.Null(View().Clusters.Single().SilentFor);
        Assert.True(_book.Take("lab", Report(8, true, "lab--a", "lab--b")));
        Assert.False(_book.Take("lab", Report(10, false, "lab--c")));
        Assert.True(_book.Take("lab", Report(9, false, "lab--d") with { Gone = ["lab--a"] }));

        Assert.Equal(["lab--b", "lab--d"], View().WithoutAgent.Select(node => node.Node.Name).Order());
    }

    [Fact]
    public void A_bridge_that_cannot_read_its_cluster_says_why_and_the_nodes_stay()
    {
        _book.Take("lab", Report(1, true, "lab--a"));

        Assert.True(_book.Take("lab", Report(0, false) with { Trouble = "forbidden" }));

        Assert.True(View().Clusters is [{ Nodes: 1, Trouble: "forbidden" }]);
    }

    [Fact]
    public void A_node_with_an_agent_is_shown_once_and_with_the_report_only_while_it_is_not_heard()
    {
        _book.Take("lab", Report(1, true, "lab--a", "lab--b", "lab--c"));

        var view = View(Agent("lab--a", NodePhase.Ready), Agent("lab--b", NodePhase.Lost));

        Assert.Equal([null, "why"], view.Nodes.Select(node => node.Reported?.AgentPod));
        Assert.Equal(("lab--c", 2), (view.WithoutAgent.Single().Node.Name, view.Clusters.Single().WithoutAgent));
    }

    private static NodeView Agent(string name, NodePhase phase) =>
        new(new(s_east, name), phase, default, default, 0, default, "");

    private static ClusterReport Report(long number, bool isFull, params string[] names) =>
        new(number, isFull, [.. names.Select(Node)], [], "");

    private static ClusterNode Node(string name) =>
        new(name, default, new(null, default, 0), ImmutableSortedDictionary<string, string>.Empty, [], null, "why");

    private RegionView View(params NodeView[] nodes) =>
        _book.AddTo(new(null!, [.. nodes], []), ["lab"], withNodes: true);
}
