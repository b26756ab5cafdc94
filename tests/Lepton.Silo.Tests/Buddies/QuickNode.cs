using System.Collections.Immutable;
using System.Text;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Silo.Tests.Buddies;

/// <summary>A node without a machine. Each attempt succeeds at once, with a log and an output.</summary>
internal sealed class QuickNode : IAsyncDisposable
{
    public const string Log = "epoch 1\n";
    public const string Output = "weights";

    private static readonly NodeSpec s_spec =
        new(new Capacity(4_000, 8L << 30), [], ImmutableSortedDictionary<string, string>.Empty, "test");

    private readonly PeriodicTimer _pace = new(TimeSpan.FromMilliseconds(100));
    private readonly Task _beating;

    public QuickNode(BuddyFleet fleet, string region) => _beating = Beat(fleet, new NodeId(new(region), "n01"));

    public async ValueTask DisposeAsync()
    {
        _pace.Dispose();
        await _beating;
    }

    private static async Task<AttemptEnd> Run(BuddyFleet fleet, RegionId region, AttemptId attempt)
    {
        var (logs, now) = (fleet.Get<ILogStore>(region.Value), DateTimeOffset.UtcNow);
        await logs.Append(attempt, 0, Encoding.UTF8.GetBytes(Log), CancellationToken.None);
        await logs.Complete(attempt, CancellationToken.None);
        using var content = new MemoryStream(Encoding.UTF8.GetBytes(Output));
        var (hash, size) = await fleet.Get<IArtifactStore>(region.Value).Put(content, null, CancellationToken.None);
        return new AttemptEnd(AttemptEndCause.Completed, 0, null, "", now, now, [new("model", region, hash, size)], [])
        {
            LogBytes = Log.Length,
        };
    }

    private async Task Beat(BuddyFleet fleet, NodeId node)
    {
        var (gateway, held) = (fleet.Get<IRegionGateway>(node.Region.Value), new Dictionary<AttemptId, AgentAttempt>());
        for (var sequence = 1; await _pace.WaitForNextTickAsync(); sequence++)
        {
            var beat = new AgentBeat(node, 1, sequence, s_spec, [.. held.Values], false);
            if (await gateway.Ask(Address.Of(node), beat, CancellationToken.None) is not LeaseReply lease) continue;
            foreach (var attempt in lease.Forget.OrEmpty()) held.Remove(attempt);
            foreach (var given in lease.Assign.OrEmpty().Where(given => !held.ContainsKey(given.Attempt)))
            {
                var end = await Run(fleet, node.Region, given.Attempt);
                held[given.Attempt] = new(given.Attempt, given.NodeEpoch, TaskPhase.Stopping, end.StartedAt, end, []);
            }
        }
    }
}
