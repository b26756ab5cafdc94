using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Jobs;
using Lepton.Scheduling.StateMachines.Regions.Orders;
using Lepton.Scheduling.StateMachines.Regions.State;
using Lepton.Scheduling.StateMachines.Tasks;

namespace Lepton.Scheduling.StateMachines.Regions.Intake;

/// <summary>Fills the state from the rows of jobs, tasks, guests and nodes when an activation starts.</summary>
internal sealed class Restorer(
    IIntakeView state, PlacedTaskTable placedTable, GuestTable guestTable, Recounting recounting, SentGuests sent)
{
    private readonly IIntakeView _state = state;
    private readonly RegionId _self = state.Self;
    private readonly NodeLedger _ledger = state.Ledger;
    private readonly PeerBook _peers = state.Peers;
    private readonly TaskQueue _queue = state.Queue;
    private readonly RunTimes _runTimes = state.RunTimes;
    private readonly IPlacedTasks _placed = state.Placed;
    private readonly Recounting _recounting = recounting;

    public void Read(IReadOnlyList<Row> scanned, Moment now, Effects effects)
    {
        foreach (var node in scanned.OfType<NodeRow>()) _ledger.Load(node);
        var tasks = scanned.OfType<TaskRow>().ToLookup(t => t.Task.Job);
        var jobs = scanned.OfType<JobRow>().ToList();
        var done = scanned.OfType<TaskRow>().Where(t => t is { Phase: TaskPhase.Succeeded, StoppedEarly: null })
            .OrderBy(t => t.EndedAt);
        LearnFrom(done, jobs.ToDictionary(j => j.Job, j => j.Spec));
        foreach (var job in jobs) RecallTurns(job.Spec, tasks[job.Job]);
        foreach (var job in jobs.Where(j => j.EndedAt is null)) RestoreJob(job, [.. tasks[job.Job]], now);
        sent.AddHeld();
        foreach (var guest in scanned.OfType<GuestRow>()) RestoreGuest(guest, now);
        foreach (var exited in scanned.OfType<TaskRow>().Where(task => task.AwaitsGang))
        {
            if (_queue.Find(exited.Task.Job) is { } job) GangExits.Decide(job, exited.Task.Index, effects);
        }
    }

    /// <summary>
    /// Run times of tasks that completed, as long as their records are kept. What they asked is in the records of their
    /// jobs.
    /// </summary>
    private void LearnFrom(IEnumerable<TaskRow> ended, Dictionary<JobId, JobSpec> jobs)
    {
        // one for each group: a key is text
        var keys = new Dictionary<TaskTemplate, RunTimeKey>(ReferenceEqualityComparer.Instance);
        foreach (var row in ended)
        {
            if (row.Class.Length == 0 || row.Current is not { End: { StartedAt: { } started } end } attempt
                || end.EndedAt <= started || row.IsPartialRun)
            {
                continue;
            }

            var learns = new RunTimeKey(row.Class, "", row.Class);
            if (jobs.TryGetValue(row.Task.Job, out var spec) && row.Task.Index < spec.TaskCount
                && spec.TemplateOf(row.Task.Index) is var template && !keys.TryGetValue(template, out learns))
            {
                keys.Add(template, learns = RunTimeKey.Of(row.Class, template.Demand));
            }

            _runTimes.Learn(
                RunTimes.Granted(learns, attempt.Node is { } node ? _ledger.Find(node) : null, attempt.Devices),
                KeptRun.Whole(row.Done, end)!.Value,
                end.EndedAt);
        }
    }

    private void RecallTurns(JobSpec spec, IEnumerable<TaskRow> tasks)
    {
        if (_queue.TurnsOf(spec.Queue) is not { } turns) return;
        foreach (var attempt in tasks.SelectMany(task => task.Attempts)) turns.Recall(spec.User, attempt.LeasedAt);
    }

    private void RestoreJob(JobRow row, IReadOnlyList<TaskRow> tasks, Moment now)
    {
        var progress = JobProgress.Of(row.Spec, tasks, row.Accepted, !row.Awaited.IsDefaultOrEmpty, row.Maps);
        var job = _queue.Add(row.Job, row.Spec, row.SubmittedAt);
        job.IsWithdrawn = row.CancelAsked;
        job.Spot?.Meter?.Restore(row.Paid);
        _recounting.Watch(job, now);
        foreach (var index in row.CancelledIndexes.OrEmpty()) job.Move(index, TaskPlace.Withdrawn);
        var superseded = progress.Accepted.SelectMany(i => progress.OpenBeside(i)).ToHashSet();
        foreach (var index in superseded) job.Move(index, TaskPlace.Withdrawn);
        foreach (var group in job.Groups.Where(g => progress.IsReady(g.Name)))
        {
            group.Upstream = progress.UpstreamOf([group.Group]);
        }

        var wanted = progress.Wanted();
        foreach (var index in tasks.Where(t => !t.Phase.IsTerminal()).Select(t => t.Task.Index).Union(wanted))
        {
            if (job.GroupOf(index).Group.Compares is not null) job.Compared.Set(index, progress.ReadBy(index));
        }

        foreach (var task in tasks)
        {
            var group = job.GroupOf(task.Task.Index);
            group.RaiseMemory(task.Task.Index, task.RaisedMemory);
            job.Spending?.Hear(task.Task.Index, task.SpentUsdMicros);
            job.Spot?.Hear(task.Task.Index, task.KeptRun);
            job.Spot?.Hear(CheckpointProfile.Of(task));
            group.RecordProgress(task.Task.Index, task.Done);
            _state.Failures.Recall(task, group.Template);
            foreach (var ran in task.Attempts) _state.Setups.Hear(group, task.Task.Index, ran.End?.Cause, ran.Node);
        }

        // after what they read is known: it draws them to where it lies
        foreach (var task in tasks) RestoreTask(job, task, superseded, now);
        _state.RecallWaits(job, tasks);
        foreach (var index in wanted.Where(index => !job.IsWithdrawn && job.PlaceOf(index) == TaskPlace.NotReady))
            job.Move(index, TaskPlace.Fresh);
        foreach (var group in job.Groups)
        {
            if (!progress.IsReady(group.Name) && !job.IsWithdrawn) continue;
            for (var index = group.Group.First; index < group.Group.End; index++)
            {
                if (job.PlaceOf(index) == TaskPlace.NotReady)
                {
                    job.Move(index, job.IsWithdrawn ? TaskPlace.Withdrawn : TaskPlace.Fresh);
                }
            }
        }
    }

    private void RestoreTask(QueuedJob job, TaskRow row, HashSet<int> superseded, Moment now)
    {
        var index = row.Task.Index;
        foreach (var attempt in row.Attempts)
        {
            if (attempt.End is { Cause: AttemptEndCause.Migrated } end) _state.Moves.Count(row.Task.Job, end.EndedAt);
            if ((attempt.End?.EndedAt ?? attempt.LeasedAt) is var at && at > job.ServedAt) job.ServedAt = at;
        }

        if (row.Phase.IsTerminal())
        {
            if (row is { Phase: TaskPhase.Succeeded, Current.Members: > 0 and var members })
            {
                var first = job.GroupOf(index).Group.GangOf(index).First;
                job.SettleGang(first, first + members - 1);
            }

            job.Move(index, TaskPlace.Settled);
            if (row is { Phase: TaskPhase.Succeeded, Current: { } ran }) _state.Neighbours.Recall(job, index, ran);
        }
        else if (row is { Phase: not TaskPhase.Pending, Current: { End: null } current })
        {
            job.Move(index, TaskPlace.InFlight);
            var setup = row.Run is { IsSetupOnly: true } ? row.Run : null;
            var template = setup?.Template ?? job.GroupOf(index).TemplateOf(index);
            var older = row.Run?.Revision < job.Spec.Revision ? row.Run : null;
            if (older is not null) template = template.WithTimesOf(older.Template);
            var queue = older?.Queue ?? job.Spec.Queue;
            var saved = current.Checkpoints.OrEmpty().LastOrDefault();
            var shape = setup is null ? job.ShapeOf(index) : TaskShape.OfGuest(setup, _self);
            placedTable.Recall(new PlacedTask
            {
                Task = row.Task,
                Shape = shape.WithMovesLeft(MovesLeft(template, row)),
                IsSetup = setup is not null,
                FetchesObject = setup?.Input is not null,
                Tenant = job.Spec.Tenant,
                Template = MovesLeft(template, row) is { } left ? template with { MaxMoves = left } : template,
                Region = current.Region,
                Node = current.Node,
                After = current.Number - 1,
                Attempt = current.Number,
                Since = current.LeasedAt,
                Phase = row.Phase,
                Gang = row.Run?.Gang,
                IsSurplus = row.Run?.IsSurplus == true,
                Done = row.Run?.Done ?? row.Done,
                Given = (row.RegionEpoch, row.Order),
                Priority = queue == job.Spec.Queue ? job.Spec.Priority : older!.Priority,
                Bound = RunTimes.BoundOf(template, _runTimes.Predict(job.GroupOf(index).Learns, now.At)),
                Learns = job.GroupOf(index).Learns,
                Saves =
                {
                    SavedAt = saved?.SavedAt,
                    FirstSavedAt = saved?.SavedAt,
                    SavedSet = saved?.Reference ?? current.RestoredFrom,
                    Checkpoint = CheckpointProfile.Of(row),
                },
                Delegation = { Superseded = superseded.Contains(index) },
                Cost =
                {
                    UsdMicrosPerHour = current.HourlyUsdMicros,
                    Rate = current.Rate,
                    ChargedFrom = current.ChargedFrom,
                },
            }, queue, current.Devices, now);
            if (older is not null) sent.Add(_placed[row.Task]);
        }
        else if (WorkQuestions.IsWithdrawn(job, index))
        {
            job.Move(index, TaskPlace.Stopping);
        }
        else if (row.AwaitsGang)
        {
            job.Exits[index] = new MemberExit(new AttemptId(row.Task, row.Attempt), row.Run!.Gang!);
            job.Move(index, TaskPlace.Exited);
        }
        else
        {
            if (row.Current?.End?.Cause == AttemptEndCause.SetupFailed) _state.Setups.AwaitJudgement(row.Task);
            _queue.Put(new WaitingTask
            {
                Task = row.Task,
                Shape = job.ShapeOf(index).WithMovesLeft(MovesLeft(job.GroupOf(index).Group.Template, row)),
                Queue = job.Spec.Queue,
                Priority = job.Spec.Priority,
                SubmittedAt = job.SubmittedAt,
                QueuedAt = now.At,
                LastAttempt = row.Attempt,
                NotBefore = row.NotBefore,
                Cause = row.Current?.End?.Cause,
                Message = row.Message,
                Retries = row.Retries,
                EarlyFailures = row.EarlyFailures(),
                Done = row.Done,
                Setups = row.SetupsInARow(),
                FetchedOn = row.Current is { End.Cause: AttemptEndCause.SetUp } last ? last.Node : null,
                RestoreFrom = row.NewestCheckpoint(),
                Copied = CheckpointCopies.Usable(row),
                Steps = job.GroupOf(index).Group.Template.IsGang ? CheckpointStep.Of(row) : default,
                Spans = SetSpan.Of(row),
                Checkpoint = CheckpointProfile.Of(row),
                MovesLeft = MovesLeft(job.GroupOf(index).Group.Template, row),
            });
        }
    }

    private static int? MovesLeft(TaskTemplate template, TaskRow row) => template.MaxMoves is { } most
        ? Math.Max(0, most - row.Attempts.Count(
            a => a.End is { Cause: AttemptEndCause.Preempted or AttemptEndCause.Migrated, IsSpotNotice: false }
                && !a.End.IsFollower && !a.End.IsRequeue))
        : null;

    private void RestoreGuest(GuestRow row, Moment now)
    {
        if (row.Run is null || row.Phase is not (GuestPhase.Waiting or GuestPhase.Leased)) return;
        _peers.Meet(row.Attempt.Task.Owner, now.At);
        guestTable.Put(new Guest(row.Attempt, row.Run));
        if (row is { Phase: GuestPhase.Leased, Node: { } node })
        {
            var run = row.ForSetup is { } capacity ? row.Run.ForSetup(capacity) : row.Run;
            _queue.TurnsOf(run.Queue)?.Recall(run.User, row.AcceptedAt);
            placedTable.Recall(new PlacedTask
            {
                Task = row.Attempt.Task,
                Shape = TaskShape.OfGuest(run, _self),
                IsSetup = run.IsSetupOnly,
                FetchesObject = run is { IsSetupOnly: true, Input: not null },
                Tenant = row.Run.Tenant,
                Template = run.Template,
                Region = _self,
                Node = node,
                After = row.Attempt.Number - 1,
                Attempt = row.Attempt.Number,
                Since = row.AcceptedAt,
                Gang = row.Run.Gang,
                IsSurplus = run.IsSurplus,
                Done = row.Run.Done,
                Given = (row.RegionEpoch, row.Order),
                Priority = row.Run.Priority,
                Bound = RunTimes.BoundOf(row.Run.Template, null),
                Learns = RunTimeKey.Of(RunTimeKey.ClassOf(row.Run), row.Run.Template.Demand),
                Saves =
                {
                    SavedAt = row.Checkpoints.IsDefaultOrEmpty ? null : row.Checkpoints[^1].SavedAt,
                    Checkpoint = row.Checkpoints.OrEmpty() is [.., var set]
                    ? CheckpointProfile.Of(set)
                    : run.Guest?.Checkpoint,
                },
            }, row.Run.Queue, row.Devices, now);
            if (row.Update is { } update) placedTable.Update(_placed[row.Attempt.Task], update);
        }
        else
        {
            _queue.Put(_state.WaitingGuest(row.Attempt, row.Run, now));
        }
    }
}
