using k8s;
using k8s.Models;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Kubernetes.Bridge;
using Lepton.Kubernetes.Tests.Nodes;
using Lepton.Tests.Shared;

namespace Lepton.Kubernetes.Tests.Bridge;

/// <summary>A region, and a namespace of the lab in which a bridge has the rights that the manual names.</summary>
internal sealed class BridgedRegion : IAsyncDisposable
{
    public const string Cluster = "lab", Name = "bridge";

    private readonly int _ports = ReservedPorts.Block(5);
    private readonly List<ChildProgram> _programs = [];
    private readonly List<string> _nodes = [];
    private readonly HttpClient _http;

    private BridgedRegion(KubernetesLab lab, string space)
    {
        (Lab, Namespace, Folder) = (lab, space, lab.NewFolder());
        _http = HttpLepton.NewHttpClient(new Uri($"http://127.0.0.1:{_ports + 3}/"));
        Lepton = new HttpLepton(_http, TimeProvider.System);
    }

    public KubernetesLab Lab { get; }

    public string Namespace { get; }

    public string Folder { get; }

    public ILepton Lepton { get; }

    public string Address => $"https://127.0.0.1:{_ports}/";

    public static async Task<BridgedRegion> Open()
    {
        var lab = await TestLab.OrSkip();
        var region = new BridgedRegion(lab, await lab.NewNamespace());
        var own = region.Namespace;
        (await lab.Try(["kubectl", "create", "-n", own, "-f", "-"], $$$"""
            apiVersion: v1
            kind: List
            items:
            - {apiVersion: v1, kind: ServiceAccount, metadata: {name: bridge}}
            - {apiVersion: v1, kind: ServiceAccount, metadata: {name: agent}}
            - {apiVersion: v1, kind: Secret, metadata: {name: bridge}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: bridge}}
            - apiVersion: v1
              kind: PodTemplate
              metadata: {name: tasks}
              template: {spec: {containers: [{name: task, image: "{{{KubernetesLab.Busybox}}}"}]}}
            - apiVersion: rbac.authorization.k8s.io/v1
              kind: ClusterRole
              metadata: {name: {{{own}}} }
              rules:
              - {apiGroups: [""], resources: [nodes, pods], verbs: [list, watch]}
              - {apiGroups: [authentication.k8s.io], resources: [tokenreviews], verbs: [create]}
            - apiVersion: rbac.authorization.k8s.io/v1
              kind: ClusterRoleBinding
              metadata: {name: {{{own}}} }
              roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{{own}}} }
              subjects: [{kind: ServiceAccount, name: bridge, namespace: {{{own}}} }]
            - apiVersion: rbac.authorization.k8s.io/v1
              kind: Role
              metadata: {name: bridge}
              rules: [{apiGroups: [""], resources: [secrets, configmaps], resourceNames: [bridge], verbs: [get, update]}]
            - apiVersion: rbac.authorization.k8s.io/v1
              kind: RoleBinding
              metadata: {name: bridge}
              roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: bridge}
              subjects: [{kind: ServiceAccount, name: bridge}]
            """)).OrThrow();
        return region;
    }

    /// <param name="data">The name of its data folder: another one builds the region anew.</param>
    public async Task<ChildProgram> StartSilo(string data = "data", params string[] more)
    {
        var file = Path.Combine(Folder, "region.yaml");
        await File.WriteAllTextAsync(file, $$"""
            region: east
            dataFolder: {{data}}
            siloPort: {{_ports + 1}}
            https: {listen: "127.0.0.1:{{_ports}}"}
            fleet:
            - {region: east, https: "{{Address}}", gateway: "127.0.0.1:{{_ports + 2}}", http: "{{_http.BaseAddress}}"}
            """);
        var silo = Start("Lepton.Silo.dll", null, [file, .. more]);
        await silo.Says("serves region");
        return silo;
    }

    /// <param name="apiPort">A way to the API server that the test may break.</param>
    public async Task<ChildProgram> StartBridge(string[] join, int? apiPort = null) => Start(
        "Lepton.Agent.dll",
        Lab.WriteKubeconfig(await Token("bridge", pod: null, audience: null), apiPort),
        [
            "bridge", "--namespace", Namespace, "--secret", Name, "--config-map", Name, "--agent-account", "agent",
            "--address", "127.0.0.1", "--port", $"{_ports + 4}", .. join,
        ]);

    public ChildProgram Start(string assembly, string? kubeconfig, string[] arguments)
    {
        _programs.Add(new ChildProgram(assembly, kubeconfig, arguments));
        return _programs[^1];
    }

    /// <summary>
    /// A node without a kubelet. The cluster calls it not ready after a minute, so tests ignore that.
    /// </summary>
    public async Task<V1Node> AddNode(V1Node node)
    {
        _nodes.Add(node.Name());
        return await Lab.Client.CoreV1.CreateNodeAsync(node);
    }

    public async Task<V1Pod> AddPod(string node, string requests = "", string account = "default", string? role = null)
    {
        var container = Objects.Container(requests);
        var pod = Objects.Pod(
            $"nodeName: {node}, serviceAccountName: {account}, terminationGracePeriodSeconds: 0, containers: [{container}], "
            + "tolerations: [{operator: Exists}]",
            role,
            space: Namespace);
        (pod.Metadata.Name, pod.Metadata.GenerateName) = (null, "pod-");
        return await Lab.Client.CoreV1.CreateNamespacedPodAsync(pod, Namespace);
    }

    public Task Delete(V1Pod pod) => Lab.Client.CoreV1.DeleteNamespacedPodAsync(pod.Name(), Namespace);

    public Task Cordon(string node, bool isOn) => Lab.Client.CoreV1.PatchNodeAsync(
        new V1Patch(new { spec = new { unschedulable = isOn } }, V1Patch.PatchType.MergePatch), node);

    /// <summary>A file with the token that a kubelet would project into a new pod on this node.</summary>
    /// <param name="node">Null: the token is bound to no pod.</param>
    public async Task<string> TokenFile(string? node, string account = "agent", string? audience = AgentTokens.Audience)
    {
        var pod = node is null ? null : await AddPod(node, account: account);
        var file = Path.Combine(Folder, Path.GetRandomFileName());
        await File.WriteAllTextAsync(file, await Token(account, pod, audience));
        return file;
    }

    /// <summary>Waits until <c>lepton nodes</c> shows a node so.</summary>
    /// <param name="holds">Gets null while the node is not listed.</param>
    public async Task<NodeDetail> Shows(string name, Func<NodeDetail?, bool> holds)
    {
        NodeDetail? seen = null;
        await KubernetesLab.Until($"{name} is shown as expected", async () =>
        {
            var page = await Lepton.ListNodesAsync(new NodeFilter { Limit = ListLimits.Longest });
            return holds(seen = page.Items.SingleOrDefault(
                node => node.Id.StartsWith($"east/{name}", StringComparison.Ordinal)));
        });
        return seen!;
    }

    public Task ClusterIs(string? state) => KubernetesLab.Until($"the cluster is {state}", async () =>
        (await Lepton.GetRegionAsync("east")).Clusters?.Single().State == state);

    public async ValueTask DisposeAsync()
    {
        foreach (var program in _programs) await program.DisposeAsync();
        _http.Dispose();
        await Lab.Client.CoreV1.DeleteCollectionNamespacedPodAsync(Namespace, gracePeriodSeconds: 0);
        foreach (var node in (await Lab.Client.CoreV1.ListNodeAsync()).Items.Select(n => n.Name()).Intersect(_nodes))
        {
            await Lab.Client.CoreV1.DeleteNodeAsync(node);
        }
    }

    private async Task<string> Token(string account, V1Pod? pod, string? audience)
    {
        var request = new Authenticationv1TokenRequest
        {
            Spec = new()
            {
                Audiences = audience is null ? [] : [audience],
                BoundObjectRef = pod is null ? null : new() { Kind = "Pod", ApiVersion = "v1", Name = pod.Name() },
            },
        };
        return (await Lab.Client.CoreV1.CreateNamespacedServiceAccountTokenAsync(request, account, Namespace))
            .Status.Token;
    }
}
