using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Services;

/// <param name="Starts">For each replica to start, its revision and the replica whose capacity it may take.</param>
internal sealed record ReplicaPlan(
    List<(JobId Replica, string Why)> Stops, List<(ServiceVersion Revision, JobId? Replaces)> Starts)
{
    /// <summary>See <see cref="Replica.ReclaimBound"/>. It applies to all starts.</summary>
    public TimeSpan? ReclaimBound { get; init; }
}

/// <summary>Decides which replicas of a region start and stop next, for scaling, updates and node drains.</summary>
/// <remarks>
/// A replica is outdated by another revision, by a node drain, or as an outlier. One that serves goes only when a
/// successor has started well. The two exceptions are bounded by <see cref="ServiceRules.Unavailable"/>: a successor
/// that finds no room takes its place, and a drained node waits for room no longer than <see cref="RoomWait"/>.
/// Cost: O(replicas log replicas).
/// </remarks>
internal sealed class ReplicaPlanner
{
    public static readonly TimeSpan RoomWait = TimeSpan.FromSeconds(30);

    /// <summary>A replica that fails its probe for this long gets a replacement. A busy one has longer.</summary>
    private static readonly TimeSpan s_unready = TimeSpan.FromSeconds(10), s_unreadyBusy = TimeSpan.FromMinutes(2);

    private readonly ServiceRow _row;
    private readonly ServiceRules _rules;
    private readonly DateTimeOffset _now;
    private readonly ReplicaPlan _plan = new([], []);

    /// <summary>Both lists begin with the replica that goes first.</summary>
    private readonly List<Replica> _current, _outdated;

    private readonly bool _isUpdate;

    /// <summary>The revision that serves now, and fills missing capacity until the new one is proven.</summary>
    private readonly ServiceVersion? _fallback;

    private ReplicaPlanner(ServiceRow row, ImmutableArray<ReplicaLoad> loads, DateTimeOffset now)
    {
        (_row, _rules, _now) = (row, row.Definition.Rules, now);
        var open = loads.ToDictionary(load => load.Replica, load => load.Open);
        var replaced = row.Replicas.Where(r => !r.IsStopping).Select(r => r.Replaces).ToHashSet();
        var all = row.Replicas.Where(r => !r.IsStopping)
            .OrderBy(r => (r.IsReady, r.IsPlaced, !r.IsOutlier, r.IsSteady, r.Replaces is not null))
            .ThenBy(r => (!replaced.Contains(r.Job), r.LeavesSince is null, r.ReclaimBound is null))
            .ThenBy(r => open.GetValueOrDefault(r.Job))
            .ThenByDescending(r => r.CreatedAt)
            .ToLookup(r => r.Revision == row.Revision && r.LeavesSince is null && !r.IsOutlier);
        (_current, _outdated) = ([.. all[true]], [.. all[false]]);
        _isUpdate = _outdated.Exists(r => r.Revision != row.Revision);
        _fallback = row is { IsProven: false, HasFallbackServed: true } ? row.Fallback?.Id : null;

        // An unready replica stays beside its replacement, until it recovers or its agent ends it.
        var unready =
            _current.Where(r => now - r.UnreadySince >= (open.ContainsKey(r.Job) ? s_unreadyBusy : s_unready));
        _current.RemoveAll(unready.Take(row.Desired).ToHashSet().Contains);
    }

    private int Good => _current.Count(IsGood);

    /// <param name="expectsCapacity">A machine is coming, for which a drained node waits longer.</param>
    public static ReplicaPlan Plan(
        ServiceRow row, ImmutableArray<ReplicaLoad> loads, bool expectsCapacity, DateTimeOffset now)
    {
        if (!row.Definition.HasCanary || row.Fallback is not { } stable)
        {
            return PlanRevision(row, loads, expectsCapacity, now);
        }

        // A canary runs beside all stable replicas, so a rollback needs to start nothing.
        var isCanary = row.Replicas.ToLookup(replica => replica.Revision == row.Revision);
        var count = ((row.Desired * Math.Max(1, row.Definition.Rules.Canary!.Percent)) + 99) / 100;
        var canaries = row with { Replicas = [.. isCanary[true]], Desired = count, HasFallbackServed = false };
        var others = row with
        {
            Replicas = [.. isCanary[false]],
            Revision = stable.Id,
            IsProven = true,
            Failures = row.FallbackFailures,
            NextStartAt = row.NextFallbackAt,
        };
        var first = PlanRevision(others, loads, expectsCapacity, now);
        var second = PlanRevision(canaries, loads, expectsCapacity, now);
        return new ReplicaPlan([.. first.Stops, .. second.Stops], [.. first.Starts, .. second.Starts]);
    }

    private static ReplicaPlan PlanRevision(
        ServiceRow row, ImmutableArray<ReplicaLoad> loads, bool expectsCapacity, DateTimeOffset now)
    {
        var planner = new ReplicaPlanner(row, loads, now);
        planner.StopWhatIsNotNeeded();
        if (!expectsCapacity) planner.GiveUpWaitingForRoom();
        if (now >= row.NextStartAt) planner.Start();
        if (now >= row.NextFallbackAt) planner.StartFallback();
        return planner._plan;
    }

    private bool IsGood(Replica replica) => replica.IsReady && (replica.IsSteady || !_isUpdate);

    /// <summary>A replica that has served is not given up for a probe that it has missed.</summary>
    private bool IsOfUse(Replica replica) => replica.IsReady || (replica.IsSteady && replica.IsPlaced)
        || (replica.Revision == _fallback && replica.LeavesSince is null);

    private void StopWhatIsNotNeeded()
    {
        var why = _row.Definition.IsRemoved ? "Its service was removed."
            : _row.Definition.IsStopped ? "Its service was stopped."
            : _row.IsEvacuated ? "Its region is evacuated."
            : "Its service has scaled down.";
        while (_current.Count > _row.Desired) Stop(_current, _current[0], why);
        while ((_outdated.Find(r => !IsOfUse(r)) ?? _outdated.FirstOrDefault()) is { } first
            && (!IsOfUse(first) || _outdated.Count + Good > _row.Desired))
        {
            Stop(_outdated, first, _row.Desired == 0 ? why : WhyOutdated(first));
        }
    }

    private void GiveUpWaitingForRoom()
    {
        if (_current.TrueForAll(r => r.IsPlaced)) return;
        foreach (var leaving in _outdated.Where(r => _now - r.LeavesSince >= RoomWait).ToList())
        {
            var isMissed = _row.Replicas.Count(r => r.IsStopping && r.LeavesSince is not null) + _plan.Stops.Count;
            var missing = Math.Max(isMissed, _current.Count(r => !r.IsReady) - _outdated.Count);
            if (missing < _rules.Unavailable) Stop(_outdated, leaving, WhyOutdated(leaving));
        }
    }

    private void Start()
    {
        // After a failure one replica is tried at a time.
        var room = _row.Failures > 0 && !_row.IsProven ? 1 - _current.Count : int.MaxValue;
        var count = _current.Count;
        for (; _fallback is null && count + _outdated.Count < _row.Desired && room > 0; count++, room--)
        {
            _plan.Starts.Add((_row.Revision, null));
        }

        // The new revision is tried even if no old replica is left to succeed.
        if (_fallback is not null && count == 0 && _row.Desired > 0 && !_outdated.Exists(r => r.IsPlaced))
        {
            _plan.Starts.Add((_row.Revision, null));
        }

        // A replica that only waits for room holds nothing up: the service may want more than the region has.
        var underWay = _current.Count(r => !IsGood(r) && (r.IsPlaced || r.Replaces is not null)) + _plan.Starts.Count;
        // A successor that has started well may have replaced another replica than the one it names.
        var taken = _current.Where(r => !IsGood(r)).Select(r => r.Replaces).ToHashSet();
        var claims = _current.Count(r => !IsGood(r) && r.Replaces is not null);
        // What a failed successor has taken is still missing.
        var mayClaim = _row.Failures == 0 || _outdated.Count + Good >= _row.Desired;
        foreach (var old in _outdated.Where(r => r.IsPlaced && !taken.Contains(r.Job)))
        {
            var isDrained = old.LeavesSince is not null;
            if (room <= 0 || (!isDrained && underWay >= Math.Max(1, _rules.Unavailable))) break;
            var claimsIt = !isDrained && mayClaim && claims < _rules.Unavailable;
            var waiting = _current.Find(r => !r.IsPlaced && r.Replaces is null);
            if (waiting is not null && !claimsIt && !isDrained) break;
            if (count >= _row.Desired)
            {
                if (waiting is null || !claimsIt) break;
                Stop(_current, waiting, "It found no capacity, and its successor may take that of an older replica.");
                count--;
            }

            _plan.Starts.Add((_row.Revision, claimsIt ? old.Job : null));
            (count, room, underWay, claims) = (count + 1, room - 1, underWay + 1, claims + (claimsIt ? 1 : 0));
        }
    }

    private void StartFallback()
    {
        if (_fallback is not { } revision) return;
        var taken = _current.Count(r => r.Replaces is { } old && !_outdated.Exists(other => other.Job == old));
        for (var count = _outdated.Count + taken; count < _row.Desired; count++) _plan.Starts.Add((revision, null));
    }

    private string WhyOutdated(Replica replica) =>
        replica.IsOutlier ? "It failed many more requests than the other replicas."
        : replica.Revision != _row.Revision ? "Its service runs another revision now."
        : replica.ReclaimBound is not null ? "It must leave its node or its borrowed quota."
        : "Its node is being drained.";

    private void Stop(List<Replica> of, Replica replica, string why)
    {
        of.Remove(replica);
        _plan.Stops.Add((replica.Job, why));
    }
}
