using System.Net;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Lepton.Kubernetes.Pods;
using Lepton.Tests.Shared;

namespace Lepton.Kubernetes.Tests.Chart;

/// <summary>What the token of an agent's pod may do. All calls are dry runs.</summary>
[Collection(nameof(FirstRelease))]
[LongTier]
public sealed class AgentPolicyTests(FirstRelease first)
{
    private const string Tasks = "pods of tasks only", OwnNode = "its own node only", Volumes = "tasks.volumes only";
    private const string CloudToken = "{serviceAccountToken: {audience: sts.amazonaws.com, path: t}}";

    private static readonly (string Refusal, Action<V1Pod> Change)[] s_changes =
    [
        (Tasks, pod => pod.Metadata.Labels[PodLabels.Role] = "region"),
        (Tasks, pod => pod.Metadata.Labels = null),
        (OwnNode, pod => pod.Spec.Affinity = null),
        (OwnNode, pod => pod.Spec.NodeName = "n2"),
        (OwnNode, pod => Terms(pod)[0].MatchFields[0].Values = ["n2"]),
        (OwnNode, pod => Terms(pod)[0].MatchFields[0].OperatorProperty = "NotIn"),
        (OwnNode, pod => Terms(pod).Add(Terms(TaskPod("n2"))[0])),
        ("service account", pod => pod.Spec.ServiceAccountName = "lepton-bridge"),
        ("default scheduler", pod => pod.Spec.SchedulerName = "other"),
        (Volumes, pod => pod.Spec.AutomountServiceAccountToken = true),
        (Volumes, pod => pod.Spec.Volumes = [new() { Name = "a", Secret = new() { SecretName = "lepton-join" } }]),
        (Volumes, pod => pod.Spec.Volumes =
            [new() { Name = "a", PersistentVolumeClaim = new() { ClaimName = "data-lepton-region-0" } }]),
        (Volumes, pod => Project(pod, "{serviceAccountToken: {path: t}}")),
        (Volumes, pod => Project(pod, CloudToken + ", {secret: {name: lepton-join}}")),
        ("variables", pod => pod.Spec.Containers[0].EnvFrom = [new() { SecretRef = new() { Name = "lepton-join" } }]),
        ("variables", pod => pod.Spec.InitContainers = [ReadsSecret()]),
        ("imagePullSecrets", pod => pod.Spec.ImagePullSecrets = [new() { Name = "lepton-join" }]),
    ];

    [Fact]
    public async Task It_creates_the_pod_of_a_task_on_its_node_and_no_other()
    {
        var release = await first.OrSkip();
        using var agent = await Agent(release, ofPod: true);
        await Create(agent, release, TaskPod(KubernetesLab.Node));
        await Create(agent, release, Project(TaskPod(KubernetesLab.Node), CloudToken));
        foreach (var (refusal, change) in s_changes)
        {
            var pod = TaskPod(KubernetesLab.Node);
            change(pod);
            await IsRefused(refusal, Create(agent, release, pod));
        }

        using var unbound = await Agent(release, ofPod: false);
        await IsRefused(OwnNode, Create(unbound, release, TaskPod(KubernetesLab.Node)));
    }

    [Fact]
    public async Task It_deletes_neither_the_region_nor_the_task_of_another_node_and_reads_no_secret()
    {
        var release = await first.OrSkip();
        var (admin, space) = (release.Lab.Client.CoreV1, release.Namespace);
        using var agent = await Agent(release, ofPod: true);
        var foreign = await admin.CreateNamespacedPodAsync(TaskPod("n2"), space);
        await IsRefused(OwnNode, agent.CoreV1.DeleteNamespacedPodAsync(foreign.Name(), space, dryRun: "All"));
        await IsRefused(Tasks, agent.CoreV1.DeleteNamespacedPodAsync("lepton-region-0", space, dryRun: "All"));
        await IsRefused("cannot get", agent.CoreV1.ReadNamespacedSecretAsync("lepton-bridge", space));
        await admin.DeleteNamespacedPodAsync(foreign.Name(), space);
    }

    private static async Task<IKubernetes> Agent(ChartRelease release, bool ofPod)
    {
        var pod = Assert.Single(await release.Pods("agent")).Name();
        string[] bound = ofPod ? ["--bound-object-kind=Pod", $"--bound-object-name={pod}"] : [];
        var file = release.Lab.WriteKubeconfig(await release.Kubectl(["create", "token", "lepton-agent", .. bound]));
        return new k8s.Kubernetes(KubernetesClientConfiguration.BuildConfigFromConfigFile(file));
    }

    private static Task Create(IKubernetes client, ChartRelease release, V1Pod pod) =>
        client.CoreV1.CreateNamespacedPodAsync(pod, release.Namespace, dryRun: "All");

    private static async Task IsRefused(string words, Task call)
    {
        var refusal = await Assert.ThrowsAsync<HttpOperationException>(() => call);
        Assert.Contains(words, refusal.Response.Content, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Forbidden, refusal.Response.StatusCode);
    }

    private static IList<V1NodeSelectorTerm> Terms(V1Pod pod) =>
        pod.Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms;

    private static V1Pod Project(V1Pod pod, string sources)
    {
        pod.Spec.Volumes = [KubernetesYaml.Deserialize<V1Volume>($"name: a\nprojected:\n  sources: [{sources}]")];
        return pod;
    }

    private static V1Container ReadsSecret() => KubernetesYaml.Deserialize<V1Container>($$"""
        name: first
        image: {{KubernetesLab.Busybox}}
        env: [{name: A, valueFrom: {secretKeyRef: {name: lepton-join, key: token} } }]
        """);

    private static V1Pod TaskPod(string node) => KubernetesYaml.Deserialize<V1Pod>($$"""
        metadata: {name: tried, labels: {lepton.dev/role: task} }
        spec:
          serviceAccountName: lepton-task
          automountServiceAccountToken: false
          containers: [{name: task, image: "{{KubernetesLab.Busybox}}"}]
          affinity:
            nodeAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [{{node}}]}]}]
        """);
}
