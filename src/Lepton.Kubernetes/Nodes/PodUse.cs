using System.Collections.Immutable;
using k8s.Models;
using Lepton.Kubernetes.Pods;
using Lepton.Model;

namespace Lepton.Kubernetes.Nodes;

/// <summary>What one pod takes of its node, counted as the scheduler of Kubernetes counts it.</summary>
/// <param name="Node">The node's name in the cluster.</param>
/// <param name="Devices">Its units of GPUs and TPUs, by resource.</param>
internal sealed record PodUse(string Node, Capacity Requested, ImmutableDictionary<string, int> Devices)
{
    public const string AgentRole = "agent", HolderRole = "gpu-holder";

    private const int LongestMessage = 200;

    /// <summary>It keeps the GPUs of a whole node for Lepton.</summary>
    public bool IsHolder { get; init; }

    /// <summary>Its state in words, if it is an agent's pod.</summary>
    public string? Agent { get; init; }

    public DateTime? CreatedAt { get; init; }

    public bool HasGpus => Devices.Keys.Any(Accelerators.IsOfGpu);

    /// <summary>Null: it has ended, has no node yet, or is a task that Lepton counts itself.</summary>
    /// <param name="ownNamespace">Elsewhere, Lepton's labels mean nothing: anybody can set them.</param>
    public static PodUse? Of(V1Pod pod, string ownNamespace)
    {
        var role = pod.Metadata.NamespaceProperty == ownNamespace ? pod.GetLabel(PodLabels.Role) : null;
        if (role == PodLabels.Task || pod.Status?.Phase is "Succeeded" or "Failed") return null;
        var use = pod.Spec.NodeName is { Length: > 0 } node ? Bound(pod, node)
            : role == AgentRole && MeantFor(pod) is { } meant
                ? new PodUse(meant, Capacity.Zero, ImmutableDictionary<string, int>.Empty)
                : null;
        return use is null ? null : use with
        {
            IsHolder = role == HolderRole,
            Agent = role == AgentRole ? $"the agent's pod {StateOf(pod)}" : null,
            CreatedAt = pod.Metadata.CreationTimestamp,
        };
    }

    public int UnitsOf(string? resource) => resource is null ? 0 : Devices.GetValueOrDefault(resource);

    private static PodUse Bound(V1Pod pod, string node)
    {
        var devices = pod.Spec.Containers.Concat(pod.Spec.InitContainers ?? [])
            .SelectMany(container => container.Resources?.Requests?.Keys ?? []).Distinct()
            .Where(resource => resource == Accelerators.Tpu || Accelerators.IsOfGpu(resource))
            .Select(resource => KeyValuePair.Create(resource, Quantities.Units(Request(pod, resource))))
            .Where(units => units.Value > 0);
        var requested = Quantities.Capacity(Request(pod, Quantities.Cpu), Request(pod, Quantities.Memory));
        return new PodUse(node, requested, devices.ToImmutableDictionary());
    }

    /// <summary>An init container runs alone, but for the sidecars before it. Sidecars run to the pod's end.</summary>
    private static decimal Request(V1Pod pod, string resource)
    {
        var (sidecars, starting) = (0m, 0m);
        foreach (var init in pod.Spec.InitContainers ?? [])
        {
            var own = Request(init, pod.Status?.InitContainerStatuses, resource);
            starting = Math.Max(starting, sidecars + own);
            if (init.RestartPolicy == "Always") sidecars += own;
        }

        var running = sidecars + pod.Spec.Containers.Sum(one => Request(one, pod.Status?.ContainerStatuses, resource));
        var ofPod = Quantities.Of(pod.Spec.Resources?.Requests, resource);
        return Math.Max(ofPod, Math.Max(starting, running)) + Quantities.Of(pod.Spec.Overhead, resource);
    }

    /// <summary>A container that is being made smaller has its old size until the kubelet has done so.</summary>
    private static decimal Request(V1Container container, IList<V1ContainerStatus>? statuses, string resource) =>
        Math.Max(
        Quantities.Of(container.Resources?.Requests, resource),
        Quantities.Of(
            statuses?.FirstOrDefault(status => status.Name == container.Name)?.Resources?.Requests, resource));

    /// <summary>A DaemonSet names the node of a pod by an affinity.</summary>
    private static string? MeantFor(V1Pod pod) =>
        pod.Spec.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms
            ?.SelectMany(term => term.MatchFields ?? []).FirstOrDefault(field => field.Key == "metadata.name")
            ?.Values?.FirstOrDefault();

    private static string StateOf(V1Pod pod)
    {
        if (pod.Metadata.DeletionTimestamp is not null) return "is being deleted";
        var conditions = pod.Status?.Conditions ?? [];
        if (conditions.FirstOrDefault(c => c is { Type: "PodScheduled", Status: "False" })?.Message is { } why)
        {
            return $"cannot be scheduled: {why[..Math.Min(why.Length, LongestMessage)].TrimEnd('.')}";
        }

        var waits = (pod.Status?.InitContainerStatuses ?? []).Concat(pod.Status?.ContainerStatuses ?? [])
            .Select(container => container.State?.Waiting?.Reason).FirstOrDefault(reason => reason is not null);
        return waits is not null ? $"waits ({waits})"
            : pod.Status?.Phase != "Running" ? "is pending"
            : $"{pod.Metadata.Name} runs, and its log says why the region does not hear it";
    }
}
