using k8s;
using k8s.Models;

namespace Lepton.Kubernetes.Tests.Nodes;

/// <summary>Nodes and pods from short texts.</summary>
internal static class Objects
{
    /// <summary>In the order in which a kubelet reports them.</summary>
    public const string Healthy = "MemoryPressure=False DiskPressure=False PIDPressure=False Ready=True";

    public static V1Node Node(
        string name = "n1", string labels = "", string resources = "", string conditions = Healthy, string taints = "")
    {
        var amounts = Pairs($"cpu=7910m memory=32Gi pods=110 {resources}");
        return new V1Node
        {
            Metadata = new() { Name = name, Labels = Pairs(labels) },
            Spec = new() { Taints = taints.Length == 0 ? null : [.. taints.Split(' ').Select(Taint)] },
            Status = new()
            {
                Capacity = amounts.ToDictionary(amount => amount.Key, amount => new ResourceQuantity(amount.Value)),
                Allocatable = amounts.ToDictionary(amount => amount.Key, amount => new ResourceQuantity(amount.Value)),
                Conditions = [.. Pairs(conditions).Select(c => new V1NodeCondition { Type = c.Key, Status = c.Value })],
            },
        };
    }

    /// <param name="spec">The fields of its spec, in YAML.</param>
    public static V1Pod Pod(string spec, string? role = null, string status = "", string space = "lepton")
    {
        var pod = KubernetesYaml.Deserialize<V1Pod>($"{{spec: {{{spec}}}, status: {{{status}}}}}");
        pod.Metadata = new() { Name = "p", NamespaceProperty = space };
        if (role is not null) pod.SetLabel("lepton.dev/role", role);
        return pod;
    }

    /// <summary>A container in YAML, with requests as in <c>cpu: 1</c>.</summary>
    public static string Container(string requests, string more = "") =>
        $"{{name: c, image: localhost/busybox:1, resources: {{requests: {{{requests}}}, limits: {{{requests}}}}}, {more}}}";

    private static Dictionary<string, string> Pairs(string text) => text
        .Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('='))
        .ToDictionary(pair => pair[0], pair => pair[1]);

    private static V1Taint Taint(string text)
    {
        var (parts, pair) = (text.Split(':'), text.Split(':')[0].Split('='));
        return new V1Taint { Key = pair[0], Value = pair.ElementAtOrDefault(1), Effect = parts[1] };
    }
}
