using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Granting;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>The queues and devices of all connected regions, as order, size and fair share count them.</summary>
internal sealed class FleetLoad(IClaimView view)
{
    private readonly Dictionary<TaskShape, DevicePool[]> _pools = [];
    private readonly ConditionalWeakTable<TaskTemplate, TaskShape> _submitted = [];
    private List<Peer> _peers = [];
    private (QueueTree? Tree, long Changes) _countedAt;

    /// <summary>The connected regions, as of the start of the pass.</summary>
    public ImmutableArray<RegionId> Regions { get; private set; } = [];

    /// <summary>The ranks of this region's own jobs.</summary>
    public ImmutableArray<QueueRanks> Ranks { get; set; } = [];

    public QueueLoad? Summarise() => !view.Peers.UsesClaims ? null
        : new([.. Use()], Ranks, [])
        {
            TakesStandIns = true, Shares = [.. Shares()], QuotaHash = QuotaHash,
        };

    private ulong QuotaHash => view.FleetShares.Layout?.Hash ?? 0;

    /// <summary>The connected regions whose fleet quotas or their cohorts differ from those of this one.</summary>
    public IEnumerable<RegionId> WithOtherQuotas =>
        from peer in _peers where LoadOf(peer).QuotaHash is { } hash && hash != QuotaHash select peer.Region;

    /// <summary>Whether nothing runs in this region or in a connected one.</summary>
    public bool IsIdle =>
        view.Placed.Here == 0 && _peers.TrueForAll(peer => peer.Summary!.Allocated == Capacity.Zero);

    public void BeginPass(Moment now)
    {
        if (!view.Peers.UsesClaims) return;
        List<Peer> peers = [.. view.Peers.Fleet];
        peers.RemoveAll(peer => !view.Peers.IsReachable(peer, now.At));
        var state = (view.QueueUsage.Tree, peers.Sum(peer => peer.Changes));
        if (state == _countedAt && peers.SequenceEqual(_peers)) return;
        (_countedAt, _peers, Regions) = (state, peers, [.. peers.Select(peer => peer.Region)]);
        _pools.Clear();
        if (view.QueueUsage.Tree.Count > 2)
        {
            view.QueueUsage.CountElsewhere(peers.SelectMany(peer => LoadOf(peer).Use.OrEmpty()));
        }
    }

    /// <summary>Whether the owner of a task, or its stand-in, is connected and makes claims.</summary>
    public bool IsClaimedFor(TaskId task) => view.Claims.StandInOf(task) is { } standIn
        ? standIn.Claimant == view.Self || Regions.Contains(standIn.Claimant)
        : Regions.Contains(task.Owner) && !(task.IsBuddy() && IsEvacuated(task.Owner));

    /// <summary>Whether the owner of a guest would claim the capacity that is reserved for its restart.</summary>
    public bool MayRestart(PlacedTask guest) => IsClaimedFor(guest.Task)
        && (guest.Task.IsBuddy() || !IsEvacuated(guest.Task.Owner))
        && view.Guests.GetValueOrDefault(guest.Task)?.ToldOwnerLostAt is null;

    /// <summary>The devices of other regions that could run a shape, summed by model.</summary>
    public DevicePool[] PoolsFor(TaskShape shape, TaskTemplate template)
    {
        if (_peers.Count == 0) return [];
        shape = InFleet(shape, template);
        return _pools.GetValueOrDefault(shape) ?? (_pools[shape] = Sum(shape));
    }

    /// <summary>Estimates the fleet's jobs behind a rank. Null if no other region has devices for the shape.</summary>
    public int? JobsBehind(string queue, double rank, TaskShape shape, TaskTemplate template)
    {
        if (PoolsFor(shape, template).Length == 0) return null;
        var (behind, peers) = (0.0, PeersOf(InFleet(shape, template)));
        foreach (var ranks in peers.SelectMany(peer => LoadOf(peer).Ranks.OrEmpty()).Concat(Ranks))
        {
            if (ranks.Queue != queue || ranks.Sample.IsDefaultOrEmpty) continue;
            behind += (double)ranks.Jobs * ranks.Sample.Count(other => other > rank) / ranks.Sample.Length;
        }

        return (int)behind;
    }

    /// <summary>Adds the regions in which a queue has no quota left for so many tasks.</summary>
    public ImmutableArray<RegionId> WithoutQuota(ImmutableArray<RegionId> regions, TaskShape shape, in Asker asker)
    {
        foreach (var peer in _peers)
        {
            if (Shortage(peer, shape, asker.Queue, asker.Members) is not null) regions = regions.Add(peer.Region);
        }

        return regions;
    }

    /// <summary>The first kind of which a queue has too little quota left in a region; null if there is none.</summary>
    public (int Kind, long Asked, long Left)? Shortage(Peer peer, TaskShape shape, int queue, int members)
    {
        if (peer.Quotas is null) return null;
        var each = view.QueueUsage.AmountsOf(shape);
        foreach (var use in peer.Quotas[view.QueueUsage.Tree.NameOf(queue)])
        {
            if (view.QueueUsage.Kinds.Find(use.Kind) is not { } kind) continue;
            var asked = each.ElementAtOrDefault(kind) * (shape.HasRoles ? 1 : members);
            if (asked > 0 && asked > use.QuotaLeft) return (kind, asked, use.QuotaLeft.Value);
        }

        return null;
    }

    private static QueueLoad LoadOf(Peer peer) => peer.Summary!.Load ?? new([], [], []);

    private bool IsEvacuated(RegionId region) => view.Peers.Find(region)?.Summary?.IsEvacuated == true;

    /// <summary>The shape of a guest names only this region, so its spec says where else it may run.</summary>
    private TaskShape InFleet(TaskShape shape, TaskTemplate template) => shape.Allowed.Length > 1 ? shape.Plain
        : _submitted.GetValue(template, one => TaskShape.Of(one, null, view.Settings.Fleet));

    private IEnumerable<Peer> PeersOf(TaskShape shape) => _peers.Where(peer => shape.Allows(peer.Region));

    private DevicePool[] Sum(TaskShape shape) =>
    [
        .. from pool in PeersOf(shape).SelectMany(peer => peer.Summary!.Devices.OrEmpty())
           where shape.AskedWays.Any(way => DeviceFit.CouldEverFit(way.Ask, pool))
           group pool by DeviceName.Of(pool.Model, pool.MigProfile) into same
           select same.MaxBy(one => one.MostOnNode)! with { Model = same.Key, Total = same.Sum(one => one.Total) },
    ];

    private IEnumerable<QuotaShare> Shares() =>
        from queue in Enumerable.Range(1, view.QueueUsage.Tree.Count - 1).Select(view.QueueUsage.Tree.SettingsOf)
        from quota in queue.Quotas.OrEmpty()
        where quota.Fleet is not null
        select new QuotaShare(queue.Name, quota.Kind, quota.Nominal) { Total = quota.Fleet };

    private IEnumerable<QueueUse> Use()
    {
        var usage = view.QueueUsage;
        for (var kind = 0; kind < usage.Kinds.Count; kind++)
        {
            var name = usage.Kinds.NameOf(kind);
            if (kind < usage.Totals.Length && usage.Totals[kind] > 0)
            {
                yield return new("", name, usage.Totals[kind], null);
            }

            foreach (var queue in usage.Tree.Queues)
            {
                var used = usage.Shares.UseOf(queue, kind);
                long? left = usage.Quotas.IsMetered(queue, kind) ? usage.Quotas.Available(queue, kind) : null;
                if (used > 0 || left is not null) yield return new(usage.Tree.NameOf(queue), name, used, left);
            }
        }
    }
}
