using System.Text.Json.Nodes;
using k8s;
using k8s.Models;
using Lepton.Tests.Shared;

namespace Lepton.Kubernetes.Tests.Chart;

[CollectionDefinition(nameof(FirstRelease))]
public sealed class WithFirstRelease : ICollectionFixture<FirstRelease>;

/// <summary>The life of a release, with the image that users build.</summary>
[Collection(nameof(FirstRelease))]
[LongTier]
public sealed class ReleaseTests(FirstRelease first)
{
    /// <summary>A task that runs until it is told to end. Another attempt would have another /tmp.</summary>
    private const string Waits = "until [ -e /tmp/end ]; do sleep 0.2; done; echo attempt $LEPTON_ATTEMPT as $(id -u)";

    [Fact]
    public async Task Three_commands_lead_to_a_first_result()
    {
        var release = await first.OrSkip();
        Assert.Equal(3, first.Outputs.Count);
        Assert.Contains("exec lepton-region-0 -- lepton nodes", first.Outputs[1], StringComparison.Ordinal);
        Assert.DoesNotContain("kubectl label", first.Outputs[1], StringComparison.Ordinal);
        Assert.Equal("hello", first.Outputs[2]);

        using var stranger = (await release.Admin()).NewHttpClient();
        stranger.DefaultRequestHeaders.Authorization = null;
        using var answer = await stranger.GetAsync("api/v1/jobs");
        Assert.Equal(System.Net.HttpStatusCode.Unauthorized, answer.StatusCode);
    }

    [Fact]
    public async Task A_rollout_of_the_agents_costs_no_attempt()
    {
        var release = await first.OrSkip();
        var (job, agent) = (await Start(release, release), Assert.Single(await release.Pods("agent")));
        await release.RollOutAgents();
        Assert.NotEqual(agent.Uid(), Assert.Single(await release.Pods("agent")).Uid());
        await EndsInFirstAttempt(release, job);
    }

    [Fact]
    public async Task An_upgrade_restarts_the_region_with_its_jobs_keys_and_machines()
    {
        var release = await first.OrSkip();
        var (job, region) = (await Start(release, release), Assert.Single(await release.Pods("region")));
        var secrets = await release.Kubectl("get", "secrets", "lepton-join", "lepton-bridge", "-o=jsonpath={..data}");
        await release.Upgrade("""--set-json=region.settings.queues=[{"name": "default"}, {"name": "night"}]""");

        Assert.NotEqual(region.Uid(), Assert.Single(await release.Pods("region")).Uid());
        Assert.Equal(
            secrets, await release.Kubectl("get", "secrets", "lepton-join", "lepton-bridge", "-o=jsonpath={..data}"));
        // The admin's key and the authority that it trusts are those from before.
        Assert.Contains("night", await (await release.Admin()).Run("queues"), StringComparison.Ordinal);
        await EndsInFirstAttempt(release, job);
    }

    [Fact]
    public async Task An_upgrade_cannot_rename_the_region()
    {
        var release = await first.OrSkip();
        var refused = await release.Helm(
            ["upgrade", "lepton", ChartRelease.Chart, "--reset-then-reuse-values", "--set=region.name=other"]);
        Assert.Contains("installed with region main and cluster k8s", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_second_release_joins_by_an_invitation_splits_its_gpus_and_leaves_no_pod()
    {
        var home = await first.OrSkip();
        var (lab, admin) = (home.Lab, await home.Admin());
        await lab.SetResource("nvidia.com/gpu", 2);
        var second = await ChartRelease.Install(
            lab,
            $"--set-literal=invitation={await admin.Run("cluster", "invite", "far", "-q")}",
            "--set=gpus.mode=whole,gpus.pools[0].count=2",
            "--set=agent.args={--devices=emulated:2xH100,--taint=far=away:NoSchedule}");
        await using (second)
        {
            Assert.Empty(await second.Pods("region"));
            Assert.Equal("Running", Assert.Single(await second.Pods("gpu-holder")).Status.Phase);
            await HasJoined(admin, $"far--{KubernetesLab.Node}");
            string[] half = ["--gpus=1", "--set=resources.fraction=0.5"];
            await Start(home, second, [.. half, "--set=placement.tolerations=[{key: far, value: away}]"]);
            var limits = Assert.Single(await second.Pods("task")).Spec.Containers[0].Resources.Limits;
            Assert.DoesNotContain("nvidia.com/gpu", limits.Keys);
        }

        Assert.Empty(await second.Pods());
        Assert.Empty(await lab.Run(
            "kubectl", "get", "clusterroles,validatingadmissionpolicies", "--ignore-not-found", "-o=name",
            $"lepton-bridge-{second.Namespace}", $"lepton-agent-{second.Namespace}"));
        await admin.Run("cluster", "remove", "far");
        await lab.SetResource("nvidia.com/gpu", 0);
    }

    /// <summary>An agent's pod is ready before its first heartbeat, so Helm does not wait for the node.</summary>
    private static async Task HasJoined(RegionUser admin, string node)
    {
        using var api = admin.NewHttpClient();
        await KubernetesLab.Until($"{node} is ready", async () =>
            JsonNode.Parse(await api.GetStringAsync("api/v1/nodes"))!["items"]!.AsArray()
                .Any(one => (string?)one!["id"] == $"main/{node}" && (string?)one["state"] == "Ready"));
    }

    /// <summary>Submits the task that waits, and returns its job when it runs.</summary>
    private static async Task<string> Start(ChartRelease home, ChartRelease where, params string[] options)
    {
        var admin = await home.Admin();
        var job = await admin.Run(["run", "--detach", "--no-files", .. options, "--", "sh", "-c", Waits]);
        using var api = admin.NewHttpClient();
        await KubernetesLab.Until($"{job} runs in {where.Namespace}", async () =>
        {
            var task = JsonNode.Parse(await api.GetStringAsync($"api/v1/tasks/{job}/0"))!;
            return (string?)task["state"] == "Running"
                && (await where.Pods("task")).Any(pod => pod.Status.Phase == "Running");
        });
        return job;
    }

    private static async Task EndsInFirstAttempt(ChartRelease release, string job)
    {
        var admin = await release.Admin();
        // The agent dials its tunnel anew after a restart of either side.
        string[] end = ["exec", job, "--", "touch", "/tmp/end"];
        await KubernetesLab.Until("a session reaches the task", async () => (await admin.Try(end)).Exit == 0);
        await admin.Run("wait", job);
        Assert.Matches(@"^attempt 1 as 7\d{4}$", await admin.Run("logs", job));
    }
}
