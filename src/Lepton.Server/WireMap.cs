using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Costs;
using Lepton.Server.Metrics;

namespace Lepton.Server;

/// <summary>From the fleet's own records to those of the wire: names for enums, text for ids, nothing invented.</summary>
internal static class WireMap
{
    public static ResourceAmount Of(Capacity c) => new() { MilliCpu = c.MilliCpu, MemoryBytes = c.MemoryBytes };

    public static TaskDemand Of(Demand d) => new()
    {
        MilliCpu = d.Capacity.MilliCpu,
        MemoryBytes = d.Capacity.MemoryBytes,
        Devices = d.DeviceAsks() is [var first, ..] ? first.Count : 0,
        Kind = d.DeviceAsks() is [var kind, ..] ? kind.Kind.ToString() : nameof(DeviceKind.Cpu),
        Model = d.DeviceAsks() is [{ Models: [var model, ..] }, ..] ? model : null,
    };

    public static JobSummary Of(JobItem j) => new()
    {
        Id = j.Job.ToString(),
        Name = j.Name,
        State = j.Phase.ToString(),
        Tasks = j.Tasks,
        Priority = j.Priority,
        User = j.User,
        Hold = Of(j.Hold, j.Phase),
        Devices = DeviceMap.Of(j.Request),
        SubmittedAt = j.SubmittedAt,
        EndedAt = j.EndedAt,
    };

    private static JobHoldDetail? Of(JobHold? hold, JobPhase phase) => hold is null || phase != JobPhase.Active
        ? null
        : new() { By = hold.By, Since = hold.Since, Reason = hold.Reason, ByOperator = hold.IsByOperator };

    /// <summary>Where a job stands in a sorted list; regions sort theirs by the same.</summary>
    public static SortPlace PlaceOf(JobSummary job, ListSort sort) => new(
        sort.Key switch
        {
            "submitted" => new SortValue(job.SubmittedAt),
            "ended" => new SortValue(job.EndedAt),
            "name" => new SortValue(job.Name),
            "state" => new SortValue(job.State),
            "tasks" => new SortValue((double)job.Tasks),
            "priority" => new SortValue((double)job.Priority),
            _ => default,
        },
        job.Id);

    /// <summary>By what a task is sorted; regions sort theirs by the same.</summary>
    public static TaskOrder OrderOf(TaskSummary task) => new(
        task.Name,
        task.State,
        task.Region,
        task.SubmittedAt,
        task.StartedAt,
        task.EndedAt,
        name => task.Metrics.FirstOrDefault(m => m.Name == name)?.Value,
        name => task.Parameters?.GetValueOrDefault(name))
    {
        NonFinite = task.NonFiniteMetrics?.Keys,
        StoppedEarly = task.StoppedEarly == true,
    };

    public static JobDetail Of(JobDescription j) => new()
    {
        Id = j.Job.ToString(),
        Name = j.Spec.Name,
        State = j.Phase.ToString(),
        Tasks = j.Spec.TaskCount,
        Priority = j.Spec.Priority,
        User = j.Spec.User,
        Hold = Of(j.Spec.Hold, j.Phase),
        Devices = DeviceMap.Of(JobPlacement.RequestOf(j.Spec)),
        SubmittedAt = j.SubmittedAt,
        EndedAt = j.EndedAt,
        Kind = j.Spec.Kind,
        Owner = j.Job.Owner.Value,
        Queue = j.Spec.Queue,
        Team = j.Spec.Tenant.Value,
        Labels = j.Spec.Labels,
        Quote = QuoteMap.Of(j),
        LateSeconds = j.LateBy?.TotalSeconds,
        Groups =
        [
            .. j.Groups.Join(j.Spec.Groups, g => g.Name, spec => spec.Name, (g, spec) => new JobGroup
            {
                Name = g.Name,
                Total = g.Total,
                Succeeded = g.Succeeded,
                Failed = g.Failed,
                Cancelled = g.Cancelled,
                Superseded = g.Superseded > 0 ? g.Superseded : null,
                Ready = g.Ready,
                Map = g.Map is { } items ? MapTopic.ProgressOf(items) : null,
                StoppedEarly = g.StoppedEarly > 0 ? g.StoppedEarly : null,
                Usage = spec.Template.HasRoles() ? null : UsageMap.Of(spec.Template.Demand, g.Peak),
                Roles = RoleMap.Of(spec),
            }),
        ],
        Message = Said(j.Message),
        RetryOf = j.Spec.Earlier?.Job.ToString(),
        Spec = j.Spec.Source,
        Kept = j.IsKept == true ? true : null,
        Durability = j.Job.IsBuddy() ? "buddy" : null,
        ExpiresAt = j.ExpiresAt,
        Deleted = j.Deletions.IsDefaultOrEmpty ? null : [.. j.Deletions.Select(DeletionMap.Of)],
        WaitsFor = j.Awaited.IsDefaultOrEmpty || j.EndedAt is not null ? null : [.. j.Awaited.Select(a => $"{a}")],
        Incidents = j.Incidents.IsDefaultOrEmpty ? null : [.. j.Incidents.Select(one => IncidentMap.Of(one, j.Spec))],
        Webhooks = j.Spec.Notify.IsDefaultOrEmpty ? null : [.. j.Spec.Notify.Select(name => WebhookOf(name, j))],
        OutputsTo = j.Spec.Groups.Any(g => g.Template.OutputsTo is not null)
            ? [.. j.Spec.Groups.Select(g => OutputPlaces.OfGroup(j.Job, g.Template)).OfType<string>()]
            : null,
    };

    public static TaskSummary Of(TaskItem t) => new()
    {
        Id = t.Task.ToString(),
        Job = t.Task.Job.ToString(),
        Name = t.Name,
        Group = t.Group,
        Queue = t.Queue,
        User = t.User,
        State = t.Phase.ToString(),
        Reason = t.Reason?.ToString(),
        Evidence = Said(t.Evidence),
        Region = t.Region?.Value,
        Node = t.Node?.ToString(),
        Attempt = t.Attempt,
        SubmittedAt = t.SubmittedAt,
        StartedAt = t.StartedAt,
        EndedAt = t.EndedAt,
        ExitCode = t.ExitCode,
        Message = Said(t.Message),
        Demand = Of(t.Demand),
        Devices = DeviceMap.Of(t.Devices),
        Progress = ProgressMap.Of(t.Progress),
        Parameters = t.Parameters is { Count: > 0 } parameters ? parameters : null,
        Number = t.Number,
        NameInJob = t.NameInJob,
        Role = t.Role,
        StoppedEarly = t.StoppedEarly ? true : null,
        Metrics = MetricMap.Finite(t.Metrics),
        NonFiniteMetrics = MetricMap.NonFinite(t.Metrics),
        Artifacts = Of(t.Artifacts),
        WorkingFiles = WorkingFilesOf(t.WorkingFiles, t.Artifacts),
        WorkingFilesNote = NoteOf(t.WorkingFiles, t.WorkingFilesNote, t.Withheld),
        WorkingFilesLeftOut = t.WorkingFilesLeftOut,
        Residency = t.Residency.Names(),
    };

    /// <summary>A task put together from its job, its own record if it was ever dispatched, and the live picture if it is in flight or queued.</summary>
    public static TaskDetail Of(TaskId task, JobDescription job, TaskRow? row, Overlay? live)
    {
        var group = job.Spec.GroupOf(task.Index);
        var end = row?.Current?.End;
        var phase = PhaseOf(task, job, row, live);
        if (phase.IsTerminal()) live = null;
        var awaits = phase == TaskPhase.Pending ? AwaitedJobs.Words(job.Awaited) : null;
        var counts = group.Publishes(task.Index, job.Accepted);
        return new TaskDetail
        {
            Id = task.ToString(),
            Job = job.Job.ToString(),
            Name = job.Spec.TaskCount == 1 ? job.Spec.Name : $"{job.Spec.Name}/{group.Name}",
            Group = group.Name,
            State = phase.ToString(),
            Reason = live?.Reason?.ToString() ?? (awaits is null ? null : nameof(PendingReason.WaitingForDependency)),
            Evidence = Said(live?.Evidence) ?? awaits,
            Region = (live?.Region ?? row?.Current?.Region)?.Value,
            Node = (live?.Node ?? row?.Current?.Node)?.ToString(),
            Attempt = Math.Max(live?.Attempt ?? 0, row?.Attempt ?? 0),
            SubmittedAt = job.SubmittedAt,
            StartedAt = live?.StartedAt ?? end?.StartedAt,
            EndedAt = row?.EndedAt ?? (phase.IsTerminal() ? job.EndedAt : null),
            ExitCode = end?.ExitCode,
            Message = row is null
                ? phase.IsTerminal() ? WhyNeverDispatched(task, job) : null
                : Said(group.Why(task.Index, row.Phase, phase, job.Accepted) ?? row.Message),
            Demand = Of(group.TemplateOf(task.Index).Demand),
            Devices = DeviceMap.Of(live?.Devices),
            Progress = phase.IsTerminal() ? ProgressMap.Of(end, group.Template) : ProgressMap.Of(live?.Progress),
            Parameters = group.ParametersOf(task.Index) is { Count: > 0 } parameters ? parameters : null,
            Number = job.Spec.NumberOf(task.Index),
            NameInJob = job.Spec.NameOf(task.Index),
            Role = group.TemplateOf(task.Index).Role()?.Name,
            StoppedEarly = row is { Phase: TaskPhase.Succeeded, StoppedEarly: not null } ? true : null,
            Metrics = MetricMap.Finite(row?.Metrics ?? []),
            NonFiniteMetrics = MetricMap.NonFinite(row?.Metrics ?? []),
            Artifacts = Of(counts ? end?.Artifacts ?? [] : []),
            WorkingFiles = counts ? WorkingFilesOf(WorkingFileList.Of(row), end?.Artifacts ?? []) : null,
            WorkingFilesNote = NoteOf(
                counts ? WorkingFileList.Of(row) : [], WorkingFileList.NoteOf(row), WorkingFileList.WithheldOf(row)),
            WorkingFilesLeftOut = end?.WorkingFilesLeftOut,
            Residency = job.Spec.Residency.Names(),
            TakenFrom = row?.TakenFrom?.ToString(),
            PublishedTo = row?.Publication is { Failure: null } published ? published.Prefix : null,
            PublishFailure = row?.Publication?.Failure,
            Index = task.Index,
            Owner = task.Owner.Value,
            Queue = job.Spec.Queue,
            Priority = job.Spec.Priority,
            User = job.Spec.User,
            Labels = job.Spec.Labels.SetItems(group.Template.Labels),
            Attempts = row is null || row.Attempts.IsDefault ? [] : [.. row.Attempts.Select(a => Of(a, live, row))],
        };
    }

    public static TaskExplanation Of(Explanation e) => new()
    {
        Task = e.Task.ToString(),
        State = e.Phase.ToString(),
        Reason = e.Reason?.ToString(),
        Evidence = e.Evidence,
        Next = e.Next,
        Regions = [.. e.Regions.Select(Of)],
        QueuePosition = e.QueuePosition,
        Start = ProgressMap.Of(e.Start),
        EvaluatedAt = e.EvaluatedAt,
    };

    public static RegionOpinion Of(RegionVerdict r) => new()
    {
        Region = r.Region.Value,
        Reason = r.Reason.ToString(),
        Evidence = r.Evidence,
        Nodes = r.Nodes,
        Fitting = r.Fitting,
        TurnedDown = r.TurnedDown.IsDefault ? [] : [.. r.TurnedDown.Select(t => new TurnedDown { Filter = t.Filter, Nodes = t.Nodes, Detail = t.Detail })],
        PictureAgeSeconds = r.PictureAge.TotalSeconds,
    };

    public static RegionDetail Of(FleetPicture.RegionAnswer answer, RegionId self, DateTimeOffset now)
    {
        var (summary, counts) = (answer.Last, DeviceMap.CountsOf(answer.View, now));
        var detail = new RegionDetail
        {
            Region = answer.Region.Value,
            State = answer.CannotStore ? RegionDetail.StoreFailing
                : answer.View is null ? RegionDetail.Unreachable
                : answer.View.StoreTrouble is not null ? RegionDetail.StoreFailing
                : summary!.ReadyNodes > 0 ? RegionDetail.Ready
                : RegionDetail.NoNodes,
            IsEvacuated = summary is { IsEvacuated: true } ? true : null,
            QuarantinedUntil = summary?.Quarantine?.Until,
            DiskFull = answer.View?.Summary.DiskHold?.Describe(),
            Here = answer.Region == self,
            AsOf = summary?.At,
            AgeSeconds = answer.View is not null ? 0 : answer.HeardAt is { } at ? Math.Max(0, (now - at).TotalSeconds) : null,
            Nodes = summary?.Nodes,
            ReadyNodes = summary?.ReadyNodes,
            Total = summary is null ? null : Of(summary.Total),
            Allocated = summary is null ? null : Of(summary.Allocated ?? (summary.Total - summary.Free)),
            LargestNode = summary is null ? null : Of(summary.LargestNode),
            Pending = summary?.Pending,
            Running = summary?.Running,
            Guests = summary?.GuestsHeld,
            Devices = summary is null ? [] : DeviceMap.PoolsOf(summary, counts),
            Use = DeviceMap.Of(counts.IsDefault ? answer.View?.DeviceCounts : DeviceCounts.Of(counts)),
            Links = answer.View is { Peers.IsDefaultOrEmpty: false } seen ? [.. seen.Peers.Select(p => Of(p, seen.Summary.At))] : null,
            Message = answer.Why ?? answer.View?.StoreTrouble ?? (summary is { IsEvacuated: true }
                ? $"It is evacuated, and starts nothing until `lepton region evacuate {answer.Region} --undo`."
                : summary?.Quarantine is { Until: not null } quarantine ? quarantine.Describe()
                : null),
            Stores = answer.View is { Buckets: { IsDefaultOrEmpty: false } buckets }
                ? [.. buckets.Select(b => new RegionBucket { Prefix = b.Prefix, State = b.State, Message = b.Message })]
                : null,
            DatabaseUnverified = answer.View?.IsDatabaseUnverified == true ? true : null,
            RepairNotice = answer.View is { } shown ? RepairMap.Notice(shown) : null,
            Buddies = summary is { Buddies.IsDefaultOrEmpty: false } ? [.. summary.Buddies.Select(b => b.Value)] : null,
            SupportsBuddies = summary is null ? null : true,
            PlainJobs = (answer.View ?? answer.Remembered?.View)?.PlainJobs,
            Clusters = KubernetesMap.ClustersOf(answer.View),
            Certificate = answer.View?.Certificate is { } own
                ? new()
                {
                    ExpiresAt = own.ExpiresAt,
                    RenewsAt = own.RenewsAt,
                    HoldsAuthority = own.HoldsAuthority,
                    LentBy = own.LentBy,
                }
                : null,
        };
        if (answer.Failure is not { } failure) return detail;
        var explains = failure.IsRepeating && answer.View is { StoreTrouble: null };
        return With(detail, failure) with { Message = explains ? failure.Describe() : detail.Message };
    }

    public static RegionDetail With(RegionDetail region, CycleFailure? failure) =>
        region with { Failure = failure?.Describe(), IsDegraded = failure?.IsRepeating == true ? true : null };

    /// <param name="now">By the clock of the region that tells it.</param>
    private static RegionLink Of(PeerView peer, DateTimeOffset now) => new()
    {
        To = peer.Region.Value,
        IsCut = peer.IsSilent,
        MegabitPerSecond = peer.MegabitPerSecond is { } rate ? Math.Round(rate, 1) : null,
        RoundTripMs = peer.RoundTrip is { } time ? Math.Round(time.TotalMilliseconds, 1) : null,
        AgeSeconds = peer.HeardAt is { } at ? Math.Round(Math.Max(0, (now - at).TotalSeconds), 1) : null,
        TasksSent = peer.TasksSent,
    };

    /// <param name="activity">What its devices do; null: not known.</param>
    public static NodeDetail Of(NodeView n, NodeActivity? activity, DateTimeOffset now) => new()
    {
        Id = n.Node.ToString(),
        Region = n.Node.Region.Value,
        State = KubernetesMap.StateOf(n),
        Cluster = KubernetesMap.Of(n),
        Total = Of(n.Total),
        Allocated = Of(n.Allocated),
        Attempts = n.Attempts,
        LastBeat = n.LastBeat,
        AgentVersion = n.AgentVersion,
        Devices = n.Devices.IsDefault ? [] : [.. n.Devices.Select(d => DeviceMap.Of(n, d, activity, now))],
        DriverVersion = n.DriverVersion,
        CudaVersion = n.CudaVersion,
        Isolation = DeviceMap.Of(n.Isolation),
        DevicesFault = n.DevicesFault,
        Labels = n.Labels ?? ImmutableSortedDictionary<string, string>.Empty,
        Taints = n.Taints.IsDefault ? [] : [.. n.Taints.Select(t => t.ToString())],
        Repair = RepairMap.Of(n.Repair),
        Conditions = n.Conditions.IsDefaultOrEmpty ? null : [.. n.Conditions.Select(RepairMap.ConditionOf)],
        Abilities = n.Abilities.IsDefault ? null : n.Abilities,
        Teams = n.Teams.IsDefaultOrEmpty ? null : [.. n.Teams.Select(team => team.Value)],
        TeamIsolation = n.TeamIsolation.ToString(),
        Spot = n.IsSpot ? true : null,
        DrainsAt = n.DrainsAt,
        DrainReason = n.DrainReason,
    };

    private static JobWebhook WebhookOf(string name, JobDescription job) => job.Webhooks?.GetValueOrDefault(name) switch
    {
        null => new() { Name = name, State = "Pending" },
        "" => new() { Name = name, State = "Delivered" },
        var why => new() { Name = name, State = "Failed", Message = why },
    };

    /// <summary>What was never dispatched has no record of its own: its job's says it.</summary>
    private static TaskPhase PhaseOf(TaskId task, JobDescription job, TaskRow? row, Overlay? live)
    {
        var group = job.Spec.GroupOf(task.Index);
        if (row is not null && row.Phase.IsTerminal()) return group.Seen(task.Index, row.Phase, job.Accepted, job.EndedAt is not null);
        if (live is not null) return live.Phase;
        if (row is not null) return row.Phase;
        if (group.Counting(task.Index, job.Accepted) is not null) return TaskPhase.Superseded;
        var cancelled = job.Phase == JobPhase.Cancelling || job.EndedAt is not null || job.CancelledIndexes.Contains(task.Index) || Doom(task, job) is not null;
        return cancelled ? TaskPhase.Cancelled : TaskPhase.Pending;
    }

    private static string WhyNeverDispatched(TaskId task, JobDescription job) =>
        job.Spec.GroupOf(task.Index).Counting(task.Index, job.Accepted) is { } counts
            ? job.Spec.GroupOf(task.Index).WhySuperseded(counts)
        : job.CancelledIndexes.Contains(task.Index) ? "cancelled before it was dispatched"
        : job.Phase == JobPhase.Cancelling ? Said(job.Message) ?? "cancelled before it was dispatched"
        : Doom(task, job)?.Why ?? Said(job.Message) ?? "the job ended before it was dispatched";

    private static DoomedGroup? Doom(TaskId task, JobDescription job) =>
        job.DoomedGroups.FirstOrDefault(d => d.Group == job.Spec.GroupOf(task.Index).Name);

    /// <summary>When an attempt started is written with its end; until then the live picture knows it.</summary>
    private static TaskAttempt Of(AttemptRecord a, Overlay? live, TaskRow row) => new()
    {
        Number = a.Number,
        Region = a.Region.Value,
        Node = (a.Node ?? (live?.Attempt == a.Number ? live.Node : null))?.ToString(),
        LeasedAt = a.LeasedAt,
        StartedAt = a.End is null && live?.Attempt == a.Number ? live.StartedAt : a.End?.StartedAt,
        EndedAt = a.End?.EndedAt,
        End = a.End?.Cause.ToString(),
        ExitCode = a.End?.ExitCode,
        Signal = a.End?.Signal,
        Message = Said(a.End?.Message),
        LogQuote = a.End?.LogQuote,
        ExpectedRunSeconds = a.ExpectedRun?.TotalSeconds,
        PausedSeconds = PausedSeconds(a, a.End?.Paused ?? (live?.Attempt == a.Number ? live.Paused : default)),
        Checkpoint = a.Checkpoints.IsDefaultOrEmpty ? null : CheckpointMap.Of(a.Checkpoints[^1].Reference, row),
        RestoredFrom = a.RestoredFrom is { } from ? CheckpointMap.Of(from, row) : null,
        StartedOver = a.StartedOver ? true : null,
        Requeued = a.End is { IsRequeue: true } ? true : null,
        CheckpointRead = a.Read < CheckpointRead.Unread ? null : a.Read == CheckpointRead.Read,
        Usage = DeviceMap.Of(a.End?.Usage),
        LogBytes = a.End?.LogBytes,
    };

    private static double? PausedSeconds(AttemptRecord stored, TimeSpan reported) =>
        Math.Max(stored.Paused.TotalSeconds, reported.TotalSeconds) is > 0 and var seconds ? seconds : null;

    private static ImmutableArray<TaskArtifact>? WorkingFilesOf(
        ImmutableArray<ArtifactRef> files, ImmutableArray<ArtifactRef> outputs) =>
        WorkingFileList.Beside(files, outputs) is { IsEmpty: false } named
            ? [.. Of(named).Zip(named, (shown, file) => HeldPlaces.Shown(shown, file.Held))]
            : null;

    private static string? NoteOf(ImmutableArray<ArtifactRef> files, string? note, HeldPlace? withheld) =>
        HeldPlaces.Note([.. files.OrEmpty().DistinctBy(file => (file.Name, file.IsUndeclared))], note, withheld);

    private static ImmutableArray<TaskArtifact> Of(ImmutableArray<ArtifactRef> artifacts) =>
    [
        .. artifacts.OrEmpty().Select(a => new TaskArtifact
        {
            Name = a.Name,
            Region = a.Region.Value,
            Sha256 = a.Sha256,
            SizeBytes = a.SizeBytes,
            Executable = a.IsExecutable ? true : null,
            Lists = a.Listed > 0 ? a.Listed : null,
            Link = a.Link,
            Folder = a.IsFolder ? true : null,
            Via = a.Via,
            ViaTarget = a.ViaTarget,
            Undeclared = a.IsUndeclared ? true : null,
        }),
    ];

    private static string? Said(string? text) => string.IsNullOrEmpty(text) ? null : text;
}
