namespace Lepton.Door;

/// <summary>Tells the answers with 4xx that may show a bad revision from those that show only a bad caller.</summary>
/// <remarks>
/// A caller counts once a request of it has succeeded. A session stays with one revision, so it counts with one
/// rejection. The caller of this class holds the route's lock.
/// </remarks>
internal sealed class RejectionFilter
{
    private const int MostRemembered = 100_000;

    private readonly HashSet<int> _provenCallers = [];
    private readonly HashSet<(ulong Replica, ulong Session)> _rejectedSessions = [];

    public void Count(ReplicaDestination replica, int status, in RouteWish wish, string caller)
    {
        if (_provenCallers.Count > MostRemembered) _provenCallers.Clear();
        if (_rejectedSessions.Count > MostRemembered) _rejectedSessions.Clear();
        var id = caller.GetHashCode(StringComparison.Ordinal);
        if (status < 400) _provenCallers.Add(id);
        if (status / 100 != 4 || replica.Health.IsEjected) return;

        // The requests for a model that only one revision has cannot be compared, but that model must exist.
        var counts = (wish.Model is null ? _provenCallers.Contains(id) : status == 404)
            && (wish.Session is not { } session || _rejectedSessions.Add((replica.Hash, session.Id)));
        if (counts) replica.Health.Rejected++;
        else replica.Health.Ignored++;
    }
}
