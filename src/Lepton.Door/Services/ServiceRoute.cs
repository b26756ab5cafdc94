using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Door;

/// <summary>The destinations of one service at this silo, and the requests that wait for one in order.</summary>
/// <param name="wanted">Is called when a request begins to wait while no replica is ready.</param>
internal sealed class ServiceRoute(RegionId self, ServiceDefinition definition, TimeProvider time, Action wanted)
{
    /// <summary>A region that has been silent for this long gets no requests.</summary>
    private static readonly TimeSpan s_peerSilence = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly LinkedList<(RouteWish Wish, TaskCompletionSource<Destination> Found)> _waiting = new();
    private readonly List<ReplicaDestination> _leaving = [];
    private readonly ReplicaPicker _picker = new((ulong)time.GetTimestamp());
    private readonly OutlierDetector _outliers = new();

    /// <summary>The regions that serve and answer, the nearest first.</summary>
    private PeerDestination[] _peers = [];

    public ServiceDefinition Definition { get; private set; } = definition;

    public ServiceStatus Status { get; private set; } = new(self, default);

    public TrafficTally Tally { get; } = new(time);

    public bool Serves => Definition.Regions.Contains(self) && !Status.IsEvacuated;

    public ReplicaDestination[] Replicas => _picker.Replicas;

    public int Waiting => _waiting.Count;

    public bool HasReady => Array.Exists(Replicas, replica => replica.Tunnel is not null);

    public IEnumerable<NodeId> Nodes => Replicas.Select(replica => replica.Node);

    public ImmutableArray<ReplicaLoad> Loads()
    {
        lock (_gate)
        {
            var open = Replicas.Concat(_leaving).Where(replica => replica.Open > 0);
            return [.. open.Select(replica => new ReplicaLoad(replica.Attempt.Task.Job, replica.Open))];
        }
    }

    /// <summary>Reviews the ejections, and returns what the service has not heard of its replicas' requests.</summary>
    public ImmutableArray<ReplicaOutcomes> TakeOutcomes()
    {
        lock (_gate)
        {
            Review();
            HandOut();
            var outcomes = ImmutableArray.CreateBuilder<ReplicaOutcomes>();
            foreach (var replica in Replicas.Concat(_leaving))
            {
                var health = replica.Health;
                if (health is { Unreported.Requests: 0, IsEjected: false }) continue;
                var ejections = health.IsEjected ? health.Ejections : 0;
                outcomes.Add(new(replica.Attempt.Task.Job, replica.Revision, health.Unreported, ejections));
                health.Unreported = default;
            }

            _leaving.RemoveAll(replica => replica.Open == 0);
            return outcomes.ToImmutable();
        }
    }

    /// <summary>Notes how a request has ended at a replica.</summary>
    public void Count(ReplicaDestination replica, bool isError, ulong? session)
    {
        lock (_gate)
        {
            _outliers.Count(replica.Health, isError, session);
            if (!isError) return;
            _picker.NoteError(replica);
            Review();
        }
    }

    /// <summary>
    /// Takes the service's word on its replicas. An agent can make ready only what this names for it.
    /// </summary>
    public void Follow(ServiceDescription told, ReadyReplicas ready)
    {
        lock (_gate)
        {
            (Definition, Status) = (told.Definition ?? Definition, told.Status);
            var known = Replicas.ToDictionary(replica => replica.Attempt);
            _picker.Replicas =
            [
                .. told.Replicas.Where(replica => replica is { IsPlaced: true, IsStopping: false }).Select(replica =>
                {
                    var (attempt, node, _) = replica.News!;
                    if (!known.Remove(attempt, out var one)) one = new(attempt, node) { Revision = replica.Revision };
                    one.Health.IsReplaced = replica.IsOutlier;
                    return one;
                }),
            ];
            _leaving.AddRange(known.Values);
            var peers = told.Peers.Where(p =>
                p.Age < s_peerSilence && !p.Status.IsEvacuated && Definition.Regions.Contains(p.Status.Region));
            _peers = [.. peers.OrderBy(peer => peer.RoundTrip ?? TimeSpan.MaxValue).Select(Peer)];
            Refresh(ready);
        }
    }

    /// <summary>Takes the agents' word on which replicas are ready.</summary>
    public void Refresh(ReadyReplicas ready)
    {
        lock (_gate)
        {
            foreach (var replica in Replicas) replica.Tunnel = ready.TunnelOf(replica.Node, replica.Name);
            HandOut();
        }
    }

    /// <summary>Returns a place that must be given back, or null if there is none.</summary>
    /// <remarks>It overtakes nobody: a free place is one that no waiting request can use.</remarks>
    public Destination? TryTake(in RouteWish wish)
    {
        lock (_gate) return Take(wish);
    }

    /// <summary>Waits for a place that must be given back. Returns null if too many wait.</summary>
    /// <param name="isRepeat">The request has had a place before, and goes to the front.</param>
    public async Task<Destination?> Wait(RouteWish wish, bool isRepeat, CancellationToken cancel)
    {
        var found = new TaskCompletionSource<Destination>(TaskCreationOptions.RunContinuationsAsynchronously);
        var entry = new LinkedListNode<(RouteWish, TaskCompletionSource<Destination>)>((wish, found));
        lock (_gate)
        {
            if (Take(wish) is { } free) return free;
            if (_waiting.Count >= Definition.Rules.MaxWaiting && !isRepeat) return null;
            if (isRepeat) _waiting.AddFirst(entry);
            else _waiting.AddLast(entry);
            if (_waiting.Count == 1 && !HasReady) wanted();
        }

        await using (cancel.Register(GiveUp)) return await found.Task;

        void GiveUp()
        {
            lock (_gate)
            {
                if (found.TrySetCanceled(cancel)) _waiting.Remove(entry);
            }
        }
    }

    /// <param name="rest">How long the destination is left alone.</param>
    public void GiveBack(Destination destination, TimeSpan rest = default)
    {
        lock (_gate)
        {
            destination.Open--;
            if (destination is PeerDestination peer) peer.Free++;
            if (rest > TimeSpan.Zero && !destination.IsResting) BackgroundTask.Observe(Rest(destination, rest));
            HandOut();
        }
    }

    /// <summary>Says whether a second try would have somewhere else to go.</summary>
    public bool HasOtherThan(Destination tried, RouteWish wish)
    {
        lock (_gate)
        {
            return _picker.HasAny(wish with { Not = tried }, Definition)
                || (wish.MayHop && Region(wish with { Not = tried }) is { Free: > 0 });
        }
    }

    private PeerDestination Peer(ServicePeer told)
    {
        var (status, region) = (told.Status, told.Status.Region);
        var peer = Array.Find(_peers, known => known.Region == region) ?? new PeerDestination(region);
        peer.Free = (status.Ready * Definition.Rules.Limit) - Math.Max(status.Open, peer.Open);
        return peer;
    }

    private async Task Rest(Destination destination, TimeSpan rest)
    {
        destination.IsResting = true;
        await Task.Delay(rest, time).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_gate)
        {
            destination.IsResting = false;
            HandOut();
        }
    }

    private void HandOut()
    {
        for (var entry = _waiting.First; entry is not null;)
        {
            var (next, (wish, found)) = (entry.Next, entry.Value);
            if (Take(wish) is { } free)
            {
                _waiting.Remove(entry);
                found.SetResult(free);
            }
            else if (wish is { Not: null, Session: null, Revision: null } && !Definition.HasCanary
                && (wish.MayHop || !Array.Exists(_peers, IsFree)))
            {
                return;     // Nobody behind it can find a place either.
            }

            entry = next;
        }
    }

    private Destination? Take(in RouteWish wish)
    {
        var found = (Destination?)_picker.Pick(wish, Definition) ?? (wish.MayHop ? Region(wish) : null);
        if (found is PeerDestination peer) peer.Free--;
        if (found is not null) found.Open++;
        return found;
    }

    private void Review() => _outliers.Review(
        [.. Replicas.Where(replica => replica.Tunnel is not null).Select(replica => replica.Health)], time.GetUtcNow());

    /// <summary>
    /// A region without replicas of its own lets its requests wait where they will be served. A session stays in one
    /// region, also when that is full.
    /// </summary>
    private PeerDestination? Region(RouteWish wish) =>
        (wish.Session is not null && (HasReady || !Serves)
            ? null
            : Array.Find(_peers, peer => peer != wish.Not && IsFree(peer)))
        ?? (Serves ? null : Array.Find(_peers, peer => peer != wish.Not && !peer.IsResting));

    private static bool IsFree(PeerDestination peer) => peer is { Free: > 0, IsResting: false };
}
