using Lepton.Contracts;
using Lepton.Grains.Placement;
using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Nodes;

namespace Lepton.Grains.Nodes;

/// <summary>Carries one node's machine and the way to hint its agent.</summary>
[AtAgent]
public sealed class NodeGrain(GrainSetup setup) : MachineGrain(setup), INodeGrain, IBusyNode
{
    /// <summary>A grain that has moved takes work after its first heartbeat.</summary>
    private static readonly TimeSpan s_afterMove = TimeSpan.FromMilliseconds(100);

    private IAgentHints? _hints;
    private DateTimeOffset? _beatDueAt;
    private bool _hasTriedMove;
    private long _wroteAt = setup.Clock.GetTimestamp();

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        AgentSilo.Take();
        await base.OnActivateAsync(cancellationToken);

        // A host starts its listeners last, and on a starved machine long after its grains.
        var host = Host.Lifetime;
        if (host is { ApplicationStarted.IsCancellationRequested: false } && Machine is NodeMachine node)
        {
            node.AwaitListener();
            TellWhenListening(host.ApplicationStarted).Ignore();
        }
    }

    public async Task<Reply> Beat(AgentBeat beat, IAgentHints hints)
    {
        _hints = hints;
        var since = Setup.Clock.GetUtcNow();
        if (_beatDueAt is { } due && due < since && since - due < Setup.Settings.NodeLease) since = due;
        var reply = await (AgentSilo.Take() is { } silo && !IsAt(silo) ? BeatFrom(silo, beat) : Ask(beat));
        var now = Setup.Clock.GetUtcNow();
        Host.Congestion?.Renewed(now - since);

        // The time on the way counts only in a large region, where a few slow agents cannot shrink the window.
        _beatDueAt = reply is LeaseReply { ReturnWithin.Ticks: > 0 } lease ? now + lease.NextBeat : null;
        return reply is LeaseReply given && Host.Access is { } access
            ? given with { HasSignIn = access.HasSignIn, SiloUser = access.User }
            : reply;
    }

    public Task<NodeActivity?> Activity() => Task.FromResult((Machine as NodeMachine)?.Activity());

    protected override IStateMachine Create(string key)
    {
        var machine = (NodeMachine)base.Create(key);
        if (Host.StoreProbe is not null) machine.ProbeStoreBeforeCharges();
        return machine;
    }

    /// <summary>One-way and only a hint: a vanished agent costs nothing, the next beat finds the work anyway.</summary>
    protected override void Hint() => _hints?.WorkAvailable().Ignore();

    /// <summary>A node that has just stored something is busy. To one at rest, messages come one at a time.</summary>
    protected override bool Gathers => Setup.Clock.GetElapsedTime(_wroteAt) < Setup.Settings.HeartbeatEvery;

    private protected override void Written(Row row) => _wroteAt = Setup.Clock.GetTimestamp();

    private protected override Task<Reply> Send(Address to, Message message) =>
        message is ProbeStore ? Probe() : base.Send(to, message);

    private async Task<Reply> Probe() => await Host.StoreProbe!.TakesWrites()
        ? Ack.Done
        : new Unanswered("The store takes no writes.");

    private async Task TellWhenListening(CancellationToken started)
    {
        await Task.Delay(Timeout.InfiniteTimeSpan, started).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        while (await Ask(new ListenerIsUp()) is Busy)
        {
            await Task.Delay(Setup.Settings.ResendFirst, Setup.Clock, CancellationToken.None);
        }
    }

    private bool IsAt(SiloAddress silo) => silo.Equals(GrainContext.Address.SiloAddress);

    /// <summary>The grain follows its agent only at rest, as it would forget what it has not handed out yet.</summary>
    private async Task<Reply> BeatFrom(SiloAddress silo, AgentBeat beat)
    {
        var reply = await Ask(beat);
        if (reply is not LeaseReply { IsLong: false } lease) return reply;
        if (Machine is not NodeMachine { IsAtRest: true }) return reply;
        AgentSilo.Set(silo);
        MigrateOnIdle();
        if (_hasTriedMove) return lease;
        _hasTriedMove = true;
        return lease with { NextBeat = s_afterMove };
    }
}
