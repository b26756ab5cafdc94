using Lepton.Model;
using Lepton.Scheduling;

namespace Lepton.Door;

/// <summary>Chooses the replica of a request. The caller holds the route's lock.</summary>
internal sealed class ReplicaPicker(ulong seed)
{
    /// <summary>Prefix routing passes over a replica with this much more than the mean load.</summary>
    private const double MostOverMean = 1.25;

    /// <summary>The choice stays random for this many requests of each replica.</summary>
    private const int RandomPicks = 50;

    private readonly List<ReplicaDestination> _eligible = [];
    private SeedStream _chance = new(seed);
    private long _picks, _randomUntil;

    public ReplicaDestination[] Replicas { get; set; } = [];

    /// <summary>Returns null if no replica that the request may use is free.</summary>
    public ReplicaDestination? Pick(in RouteWish wish, ServiceDefinition service)
    {
        var limit = service.Rules.Limit;
        if (Bound(wish) is { } bound) return IsFree(bound, limit) ? bound : null;
        var prefersCanary = service.HasCanary && wish.Percentile < service.Rules.Canary!.Percent;
        if (prefersCanary && wish.Revision is null && Collect(wish, service.Current, null, takesEjected: false)
            && Best(wish, limit) is var canary && (canary is not null || wish.Session is not null)) return canary;

        return HasAny(wish, service) ? Best(wish, limit) : null;
    }

    /// <summary>Whether a ready replica may take the request. Ejected ones count only if there is no other.</summary>
    public bool HasAny(in RouteWish wish, ServiceDefinition service)
    {
        ServiceVersion? not = service.HasCanary && wish is { Revision: null, Model: null } ? service.Current : null;
        return Collect(wish, wish.Revision, not, takesEjected: false)
            || Collect(wish, wish.Revision, not, takesEjected: true);
    }

    /// <summary>Has the next requests go to random replicas, if error rates are about to be compared.</summary>
    /// <remarks>
    /// Load, turn and prefix can all lead bad requests to one replica, and one that fails at once is always the
    /// emptiest. Only under a random choice does a higher error rate tell of the replica or its revision.
    /// </remarks>
    public void NoteError(ReplicaDestination failed)
    {
        var isUpdate = Array.Exists(Replicas, replica => replica.Revision != failed.Revision);
        if (isUpdate || failed.Health.Window.Errors > 1) _randomUntil = _picks + (RandomPicks * Replicas.Length);
    }

    private static bool IsFree(ReplicaDestination replica, int limit) => !replica.IsResting && replica.Open < limit;

    /// <summary>Returns the replica that the request's cookie names, for as long as that serves.</summary>
    private ReplicaDestination? Bound(in RouteWish wish)
    {
        if (wish.Session?.Replica is not { } hash) return null;
        Collect(wish, wish.Revision, null, takesEjected: false);
        return _eligible.Find(replica => replica.Hash == hash);
    }

    private bool Collect(in RouteWish wish, ServiceVersion? only, ServiceVersion? not, bool takesEjected)
    {
        _eligible.Clear();
        foreach (var replica in Replicas)
        {
            if (replica.Tunnel is null || replica == wish.Not || (replica.Health.IsEjected && !takesEjected)) continue;
            if (wish.Model is { } model && !replica.Models.Contains(model)) continue;
            if (replica.Revision != not && (only is null || replica.Revision == only)) _eligible.Add(replica);
        }

        return _eligible.Count > 0;
    }

    private ReplicaDestination? Best(in RouteWish wish, int limit)
    {
        if (wish.Session is { Id: var id })
        {
            var home = _eligible.MaxBy(replica => PromptPrefix.Weight(id, replica.Hash));
            return home is not null && IsFree(home, limit) ? home : null;
        }

        var (best, bestWeight) = ((ReplicaDestination?)null, 0UL);
        var fair = wish.Prompt is null ? 0 : FairShare();
        for (var i = 0; i < _eligible.Count; i++)
        {
            var replica = _eligible[(int)((_picks + i) % _eligible.Count)];
            if (!IsFree(replica, limit)) continue;
            // A replica within its share wins by its weight, and any other by having fewer open requests.
            var weight = _picks < _randomUntil ? _chance.NextUInt64() | 1
                : replica.Open < fair ? PromptPrefix.Weight(wish.Prompt!.Value, replica.Hash) | (1UL << 63)
                : (ulong)(limit - replica.Open);
            if (weight > bestWeight) (best, bestWeight) = (replica, weight);
        }

        if (best is not null) _picks++;
        return best;
    }

    private int FairShare() =>
        (int)Math.Ceiling(MostOverMean * (1 + _eligible.Sum(one => one.Open)) / Math.Max(1, _eligible.Count)) + 1;
}
