using Lepton.Model;

namespace Lepton.Door;

/// <summary>Chooses the other region of a request. The caller holds the route's lock.</summary>
internal sealed class PeerRoutes
{
    /// <summary>A region that has been silent for this long gets no requests.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(5);

    private readonly Dictionary<RegionId, PeerDestination> _all = [];

    /// <summary>The regions that serve and answer: the nearest first, and those without any capacity last.</summary>
    private PeerDestination[] _serving = [];

    public bool HasFree => Array.Exists(_serving, IsFree);

    /// <summary>The regions that have open requests, and get no new ones.</summary>
    public PeerDestination[] Suspects => [.. _all.Values.Where(peer => peer.Open > 0).Except(_serving)];

    public void Follow(ServiceDescription told, ServiceDefinition service) => _serving =
    [
        .. from peer in told.Peers
           where peer.Age < Silence && !peer.Status.IsEvacuated && service.Regions.Contains(peer.Status.Region)
           orderby peer.Status.Capacity == 0, peer.RoundTrip ?? TimeSpan.MaxValue
           select Of(peer.Status, service.Rules.Limit),
    ];

    /// <summary>Returns the region that a request's cookie names, for as long as that serves.</summary>
    public PeerDestination? Bound(RouteWish wish) => wish is { MayHop: true, Session: { Replica: not null } session }
        ? Array.Find(_serving, peer => peer.HasReady && peer != wish.Not && session.IsIn(peer.Hash))
        : null;

    /// <summary>
    /// A region without replicas of its own lets its requests wait where they will be served. A session stays in one
    /// region, also when that is full, and its hash chooses the region.
    /// </summary>
    public PeerDestination? Pick(RouteWish wish, bool serves, bool hasReady)
    {
        if (wish.Session is not { Id: var id })
        {
            return Array.Find(_serving, peer => peer != wish.Not && IsFree(peer)) ?? Nearest();
        }

        if (hasReady && serves) return null;
        var home = _serving.Where(peer => peer.HasReady && peer != wish.Not)
            .MaxBy(peer => PromptPrefix.Weight(id, peer.Hash));
        return home is null ? Nearest() : home.IsResting ? null : home;

        PeerDestination? Nearest() => serves ? null : Array.Find(_serving, peer => peer != wish.Not && !peer.IsResting);
    }

    private static bool IsFree(PeerDestination peer) => peer is { Free: > 0, IsResting: false };

    private PeerDestination Of(ServiceStatus status, int limit)
    {
        if (!_all.TryGetValue(status.Region, out var peer)) _all[status.Region] = peer = new(status.Region);
        peer.Free = (status.Ready * limit) - Math.Max(status.Open, peer.Open);
        peer.HasReady = status.Ready > 0;
        return peer;
    }
}
