using k8s;
using k8s.Models;
using Lepton.Kubernetes.Nodes;

namespace Lepton.Kubernetes.Bridge;

/// <summary>Keeps a <see cref="ClusterPicture"/> up to date with the nodes and pods of a cluster.</summary>
internal sealed class ClusterWatch
{
    private const int PageSize = 500;
    private const string NotEnded = "status.phase!=Succeeded,status.phase!=Failed";

    private readonly Reflector<V1Node, NodeFacts> _nodes;
    private readonly Reflector<V1Pod, PodUse> _pods;

    public ClusterWatch(IKubernetes api, string cluster, string ownNamespace, TimeProvider time)
    {
        _nodes = new("nodes", ListNodes(api), WatchNodes(api), node => NodeReader.Read(node, cluster), time)
        {
            Listed = Picture.SetNodes,
            Changed = Picture.SetNode,
        };
        _pods = new("pods", ListPods(api), WatchPods(api), pod => PodUse.Of(pod, ownNamespace), time)
        {
            Listed = Picture.SetPods,
            Changed = Picture.SetPod,
        };
    }

    public ClusterPicture Picture { get; } = new();

    /// <summary>Why the picture may be out of date; null: it is not.</summary>
    public string? Trouble => _nodes.Trouble ?? _pods.Trouble;

    public static ListPage<V1Node> ListNodes(IKubernetes api) => async (next, cancel) =>
    {
        var page = await api.CoreV1.ListNodeAsync(continueParameter: next, limit: PageSize, cancellationToken: cancel);
        return (page.Items, page.Metadata);
    };

    public static WatchFrom<V1Node> WatchNodes(IKubernetes api) => (version, seconds, onError, cancel) =>
        api.CoreV1.WatchListNodeAsync(
            allowWatchBookmarks: true,
            resourceVersion: version,
            timeoutSeconds: seconds,
            onError: onError,
            cancellationToken: cancel);

    /// <summary>Runs until it is cancelled. A fault of either part ends it at once.</summary>
    public async Task Run(CancellationToken cancel) => await await Task.WhenAny(_nodes.Run(cancel), _pods.Run(cancel));

    private static ListPage<V1Pod> ListPods(IKubernetes api) => async (next, cancel) =>
    {
        var page = await api.CoreV1.ListPodForAllNamespacesAsync(
            continueParameter: next, fieldSelector: NotEnded, limit: PageSize, cancellationToken: cancel);
        return (page.Items, page.Metadata);
    };

    private static WatchFrom<V1Pod> WatchPods(IKubernetes api) => (version, seconds, onError, cancel) =>
        api.CoreV1.WatchListPodForAllNamespacesAsync(
            allowWatchBookmarks: true,
            fieldSelector: NotEnded,
            resourceVersion: version,
            timeoutSeconds: seconds,
            onError: onError,
            cancellationToken: cancel);
}
