using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Serving;

/// <summary>Services on real silos and agents, as their owners and callers meet them.</summary>
[IntegrationTier]
public sealed class ServiceTests(SharedFleet shared)
{
    private const string Small = "resources: {cpus: 0.05, memory: 64MiB}\n";

    [Fact]
    public async Task A_service_answers_in_every_region_through_an_update_and_a_bad_revision()
    {
        using var service = new ServiceDesk(await shared.Ready(), "rolling");
        const string fields = Small + "placement: {regions: [eu-west, us-east]}\nready: /health";
        await service.Deploy("1", fields);
        string[] states = ["eu-west Ready", "us-east Ready", "ap-south Forwarding"];
        await service.Until("all regions", s => s.Regions.Select(r => $"{r.Region} {r.State}").SequenceEqual(states));
        foreach (var region in (await service.Status()).Regions) await service.UntilAnswer("1 ", region.Address!);

        Assert.Equal(["1", "2"], await service.CallDuring(() => service.Deploy("2", fields)));
        Assert.Equal(["2"], await service.CallDuring(async () =>
        {
            var (exit, _, error) = await service.Submit("bad", fields);
            Assert.True(exit == 8 && error.Contains("revision 3 was rolled back: 3 replicas failed in eu-west"), error);
        }));

        Assert.Matches(
            "3 .* rolled back: .*\n2 .* current\n1 ", await service.Desk.Says("service", "history", "rolling"));
        Assert.Matches(@"(?m)^us-east\.\w{6}\| version 2$", await service.Desk.Says("service", "logs", "rolling"));
        var metrics = await service.Call(address: $"{service.Desk.Fleet.Server}metrics");
        var alerts = await File.ReadAllTextAsync(RepositoryRoot.PathOf("infra", "observability", "alerts.yaml"));
        Assert.All(Regex.Matches(alerts, @"lepton_service_\w+"), name =>
            Assert.Matches($"\n{name}{{.*service=\"rolling\"", metrics));

        await service.Desk.Says("service", "rollback", "rolling", "--wait");
        Assert.StartsWith("1 ", await service.Call());
        await service.Desk.Says("service", "remove", "rolling", "--wait");
        Assert.Equal(4, (await service.Desk.Lepton("service", "status", "rolling")).Exit);
    }

    [Fact]
    public async Task A_canary_is_rolled_back_by_its_errors_or_promoted_by_hand_and_a_service_stops_and_starts()
    {
        using var service = new ServiceDesk(await shared.Ready(), "canary") { Update = "{steady: 0s, canary: 30}" };
        const string fields = Small + "placement: {regions: [eu-west, us-east]}";
        await service.Deploy("1", fields);
        await service.Deploy("errors", fields);

        await service.CallDuring(() => service.Until("the rollback", s => s is { Revision: 1, State: "Ready" }));
        Assert.Matches("2 .*rolled back: it failed", await service.Desk.Says("service", "history", "canary"));
        Assert.Contains("was rolled back", (await service.Desk.Lepton("service", "promote", "canary")).Error);

        await service.Deploy("3", fields);
        Assert.Contains("revision 3 gets 30 %", await service.Desk.Says("service", "status", "canary"));
        Assert.Equal(["1", "3"], await service.CallDuring(
            () => service.Until("requests", s => s.Canary is { Requests: > 5, StableRequests: > 5 })));
        await service.Desk.Says("service", "promote", "canary", "--wait");
        Assert.StartsWith("3 ", await service.Call());

        await service.Desk.Says("service", "stop", "canary", "--wait");
        await service.Desk.Says("service", "start", "canary", "--wait");
        await service.UntilAnswer("3 ", (await service.Status()).Address);
        Assert.Contains("has no webhook 'none'", (await service.Submit("3", fields + "\nnotify: none")).Error);
        await service.Desk.Says("service", "remove", "canary");
    }

    [Fact]
    public async Task A_service_scales_to_zero_and_back_and_a_request_outlasts_its_removal()
    {
        using var service = new ServiceDesk(await shared.Ready(), "sleepy");
        await service.Deploy("1", Small + "placement: {residency: [us-east]}\nreplicas: {min: 0, scaleDownAfter: 1s}");
        await service.Until("no replica", s => s is { State: ServiceStates.Idle, Regions: [{ Replicas: [] }] });
        var west = (await service.Desk.Fleet.Client().GetRegionAsync("eu-west")).Server;
        await service.UntilAnswer("failed 421", $"{west}services/default/sleepy/");

        var held = service.Call($"hold?{service.Desk.In("go")}");
        await service.Until("the request to reach a replica", s => s.Regions[0].Replicas is [{ OpenRequests: 1 }]);
        var replica = (await service.Status()).Regions[0].Replicas!.Value[0].Job;
        await service.Desk.Says("service", "remove", "sleepy");
        await service.Desk.Fleet.Eventually(
            "the stop", async client => (await client.GetJobAsync(replica)).State == "Cancelling");
        await File.WriteAllTextAsync(service.Desk.In("go"), "");

        Assert.StartsWith("1 us-east", await held);
        Assert.Contains("is a service", (await service.Desk.Lepton("retry", replica)).Error);
    }

    [Fact]
    public async Task Replicas_take_GPUs_from_batch_work_keep_them_through_an_update_and_leave_a_drained_node()
    {
        // The lease of this fleet outlasts the restart of an agent, also on a busy machine.
        const string Region = "us-east";
        await using var fleet = new SiloFleet(Region)
        {
            NodeSize = ["--cpus", "4", "--memory", "1GiB", "--devices", "emulated:1xH100"],
        };
        fleet.StartSilo(Region);
        foreach (var node in (string[])["n01", "n02"]) fleet.StartAgent(Region, node, []);
        await fleet.Eventually("two nodes", Region, async c =>
            (await c.ListNodesAsync(new NodeFilter())).Items.Count(n => n.State == "Ready") == 2);
        using var service = new ServiceDesk(fleet, "chat");
        const string gpu = "{gpus: 1, cpus: 0.1, memory: 64MiB}";
        var batch = await service.Desk.Submit("TaskArray", "array: 3\nrun: [sleep, '3600']", gpu);
        await Running(2);

        await service.Deploy("1", $"resources: {gpu}\nreplicas: 2");
        var attempts = await Attempts();
        Assert.Equal(["1", "2"], await service.CallDuring(() => service.Deploy("2", $"resources: {gpu}\nreplicas: 2")));
        Assert.Equal(attempts, await Attempts());

        Assert.Equal(["2"], await service.CallDuring(async () =>
        {
            await service.Desk.Says("service", "scale", "chat", "--max", "1");
            await Running(1);
            await service.Until("one replica", s => s.Regions[0].Replicas is [_]);
            var node = (await service.Status()).Regions[0].Replicas!.Value[0].Node!;
            await fleet.Client(Region).HoldNodeAsync(node, NodeAction.Drain);
            await service.Until(
                "the other node", s => s.Regions[0].Replicas is [{ State: "Ready" } one] && one.Node != node);
        }));

        // The next agent adopts the replica, which is the same process afterwards.
        var before = await service.Call();
        var name = (await service.Status()).Regions[0].Replicas!.Value[0].Node!.Split('/')[1];
        await fleet.KillAgent(Region, name);
        fleet.StartAgent(Region, name, []);
        await fleet.Eventually("the replica to answer again", Region, async _ => await service.Call() == before);

        Task Running(int count) => fleet.Eventually($"{count} tasks", Region, async client =>
            (await client.ListTasksAsync(new TaskFilter { Job = batch })).Items
                .Count(t => t.State == "Running") == count);

        async Task<int> Attempts() =>
            (await fleet.Client(Region).ListTasksAsync(new TaskFilter { Job = batch })).Items.Sum(t => t.Attempt);
    }
}
