using Lepton.Scheduling.Queueing.FairShare;

namespace Lepton.Scheduling.Queueing.Preempting;

/// <summary>Lists the tasks that one preemptor may stop, cheapest first.</summary>
internal static class VictimCandidates
{
    /// <summary>Of the work that is lost with surplus, so much counts.</summary>
    private const double SurplusWeight = 1e-6;

    public static List<VictimCandidate> Of(
        Preemptor preemptor, IReadOnlyList<RunningTask> running, PreemptionRules rules, Reclaim reclaim,
        long[] totals, DateTimeOffset now)
    {
        var found = new List<VictimCandidate>();
        var lowerWork = new Dictionary<(int Queue, int Priority), long?>();
        var withinQuota = new Dictionary<(int Queue, int Priority, bool IsHold), bool>();
        var holds = running.Where(one => one is { IsPreemptible: true, HeldFrom: not null })
            .OrderBy(one => (-one.Priority, one.Task)).ToLookup(one => one.Queue);
        var givenUp = new long[preemptor.Amounts.Length];
        foreach (var task in running)
        {
            if (task.Task.Job == preemptor.Replaces) Add(task, VictimKind.Predecessor, null);
            else if (task.Queue != preemptor.Queue || !AddOwn(task)) continue;
            if (task.Queue == preemptor.Queue) Amounts.Add(givenUp, task.Amounts, 1);
        }

        var queues = new Dictionary<int, (bool MayTake, bool ProtectsSurplus, int MostPriority)>();
        foreach (var task in running)
        {
            if (task.Queue == preemptor.Queue || task.Task.Job == preemptor.Replaces) continue;
            if (!queues.TryGetValue(task.Queue, out var queue))
            {
                var could = reclaim.CouldTakeFrom(task.Queue, givenUp);
                queue = (could, reclaim.ProtectsSurplusOf(task.Queue), could ? MostPriority(task.Queue) : 0);
                queues.Add(task.Queue, queue);
            }

            if (!queue.MayTake && !task.IsSpare) continue;

            // Only an owner takes over another queue's hold. Two borrowers would take it from each other for ever.
            if (task.HeldFrom is not null && !reclaim.OwnsAgainst(task.Queue)) continue;
            var isBorrowed = reclaim.IsBorrowed(task);
            var mayTake = queue.MayTake && isBorrowed && task.Priority <= queue.MostPriority
                && !OnlyLaterHoldsBorrow(task);
            var yields = task.IsSpare && (preemptor.OnlyReclaims || task.Surplus!.From > now
                ? mayTake && rules.MayPreempt(preemptor, task with { IsPreemptible = true })
                : isBorrowed || !queue.ProtectsSurplus);
            VictimKind? asSurplus = !yields ? null : isBorrowed ? VictimKind.BorrowedSurplus : VictimKind.Surplus;
            Add(task, mayTake && rules.MayPreempt(preemptor, task) ? VictimKind.Borrower : null, asSurplus);
        }

        found.Sort(Compare);
        if (queues.Keys.Count(queue => reclaim.FairSideOf(queue) >= 0) > 1) RankByShares(found, reclaim, totals.Length);
        for (var i = 0; i < found.Count; i++) found[i].Order = i;
        return found;

        bool AddOwn(RunningTask task) => Add(
            task,
            rules.MayPreempt(preemptor, task) ? VictimKind.LowerPriority : null,
            task.IsSpare && task.Surplus!.From <= now && !preemptor.OnlyReclaims ? VictimKind.Surplus : null);

        long ReadyAt(DateTimeOffset time) => time > now ? time.UtcTicks : 0;

        // By fair share, a former victim takes only a queue's lowest priority. A higher one would preempt that
        // priority in turn, and could then take the capacity back.
        int MostPriority(int queue) => !preemptor.WasPreempted || reclaim.CouldReclaimFrom(queue, givenUp)
            ? int.MaxValue
            : running.Where(one => one.Queue == queue && one is { IsPreemptible: true, HeldFrom: null })
                .Min(one => (int?)one.Priority) ?? int.MaxValue;

        // Later holds turn neither running work nor their queue's first hold into a borrower.
        bool OnlyLaterHoldsBorrow(RunningTask task)
        {
            var key = (task.Queue, task.Priority, IsHold: task.HeldFrom is not null);
            if (key.IsHold && holds[task.Queue].FirstOrDefault()?.Task != task.Task) return false;
            if (withinQuota.TryGetValue(key, out var known)) return known;
            var later = holds[task.Queue].Where(one => one.Priority <= task.Priority && one.Task != task.Task).ToList();
            return withinQuota[key] = later.Count > 0 && !reclaim.BorrowsWithout(task.Queue, later);
        }

        long? LowerReadyAt(RunningTask hold)
        {
            if (lowerWork.TryGetValue((hold.Queue, hold.Priority), out var known)) return known;
            var lower = running.Where(one => one is { IsPreemptible: true, HeldFrom: null } && one.Queue == hold.Queue
                && one.Priority < hold.Priority).ToList();
            return lowerWork[(hold.Queue, hold.Priority)] = reclaim.BorrowsWithout(hold.Queue, lower)
                ? null
                : lower.Max(one => (long?)ReadyAt(rules.ProtectedUntil(preemptor, one)));
        }

        bool Add(RunningTask task, VictimKind? byRight, VictimKind? asSurplus)
        {
            if (byRight is null && asSurplus is null) return false;
            var (lost, size) = Measure(task, totals, now);
            VictimCandidate? surplus = null;
            if (asSurplus is { } kind)
            {
                var from = Math.Min(ReadyAt(task.Surplus!.From), ReadyAt(rules.ProtectedUntil(preemptor, task)));
                var cost = new VictimCost(from, PreemptionRules.RankOf(kind, task), lost * SurplusWeight, 1);
                found.Add(surplus = new(task, true, cost with { Size = size }));
            }

            if (byRight is not { } right) return true;
            var readyAt = ReadyAt(rules.ProtectedUntil(preemptor, task));
            var whole = new VictimCost(readyAt, PreemptionRules.RankOf(right, task), lost, 1) { Size = size };

            // What is being freed for a lower priority is there first, and may serve several tasks.
            if (right == VictimKind.LowerPriority && task.HeldFrom == DateTimeOffset.MinValue)
            {
                whole = whole with { Rank = PreemptionRules.RankOf(VictimKind.BorrowedSurplus, task) };
            }

            // If a queue borrows only for work of lower priority, that work stops before this hold is taken.
            if (right == VictimKind.Borrower && task.HeldFrom is not null && LowerReadyAt(task) is { } lower)
            {
                var rank = PreemptionRules.RankOf(right, task with { HeldFrom = null });
                whole = whole with { ReadyAt = Math.Max(readyAt, lower), Rank = rank };
            }

            found.Add(new(task, false, whole) { Twin = surplus });
            surplus?.Twin = found[^1];
            return true;
        }
    }

    private static int Compare(VictimCandidate a, VictimCandidate b) =>
        a.Cost.CompareTo(b.Cost) is not 0 and var byCost ? byCost
        : b.Task.StartedAt.CompareTo(a.Task.StartedAt) is not 0 and var youngest ? youngest
        : a.Task.Task.CompareTo(b.Task.Task);

    /// <summary>
    /// Ranks each candidate by what its side still borrows once the cheaper ones of that side are gone.
    /// </summary>
    private static void RankByShares(List<VictimCandidate> candidates, Reclaim reclaim, int kinds)
    {
        var gone = new Dictionary<int, long[]>();
        foreach (var candidate in candidates)
        {
            if (reclaim.FairSideOf(candidate.Task.Queue) is not (>= 0 and var side)) continue;
            if (!gone.TryGetValue(side, out var change)) gone.Add(side, change = new long[kinds]);
            var rank = PreemptionRules.WithShare(candidate.Cost.Rank, reclaim.Share(side, change));
            candidate.Cost = candidate.Cost with { Rank = rank };
            if (candidate.Twin is null || candidate.IsSurplus) Amounts.Add(change, candidate.Task.Amounts, -1);
        }

        candidates.Sort(Compare);
    }

    /// <summary>The work that is lost if a task or gang ends now, and its largest share of any kind.</summary>
    public static (double WorkLost, double Size) Measure(RunningTask task, long[] totals, DateTimeOffset now)
    {
        var (lost, size) = (0.0, 0.0);
        for (var m = 0; m < task.Members.Count; m++)
        {
            var member = Measure(task.Members[m], totals, now);
            (lost, size) = (lost + member.WorkLost, size + member.Size);
        }

        if (task.Members.Count > 0) return (lost, size);
        for (var kind = 0; kind < task.Amounts.Length && kind < totals.Length; kind++)
        {
            if (totals[kind] > 0) size = Math.Max(size, (double)task.Amounts[kind] / totals[kind]);
        }

        return ((task.WorkLost(now) + task.TransferTime).TotalSeconds * size, size);
    }
}
