using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Services;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Services;

/// <summary>Asks a service's region about its peers, its evacuation and the replicas that have no node.</summary>
internal sealed class RegionQuery(RegionId self)
{
    private const int MostReplicas = 20;

    private static readonly TimeSpan s_often = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_seldom = TimeSpan.FromSeconds(30);

    /// <summary>By this age of a replica, the region has searched for victims and has said so.</summary>
    private static readonly TimeSpan s_judgedAfter = TimeSpan.FromSeconds(3);

    private DateTimeOffset _askedAt, _checkedAt;
    private bool _isAnswered;
    private ImmutableArray<JobId> _asked = [], _priced = [];
    private ImmutableArray<PendingReplica> _pending = [];

    /// <summary>See <see cref="ServiceStatus.UsdMicrosPerHour"/>.</summary>
    public long? UsdMicrosPerHour { get; private set; } = 0;

    /// <summary>Asks now and then whether the region could run a replica.</summary>
    public void Check(ServiceDefinition service, Moment now, Effects effects)
    {
        if (now.At < _checkedAt + s_judgedAfter || service.Find(service.Current) is not { } revision) return;
        _checkedAt = now.At;
        effects.Send(Address.Of(self), ReplicaJobs.Check(revision, service.Rules, self), SendMode.Once);
    }

    public void Send(ServiceRow row, bool knowsPeers, Moment now, Effects effects)
    {
        var isUrgent = !knowsPeers || !_isAnswered || row.IsEvacuated || Unplaced(row).Any();
        var placed = row.Replicas.Where(replica => replica.IsPlaced).Select(replica => replica.Job);
        var isDue = now.At >= _askedAt + (isUrgent ? s_often : s_seldom);
        if (!isDue && (!_isAnswered || placed.SequenceEqual(_priced))) return;
        (_askedAt, _isAnswered, _priced) = (now.At, false, [.. placed]);
        var recovered = row.Replicas.Where(one => one is { IsSteady: true, EarlyFailures: > 0 }).Select(one => one.Job);
        var question = new AskPeers { Replicas = [.. Unplaced(row)], Recovered = [.. recovered.Take(MostReplicas)] };
        effects.Send(Address.Of(self), question with { Placed = _priced }, SendMode.Once);
    }

    public void Hear(AskPeers asked, PeersKnown answer)
    {
        (_isAnswered, _asked, _pending) = (true, asked.Replicas.OrEmpty(), answer.Replicas.OrEmpty());
        UsdMicrosPerHour = answer.UsdMicrosPerHour;
    }

    /// <summary>See <see cref="ServiceStatus.Capacity"/>.</summary>
    public int? Capacity(ServiceRow row, DateTimeOffset now)
    {
        var pending = Pending(row).ToLookup(IsComing);
        return pending[false].Any(one => now - ReplicaSet.Find(row, one.Job)!.CreatedAt >= s_judgedAfter)
            ? pending[true].Count() + row.Replicas.Count(r => r.IsPlaced && !r.IsStopping && r.LeavesSince is null)
            : null;
    }

    /// <summary>Whether a replica without a node waits only for its machine, its data or its victims.</summary>
    public bool AwaitsStart(ServiceRow row) => ExpectsCapacity(row) || Pending(row).Any(IsComing);

    /// <summary>Whether a replica is about to get a node, or the region has not yet said that none is.</summary>
    public bool ExpectsCapacity(ServiceRow row) =>
        Unplaced(row).Any(job => !_asked.Contains(job)) || Pending(row).Any(replica => replica.ExpectsCapacity);

    public IEnumerable<PendingReplica> Pending(ServiceRow row) => _pending.IntersectBy(Unplaced(row), one => one.Job);

    private static bool IsComing(PendingReplica replica) => replica.ExpectsCapacity || replica.Reason
        is null or PendingReason.NotYetEvaluated or PendingReason.BehindInQueue or PendingReason.WaitingForVictims
        or PendingReason.DataNotReady;

    private static IEnumerable<JobId> Unplaced(ServiceRow row) => row.Replicas
        .Where(replica => !replica.IsPlaced && !replica.IsStopping).Take(MostReplicas).Select(replica => replica.Job);
}
