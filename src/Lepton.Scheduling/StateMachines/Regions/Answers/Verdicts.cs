using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Contact;
using Lepton.Scheduling.StateMachines.Regions.Planning;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>Reasons to wait that are not the nodes': the task's own, its queue's, and the region's.</summary>
internal sealed class Verdicts(
    RegionBooks books, NodeFences fences, QueuePass pass, Never never, ElasticWords elastic)
{
    private readonly RegionBooks _books = books;
    private readonly RegionId _self = books.Self;
    private readonly RegionSettings _settings = books.Settings;
    private readonly Tenure _tenure = books.Tenure;
    private readonly PeerBook _peers = books.Peers;
    private readonly TaskQueue _queue = books.Queue;
    private readonly QueueDesk _desk = books.Desk;
    private readonly NodeFences _fences = fences;
    private readonly QueuePass _pass = pass;
    private readonly Never _never = never;

    /// <summary>Reasons of the task itself; null when only the regions decide.</summary>
    public Verdict? Held(TaskId task, WaitingTask? waiting, Moment now)
    {
        var job = _queue.Find(task.Job);
        if (NoSuchQueue(_books.QueueOf(task)) is { } unknown) return unknown;
        if (waiting is null && job?.GroupOf(task.Index).Group.Template.StartAfter is { } start && start > now.At)
        {
            return new(
                PendingReason.NotBefore,
                $"starts at {Wording.Time(start)}, in {Wording.Seconds(start - now.At)}",
                "wait, or submit it without a start time");
        }

        if (job?.PlaceOf(task.Index) == TaskPlace.NotReady) return WaitsForGroups(job, task.Index);
        if (_tenure.Standing == Standing.Replaced)
        {
            return new(
                PendingReason.NotYetEvaluated,
                $"this activation of region {_self} has epoch {_tenure.Row.Epoch} and was replaced by a newer one, "
                + "which plans",
                "ask again in a second");
        }

        if (_tenure.Standing == Standing.Claiming)
        {
            return new(
                PendingReason.NotYetEvaluated,
                $"region {_self} started {Wording.Seconds(now.At - _tenure.StartedAt)} ago with epoch "
                + $"{_tenure.Row.Epoch}; its seat has not answered yet",
                "wait for the seat: without its promise nothing is placed");
        }

        if (job?.Spending is { Holds: true } spending) return BudgetWords.Held(job.Job, spending);
        if (_fences.WaitsForFences(now) is { } fences) return fences;
        if (WaitsForSetup(task, waiting) is { } setup) return setup;
        if (FetchWords.OfWaiting(_books, task, waiting) is { } fetch) return fetch;
        if (waiting is not null && waiting.NotBefore > now.At)
        {
            return new(
                PendingReason.BackingOff,
                $"attempt {waiting.LastAttempt} ended as "
                + $"{waiting.Cause?.ToString() ?? "refused"}"
                + $"{(waiting.Message.Length > 0 ? $": {waiting.Message}" : "")}; "
                + $"{Wording.Count(waiting.Retries, "retry")} counted, "
                + $"{Wording.Seconds(waiting.NotBefore - now.At)} left",
                $"wait until {Wording.Time(waiting.NotBefore)}");
        }

        if (_books.SilentHolderOf(task, waiting, now) is { } holder)
        {
            var silence = Wording.Seconds(now.At - _books.Buddies.SilentSince(holder, now)!.Value);
            return new(
                PendingReason.DataNotReady,
                $"its checkpoint is in region {holder}, which has been silent for {silence}",
                $"wait until {holder} is back",
                task.IsBuddy() && _books.Buddies.TakeBackAt(holder) is { } at
                    ? $"if it stays silent, the task resumes from its last copied checkpoint after {Wording.Time(at)}"
                    : $"if it is lost for good, give up its checkpoints: lepton region remove {holder} --force");
        }

        if (job?.IsFull == true)
        {
            return new(
                PendingReason.ArrayLimit,
                $"{job.UnderWay} of its {Wording.Count(job.TaskCount, "task")} are in progress, and array.parallelism "
                + $"lets {job.Spec.Parallelism} run at a time",
                "wait until one of them ends");
        }

        if (elastic.Held(task, now) is { } size) return size;
        if (waiting?.Run is not null && !_books.Buddies.MayStart(task, now))
        {
            var owner = _peers.Find(task.Owner);
            return new(
                PendingReason.RegionUnreachable,
                task.IsBuddy() ? $"the holder of the buddy jobs of {task.Owner} has given this region no lease"
                : owner is { WasAcked: true }
                    ? $"its owner {task.Owner} answered last {Wording.Seconds(now.At - owner.AckedAt)} ago; "
                        + $"limit {Wording.Seconds(_settings.DelegationLease)}"
                    : $"its owner {task.Owner} has not answered since this region started "
                        + $"{Wording.Seconds(now.At - _tenure.StartedAt)} ago",
                "wait for contact: the owner takes it back otherwise");
        }

        return null;
    }

    /// <summary>What the quotas of this region say; null when they let it start.</summary>
    public Verdict? QuotaVerdict(TaskShape shape, string queue)
    {
        if (_books.Usage.Of(shape.Team) is { Holds: true } team) return BudgetWords.Held(team, _self);
        if (_desk.Find(queue) is not (var number and >= 0)) return null;
        var admitted = _books.Admission.Admit(shape, number);
        var lacking = _books.Admission.Lacking(shape, number);
        if (admitted is null) return Words(lacking.First().Amounts);

        // It has quota for some models: the quota holds it up only where all that is free is of the others.
        if (lacking.FirstOrDefault(model => HasRoom(model.Shape)).Amounts is not { } asked) return null;
        if (HasRoom(admitted) || Words(asked) is not { } verdict) return null;
        var others = string.Join(" or ", admitted.Ways.SelectMany(way => way.Ask.Models).Distinct());
        return verdict with { Evidence = $"{verdict.Evidence}; it may have {others}, where nothing has room for it" };

        Verdict? Words(long[] amounts) =>
            QuotaWords.OfFirm(_desk, shape, number, amounts, _self) ?? QuotaWords.Judge(_desk, number, amounts, _self);
    }

    public Verdict? NoSuchQueue(string queue) => _desk.Find(queue) >= 0 ? null : new(
        PendingReason.Misconfigured,
        $"region {_self} has no queue {queue}; it has {Wording.Count(_desk.Tree.Queues.Count(), "queue")}: "
        + $"{_desk.Names}",
        "submit it to one of these, or configure the queue");

    /// <summary>
    /// No region could ever run it, and nothing that is not known yet could change that: this comes before whatever
    /// else holds it up.
    /// </summary>
    public bool IsNeverAnywhere(TaskShape shape, Verdict dominant) =>
        dominant.Reason == PendingReason.Unsatisfiable
            && _tenure.Standing == Standing.Confirmed && _fences.AreDown && !_never.IsInDoubt(shape);

    /// <summary>What fits now is behind others, unless nobody has looked yet.</summary>
    public Verdict OnItsWay(Verdict dominant, Moment now) =>
        dominant.Reason == PendingReason.BehindInQueue && _pass.Last is null
            ? new(PendingReason.NotYetEvaluated, $"{dominant.Evidence}; {LastPass(now)}", "wait for the next pass")
            : dominant;

    public string LastPass(Moment now) => _pass.Last is { } pass
        ? $"last pass {Wording.Seconds(now.At - pass.At)} ago placed {pass.Placed}"
            + $"{(pass.HitLimit ? $" (limit {_settings.AssignmentsPerPass})" : "")}"
        : $"no pass since the region started {Wording.Seconds(now.At - _tenure.StartedAt)} ago";

    private bool HasRoom(TaskShape shape) => _books.Ledger.Nodes.Any(node => Placer.Takes(shape, node));

    private Verdict? WaitsForSetup(TaskId task, WaitingTask? waiting)
    {
        var template = waiting?.Run?.Template ?? _queue.Find(task.Job)?.GroupOf(task.Index).Group.Template;
        if (template?.Setup is not { } setup) return null;
        var builds = _books.Ledger.Environments.BuildsOf(setup.Key);
        if (builds.Values.All(on => on.Has(setup.Key))) return null;
        var (builder, node) = builds.First();
        return new(
            PendingReason.DataNotReady,
            $"its environment is being built on {node.Id}"
            + (builds.Count > 1 ? $" and {Wording.Count(builds.Count - 1, "other node")}" : ""),
            $"follow the build: lepton logs -f {builder}");
    }

    private static Verdict WaitsForGroups(QueuedJob job, int index)
    {
        var waiting = job.GroupOf(index);
        var group = waiting.Group;
        if (job.Spec.After is { } after && group.DependsOn.IsDefaultOrEmpty)
        {
            return new(PendingReason.WaitingForDependency, AwaitedJobs.Words(after.Jobs)!, "look at those jobs");
        }

        var waits = new List<string>();
        foreach (var name in group.DependsOn.OrEmpty())
        {
            if (job.GroupNamed(name) is not { } before) continue;
            var ended = 0;
            for (var i = before.Group.First; i < before.Group.End; i++)
            {
                if (job.PlaceOf(i) is TaskPlace.Settled or TaskPlace.Withdrawn) ended++;
            }

            waits.Add($"{name}: {ended} of {Wording.Count(before.Group.Count, "task")} ended");
        }

        return new(
            PendingReason.WaitingForDependency,
            $"{waiting.Name} starts after {string.Join(", ", waits)}",
            "look at the tasks it waits for");
    }
}
