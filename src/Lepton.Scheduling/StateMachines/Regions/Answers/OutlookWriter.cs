using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Granting;
using Lepton.Scheduling.Placement.Neighbours;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Answers.Forecasting;
using Lepton.Scheduling.StateMachines.Regions.Planning.Feasibility;
using Lepton.Scheduling.StateMachines.Regions.Planning.Shortest;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>
/// What would become of a job that is not submitted: the same verdicts, prices and times as for one that waits. Nothing
/// is kept of it.
/// </summary>
internal sealed class OutlookWriter(
    IAnswersView state, Verdicts verdicts, Never never, RoomWords roomWords, GangWords gangWords, GangTrial together,
    StartForecaster starts)
{
    /// <summary>Kinds of tasks one question may be about: each looks at every node.</summary>
    private const int OutlookLimit = 200;

    private readonly IAnswersView _state = state;
    private readonly RegionId _self = state.Self;
    private readonly NodeLedger _ledger = state.Ledger;
    private readonly PeerBook _peers = state.Peers;
    private readonly TaskQueue _queue = state.Queue;
    private readonly QueueUsage _usage = state.QueueUsage;
    private readonly RunTimes _runTimes = state.RunTimes;
    private readonly NeighbourTable _neighbours = state.Neighbours;
    private readonly Neighbourhood _near = state.Near;
    private readonly Verdicts _verdicts = verdicts;
    private readonly Never _never = never;
    private readonly RoomWords _roomWords = roomWords;
    private readonly GangWords _gangWords = gangWords;
    private readonly GangTrial _together = together;
    private readonly ModelOutlooks _models = new(state, together.Models);
    private readonly JobRanks _ranks = new(state, state.Models);

    /// <summary>Tasks of one group that are the same to placement: their inputs lie in the same place.</summary>
    private sealed record Kind(TaskGroup Group, TaskShape Shape, InputRef? Input, int Tasks)
    {
        public TaskTemplate Template { get; init; } = Group.Template;
    }

    public Reply Write(AskOutlook ask, Moment now)
    {
        _near.Forget(_state.Nobody);       // of the question before
        var kinds = KindsOf(ask.Spec);
        if (kinds.Count > OutlookLimit)
        {
            return new Refused(
                RefusalCode.LimitReached,
                $"The job has {kinds.Count} kinds of tasks; an outlook looks at {OutlookLimit} at most.",
                "Ask for a part of it.");
        }

        QueueKey? place = ask.WithoutPosition ? null : PlaceOf(ask.Spec, kinds, now);
        int? ahead = place is null ? null : _queue.Ahead(ask.Spec.Queue, place.Value, ask.Spec.User);
        var pools = DevicePools.Of(_ledger.Nodes);
        var judged = new Dictionary<(TaskShape, int, RunTimeKey, TimeSpan?), (Verdict Own, RegionOutlook Outlook)>();
        var outlooks = ImmutableArray.CreateBuilder<TaskOutlook>(kinds.Count);
        for (var i = 0; i < kinds.Count; i++)
        {
            var kind = kinds[i];
            var template = kind.Template;
            var work = WorkOf(ask.Spec, template);
            var key = (kind.Shape, template.GangLeast, work.Key, RunTimes.BoundOf(template, null));
            if (!judged.TryGetValue(key, out var own))
            {
                own = OwnOutlook(ask, kind, work, pools, (place, ahead), now);
                var queue = _usage.Find(ask.Spec.Queue);
                if (!template.HasRoles()) own.Outlook = _models.AddTo(own.Outlook, kind.Shape, work, queue, now);
                judged.Add(key, own);
            }

            outlooks.Add(Merge(ask, kind, i, own.Own, own.Outlook, now));
        }

        var said = new Outlooks(_self, outlooks.MoveToImmutable())
        {
            RefusedFor = Jobs.JobOutputs.Unlisted(new JobId(_self, "job"), ask.Spec, _state.Settings)?.Text,
        };
        return DeadlineOutlook.AddTo(said, _state, ask.Spec, now);
    }

    public Reply Admit(AskAdmission ask) =>
        (ask.IsQueued ? null : Jobs.JobSpecCheck.Draining(ask.Spec, _state.Settings))
        ?? (Reply?)Jobs.JobSpecCheck.NotAdmitted(ask.Spec, _state.Settings) ?? Ack.Done;

    /// <summary>An estimate that no start time of the spec makes earlier than that.</summary>
    public static StartEstimate? NotBefore(StartEstimate? start, DateTimeOffset? after) =>
        start is null || after is not { } at || at <= start.Earliest
        ? start
        : new StartEstimate(at, at > start.Expected ? at : start.Expected, at > start.Latest ? at : start.Latest)
        {
            End = at > start.Expected ? start.End + (at - start.Expected) : start.End,
        };

    /// <summary>The earlier of an estimate by the nodes and one by the machines that pools rent.</summary>
    public static StartEstimate? WithPools(
        StartEstimate? start, Verdict verdict, TaskShape shape, int members, NodeLedger ledger, Moment now) =>
        verdict.Reason is PendingReason.InsufficientCapacity or PendingReason.Fragmented or PendingReason.GangIncomplete
        && PoolWords.StartOf(shape, Math.Max(1, members), ledger.Rentable, now.At) is { } rented
        && !(start?.Expected <= rented.Expected)
            ? rented
            : start;

    private static Workload WorkOf(JobSpec spec, TaskTemplate template) =>
        new(RunTimeKey.Of($"{spec.Tenant}/{spec.Name}/{template.Group}", template.Demand), template, WorkDone.None);

    /// <summary>The place that the job would have, by its size if its queue orders by size.</summary>
    private QueueKey PlaceOf(JobSpec spec, List<Kind> kinds, Moment now)
    {
        var rank = _state.MaxWaitOf(spec.Queue) is null ? 0 : kinds.Sum(kind =>
            _ranks.Size(WorkOf(spec, kind.Template), kind.Shape, now)
            * ((double)kind.Tasks / Math.Max(1, kind.Template.GangSize)));
        return new(spec.Priority, now.At, _state.Nobody) { Rank = rank };
    }

    private List<Kind> KindsOf(JobSpec spec)
    {
        var kinds = new List<Kind>();
        foreach (var group in spec.Groups)
        {
            if (group.Inputs.IsDefaultOrEmpty)
            {
                kinds.AddRange(
                    from role in @group.Template.OfRoles()
                    let plain = TaskShape.Of(role, null, _state.Settings.Fleet).OfTeam(spec.Tenant)
                    let shape = _neighbours.Among(plain, spec.Tenant, _state.Nobody, role)
                    select new Kind(@group, shape, null, role.Role()?.Ranks.Count ?? @group.Count) { Template = role });
                continue;
            }

            var each = group.Count / group.Inputs.Length;
            kinds.AddRange(group.Inputs.GroupBy(input => (input.Region, input.IsFile()))
                .Select(
                    inputs => new Kind(
                        group,
                        _neighbours.Among(
                            TaskShape.Of(group.Template, inputs.First(), _state.Settings.Fleet).OfTeam(spec.Tenant),
                            spec.Tenant,
                            _state.Nobody,
                            group.Template),
                        inputs.First(),
                        inputs.Count() * each)));
        }

        return kinds;
    }

    private (Verdict Own, RegionOutlook Outlook) OwnOutlook(
        AskOutlook ask, Kind kind, Workload workload, ImmutableArray<DevicePool> pools,
        (QueueKey? Place, int? Ahead) position, Moment now)
    {
        var (spec, shape, template) = (ask.Spec, kind.Shape, kind.Template);
        var (verdict, region) = OwnRegion.Judge(shape, _self, _ledger, members: Math.Max(1, template.GangLeast));
        var work = new Work(template, spec.Tenant, spec.Queue, Math.Max(1, template.GangLeast));
        var lasting = shape.Allows(_self) ? _never.Why(shape, work, now) : verdict;

        // What is wrong with the queue is said first, unless no node could run the task at all.
        var never = lasting is not null && verdict.IsLasting;
        if (!never && _verdicts.NoSuchQueue(spec.Queue) is { } unknown) (verdict, never) = (unknown, true);
        if (!never && _usage.WhyClosed(_usage.Find(spec.Queue), spec.Tenant, _self) is { } closed)
        {
            (verdict, never) = (new(PendingReason.Misconfigured, closed.TrimEnd('.'), "name another queue"), true);
        }

        if (!never
            && _usage.Tree.LimitsOf(_usage.Find(spec.Queue))
                .Refuse(spec.Priority, template, spec.Queue, _self) is { } no)
        {
            var remedy = char.ToLowerInvariant(no.Hint![0]) + no.Hint[1..^1];
            (verdict, never) = (new(PendingReason.Misconfigured, no.Text.TrimEnd('.'), remedy), true);
        }

        if (!never && lasting is not null) (verdict, never) = (lasting, true);
        if (!never && _verdicts.QuotaVerdict(shape, spec.Queue, template.Replica is not null, now) is { } quota)
        {
            never = _state.Usage.Of(spec.Tenant) is { Holds: true, Budget.OnExceed: BudgetAction.Refuse };
            verdict = quota;
        }

        if (template.IsGang && verdict.Reason == PendingReason.BehindInQueue
            && _together.Fitting(shape, _usage.Find(spec.Queue), spec.Tenant, template, _state.Nobody, now)
                is var fitted && fitted < template.GangLeast)
        {
            var rest = template.GangLeast - fitted;
            var awaited = _together.Models.Awaited(shape, _usage.Find(spec.Queue), template.GangLeast, now);
            verdict = shape.HasRoles
                ? _gangWords.RolesShort()
                : _gangWords.GangShort(fitted, template.GangLeast, awaited[0] != shape);
            verdict = PoolWords.AddTo(verdict, shape, _self, _ledger.Rentable, rest);
        }

        var learned = _runTimes.Predict(workload.Key, now.At);
        StartEstimate? start = null;
        var isBlocked = verdict.Reason is PendingReason.BudgetExhausted or PendingReason.DiskFull
            || (verdict.Reason == PendingReason.QuotaExceeded
                && (position.Place is null || _state.Admission.IsClosedTo(shape)));
        if (!never && !isBlocked)
        {
            // The check of a submit only compares regions, and must stay cheap.
            var (nobody, bound) = (new TaskId(_state.Nobody, 0), RunTimes.BoundOf(template, learned));
            var fitsNow = verdict.Reason == PendingReason.BehindInQueue;
            start = position.Place is { } place ? starts.Of(spec, place, shape, workload, fitsNow, now)
                : _roomWords.StartOf(shape, nobody, workload.LeastMembers, bound, now) is { } at ? new(at, at, at)
                : null;
        }

        if (!never) start = WithPools(start, verdict, shape, template.GangLeast, _ledger, now);
        var byBook = HourlyPrice.Of(shape, HourlyPrice.For(shape, _state.Settings.Prices), pools);
        return (verdict with { IsLasting = never }, new RegionOutlook(
            region with { Reason = verdict.Reason, Evidence = verdict.Evidence },
            [.. verdict.Next],
            !never,
            HourlyPrice.OrOfPools(byBook, shape, _state.Settings.Prices, _ledger),
            NotBefore(start, template.StartAfter),
            learned?.Median ?? template.ExpectedRun,
            position.Ahead)
        {
            Budget = _state.Usage.Of(spec.Tenant) is { } team ? BudgetWords.Left(team, _self) : null,
        });
    }

    /// <summary>
    /// The verdicts of all regions: each by its own word where it gave one, else by what its summary tells.
    /// </summary>
    private TaskOutlook Merge(AskOutlook ask, Kind kind, int number, Verdict own, RegionOutlook ownOutlook, Moment now)
    {
        var shape = kind.Shape;
        var regions = ImmutableArray.CreateBuilder<RegionOutlook>();
        var verdicts = new List<(RegionId, Verdict, DateTimeOffset?)> { (_self, own, ownOutlook.Start?.Expected) };
        regions.Add(ownOutlook);
        foreach (var peer in _peers.Fleet)
        {
            if (shape.Allows(peer.Region) && ToldBy(ask, peer.Region, number) is { } told)
            {
                regions.Add(told);
                verdicts.Add(
                    (
                        peer.Region,
                        new Verdict(told.Verdict.Reason, told.Verdict.Evidence, [.. told.Next.OrEmpty()])
                        {
                            IsLasting = !told.CanEver,
                        },
                        told.Start?.Expected));
                continue;
            }

            var members = Math.Max(1, kind.Template.GangLeast);
            var (verdict, region) = OtherRegion.Judge(shape, peer, _peers, now.At, ask.Spec.Queue, members);
            regions.Add(
                new RegionOutlook(
                    region,
                    [.. verdict.Next],
                    !verdict.IsLasting,
                    PriceBySummary(shape, peer),
                    null,
                    null,
                    null));
            verdicts.Add((peer.Region, verdict, null));
        }

        // A queue that the owner does not have keeps its tasks from every region: they are placed from there.
        var dominant = own.Reason == PendingReason.Misconfigured
            ? own
            : Explainer.Dominant(shape, _self, _peers, verdicts, now.At);
        var can = own.Reason != PendingReason.Misconfigured
            && regions.Any(r => r.CanEver && shape.Allows(r.Verdict.Region));
        return new TaskOutlook(
            kind.Group.Name,
            kind.Input?.Region,
            kind.Tasks,
            can,
            dominant.Reason,
            dominant.Evidence,
            RegionAdvice.For(kind.Template, _state.Settings.Fleet, dominant.Next),
            regions.ToImmutable())
        {
            Rank = kind.Template.RoleRanks().First,
        };
    }

    private static long? PriceBySummary(TaskShape shape, Peer peer) =>
        peer.Summary is { Prices: { } prices } summary
            ? HourlyPrice.Of(shape, HourlyPrice.For(shape, prices), summary.Devices)
            : null;

    private static RegionOutlook? ToldBy(AskOutlook ask, RegionId region, int number)
    {
        foreach (var told in ask.Told.OrEmpty())
        {
            if (told.Region == region && number < told.Tasks.Length)
            {
                return told.Tasks[number].Regions.FirstOrDefault(r => r.Verdict.Region == region);
            }
        }

        return null;
    }
}
