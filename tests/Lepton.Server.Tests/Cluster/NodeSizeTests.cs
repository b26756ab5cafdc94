using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class NodeSizeTests
{
    private static readonly NodeSize[] s_fleet =
        [Size(96, 900, "H100", 8), Size(96, 899, "H100", 8), Size(32, 200, "A100", 4), Size(96, 300), Size(4, 16)];

    [Theory]
    [InlineData(1, null, 0, "4/16/0 96/300/0 32/200/4 96/899/8")]
    [InlineData(64, null, 0, "96/300/0 96/899/8")]
    [InlineData(1, "h100", 1, "96/899/8")]
    [InlineData(1, "A100", 5, "")]
    public void Offers_each_size_that_is_large_enough_smallest_first(int cpus, string? model, int gpus, string sizes)
    {
        var demand = new Demand(new(cpus * 1000, 1));
        if (model is not null) demand = demand with { Asks = [new() { Models = [model], Count = gpus }] };
        var filled = from task in NodeSize.Filling(Asking(demand), s_fleet)
                     let size = task.Demand.Capacity
                     select $"{size.MilliCpu / 1000}/{size.MemoryBytes}/{task.Demand.Asks.Sum(ask => ask.Count)}";
        Assert.Equal(sizes, string.Join(' ', filled));
    }

    [Fact]
    public void Keeps_off_larger_nodes_and_leaves_what_the_pods_of_a_cluster_hold()
    {
        var node = Size(8, 64, "L4", 2) with { Usable = new(7700, 60) };
        var task = Assert.Single(NodeSize.Filling(Asking(new(new(1000, 1))), [node]));
        Assert.Equal(node.Usable, task.Demand.Capacity);
        Assert.Equal("cpus: 8, deviceCount: 2", string.Join(", ", task.Constraints));
    }

    private static TaskTemplate Asking(Demand demand) => new() { Group = "a", Command = ["a"], Demand = demand };

    private static NodeSize Size(int cpus, long memory, string model = "", int gpus = 0) => new(
        cpus * 1000,
        new(cpus * 1000, memory),
        [.. Enumerable.Range(0, gpus).Select(i => new Device($"gpu-{i}", DeviceKind.Gpu, model, 1, false))]);
}
