using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Services;

/// <summary>Compares a service with the other regions, and keeps what they say in memory.</summary>
internal sealed class ServicePeers(ServiceId service, RegionId self)
{
    /// <summary>An update passes over a region that has been silent for this long.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan s_often = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_seldom = TimeSpan.FromSeconds(30);

    private readonly SortedDictionary<RegionId, Peer> _peers = [];
    private DateTimeOffset _since;
    private bool _isListed;

    /// <summary>The own region has heard of every other one.</summary>
    public bool IsListed => _isListed;

    public void Begin(Moment now) => _since = now.At;

    public void List(PeersKnown known)
    {
        foreach (var gone in _peers.Keys.Except(known.Peers.Select(view => view.Region)).ToList()) _peers.Remove(gone);
        foreach (var view in known.Peers)
        {
            if (view.Summary is not null) Of(view.Region).RoundTrip = view.RoundTrip;
        }

        _isListed = known.Peers.All(view => view.Summary is not null);
    }

    public void Hear(ServiceStatus status, Moment now)
    {
        var peer = Of(status.Region);
        (peer.Status, peer.HeardAt) = (status, now.At);
    }

    /// <summary>Notes that a comparison is over. A region that has answered with an older version is told.</summary>
    public void Answered(RegionId region, bool isBehind)
    {
        if (!_peers.TryGetValue(region, out var peer)) return;
        peer.IsAsked = false;
        if (isBehind) peer.AskedAt = default;
    }

    public void Hurry()
    {
        foreach (var peer in _peers.Values) peer.AskedAt = default;
    }

    public void Compare(ServiceDefinition definition, Func<ServiceStatus> status, Moment now, Effects effects)
    {
        foreach (var (region, peer) in _peers)
        {
            var isUrgent = definition.Regions.Contains(region) || peer.Status?.Version != definition.Version
                || definition.Rules.Callers is { RequestsPerMinute: not null } or { TokensPerMinute: not null };
            if (peer.IsAsked || now.At < peer.AskedAt + (isUrgent ? s_often : s_seldom)) continue;
            (peer.IsAsked, peer.AskedAt) = (true, now.At);
            var newer = peer.Status is { } known ? NewerFor(known, definition) : null;
            effects.Send(service.In(region), new CompareService(status(), newer), SendMode.Once);
        }
    }

    /// <summary>Returns what a region lacks. A region outside the residency cannot give it to one inside.</summary>
    public ServiceDefinition? NewerFor(ServiceStatus other, ServiceDefinition definition) =>
        definition.Version.IsNewerThan(other.Version) && (definition.Allows(self) || !definition.Allows(other.Region))
            ? definition.For(other.Region)
            : null;

    /// <summary>Returns the region whose update this one waits for; null: it has its turn.</summary>
    public RegionId? Awaited(ServiceDefinition definition, Moment now)
    {
        foreach (var region in definition.Regions.TakeWhile(region => region != self))
        {
            var peer = _peers.GetValueOrDefault(region);
            if (peer?.Status is { IsSettled: true } status && status.Revision == definition.Current) continue;
            if (now.At - (peer?.Status is null ? _since : peer.HeardAt) < Silence) return region;
        }

        return null;
    }

    /// <summary>The regions that answer; null while it is too early to know which those are.</summary>
    public IEnumerable<ServiceStatus>? Answering(ServiceDefinition definition, Moment now) =>
        now.At - _since < Silence
        && definition.Regions.Any(r => r != self && _peers.GetValueOrDefault(r)?.Status is null)
            ? null
            : Describe(now).Where(peer => peer.Age < Silence).Select(peer => peer.Status);

    public bool AllKnow(ServiceVersion version) =>
        _isListed && _peers.Values.All(peer => peer.Status?.Version == version);

    public ImmutableArray<ServicePeer> Describe(Moment now) =>
    [
        .. from peer in _peers.Values
           where peer.Status is not null
           select new ServicePeer(peer.Status!, now.At - peer.HeardAt, peer.RoundTrip),
    ];

    private Peer Of(RegionId region) => _peers.TryGetValue(region, out var peer) ? peer : _peers[region] = new Peer();

    private sealed class Peer
    {
        public ServiceStatus? Status { get; set; }

        public DateTimeOffset HeardAt { get; set; }

        public DateTimeOffset AskedAt { get; set; }

        public bool IsAsked { get; set; }

        public TimeSpan? RoundTrip { get; set; }
    }
}
