using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Granting;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Regions.Books;

/// <summary>The queues and devices of all connected regions, as order, size and fair share count them.</summary>
internal sealed class FleetLoad(RegionBooks books)
{
    private readonly Dictionary<TaskShape, DevicePool[]> _pools = [];
    private readonly ConditionalWeakTable<TaskTemplate, TaskShape> _submitted = [];
    private List<Peer> _peers = [];
    private (QueueTree? Tree, long Changes) _countedAt;

    /// <summary>The connected regions that take claims, as of the start of the pass.</summary>
    public ImmutableArray<RegionId> Regions { get; private set; } = [];

    /// <summary>The ranks of this region's own jobs.</summary>
    public ImmutableArray<QueueRanks> Ranks { get; set; } = [];

    public QueueLoad? Summarise() =>
        books.Peers.UsesClaims ? new([.. Use()], Ranks, books.FleetShares.Transfers) : null;

    public void BeginPass(Moment now)
    {
        if (!books.Peers.UsesClaims) return;
        List<Peer> peers = [.. books.Peers.Fleet];
        peers.RemoveAll(peer => !books.Peers.TakesClaims(peer) || !books.Peers.IsReachable(peer, now.At));
        var state = (books.Desk.Tree, peers.Sum(peer => peer.Changes));
        if (state == _countedAt && peers.SequenceEqual(_peers)) return;
        (_countedAt, _peers, Regions) = (state, peers, [.. peers.Select(peer => peer.Region)]);
        _pools.Clear();
        if (books.Desk.Tree.Count > 2) books.Desk.CountElsewhere(peers.SelectMany(peer => LoadOf(peer).Use.OrEmpty()));
    }

    /// <summary>Whether the owner of a guest would claim the capacity that is held for its restart.</summary>
    public bool MayRestart(Flight guest) => books.Peers.Find(guest.Task.Owner) is { Summary.IsEvacuated: false }
        && Regions.Contains(guest.Task.Owner) && books.Guests.GetValueOrDefault(guest.Task)?.ToldOwnerLostAt is null;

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
            if (peer.Quotas is null) continue;
            var (each, members) = (books.Desk.AmountsOf(shape), shape.HasRoles ? 1 : asker.Members);
            foreach (var use in peer.Quotas[books.Desk.Tree.NameOf(asker.Queue)])
            {
                var asked = books.Desk.Kinds.Find(use.Kind) is { } kind ? each.ElementAtOrDefault(kind) * members : 0;
                if (asked > 0 && asked > use.QuotaLeft) regions = regions.Add(peer.Region);
            }
        }

        return regions;
    }

    private static QueueLoad LoadOf(Peer peer) => peer.Summary!.Load ?? new([], [], []);

    /// <summary>The shape of a guest names only this region, so its spec says where else it may run.</summary>
    private TaskShape InFleet(TaskShape shape, TaskTemplate template) => shape.Allowed.Length > 1 ? shape.Plain
        : _submitted.GetValue(template, one => TaskShape.Of(one, null, books.Settings.Fleet));

    private IEnumerable<Peer> PeersOf(TaskShape shape) => _peers.Where(peer => shape.Allows(peer.Region));

    private DevicePool[] Sum(TaskShape shape) =>
    [
        .. from pool in PeersOf(shape).SelectMany(peer => peer.Summary!.Devices.OrEmpty())
           where shape.AskedWays.Any(way => DeviceFit.CouldEverFit(way.Ask, pool))
           group pool by DeviceName.Of(pool.Model, pool.MigProfile) into same
           select same.MaxBy(one => one.MostOnNode)! with { Model = same.Key, Total = same.Sum(one => one.Total) },
    ];

    private IEnumerable<QueueUse> Use()
    {
        var desk = books.Desk;
        for (var kind = 0; kind < desk.Kinds.Count; kind++)
        {
            var name = desk.Kinds.NameOf(kind);
            if (kind < desk.Totals.Length && desk.Totals[kind] > 0) yield return new("", name, desk.Totals[kind], null);
            foreach (var queue in desk.Tree.Queues)
            {
                var used = desk.Shares.UseOf(queue, kind);
                long? left = desk.Quotas.IsMetered(queue, kind) ? desk.Quotas.Available(queue, kind) : null;
                if (used > 0 || left is not null) yield return new(desk.Tree.NameOf(queue), name, used, left);
            }
        }
    }
}
