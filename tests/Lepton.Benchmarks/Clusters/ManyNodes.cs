using k8s;
using k8s.Models;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Benchmarks.Clusters;

/// <summary>Node objects without kubelets. Each measurement changes one, and waits until Lepton lists that.</summary>
internal sealed class ManyNodes(BenchCluster cluster)
{
    private int _changed;

    public static async Task<ManyNodes> Create(BenchCluster cluster, int count, CancellationToken cancel)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = cancel };
        await BenchCluster.Time(
            () => Parallel.ForAsync(
                0, count, options, async (i, c) => await cluster.Api.CreateNodeAsync(Node(i), cancellationToken: c)),
            async () => (await cluster.Lepton.ListNodesAsync(new NodeFilter { Limit = 1 }, cancel)).Total > count,
            cancel);
        return new ManyNodes(cluster);
    }

    public Task<double> Cordon(CancellationToken cancel)
    {
        var patch = new V1Patch(new { spec = new { unschedulable = true } }, V1Patch.PatchType.MergePatch);
        return Follow(
            name => cluster.Api.PatchNodeAsync(patch, name),
            node => node.Cluster?.Reason?.Contains("cordoned", StringComparison.Ordinal) == true,
            cancel);
    }

    public async Task<double> ForeignPod(CancellationToken cancel)
    {
        var space = await cluster.Lab.NewNamespace();
        return await Follow(
            name => cluster.Api.CreateNamespacedPodAsync(BenchCluster.ForeignPod(name), space),
            node => node.Cluster?.Taken.MilliCpu == 1000,
            cancel);
    }

    private Task<double> Follow(Func<string, Task> change, Func<NodeDetail, bool> shows, CancellationToken cancel)
    {
        var filter = new NodeFilter { Filter = NameOf(_changed++) };
        return BenchCluster.Time(
            () => change(filter.Filter),
            async () => shows((await cluster.Lepton.ListNodesAsync(filter, cancel)).Items.Single()),
            cancel);
    }

    private static string NameOf(int index) => $"gpu-{index:0000}";

    private static V1Node Node(int index) => KubernetesYaml.Deserialize<V1Node>($$$"""
        metadata:
          name: {{{NameOf(index)}}}
          labels: {nvidia.com/gpu.product: NVIDIA-H100-80GB-HBM3, topology.kubernetes.io/zone: z{{{index % 3}}} }
        status:
          capacity: {cpu: "96", memory: 1Ti, pods: "110", nvidia.com/gpu: "8"}
          allocatable: {cpu: "95", memory: 1000Gi, pods: "110", nvidia.com/gpu: "8"}
          conditions: [{type: Ready, status: "True"}]
        """);
}
