using Lepton.Contracts;
using Lepton.Model;
using Lepton.Scheduling.StateMachines;
using Lepton.Scheduling.StateMachines.Mirrors;
using Orleans;

namespace Lepton.Grains.Mirrors;

/// <summary>
/// Stands before a machine of a buddy job, or a stand-in. It lets a message in once its files are in two regions, and a
/// refusal out once the buddy has confirmed the holder.
/// </summary>
internal sealed class BuddyDoor
{
    private readonly Address _at;
    private readonly RegionId _home;
    private readonly MirrorGate _began;
    private readonly IGrainFactory _grains;

    private BuddyDoor(Address at, RegionId home, GrainSetup host, IGrainFactory grains)
    {
        (_at, _home, _began, _grains) = (at, home, host.Gates.Of(home), grains);
        Prefix = BuddyJobs.PrefixAt(at.Region, home);
        Setup = host with { Store = new HeldRows(host.Store, grains, at.Region, home, _began.HeldSince) };
        if (_began.StandIn is not { } settings) return;
        var gateway = new StandInGateway(host.Gateway, at.Region, home);
        Setup =
            Setup with { Gateway = gateway, Settings = settings, Live = null, Backlog = host.Gates.BacklogOf(home) };
    }

    public GrainSetup Setup { get; }

    /// <summary>What the machine's row key begins with in the store of its host.</summary>
    public string Prefix { get; }

    private Refused NotHeld => Replies.NotHeld(_home, _at.Region);

    /// <summary>The result is null for a machine that lives whoever holds buddy jobs.</summary>
    public static BuddyDoor? Of(Address at, GrainSetup host, IGrainFactory grains) =>
        BuddyRoutes.HomeOf(at) is { } home ? new BuddyDoor(at, home, host, grains) : null;

    /// <summary>Null: the rows that the machine has read still count.</summary>
    public Refused? WhyGone() => _began.Outlasts(Setup.Gates.Of(_home)) ? null : NotHeld;

    public async Task<Reply> Guard(Message message, Func<Message, Task<Reply>> machine)
    {
        if (!Setup.Gates.Of(_home).Admits(_at, message, Setup.Clock.GetUtcNow())) return NotHeld;
        if (BuddyFiles.Of(message) is { IsEmpty: false } files)
        {
            var kept = await HeldRows.Mirror(_grains, _home, new KeepFiles(files));
            if (!MirrorGate.GoesOn(message, kept)) return kept;
        }

        var reply = await machine(message);
        if (!MirrorGate.NeedsProof(_at, message, reply)) return reply;
        var proof = await HeldRows.Mirror(_grains, _home, new KeepRows(_began.HeldSince, []));
        return proof is RowsKept ? reply : proof;
    }

    /// <summary>Keeps what the machines of a stand-in say to each other in their host.</summary>
    private sealed class StandInGateway(IRegionGateway host, RegionId self, RegionId home) : IRegionGateway
    {
        public Task<Reply> Ask(Address to, Message message, CancellationToken cancel) =>
            (to.Region == home ? BuddyRoutes.FromStandIn(self, to) : to) is { } at
                ? host.Ask(at, message, cancel)
                : Task.FromResult<Reply>(Replies.NotHeld(home, self));
    }
}
