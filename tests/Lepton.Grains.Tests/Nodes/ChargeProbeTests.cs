using Lepton.Contracts;
using Lepton.Grains.Tests.Clusters;
using Lepton.Hosting;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Grains.Tests.Nodes;

[IntegrationTier]
public sealed class ChargeProbeTests
{
    private readonly MemoryRegionStore _store = new();
    private readonly Probe _probe = new();

    [Fact]
    public async Task A_node_writes_no_charge_while_the_store_fails_and_makes_up_for_it()
    {
        _probe.Answer = Task.FromResult(false);
        await using var region = await Start();
        await using var agent = new InstantAgent(region.Grains);
        await Run(region, "A1");

        var before = _probe.Calls;
        await RegionCluster.Eventually("further probes", () => Task.FromResult(_probe.Calls >= before + 3));
        Assert.Equal(0, await Charges());

        _probe.Answer = Task.FromResult(true);
        await RegionCluster.Eventually("the charge", async () => await Charges() > 0);
    }

    [Fact]
    public async Task A_node_answers_its_agent_while_the_probe_hangs()
    {
        var answer = new TaskCompletionSource<bool>();
        _probe.Answer = answer.Task;
        await using var region = await Start();
        await using var agent = new InstantAgent(region.Grains);
        await Run(region, "A1");
        await RegionCluster.Eventually("a probe", () => Task.FromResult(_probe.Calls > 0));

        await Run(region, "A2");
        Assert.Equal((1, 0), (_probe.Calls, await Charges()));

        answer.SetResult(true);
        await RegionCluster.Eventually("the charge", async () => await Charges() > 0);
    }

    private static async Task Run(RegionCluster region, string key)
    {
        var job = SomeJob.Array(key, 1);
        await region.AskUntilAnswered(job.Job, job);
        Assert.Equal(JobPhase.Succeeded, (await region.Ended(job.Job)).Phase);
    }

    private Task<RegionCluster> Start() => RegionCluster.Start(_store, more: services => services
        .AddSingleton<IStoreProbe>(_probe)
        .AddSingleton(RegionCluster.Settings with { ChargeEvery = TimeSpan.FromMilliseconds(50) }));

    private async Task<long> Charges()
    {
        var record = await _store.Read(NodeRow.KeyOf(new NodeId(RegionCluster.Region, "n01")), CancellationToken.None);
        return ((NodeRow)record!.Value.Row).Charges;
    }

    private sealed class Probe : IStoreProbe
    {
        private int _calls;

        public Task<bool> Answer { get; set; } = Task.FromResult(true);

        public int Calls => Volatile.Read(ref _calls);

        public Task<bool> TakesWrites()
        {
            Interlocked.Increment(ref _calls);
            return Answer;
        }
    }
}
