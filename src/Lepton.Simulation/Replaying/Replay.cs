using System.Globalization;
using Lepton.Model;

namespace Lepton.Simulation.Replaying;

/// <summary>Runs recorded work through the regions' own state machines, in virtual time and without faults.</summary>
/// <remarks>
/// Input: recorded work and settings. Output: when and where each task ran. Cost: about one pass for each arrival,
/// report and end. Limits: a task that keeps checkpoints uses its whole grace and loses only its startup by a
/// preemption; any other stops at once and restarts from the beginning. A gang runs at its slowest model's rate.
/// </remarks>
internal sealed class Replay
{
    /// <summary>Tasks that still wait after the region has been empty for this long fit nowhere.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromHours(1);

    private readonly RecordedWork _work;
    private readonly ReplayedFleet _fleet;
    private readonly ReplayedNodes _nodes;
    private readonly ReplayedReports _reports;
    private readonly OrderedDictionary<RegionId, ReplayedLedger> _ledgers = [];
    private readonly OrderedDictionary<JobId, ReplayedJob> _jobs = [];
    private readonly Dictionary<JobId, ReplayedJob> _copies = [];
    private readonly PriorityQueue<ReplayedAttempt, (DateTimeOffset, long)> _ends = new();
    private readonly TimerDelay _delay;
    private readonly DateTimeOffset _lastRelease;
    private RegionSettings _region;
    private DateTimeOffset _changedAt;
    private long _order;

    public Replay(RecordedWork work, TunedSettings settings)
        : this(work with { Region = settings.Into(work.Region) }, TimerDelay.For(work), 1)
    {
    }

    /// <param name="seed">Seeds the noise of reported rates.</param>
    public Replay(RecordedWork work, TimerDelay delay, ulong seed)
    {
        (_work, _region, _delay) = (work, work.Region, delay);
        _fleet = new ReplayedFleet([work.Region, .. work.Peers], work.Jobs[0].ArrivedAt, work.HasCoordinator)
        {
            Latency = work.Latency,
            Partition = work.Partition,
        };
        (_nodes, _reports) = (new ReplayedNodes(work.Nodes, work.Data), new ReplayedReports(_fleet, seed));
        var hasQueues = work.Jobs.DistinctBy(job => job.Spec.Queue).Count() > 1;

        // The half-life of a single region may still be changed by Apply.
        if (hasQueues && (work.Peers.IsEmpty || _region.UsageHalfLife > TimeSpan.Zero))
        {
            foreach (var region in work.Peers.Prepend(_region)) _ledgers.Add(region.Region, new(Now));
        }

        _lastRelease = work.Jobs.SelectMany(job => job.Spec.Groups).Max(group => group.Template.StartAfter) ?? Now;
        foreach (var joined in _nodes.Join(Now)) _fleet.Tell(joined.Node.Region, joined);
        if (work.Data is not { } data) return;
        data.Begin(Now);
        data.Changed = node => _fleet.Tell(node.Region, _nodes.Respecify(node, Now));
        foreach (var (region, run) in data.Stored)
        {
            var store = _fleet.Regions.First(one => one.State.Self == region).State.Copies.Store;
            store.Add(run.Template, run.Tenant, pins: false, new(Now, 1), new());
        }
    }

    /// <summary>The jobs that have arrived, in the recorded order.</summary>
    public IReadOnlyList<ReplayedJob> Jobs => _jobs.Values;

    /// <summary>The jobs that the regions have made to copy inputs.</summary>
    public IReadOnlyCollection<ReplayedJob> Copies => _copies.Values;

    public ReplayedFleet Fleet => _fleet;

    public DateTimeOffset Now => _fleet.Now;

    private RecordedJob? NextJob => _jobs.Count < _work.Jobs.Length ? _work.Jobs[_jobs.Count] : null;

    /// <summary>Continues up to a time. What happens at that time itself is still to come.</summary>
    public void RunUntil(DateTimeOffset until, CancellationToken cancel)
    {
        while (Now < until)
        {
            _work.Data?.Advance(Now);
            while (NextJob is { } job && job.ArrivedAt <= Now) Submit(job);
            _reports.SendDue();
            while (NextEnd() <= Now) End(_ends.Dequeue());
            foreach (var (region, ledger) in _ledgers)
            {
                var uncharged = Now - ledger.ChargedAt;
                if (uncharged < _work.ChargeEvery || uncharged < _delay.Minimum) continue;
                _fleet.Tell(region, ledger.Charge(_region.UsageHalfLife, Now));
            }

            _fleet.Run(Answer, cancel);
            if (Next() is not { } next) return;
            _fleet.Now = next < until ? next : until;
        }
    }

    /// <summary>Changes the settings as <c>lepton region apply</c> does.</summary>
    public void Apply(TunedSettings settings) => Apply(settings.Into(_region));

    public void Apply(RegionSettings settings)
    {
        if (settings.Region == _region.Region) _region = settings;
        _fleet.Tell(settings.Region, new TakeSettings(settings));
    }

    /// <summary>
    /// Like <see cref="RunUntil"/>, and the clock reaches that time even if nothing happens any more.
    /// </summary>
    public void AdvanceTo(DateTimeOffset until, CancellationToken cancel)
    {
        RunUntil(until, cancel);
        _fleet.Now = until;
    }

    public void Cordon(NodeId node, bool isCordoned)
    {
        if (_nodes.Cordon(node, isCordoned, Now) is { } change) _fleet.Tell(node.Region, change);
    }

    private DateTimeOffset? Next()
    {
        var next = new[] { NextJob?.ArrivedAt, NextEnd(), _reports.Next, _work.Data?.Next() }.Min();
        if (next is null && Now - _changedAt > s_patience && Now > _lastRelease) return null;
        return new[] { next, _fleet.NextWake(_delay.After(Now - _changedAt)) }.Min();
    }

    private DateTimeOffset? NextEnd()
    {
        for (; _ends.TryPeek(out var attempt, out _); _ends.Dequeue())
        {
            if (attempt.IsLive) return attempt.EndsAt;
        }

        return null;
    }

    private void Submit(RecordedJob job)
    {
        var id = new JobId(job.Owner ?? _region.Region, _jobs.Count.ToString("D26", CultureInfo.InvariantCulture));
        _jobs.Add(id, new ReplayedJob(id, job));
        _fleet.Tell(id.Owner, _jobs[id].Release(Now)!);
        _changedAt = Now;
    }

    private Reply Answer(Message message) => message switch
    {
        Dispatch order => Place(order),
        StopMember stop => Stop(stop),
        CutGrace cut => Cut(cut),
        SendBack back => Return(back),
        SubmitJob copy => Accept(copy),
        CancelJob cancel => Cancel(cancel.Job),
        ClaimOwnership => new SeatState(Epoch.None, []),
        GroupsEnded or CheckDelegation or CheckGuest or OwnerLost or DelegationLost or DropInputs => Ack.Done,
        _ => throw new InvalidOperationException($"A replay has no answer to {message.GetType().Name}."),
    };

    private JobAccepted Accept(SubmitJob copy)
    {
        _copies.Add(copy.Job, new(copy.Job, new(copy.Spec, Now, [default])));
        _fleet.Tell(copy.Job.Owner, _copies[copy.Job].Release(Now)!);
        return new(copy.Job, 1, Replayed: false);
    }

    private Ack Cancel(JobId copy)
    {
        var task = JobOf(copy).Tasks[0];
        if (task.Attempt is { Grant: not null } attempt) _fleet.Tell(attempt.Region, _nodes.Free(attempt, Now));
        task.Attempt = null;
        _fleet.Tell(copy.Owner, new JobClosed(copy));
        return Ack.Done;
    }

    private ReplayedJob JobOf(JobId id) => _jobs.GetValueOrDefault(id) ?? _copies[id];

    private ReplayedAttempt? Find(AttemptId id) =>
        JobOf(id.Task.Job).Tasks[id.Task.Index].Attempt is { } attempt && attempt.Id == id ? attempt : null;

    /// <summary>A guest gets two orders: its owner names the region, and that region names the node.</summary>
    private Reply Place(Dispatch order)
    {
        var (job, id) = (JobOf(order.Run.Task.Job), new AttemptId(order.Run.Task, order.After + 1));
        var task = job.Tasks[id.Task.Index];
        if (order.Node is null || order.Region == id.Task.Owner) task.Attempt = new(task, id, order.Region);
        if (Find(id) is not { } attempt) return new Refused(RefusalCode.AlreadyEnded, "The guest was stopped.");
        if (order.Node is not { } node)
        {
            _fleet.Tell(order.Region, new GuestWaits(id, order.Run));
            return new Dispatched(id);
        }

        var onlyFetches = order.Run.IsSetupOnly && _work.Data is not null;
        var demand = (onlyFetches ? order.Run.Template : task.Template).Demand.Capacity;
        attempt.Grant = new Held(id, demand) { Devices = order.Devices, Team = job.Spec.Tenant };
        (attempt.Node, attempt.Gang, attempt.Price) = (node, order.Run.Gang, order.Rate);
        _ledgers.GetValueOrDefault(attempt.Region)?.Count(job.Spec.Queue, task, 1, Now);
        _fleet.Tell(attempt.Region, _nodes.Grant(attempt, Now));
        if (onlyFetches)
        {
            _work.Data!.Bring([attempt], order.Run, () =>
            {
                attempt.Stop = task.Template.CopyTarget is null ? AttemptEndCause.SetUp : null;
                EndAt(attempt, Now);
            });
        }
        else if (attempt.Gang is not { } gang)
        {
            Fetch([attempt], order.Run);
        }
        else if (gang.Members.All(i => job.Tasks[i].Attempt is { Stop: null } member && gang.IsSameStart(member.Gang)))
        {
            Fetch([.. gang.Members.Select(index => job.Tasks[index].Attempt!)], order.Run);
        }

        return new Dispatched(id);
    }

    private void Fetch(ReplayedAttempt[] members, RunSpec run)
    {
        foreach (var member in members) member.FetchesFrom = Now;
        if (_work.Data is { } data) data.Bring(members, run, () => Start(members));
        else Start(members);
    }

    private void Start(ReplayedAttempt[] members)
    {
        var on = _nodes.AllocationsOf(members);
        foreach (var attempt in members)
        {
            var (task, program) = (attempt.Task, attempt.Task.Program);
            if (task.Template.IsElasticGang) task.Follow(members[0].Task);
            var transfer = _fleet.TransferTime(program.CheckpointBytes, task.Checkpoint.Region, attempt.Region);
            (attempt.On, attempt.Rate) = (on, on.Min(program.Rate));
            (attempt.StartedAt, attempt.WorksFrom, _changedAt) = (Now, Now + transfer + program.Startup, Now);
            var seconds = Math.Max(0, program.Steps - task.Checkpoint.Step) / attempt.Rate;
            EndAt(attempt, attempt.WorksFrom.AddSeconds(seconds));
            task.Started.Add(attempt);
            _fleet.Tell(attempt, new TaskRuns(attempt.Id, attempt.Node, Now) { Rate = attempt.Price });
            _reports.Watch(attempt, reportsSteps: attempt == members[0]);
        }
    }

    /// <summary>Stops an attempt as an order of its region does.</summary>
    public Ack Stop(StopMember stop)
    {
        if (Find(stop.Attempt) is not { Stop: null } attempt) return Ack.Done;
        var usesGrace = attempt.On is not [] && (attempt.Task.KeepsCheckpoints || attempt.Task.Program.UsesGrace);
        var end = usesGrace ? Now + attempt.Task.Template.Grace : Now;
        (attempt.StoppedAt, attempt.StoppedBy) = (Now, stop);
        if (end >= attempt.EndsAt) return Ack.Done;
        attempt.Stop = stop.Cause;
        EndAt(attempt, end);
        return Ack.Done;
    }

    private Ack Cut(CutGrace cut)
    {
        var end = Now + cut.Grace;
        if (Find(cut.Attempt) is not { StoppedBy: { } stop } attempt || end >= attempt.EndsAt) return Ack.Done;
        attempt.Stop = stop.Cause;
        EndAt(attempt, end);
        return Ack.Done;
    }

    private Ack Return(SendBack back)
    {
        if (Find(back.Attempt) is not { Grant: null } guest) return Ack.Done;
        guest.Stop = AttemptEndCause.NotStarted;
        End(guest, back);
        return Ack.Done;
    }

    private void EndAt(ReplayedAttempt attempt, DateTimeOffset time) =>
        _ends.Enqueue(attempt, (attempt.EndsAt = time, _order++));

    private void End(ReplayedAttempt attempt, SendBack? back = null)
    {
        var (task, job, owner) = (attempt.Task, JobOf(attempt.Id.Task.Job), attempt.Id.Task.Owner);
        if (attempt.Grant is not null)
        {
            _ledgers.GetValueOrDefault(attempt.Region)?.Count(job.Spec.Queue, task, -1, Now);
            _fleet.Tell(attempt.Region, _nodes.Free(attempt, Now));
            _changedAt = Now;
        }

        task.Attempt = null;
        if (attempt.On is not []) task.Add(attempt);
        var settled = new TaskSettled(task.Id, attempt.Id.Number);
        if (attempt.Stop is { } cause)
        {
            if (attempt.IsGuest) _fleet.Tell(attempt.Region, settled);
            var waits = back is null
                ? new TaskWaits(attempt.Id, Now, cause, "", null, 0, null)
                : new TaskWaits(attempt.Id, Now + _region.ResendFirst, cause, back.Why, attempt.Region, 0, null);
            if (task.Checkpoint.Region is { } saved && _work.Peers.Length > 0)
            {
                // The first member stands for the checkpoint of its whole gang.
                var bytes = task.Template.IsGang && task.Id.Index > 0 ? 0 : task.Program.CheckpointBytes;
                waits = waits with { RestoreFrom = $"{saved}/checkpoint", Checkpoint = new(bytes) };
            }

            var hasFetched = cause == AttemptEndCause.SetUp;
            if (cause != AttemptEndCause.NotStarted) task.Setups = hasFetched ? task.Setups + 1 : 0;
            waits = waits with { Setups = task.Setups, Node = hasFetched ? attempt.Node : null };
            _fleet.Tell(owner, waits with { Done = task.Done, SentBackFor = back?.Reason ?? default });
            return;
        }

        if (task.Template.CopyTarget is not null) settled = settled with { Cause = AttemptEndCause.Completed };
        _fleet.Tell(attempt, settled with { Ran = task.Run.Completed ? task.Done.Kept : null });
        if (!job.End(attempt)) return;
        if (job.IsOver) _fleet.Tell(owner, new JobClosed(task.Id.Job));
        else if (job.Release(Now) is { } ready) _fleet.Tell(owner, ready);
    }
}
