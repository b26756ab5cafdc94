using System.Net;
using System.Text.Json;
using k8s;
using k8s.Models;
using Lepton.Agent.Bridge;
using Lepton.Agent.Cluster;
using Lepton.Agent.Options;
using Lepton.Agent.Pods;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Identity;
using Lepton.Kubernetes.Bridge;
using Lepton.Kubernetes.Nodes;
using Lepton.Model;
using Lepton.Tests.Shared;
using static Lepton.Kubernetes.Tests.Nodes.Objects;

namespace Lepton.Kubernetes.Tests.Bridge;

/// <summary>One bridge that has joined by an invitation, with nodes that have no kubelet.</summary>
[Collection(TestLab.Alone)]
[IntegrationTier]
public sealed class BridgeTests(BridgeTests.Joined joined) : IClassFixture<BridgeTests.Joined>, IAsyncLifetime
{
    private BridgedRegion _region = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private IKubernetes Api => _region.Lab.Client;

    public async ValueTask InitializeAsync() => _region = await joined.Region.Value;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task A_node_without_an_agent_is_listed_and_follows_its_cordon_and_its_pods()
    {
        const string Real = "ip-10-0-0-1.ec2.internal", Own = "lab--ip-10-0-0-1-ec2-internal-";
        await _region.AddNode(Node(
            Real, "nvidia.com/gpu.product=NVIDIA-H100-80GB-HBM3 topology.kubernetes.io/zone=a", "nvidia.com/gpu=8"));

        var node = await _region.Shows(Own, node => node is not null);
        Assert.Equal((NodeDetail.NoAgent, 7910, "8 H100"), (node.State, node.Total.MilliCpu, node.Cluster!.Devices));
        Assert.Equal("a", node.Labels["zone"]);
        Assert.Empty(node.Taints);
        Assert.EndsWith(NodeFacts.NoAgentPod, node.Cluster.Reason);

        await _region.Cordon(Real, true);
        await _region.Shows(Own, node => node!.Cluster!.Reason!.StartsWith("cordoned", StringComparison.Ordinal));
        await _region.AddPod(Real, "cpu: 3", role: "task");
        var foreign = await _region.AddPod(Real, "cpu: 1500m, nvidia.com/gpu: 2");
        await _region.Shows(Own, node => node is { Allocated.MilliCpu: 1500, Cluster.TakenDevices: 2 });
        var ended = new V1Patch(new { status = new { phase = "Succeeded" } }, V1Patch.PatchType.MergePatch);
        await Api.CoreV1.PatchNamespacedPodStatusAsync(ended, foreign.Name(), _region.Namespace);
        await _region.AddPod(Real, "cpu: 100m", role: "agent");
        await _region.Shows(
            Own,
            node => node!.Allocated.MilliCpu == 100 && node.Cluster!.Reason!.Contains("the agent's pod is pending"));

        await Api.CoreV1.DeleteNodeAsync(Real);
        await _region.Shows(Own, node => node is null);
    }

    [Fact]
    public async Task Only_the_token_of_an_agent_on_that_very_node_is_admitted()
    {
        await _region.AddNode(Node("mine"));
        await _region.AddNode(Node("yours"));
        await _region.Shows("lab--yours", node => node is not null);
        var invented = Path.Combine(_region.Folder, "invented");
        await File.WriteAllTextAsync(invented, "not.a.token");

        foreach (var (token, why) in new[]
        {
            (await _region.TokenFile("mine", account: "default"), "not of the agents' service account"),
            (await _region.TokenFile("mine", audience: null), "not valid for the audience"),
            (await _region.TokenFile("yours"), "is for yours, not for mine"),
            (await _region.TokenFile(null), "names no node"),
            (invented, "not valid for the audience"),
        })
        {
            var agent = Agent("mine", token);
            Assert.Contains(why, (await Assert.ThrowsAsync<IOException>(() => agent.Admission(null, Cancel))).Message);
            Assert.Contains(why, (await Assert.ThrowsAsync<IOException>(() => agent.Follow(_ => { }, Cancel))).Message);
        }

        var invitation = await Invited(Agent("mine", await _region.TokenFile("mine")));
        using var key = new OwnKey();
        await Assert.ThrowsAsync<IdentityRefusedException>(
            () => JoinClient.Join(invitation, "lab--yours", key, Cancel));
    }

    [Fact]
    public async Task An_agent_sends_its_token_to_no_server_with_another_key()
    {
        var real = await BridgeNotice.Read(Api, _region.Namespace, BridgedRegion.Name, Cancel);
        await Api.CoreV1.CreateNamespacedConfigMapAsync(
            new() { Metadata = new() { Name = "other" } }, _region.Namespace);
        await (real with { Fingerprint = "another" }).Publish(Api, _region.Namespace, "other", Cancel);
        var agent = Agent(KubernetesLab.Node, await _region.TokenFile(null), "other");

        var refused = await Assert.ThrowsAsync<IOException>(() => agent.Admission(null, Cancel));

        Assert.Contains("does not have the key", refused.Message);
    }

    [Fact]
    public async Task A_node_is_admitted_again_without_its_state_or_as_a_new_machine_and_goes_with_the_cluster_s()
    {
        await _region.AddNode(Node("again"));
        var agent = Agent("again", await _region.TokenFile("again"));
        var first = await Join(agent);
        Assert.Null(await agent.Admission(Fingerprints.OfKey(first.Certificate), Cancel));

        var second = await Join(agent);
        Assert.Equal((false, true), (await Counts(first), await Counts(second)));

        await Api.CoreV1.DeleteNodeAsync("again");
        await KubernetesLab.Until("its certificate is revoked", async () => !await Counts(second));

        await _region.AddNode(Node("again"));
        await _region.Shows("lab--again", node => node is not null);
        Assert.Contains(
            "refuses", (await Assert.ThrowsAsync<IOException>(() => agent.Admission(null, Cancel))).Message);
        Assert.True(await Counts(await Join(Agent("again", await _region.TokenFile("again")))));
    }

    [Fact]
    public async Task A_bridge_speaks_for_nothing_outside_its_prefix_and_a_node_not_for_a_bridge()
    {
        var kept = await new BridgeSecret(Api, _region.Namespace, BridgedRegion.Name).Read(Cancel);
        var papers = Papers.Of(JsonSerializer.Deserialize(kept, PapersJson.Default.PapersText)!);
        using var key = new OwnKey();
        var invitation = Invitation.Parse((await _region.Lepton.InviteAsync(new InvitationRequest())).Invitation)!;
        var machine = await JoinClient.Join(invitation, "lab-1", key, Cancel);
        using var bridge = new BridgeLink(() => papers);

        foreach (var name in (string[])["lab-1", "lab", "lab2--n1", "other--lab--n1", "lab--", "lab--a.b"])
        {
            var described = new NodeFacts(name, "", default).ToReport(name);
            await Assert.ThrowsAsync<IdentityRefusedException>(() => bridge.Admit(name, null, Cancel));
            await Assert.ThrowsAsync<IdentityRefusedException>(
                () => bridge.Report(new(0, false, [], [name], ""), Cancel));
            await Assert.ThrowsAsync<IdentityRefusedException>(
                () => bridge.Report(new ClusterReport(0, false, [described], [], ""), Cancel));
        }

        using var http = BridgeIdentity.ClientOf(papers);
        foreach (var route in (string[])["machines/messages", "machines/loan", "data/claims", "api/v1/invitations"])
        {
            Assert.Equal((route, HttpStatusCode.Forbidden), (route, (await http.PostAsync(route, null)).StatusCode));
        }

        using var node = new BridgeLink(() => machine);
        await Assert.ThrowsAsync<IdentityRefusedException>(() => node.Admit("lab-1--n1", null, Cancel));
        Assert.True(await Counts(machine));
    }

    private static async Task<bool> Counts(Papers papers)
    {
        using var http = BridgeIdentity.ClientOf(papers);
        return (await http.GetAsync($"{JoinRoutes.Removed}?after=0")).IsSuccessStatusCode;
    }

    /// <summary>Asks as an agent does: again, until bridge and region know the node.</summary>
    private static async Task<Invitation> Invited(BridgeClient agent)
    {
        Invitation? invitation = null;
        await KubernetesLab.Until("the node is invited", async () =>
            await Record.ExceptionAsync(async () => invitation = await agent.Admission(null, Cancel)) is null);
        return invitation!;
    }

    private static async Task<Papers> Join(BridgeClient agent)
    {
        using var key = new OwnKey();
        var invitation = await Invited(agent);
        return await JoinClient.Join(invitation, invitation.Name!, key, Cancel);
    }

    private BridgeClient Agent(string node, string tokenFile, string map = BridgedRegion.Name) =>
        new(Api, new PodOptions(node, _region.Namespace, "", ""), new ClusterOptions(map, tokenFile));

    public sealed class Joined : IAsyncDisposable
    {
        internal Lazy<Task<BridgedRegion>> Region { get; } = new(async () =>
        {
            var region = await BridgedRegion.Open();
            await region.StartSilo();
            var invited = await region.Lepton.InviteAsync(new InvitationRequest("bridge", null, BridgedRegion.Cluster));
            await (await region.StartBridge(["--join", invited.Invitation])).Says("serves agents");
            await region.ClusterIs(ClusterDetail.Ready);
            return region;
        });

        public async ValueTask DisposeAsync()
        {
            if (Region is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
            {
                await (await Region.Value).DisposeAsync();
            }
        }
    }
}
