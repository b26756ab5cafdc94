using k8s;
using k8s.Models;
using Lepton.Benchmarks.EndToEnd;

namespace Lepton.Benchmarks.Clusters;

/// <summary>The milliseconds from asking for a command that does nothing until its end is told.</summary>
internal static class PodStarts
{
    public static Task<double> OfLepton(BenchCluster cluster, CancellationToken cancel) => BenchCluster.Time(
        async () =>
        {
            var job = await cluster.Submit(1, "true", "", cancel);
            await Measures.Succeeded(cluster.Lepton, job, TimeSpan.FromMilliseconds(20), cancel);
        },
        () => Task.FromResult(true),
        cancel);

    public static async Task<double> Bare(BenchCluster cluster, CancellationToken cancel)
    {
        var (api, space, name) = (cluster.Api, cluster.Release.Namespace, "");
        var took = await BenchCluster.Time(
            async () => name = (await api.CreateNamespacedPodAsync(BenchCluster.ForeignPod(), space)).Name(),
            async () => (await api.ReadNamespacedPodAsync(name, space)).Status.Phase == "Succeeded",
            cancel);
        await api.DeleteNamespacedPodAsync(name, space, cancellationToken: cancel);
        return took;
    }
}
