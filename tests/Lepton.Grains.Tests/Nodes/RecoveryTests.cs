using Lepton.Contracts;
using Lepton.Grains.Regions;
using Lepton.Grains.Tests.Clusters;
using Lepton.Hosting;
using Lepton.Model;

namespace Lepton.Grains.Tests.Nodes;

[IntegrationTier]
public sealed class RecoveryTests
{
    private static readonly NodeId s_node = new(RegionCluster.Region, "n1");

    private static readonly NodeSpec s_spec = new(
        new(4_000, 1L << 32), [], System.Collections.Immutable.ImmutableSortedDictionary<string, string>.Empty, "1");

    private AgentAttempt[] _held = [];
    private long _sequence;

    [Fact]
    public async Task A_restarted_region_shows_the_start_and_pause_of_a_task_without_writing_its_row()
    {
        var (store, submit, pause) = (new MemoryRegionStore(), SomeJob.Array("A1", 1), TimeSpan.FromSeconds(9));
        var task = new TaskId(submit.Job, 0);
        await using (var before = await RegionCluster.Start(store))
        {
            await before.AskUntilAnswered(submit.Job, submit);
            await RegionCluster.Eventually("the stored report", async () =>
            {
                await Beat(before);
                var row = (NodeRow)(await store.Read(NodeRow.KeyOf(s_node), CancellationToken.None))!.Value.Row;
                await before.Grains.GetMachine(Address.Of(s_node)).Ask(new FenceNode(s_node, row.RegionEpoch));
                return await new RunningTasks(store).Has(TaskRow.KeyOf(task));
            });
        }

        var version = (await store.Read(TaskRow.KeyOf(task), CancellationToken.None))!.ETag;
        _held = [_held[0] with { Paused = pause }];
        await using var after = await RegionCluster.Start(store);

        await RegionCluster.Eventually("the node's report", async () =>
        {
            await Beat(after);
            return await after.Grains.GetMachine(Address.Of(s_node.Region)).Ask(new AskOverlay([task]))
                is Overlays { Items: [{ Phase: TaskPhase.Running } live] }
                && (live.StartedAt, live.Paused) == (_held[0].StartedAt, pause);
        });
        Assert.Equal(version, (await store.Read(TaskRow.KeyOf(task), CancellationToken.None))!.ETag);
    }

    private async Task Beat(RegionCluster region)
    {
        var beat = new AgentBeat(s_node, 1, ++_sequence, s_spec, [.. _held], false);
        if (await region.Grains.GetMachine(Address.Of(s_node)).Ask(beat) is LeaseReply { Assign: [var given] })
        {
            _held = [new(given.Attempt, given.NodeEpoch, TaskPhase.Running, DateTimeOffset.UtcNow, null, [])];
        }
    }
}
