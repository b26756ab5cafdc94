using System.Collections.Immutable;
using System.Net;
using Lepton.Agent.Link;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;
using Microsoft.Extensions.Logging.Abstractions;

namespace Lepton.Agent.Tests.Link;

/// <summary>The link against a real silo.</summary>
[IntegrationTier]
public sealed class OrleansNodeLinkTests
{
    private static readonly NodeId s_node = new(FakeRegionData.Region, "link");

    [Fact]
    public async Task Beats_reach_the_node_and_its_hints_come_back_also_after_the_silo_was_restarted()
    {
        var silo = new PlayedSilo();
        PlayedNodeGrain.Played[s_node.ToString()] = new FakeLink();
        await using var link = new OrleansNodeLink(s_node, new IPEndPoint(IPAddress.Loopback, silo.GatewayPort), NullLoggerFactory.Instance);
        var hints = 0;
        link.Hinted = () => Interlocked.Increment(ref hints);
        var nobody = await Assert.ThrowsAsync<IOException>(() => link.Beat(Beat(1), CancellationToken.None));
        Assert.StartsWith($"Its silo at 127.0.0.1:{silo.GatewayPort} ", nobody.Message, StringComparison.Ordinal);

        for (var round = 1; round <= 2; round++)
        {
            var before = hints;
            using var running = await silo.Start();
            var reply = await Answered(link, round + 1);
            Assert.Equal(round + 1, reply.Sequence);
            await Within.So(() => hints > before, $"the hint of round {round}");
            await running.StopAsync(TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Transfers are repeated after an IOException. Any other failure would end their attempt.</summary>
    [Fact]
    public async Task A_silo_that_does_not_list_its_grains_yet_counts_as_silent()
    {
        var silo = new PlayedSilo();
        PlayedNodeGrain.Played[s_node.ToString()] = new FakeLink();
        using var running = await silo.Start(unlisted: typeof(PlayedFleetGrain));
        var gateway = new IPEndPoint(IPAddress.Loopback, silo.GatewayPort);
        await using var link = new OrleansNodeLink(s_node, gateway, NullLoggerFactory.Instance);
        await Answered(link, 1);

        var silent = await Assert.ThrowsAsync<IOException>(() => link.Key(CancellationToken.None));

        Assert.IsType<ArgumentException>(silent.InnerException);
        await running.StopAsync(TestContext.Current.CancellationToken);
    }

    private static async Task<LeaseReply> Answered(OrleansNodeLink link, long sequence)
    {
        LeaseReply? reply = null;
        for (var limit = DateTime.UtcNow + TimeSpan.FromSeconds(60); reply is null; await Task.Delay(20))
        {
            if (DateTime.UtcNow > limit) Assert.Fail("Waited 60 s for an answered beat.");
            try
            {
                reply = Assert.IsType<LeaseReply>(await link.Beat(Beat(sequence), CancellationToken.None));
            }
            catch (Exception notYet) when (notYet is IOException or OperationCanceledException)
            {
                // The loop of the agent takes any failure of a beat as silence and beats again.
            }
        }
        return reply;
    }

    private static AgentBeat Beat(long sequence) =>
        new(s_node, 1, sequence, new NodeSpec(Capacity.Zero, [], ImmutableSortedDictionary<string, string>.Empty, "test"), [], false);
}
