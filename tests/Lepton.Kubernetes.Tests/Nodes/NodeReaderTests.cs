using k8s.Models;
using Lepton.Kubernetes.Nodes;
using Lepton.Model;
using static Lepton.Kubernetes.Tests.Nodes.Objects;

namespace Lepton.Kubernetes.Tests.Nodes;

public sealed class NodeReaderTests
{
    private const string Product = "nvidia.com/gpu.product=";

    [Fact]
    public void A_healthy_node_offers_what_is_allocatable_to_the_thousandth()
    {
        var node = Node();
        node.Status.Capacity["cpu"] = new ResourceQuantity("8");

        var facts = Read(node);

        Assert.Equal((new Capacity(7910, 32L << 30), null, null), (facts.Capacity, facts.Closed, facts.Accelerators));
        Assert.Empty(facts.Taints);
    }

    [Theory]
    [InlineData("Ready=True MemoryPressure=False", null)]
    [InlineData("SomeOperator=True Ready=False", "not ready in Kubernetes")]
    [InlineData("Ready=Unknown SomeOperator=True", "not ready in Kubernetes")]
    [InlineData("", "not ready in Kubernetes")]
    [InlineData("DiskPressure=True PIDPressure=True Ready=True", "short of disk, short of process ids in Kubernetes")]
    public void Conditions_count_by_their_type(string conditions, string? closed) =>
        Assert.Equal(closed, Read(Node(conditions: conditions)).Closed);

    [Fact]
    public void A_node_without_spec_or_status_starts_nothing() =>
        Assert.Equal("not ready in Kubernetes", Read(new V1Node { Metadata = new() { Name = "n1" } }).Closed);

    [Fact]
    public void What_passes_closes_the_node_and_is_no_taint_that_would_refuse_jobs()
    {
        var node =
            Node(taints: "node.kubernetes.io/unschedulable:NoSchedule ToBeDeletedByClusterAutoscaler=1:NoSchedule");
        node.Spec.Unschedulable = true;

        var facts = Read(node);

        Assert.Equal("cordoned, tainted ToBeDeletedByClusterAutoscaler in Kubernetes", facts.Closed);
        Assert.Empty(facts.Taints);
    }

    [Fact]
    public void Taints_become_such_as_Lepton_takes_and_pods_get_the_original_ones()
    {
        var key = new string('a', 60) + ".example/pool";

        var facts = Read(Node(taints: $"x=1:NoExecute x=1:NoSchedule {key}=b:NoSchedule spot:PreferNoSchedule"));

        Assert.Equal(
            ["pool=b:NoSchedule", "spot:PreferNoSchedule", "x=1:NoSchedule"], facts.Taints.Select(t => $"{t}"));
        Assert.All(facts.Taints, taint => Assert.Equal(taint, Taint.Parse($"{taint}", out _)));
        Assert.Contains(new ClusterTaint(key, "b", "NoSchedule"), facts.ClusterTaints);
        Assert.Contains(new ClusterTaint("x", "1", "NoExecute"), facts.ClusterTaints);
    }

    [Fact]
    public void No_taint_that_keeps_tasks_off_is_lost_at_the_limit()
    {
        string Many(string effect, int count) =>
            string.Join(' ', Enumerable.Range(0, count).Select(i => $"t{i}:{effect}"));

        var mixed = Read(Node(taints: $"{Many("PreferNoSchedule", 40)} z:NoSchedule"));

        Assert.Equal((Taint.Limit, "z", null), (mixed.Taints.Length, mixed.Taints[^1].Key, mixed.Closed));
        Assert.StartsWith("tainted 33 times", Read(Node(taints: Many("NoSchedule", 33))).Closed);
    }

    [Fact]
    public void Labels_name_zone_cluster_and_slice_and_leave_the_noise_out()
    {
        var many = string.Join(' ', Enumerable.Range(0, 100).Select(i => $"a.example/l{i}=x"));

        var labels = Read(Node(labels: $"{many} pool= topology.kubernetes.io/zone=eu-1a cluster=other "
            + "cloud.google.com/gke-tpu-topology=4x4 cloud.google.com/gke-nodepool=slice-1")).Labels;

        Assert.Equal(
            ("eu-1a", "lab", "slice-1", ""), (labels["zone"], labels["cluster"], labels["rack"], labels["pool"]));
        Assert.Equal(66, labels.Count);
        Assert.Equal("ab.7", Read(Node(labels: "nvidia.com/gpu.clique=ab.7")).Labels["rack"]);
        Assert.Equal("r1", Read(Node(labels: "nvidia.com/gpu.clique=ab.7 rack=r1")).Labels["rack"]);
        Assert.Equal(
            ["cluster"], Read(Node(labels: "nvidia.com/gfd.timestamp=1 feature.node.kubernetes.io/a=b")).Labels.Keys);
    }

    [Theory]
    [InlineData(Product + "NVIDIA-H100-80GB-HBM3", "H100")]
    [InlineData(Product + "NVIDIA-A100-SXM4-40GB", "A100")]
    [InlineData(Product + "NVIDIA-L40S", "L40S")]
    [InlineData(Product + "NVIDIA-L4", "L4")]
    [InlineData(Product + "Tesla-T4", "T4")]
    [InlineData(Product + "NVIDIA-GeForce-RTX-4070-Ti-SUPER", "RTX-4070-Ti-SUPER")]
    [InlineData(Product + "NVIDIA-RTX-6000-Ada-Generation", "RTX-6000-Ada")]
    [InlineData(Product + " cloud.google.com/gke-accelerator=nvidia-tesla-a100", "A100")]
    [InlineData("karpenter.k8s.aws/instance-gpu-name=a10g", "A10G")]
    [InlineData("eks.amazonaws.com/instance-gpu-name=h200", "H200")]
    [InlineData("", "GPU")]
    public void A_model_is_read_by_whole_words(string labels, string model) =>
        Assert.Equal(model, Read(Node(labels: labels, resources: "nvidia.com/gpu=1")).Accelerators!.Model);

    [Theory]
    [InlineData("eks.amazonaws.com/capacityType=SPOT", true)]
    [InlineData("karpenter.sh/capacity-type=spot", true)]
    [InlineData("cloud.google.com/gke-spot=true", true)]
    [InlineData("kubernetes.azure.com/scalesetpriority=spot", true)]
    [InlineData("karpenter.sh/capacity-type=on-demand", false)]
    public void An_agent_hears_of_spot_and_adapters_however_many_labels_there_are(string label, bool isSpot)
    {
        var many = string.Join(' ', Enumerable.Range(0, 80).Select(i => $"a{i}=x"));

        var facts = NodeFacts.Parse((Read(Node("n1", $"{many} {label}", "rdma/ib=4")) with { Uid = "u" }).ToJson());

        Assert.Equal(isSpot, facts.IsSpot());
        Assert.Equal(new("rdma/ib", 4), Assert.Single(facts.ExtendedResources!));
    }

    [Theory]
    [InlineData(Product + "NVIDIA-H100", "nvidia.com/gpu=0", null)]
    [InlineData(Product + "NVIDIA-H100 nvidia.com/gpu.replicas=1", "nvidia.com/gpu=8", "8 H100")]
    [InlineData(Product + "Tesla-T4-SHARED nvidia.com/gpu.replicas=4", "nvidia.com/gpu=16", "4 T4 (time slicing)")]
    [InlineData(Product + "Tesla-T4 nvidia.com/gpu.count=2", "nvidia.com/gpu.shared=20", "2 T4 (time slicing)")]
    [InlineData("cloud.google.com/gke-max-shared-clients-per-gpu=3", "nvidia.com/gpu=3", "1 GPU (time slicing)")]
    [InlineData(Product + "A100-SXM4-40GB-MIG-1g.5gb nvidia.com/gpu.count=7", "nvidia.com/gpu=7", "A100 (MIG)")]
    [InlineData(Product + "A100-SXM4-40GB", "nvidia.com/gpu=0 nvidia.com/mig-1g.5gb=7", "A100 (MIG)")]
    [InlineData(Product + "A100-SXM4-40GB", "nvidia.com/gpu=3 nvidia.com/mig-1g.5gb=7", "3 A100")]
    [InlineData("cloud.google.com/gke-tpu-accelerator=tpu-v5-lite-podslice", "google.com/tpu=4", "4 TPU-v5e")]
    [InlineData("cloud.google.com/gke-tpu-accelerator=tpu-v6e-slice", "google.com/tpu=8", "8 TPU-v6e")]
    [InlineData("", "nvidia.com/gpu=1000000", "256 GPU")]
    public void Cards_are_counted_by_the_resource_and_replicas_are_none(
        string labels, string resources, string? words) =>
        Assert.Equal(words, Read(Node(labels: labels, resources: resources)).Accelerators?.Words());

    [Fact]
    public void Facts_reach_the_agent_as_they_were_read()
    {
        var node = Node(
            labels: "nvidia.com/gpu.memory=81559 nvidia.com/gpu.compute.major=9 nvidia.com/gpu.compute.minor=0",
            resources: "nvidia.com/gpu=8",
            taints: "a=b:PreferNoSchedule");
        (node.Metadata.Uid, node.Status.Allocatable["nvidia.com/gpu"]) = ("u", new ResourceQuantity("7"));
        var read = Read(node);

        var sent = NodeFacts.Parse(read.ToJson());

        Assert.Equal((read.Capacity, read.Taints[0]), (sent.Capacity, sent.Taints[0]));
        var gpus = sent.Accelerators!;
        Assert.Equal((8, 1, 81559L << 20, new(9, 0)), (gpus.Count, gpus.Unhealthy, gpus.MemoryBytes, gpus.Capability));
    }

    private static NodeFacts Read(V1Node node) => NodeReader.Read(node, "lab");
}
