using System.Collections.Immutable;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.EndToEnd.Tests.Sessions;
using Lepton.Model;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;

namespace Lepton.EndToEnd.Tests;

/// <summary>A real agent in a region of several silos, with so many nodes that it keeps no tunnel.</summary>
[LongTier]
public sealed class LargeRegionTests
{
    private const string Node = $"{SeveralSilos.Region}/n01";

    private const string Service = """
        apiVersion: lepton.dev/v1
        kind: Service
        name: files
        run: [sh, -c, 'exec python3 -m http.server --bind 127.0.0.1 $LEPTON_PORT']
        resources: {cpus: 0.25, memory: 128MiB}
        """;

    [Fact]
    public async Task A_node_grain_follows_its_agent_from_silo_to_silo_and_its_task_runs_on()
    {
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        await using var store = await TestPostgres.Start(ReservedPorts.Next());
        var front = ReservedPorts.Next();
        await using var region = await SeveralSilos.Start(3, store, hasHttps: true, front: front);
        var door = 2;
        await using var balancer = new TcpBalancer(front, () => [region.HttpsPorts.ElementAt(door)]);
        await AddEmptyNodes(region, 251);
        var lepton = region.Client(1);
        region.StartMachine("n01", (await lepton.InviteAsync(new InvitationRequest { Kind = "node" })).Invitation);
        await region.Eventually("the node", 1, async c => (await c.GetRegionAsync(SeveralSilos.Region)).Nodes == 252);
        Assert.NotNull((await lepton.GetRegionAsync(SeveralSilos.Region)).Use);
        Assert.Equal(252, (await lepton.ListNodesAsync(new NodeFilter())).Total);
        var spec = "apiVersion: lepton.dev/v1\nkind: Task\nname: runs-on\nrun: [sleep, '900']\n"
            + "resources: {cpus: 0.5, memory: 64MiB}";
        var job = (await lepton.SubmitAsync(spec, new SubmitOptions())).Job;
        await RunsWithGrainAt(2);
        await lepton.ApplyServiceAsync(Service);
        await ServiceAnswers(region, 2);

        // The next eldest knows that the task runs only if a grain that has outlived the first tells it again.
        await Kill(0);
        await RunsWithGrainAt(2);
        Assert.Equal("n01", await OpenCommand.InTask(region.Server(2), job, "echo $LEPTON_NODE", region.KeyOf("data")));

        door = 1;
        await Kill(2);
        await RunsWithGrainAt(1);
        await ServiceAnswers(region, 1);
        Assert.Equal("n01", await OpenCommand.InTask(region.Server(1), job, "echo $LEPTON_NODE", region.KeyOf("data")));
        Assert.Single((await lepton.GetTaskAsync($"{job}/0")).Attempts);
        await lepton.CancelJobAsync(job, new());
        await region.Eventually("the job to end", 1, async c => (await c.GetJobAsync(job)).EndedAt is not null);

        Task Kill(int silo)
        {
            region.Signal(silo, Programs.SigKill);
            return region.Exit(silo);
        }

        Task RunsWithGrainAt(int silo) => region.Eventually($"the node's grain at silo {silo}", 1, async c =>
            (await c.GetTaskAsync($"{job}/0")).State == "Running"
            && (await c.GetGrainAsync("node", Node)).Silo is { } at
            && at.Contains($"127.0.0.{silo + 1}:", StringComparison.Ordinal));
    }

    private static async Task ServiceAnswers(SeveralSilos region, int silo)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Fleet.Patience };
        http.DefaultRequestHeaders.Authorization = new("Bearer", region.KeyOf("data"));
        await region.Eventually($"the service to answer at silo {silo}", silo, async _ =>
        {
            using var answer = await http.GetAsync(new Uri(region.Server(silo), "services/default/files/"));
            return answer.IsSuccessStatusCode;
        });
    }

    private static async Task AddEmptyNodes(SeveralSilos region, int count)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client => client.UseStaticClustering(region.Gateway(0))
            .Configure<ClusterOptions>(o => (o.ClusterId, o.ServiceId) = (SeveralSilos.Region, "lepton")));
        using var host = builder.Build();
        await host.StartAsync();
        var grains = host.Services.GetRequiredService<IClusterClient>();
        var spec = new NodeSpec(Capacity.Zero, [], ImmutableSortedDictionary<string, string>.Empty, "test");
        await Parallel.ForAsync(0, count, async (i, _) =>
        {
            var node = new NodeId(new(SeveralSilos.Region), $"empty{i}");
            await grains.GetGrain<INodeGrain>($"{node}").Ask(new AgentBeat(node, 1, 1, spec, [], false));
        });
        await host.StopAsync();
    }
}
