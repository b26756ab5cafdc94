using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>A node with one GPU and no machine: the first attempt that it gets runs until the test ends it.</summary>
internal sealed class PlayedNode : IAsyncDisposable
{
    private static readonly NodeSpec s_spec = new(
        new Capacity(64_000, 512L << 30),
        [new Device("GPU-0", DeviceKind.Gpu, "H100", 80L << 30, false)],
        ImmutableSortedDictionary<string, string>.Empty,
        "test");

    private readonly PeriodicTimer _pace = new(TimeSpan.FromMilliseconds(100));
    private readonly Task _beating;
    private volatile AgentAttempt? _held;

    public PlayedNode(SignedInFleet fleet, NodeId node) => _beating = Beat(fleet, node);

    /// <summary>Null: it was given nothing yet.</summary>
    public AttemptId? Attempt => _held?.Attempt;

    public void Complete(ArtifactRef output, MetricValue metric)
    {
        var end = new AttemptEnd(
            AttemptEndCause.Completed, 0, null, "", _held!.StartedAt, DateTimeOffset.UtcNow, [output], [metric]);
        _held = _held with { Phase = TaskPhase.Stopping, End = end };
    }

    public void Fail(string lastLine, MetricValue metric)
    {
        var (quote, now) = ($"; its last line: {lastLine}", DateTimeOffset.UtcNow);
        var end = new AttemptEnd(
            AttemptEndCause.ExitNonZero, 1, null, $"exit code 1{quote}", _held!.StartedAt, now, [], [metric]);
        _held = _held with { Phase = TaskPhase.Stopping, End = end with { LogQuote = quote } };
    }

    public async ValueTask DisposeAsync()
    {
        _pace.Dispose();
        await _beating;
    }

    private async Task Beat(SignedInFleet fleet, NodeId node)
    {
        var isForgotten = false;
        for (var sequence = 1; await _pace.WaitForNextTickAsync(); sequence++)
        {
            var beat = new AgentBeat(node, 1, sequence, s_spec, _held is null || isForgotten ? [] : [_held], false);
            if (await fleet.Tell(Address.Of(node), beat) is not LeaseReply lease) continue;
            isForgotten |= !lease.Forget.IsDefaultOrEmpty;
            if (_held is not null || lease.Assign.OrEmpty() is not [var given]) continue;
            _held = new(given.Attempt, given.NodeEpoch, TaskPhase.Running, DateTimeOffset.UtcNow, null, []);
        }
    }
}
