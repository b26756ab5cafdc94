using k8s.Models;
using Lepton.Kubernetes.Nodes;
using Lepton.Model;
using static Lepton.Kubernetes.Tests.Nodes.Objects;

namespace Lepton.Kubernetes.Tests.Nodes;

public sealed class PodUseTests
{
    private static readonly string s_gpuPod = $"nodeName: n1, containers: [{Container("cpu: 1, nvidia.com/gpu: 2")}]";

    [Theory]
    [InlineData("100m", 1_000 + 250 + 500 + 10)]
    [InlineData("3", 3_000 + 250 + 10)]
    public void Sidecars_add_up_and_an_init_container_counts_with_those_before_it(string init, long milliCpu)
    {
        const string Sidecar = "restartPolicy: Always";
        var pod = Pod($"""
            nodeName: n1, overhead: {"{cpu: 10m}"}, containers: [{Container("cpu: 600m")}, {Container("cpu: 400m")}],
            initContainers: [{Container("cpu: 250m", Sidecar)}, {Container($"cpu: {init}")}, {Container("cpu: 500m", Sidecar)}]
            """);

        Assert.Equal(new Capacity(milliCpu, 0), Use(pod)!.Requested);
    }

    [Theory]
    [InlineData("resources: {requests: {memory: 2Gi}}", "")]
    [InlineData("", "containerStatuses: [{name: c, resources: {requests: {memory: 2Gi}}}]")]
    public void The_requests_of_the_pod_itself_and_a_size_not_yet_given_back_count(string spec, string status)
    {
        var pod = Pod($"nodeName: n1, containers: [{Container("memory: 1Gi")}], {spec}", status: status);

        Assert.Equal(2L << 30, Use(pod)!.Requested.MemoryBytes);
    }

    [Fact]
    public void No_request_is_too_large_to_add_up()
    {
        var pod = Use(Pod($"nodeName: n1, containers: [{Container("cpu: 9e30, memory: 7Ei, nvidia.com/gpu: 1E")}]"))!;

        var facts = Facts([.. Enumerable.Repeat(pod, 1000)]);

        Assert.True(facts is { Taken: { MilliCpu: > 7910, MemoryBytes: > 32L << 30 }, TakenUnits: > 8 });
    }

    [Theory]
    [InlineData(null, "lepton", "Running", 1000, 2)]
    [InlineData(null, "lepton", "Succeeded", 0, 0)]
    [InlineData("task", "lepton", "Running", 0, 0)]
    [InlineData("task", "elsewhere", "Running", 1000, 2)]
    [InlineData("agent", "lepton", "Pending", 1000, 2)]
    [InlineData("gpu-holder", "lepton", "Running", 1000, 0)]
    [InlineData("gpu-holder", "elsewhere", "Running", 1000, 2)]
    public void What_counts_as_taken(string? role, string space, string phase, long milliCpu, int gpus)
    {
        var facts = Facts(Use(Pod(s_gpuPod, role, $"phase: {phase}", space)) is { } use ? [use] : []);

        Assert.Equal((milliCpu, gpus, gpus > 0), (facts.Taken.MilliCpu, facts.TakenUnits, facts.OthersHaveGpus));
    }

    [Fact]
    public void An_agent_s_pod_says_why_it_does_not_run_and_takes_nothing_before_it_is_bound()
    {
        var unbound = $"containers: [{Container("cpu: 1")}], affinity: {{nodeAffinity: {{"
            + "requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: "
            + "[{matchFields: [{key: metadata.name, operator: In, values: [n1]}]}]}}}";
        const string Full = "conditions: [{type: PodScheduled, status: 'False', message: Insufficient cpu.}]";
        const string NoImage = "containerStatuses: [{name: c, state: {waiting: {reason: ImagePullBackOff}}}]";

        var pending = Facts([Use(Pod(unbound, "agent", Full))!]);

        Assert.Equal(
            ("the agent's pod cannot be scheduled: Insufficient cpu", default), (pending.AgentPod, pending.Taken));
        Assert.Equal(
            "the agent's pod waits (ImagePullBackOff)", Facts([Use(Pod(s_gpuPod, "agent", NoImage))!]).AgentPod);
        Assert.Null(Use(Pod(unbound)));
    }

    private static PodUse? Use(V1Pod pod) => PodUse.Of(pod, "lepton");

    private static NodeFacts Facts(PodUse[] pods) =>
        NodeReader.Read(Node(resources: "nvidia.com/gpu=8"), "lab").With(pods);
}
