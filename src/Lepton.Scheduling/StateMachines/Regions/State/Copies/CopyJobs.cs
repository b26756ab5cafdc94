using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Services;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Regions.State.Copies;

/// <summary>Submits and follows the jobs that copy inputs to this region. They have no devices.</summary>
internal sealed class CopyJobs(ICopyView state)
{
    public const string Label = "lepton.dev/copy";

    private const int MostJobs = 256, MostAttempts = 5;

    /// <summary>A job that no node takes for this long is cancelled, so that nobody waits for it.</summary>
    private static readonly TimeSpan s_startWithin = TimeSpan.FromMinutes(1);

    private readonly SortedDictionary<JobId, (JobSpec Spec, DateTimeOffset At)> _submitted = [];

    /// <summary>See <see cref="DataCopy.WantedBy"/>. After a restart, every copy counts as wanted by all.</summary>
    private readonly SortedDictionary<JobId, RegionId?> _wantedBy = [];

    private long _number;

    public bool IsEmpty => _submitted.Count + state.Queue.Copying.Count == 0;

    public bool IsLive(JobId job) => _submitted.ContainsKey(job)
        || state.Queue.Find(job) is { IsWithdrawn: false } queued && queued.PlaceOf(0) != TaskPlace.Settled;

    public IEnumerable<DataCopy> InProgress() => IsEmpty ? [] :
        from job in Live()
        from input in CachedInput.AllOf(job.Template.Inputs, job.Team)
        where input.IsFarFrom(state.Self)
        select new DataCopy(input.Key)
        {
            Job = job.Id,
            Progress = state.Placed.Find(new(job.Id, 0))?.Fetch,
            WantedBy = _wantedBy.GetValueOrDefault(job.Id),
        };

    public IEnumerable<CachedInput> BeingPinned() => Live().Where(job => job.Template.CopyTarget!.Pins)
        .SelectMany(job => CachedInput.AllOf(job.Template.Inputs, job.Team));

    /// <summary>The egress that the team's copies under way will cost.</summary>
    public double OrderedUsdMicros(TenantId team) =>
        IsEmpty ? 0 : Live().Where(job => job.Team == team).Sum(job => (double)job.Template.CopyTarget!.UsdMicros);

    public Reply Take(OrderCopy order, Moment now, Effects effects)
    {
        if (!state.Tenure.MayStart) return new Busy(state.Settings.ResendFirst);
        var (store, shape) = (state.Copies.Store, TaskShape.OfGuest(order.Reader, state.Self).OfTeam(order.Team));
        var far = shape.Inputs.Where(input => input.IsFarFrom(state.Self)).ToList();
        var toStore = store.Takes(far);
        if (WhyNot(order, shape) is { } why) return new Refused(RefusalCode.Conflict, why);
        if (order.Pins && store.WhyNotPinned(order.Team, far) is { } full) return full;
        var node = state.Ledger.Nodes.Where(one => Takes(one, shape))
            .MinBy(one => (!NodeFit.CouldEverFit(shape, one), -far.Count(input => one.Has(input.Key)), one.Attempts));
        if (far.TrueForAll(input => toStore ? store.Has(input.Key) : node?.Has(input.Key) == true))
        {
            if (toStore) store.Add(order.Reader, order.Team, order.Pins, now, effects);
            return new CopyOrdered(null);
        }

        var equal = Live().Where(job => (job.Template.CopyTarget!.Pins || !order.Pins)
            && !far.Except(CachedInput.AllOf(job.Template.Inputs, job.Team)).Any());
        if (equal.Select(job => (JobId?)job.Id).FirstOrDefault() is { } running)
        {
            if (_wantedBy.GetValueOrDefault(running) != order.WantedBy) _wantedBy.Remove(running);
            return new CopyOrdered(running);
        }

        var budget = state.Copies.Budget;
        if (budget.Refuse(order.Team, budget.PriceOf(order, node), now.At) is { } dear) return dear;
        if (node is null)
        {
            return new Refused(
                RefusalCode.NotReady,
                $"No node of {state.Self} can make the copy.",
                "It needs a ready node of this version whose cache holds the inputs.");
        }

        var target = new CopyTarget(node.Id, toStore) { Pins = order.Pins };
        return Submit(order with { Reader = order.Reader with { Setup = null } }, target, now, effects) is { } id
            ? new CopyOrdered(id)
            : new Refused(RefusalCode.LimitReached, $"{state.Self} is making {MostJobs} copies already.");
    }

    /// <summary>Whether the node could run a copy for a task of this shape now.</summary>
    public static bool Takes(NodeEntry node, TaskShape shape) =>
        node is { Phase: NodePhase.Ready, Spec: not null } && !node.IsClosedTo(shape.Team) && shape.Suits(node);

    /// <summary>Cancels the jobs that would bring back what was released. Returns whether there are any.</summary>
    public bool Cancel(ReleaseCopy ask, Effects effects)
    {
        var jobs = Live().Where(job => job.Team == ask.Team && (ask.Drops || job.Template.CopyTarget!.Pins)
            && job.Template.Inputs.Any(input => input.Uri == ask.Uri)).ToList();
        foreach (var (id, _, _) in jobs)
        {
            var why = $"The copy was {(ask.Drops ? "dropped" : "unpinned")}.";
            effects.Send(Address.Of(id), new CancelJob(id, why, false), SendMode.UntilAnswered);
        }

        return jobs.Count > 0;
    }

    /// <summary>Returns null if the region has too many such jobs, or the team cannot pay for it.</summary>
    public JobId? Submit(OrderCopy order, CopyTarget target, Moment now, Effects effects)
    {
        if (_submitted.Count + state.Queue.Copying.Count >= MostJobs) return null;
        var price = state.Copies.Budget.PriceOf(order, target.Node is { } node ? state.Ledger.Find(node) : null);
        if (state.Copies.Budget.Refuse(order.Team, price, now.At) is not null) return null;
        var template = TemplateOf(order.Reader, target with { UsdMicros = price });
        var chance = SeedStream.For(now.Seed, FormattableString.Invariant($"{now.At.UtcTicks} {++_number}"));
        var id = ReplicaJobs.NewId(state.Self, ref chance);
        var spec = new JobSpec
        {
            Kind = "Task",
            Name = template.Group,
            Tenant = order.Team,
            Queue = order.Queue,
            Priority = order.Priority,
            User = order.User,
            Residency = template.Residency,
            Labels = template.Labels,
            Groups = [new(template.Group, 0, 1, template, [], [], [])],
            Source = $"# Lepton has made this job to copy inputs to {state.Self}.\n",
        };
        _submitted.Add(id, (spec, now.At));
        if (order.WantedBy is not null) _wantedBy[id] = order.WantedBy;
        effects.Send(Address.Of(id), new SubmitJob(id, spec, id.Key), SendMode.UntilAnswered);
        return id;
    }

    public void TakeAnswer(SubmitJob sent, Reply reply, Moment now, Effects effects)
    {
        if (reply is JobAccepted) return;
        _submitted.Remove(sent.Job);
        state.Agenda.PlanSoon(now, effects);
    }

    /// <summary>Lists the inputs of a copy that has succeeded.</summary>
    public void Settling(TaskSettled settled, Moment now, Effects effects)
    {
        if (state.Queue.Find(settled.Task.Job) is not { Spec.Groups: [{ Template.CopyTarget: { } target } group] } job)
        {
            return;
        }

        _submitted.Remove(job.Job);
        if (settled.Cause != AttemptEndCause.Completed) return;
        state.Copies.Budget.Settle(job.Spec.Tenant, target.UsdMicros, now.At);
        if (!target.ToStore) return;
        state.Copies.Store.Add(group.Template, job.Spec.Tenant, target.Pins && !job.IsWithdrawn, now, effects);
    }

    /// <summary>Cancels the jobs that do not start, or whose reader has gone elsewhere.</summary>
    public void Look(Moment now, Effects effects)
    {
        foreach (var (id, (_, at)) in _submitted.ToList())
        {
            if (state.Queue.Find(id) is not null || now.At - at > s_startWithin) _submitted.Remove(id);
        }

        foreach (var id in _wantedBy.Keys.Where(id => !IsLive(id)).ToList()) _wantedBy.Remove(id);
        foreach (var job in state.Queue.Copying.Where(job => IsLive(job.Job)))
        {
            var (task, target) = (new TaskId(job.Job, 0), job.Spec.Groups[0].Template.CopyTarget!);
            var waiting = state.Queue.Find(task);
            var isStuck = state.Placed.Find(task) is null
                && (now.At - (waiting?.QueuedAt ?? job.SubmittedAt) > s_startWithin
                    || waiting?.LastAttempt >= MostAttempts);
            var isNeedless = target.AheadOf is { } reader && state.Neighbours.PendingShape(reader) is null
                && state.Placed.Find(reader)?.Node != target.Node;
            if (!isStuck && !isNeedless) continue;
            var why = isStuck ? "No node has taken the copy." : $"{target.AheadOf} no longer waits for the node.";
            effects.Send(Address.Of(job.Job), new CancelJob(job.Job, why, false), SendMode.Once);
        }
    }

    private string? WhyNot(OrderCopy order, TaskShape shape) =>
        !shape.Allows(state.Self) ? $"The data may be in {order.Reader.Residency}."
        : DataRoute.To(order.Reader.Routes, state.Self) is { Bar: not RouteBar.None } route ? $"{route.Words().Why}."
        : state.Usage.HeldTeams.OrEmpty().Any(held => held.Budget.Team == order.Team)
            ? $"Team {order.Team} has used up its budget in {state.Self}."
        : null;

    private IEnumerable<(JobId Id, TenantId Team, TaskTemplate Template)> Live() =>
        _submitted.Select(one => (Job: one.Key, one.Value.Spec))
            .Concat(state.Queue.Copying.Where(job => IsLive(job.Job)).Select(job => (job.Job, job.Spec)))
            .DistinctBy(job => job.Job).Select(job => (job.Job, job.Spec.Tenant, job.Spec.Groups[0].Template));

    /// <summary>The copy keeps the reader's residency and its rules for nodes, and nothing of its program.</summary>
    private TaskTemplate TemplateOf(TaskTemplate reader, CopyTarget target)
    {
        var inputs = reader.Inputs.OrEmpty().RemoveAll(input => !CachedInput.IsKept(input));
        var name = target.AheadOf is null ? "copy-inputs" : "fetch-ahead";
        var copy = new TaskTemplate
        {
            Group = name,
            Command = ["true"],
            Demand = new(Capacity.Zero),
            Labels = ImmutableSortedDictionary<string, string>.Empty.Add(Label, state.Self.Value),
            Regions = [state.Self],
            Residency = reader.Residency,
            Avoid = reader.Avoid,
            NodeSelector = reader.NodeSelector,
            Constraints = reader.Constraints,
            Tolerations = reader.Tolerations,
            Spot = reader.Spot,
            Preemptible = false,
            Inputs = inputs,
            Routes = inputs.IsEmpty ? [] : [.. reader.Routes.OrEmpty().Where(route => route.Region == state.Self)
                .Select(route => route with { SharedBy = Math.Min(1, route.SharedBy) })],
            CopyTarget = target,
        };
        var pulls = reader.Image is not null && target.AheadOf is not null;
        return reader.Setup is null && !pulls ? copy : copy with
        {
            Demand = new(Capacity.Zero) { Isolation = reader.Demand.Isolation & IsolationAbilities.Container },
            Setup = reader.Setup,
            Image = reader.Image,
            Env = reader.Env,
            Secrets = reader.Secrets,
            Files = reader.Files,
            Volumes = reader.Volumes,
        };
    }
}
