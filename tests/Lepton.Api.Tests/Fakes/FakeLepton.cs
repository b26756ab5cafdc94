using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Fakes;

/// <summary>A Lepton in memory: what a test puts in is what it answers; what it was asked is kept.</summary>
public sealed partial class FakeLepton : Client.Testing.IRefusesCalls
{
    public const string Region = "us-east";

    public static readonly DateTimeOffset Noon = new(2026, 11, 23, 12, 0, 0, TimeSpan.Zero);

    public ServerVersion Version { get; set; } =
        new() { Version = "0.1.0", Api = "v1", Region = Region, Runtime = ".NET 10" };

    /// <summary>Thrown by every method while set.</summary>
    public Exception? Failure { get; set; }

    /// <summary>Thrown by a submit or validate whose body contains the key.</summary>
    public Dictionary<string, LeptonException> FailingBodies { get; } = [];

    public List<(string Body, SubmitOptions Options)> Submits { get; } = [];

    public Dictionary<string, string> BodyByKey { get; } = [];

    public List<(string Id, CancelOptions Options)> Cancels { get; } = [];

    public JobFilter? LastJobFilter { get; private set; }

    public TaskFilter? LastTaskFilter { get; private set; }

    public NodeFilter? LastNodeFilter { get; private set; }

    public List<JobDetail> Jobs { get; } = [];

    public List<TaskDetail> Tasks { get; } = [];

    public Dictionary<string, TaskExplanation> Explanations { get; } = [];

    public List<RegionDetail> Regions { get; } = [];

    public List<NodeDetail> Nodes { get; } = [];

    public ImmutableArray<MissingRegion>? Missing { get; set; }

    /// <summary>Text and completeness by task and attempt.</summary>
    public Dictionary<(string Task, int Attempt), (byte[] Bytes, bool Complete)> Logs { get; } = [];

    /// <summary>Called before each read of a log, so that a test can let the world go on.</summary>
    public Action? BeforeLogRead { get; set; }

    /// <summary>Called before each read of a job or task.</summary>
    public Action? BeforeGet { get; set; }

    public Action? BeforeSubmit { get; set; }

    /// <summary>Answer to every dry run.</summary>
    public SubmitOutlook? Outlook { get; set; }

    public List<string> DryRuns { get; } = [];

    public Task<SubmitOutlook> DryRunAsync(string specJson, CancellationToken cancel = default)
    {
        Fail(specJson);
        DryRuns.Add(specJson);
        return Task.FromResult(Outlook ?? throw LeptonException.Of(ProblemCodes.NotFound, "No outlook was put in."));
    }

    public Task<SubmitAccepted> SubmitAsync(string specJson, SubmitOptions options, CancellationToken cancel = default)
    {
        BeforeSubmit?.Invoke();
        Fail(specJson);
        var replayed = false;
        if (options.IdempotencyKey is { } key)
        {
            replayed = BodyByKey.TryGetValue(key, out var before);
            if (replayed && before != specJson) throw LeptonException.Of(ProblemCodes.IdempotencyKeyReused, $"Key {key} was used with another body.");
            BodyByKey[key] = specJson;
        }

        Submits.Add((specJson, options));
        return Task.FromResult(new SubmitAccepted { Job = "us-east.01AAA", Name = "train", Tasks = 1, Replayed = replayed });
    }

    public Task<SpecCheck> ValidateAsync(string specJson, CancellationToken cancel = default)
    {
        Fail(specJson);
        return Task.FromResult(new SpecCheck
        {
            Kind = "Task",
            Name = "train",
            Tasks = 1,
            Groups = [new SpecGroup { Name = "train", Tasks = 1, DependsOn = [], Demand = Demand() }],
            Spec = "kind: Task\nname: train\n",
        });
    }

    public Task<JobDetail> GetJobAsync(string id, CancellationToken cancel = default)
    {
        Fail();
        BeforeGet?.Invoke();
        return Task.FromResult(Jobs.FirstOrDefault(j => j.Id == id || j.Name == id) ?? throw Missing404("job", id));
    }

    public Task<Page<JobSummary>> ListJobsAsync(JobFilter filter, CancellationToken cancel = default)
    {
        Fail();
        LastJobFilter = filter;
        return Task.FromResult(PageOf<JobSummary>([.. Jobs.Where(j => !filter.LiveOnly || !TaskStates.IsJobOver(j.State))], filter.Limit, filter.Cursor));
    }

    /// <summary>Says whether a wait for ends is complete; null: the server is of 0.2.0.</summary>
    public Func<EndsFilter, bool>? Ends { get; set; }

    public Func<EndsFilter, IEnumerable<TaskDetail>> Ended { get; set; } = _ => [];

    public Task<TaskEnds> WaitForEndsAsync(string id, EndsFilter filter, CancellationToken cancel = default) =>
        Task.FromResult(new TaskEnds
        {
            Job = id,
            State = "Active",
            Items = [.. Ended(filter)],
            Contents = ImmutableSortedDictionary<string, string>.Empty,
            Cursor = "next",
            Complete = (Ends ?? throw Failure ?? Missing404("route", id))(filter),
        });

    public Task<JobEventPage> ReadJobEventsAsync(JobEventQuery query, CancellationToken cancel = default) =>
        throw Failure ?? Missing404("job", query.Job ?? "");

    public Dictionary<(string Job, int? Task), JobGoodput> Goodput { get; } = [];

    public Task<JobGoodput> GetGoodputAsync(string id, int? task = null, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(Goodput.GetValueOrDefault((id, task)) ?? throw Missing404("job", id));
    }

    public Dictionary<string, JobProgress> Progress { get; } = [];

    public Task<JobProgress> GetProgressAsync(string id, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(Progress.GetValueOrDefault(id) ?? throw Missing404("job", id));
    }

    public List<(string Id, RetryOptions Options)> Retries { get; } = [];

    public Task<SubmitAccepted> RetryJobAsync(string id, RetryOptions options, CancellationToken cancel = default)
    {
        Fail();
        Retries.Add((id, options));
        var accepted = new SubmitAccepted { Job = "us-east.01BBB", Name = "train", Tasks = 24, Replayed = false, RetryOf = id };
        if (options.Resume is { } resume) accepted = accepted with { Resumed = resume ? 3 : 0 };
        return Task.FromResult(accepted with { TakenOver = options.OnlyFailed ? 21 : 0 });
    }

    public List<(string Id, MoveOptions Options)> Moves { get; } = [];

    /// <summary>Indexes that are one gang; empty: each task moves alone.</summary>
    public ImmutableArray<int> MovesTogether { get; set; } = [];

    public Task<MoveAccepted> MoveTaskAsync(string id, MoveOptions options, CancellationToken cancel = default)
    {
        Fail();
        Moves.Add((id, options));
        var index = int.Parse(id[(id.LastIndexOf('/') + 1)..], CultureInfo.InvariantCulture);
        return Task.FromResult(new MoveAccepted
        {
            Id = id,
            From = "us-east",
            To = options.To,
            Tasks = MovesTogether.Contains(index) ? MovesTogether : [index],
            GraceSeconds = 30,
        });
    }

    public Task<CancelAccepted> CancelJobAsync(string id, CancelOptions options, CancellationToken cancel = default)
    {
        Fail();
        lock (Cancels) Cancels.Add((id, options));
        var accepted = new CancelAccepted { Id = id, Kind = "Job", Force = options.Force };
        return Task.FromResult(options.States.IsEmpty ? accepted : accepted with { Tasks = 2 });
    }

    public Task<TaskDetail> GetTaskAsync(string id, CancellationToken cancel = default)
    {
        Fail();
        BeforeGet?.Invoke();
        return Task.FromResult(Tasks.FirstOrDefault(t => t.Id == id || t.Job == id) ?? throw Missing404("task", id));
    }

    public Task<Page<TaskSummary>> ListTasksAsync(TaskFilter filter, CancellationToken cancel = default)
    {
        Fail();
        LastTaskFilter = filter;
        var matching = Tasks.Where(t => (filter.Job is null || t.Job == filter.Job) && (filter.States.IsEmpty || filter.States.Contains(t.State)));
        return Task.FromResult(PageOf<TaskSummary>([.. matching], filter.Limit, filter.Cursor));
    }

    public Task<CancelAccepted> CancelTaskAsync(string id, CancelOptions options, CancellationToken cancel = default)
    {
        Fail();
        var task = Tasks.FirstOrDefault(t => t.Id == id || t.Job == id) ?? throw Missing404("task", id);
        if (TaskStates.IsOver(task.State)) throw LeptonException.Of(ProblemCodes.AlreadyEnded, $"Task {task.Id} is {task.State} already.");
        Cancels.Add((task.Id, options));
        return Task.FromResult(new CancelAccepted { Id = task.Id, Kind = "Task", Force = options.Force });
    }

    public Task<TaskExplanation> ExplainAsync(string id, CancellationToken cancel = default)
    {
        Fail();
        if (Tasks.Count(t => t.Job == id) > 1)
        {
            throw LeptonException.Of(ProblemCodes.AmbiguousId, $"'{id}' is a job of several tasks.");
        }

        return Task.FromResult(Explanations.GetValueOrDefault(id) ?? throw Missing404("task", id));
    }

    public async Task<LogPage> ReadLogAsync(string id, LogRead read, CancellationToken cancel = default)
    {
        Fail();
        BeforeLogRead?.Invoke();
        var task = await GetTaskAsync(id, cancel);
        var attempt = read.Attempt ?? task.Attempt;
        var (bytes, complete) = Logs.GetValueOrDefault((task.Id, attempt), ([], false));
        var offset = Math.Min(read.Offset, bytes.Length);
        return new LogPage
        {
            Task = task.Id,
            TaskState = task.State,
            Attempt = attempt,
            NewestAttempt = task.Attempt,
            Offset = offset,
            Bytes = bytes.AsMemory((int)offset, (int)Math.Min(read.Limit, bytes.Length - offset)),
            First = 0,
            Length = bytes.Length,
            Complete = complete,
        };
    }

    /// <summary>Contents of outputs by task and name, whatever the task's record says of them.</summary>
    public Dictionary<(string Task, string Name), byte[]> Outputs { get; } = [];

    /// <summary>What stands between a reader and the content of an output: a way that breaks.</summary>
    public Func<Stream, Stream>? OutputWay { get; set; }

    /// <summary>Puts a file into the record of a task that is there.</summary>
    public void Output(string task, string name, byte[] content)
    {
        Outputs[(task, name)] = content;
        var at = Tasks.FindIndex(t => t.Id == task);
        var file = new TaskArtifact { Name = name, Region = Region, Sha256 = Convert.ToHexStringLower(SHA256.HashData(content)), SizeBytes = content.Length };
        Tasks[at] = Tasks[at] with { Artifacts = Tasks[at].Artifacts.Add(file) };
    }

    public Task<JobChange> UpdateJobAsync(string id, JobUpdate update, CancellationToken cancel = default) => Changed(
        id,
        new() { Field = "priority", From = "50", To = $"{update.Priority}" },
        new() { Field = "queue", From = "default", To = update.Queue },
        new() { Field = "timeLimit", To = $"{update.TimeLimit}" });

    public Task<JobChange> HoldJobAsync(string id, string? reason = null, CancellationToken cancel = default) =>
        Changed(id, new SettingDetail { Field = "hold", To = $"held by ann: {reason}" });

    public Task<JobChange> ReleaseJobAsync(string id, CancellationToken cancel = default) =>
        Changed(id, new SettingDetail { Field = "hold", From = "held by ann" });

    /// <summary>The region eu-west is away. Only the queue "recorded" is in the fleet's settings.</summary>
    public Task<QueueChange> SetQueueStateAsync(string name, QueueAction action, CancellationToken cancel = default) =>
        UnlessFailing(new QueueChange
        {
            Queue = name,
            State = $"{action}",
            Changes = [new() { Field = Region }],
            Version = name == "recorded" ? 7 : null,
            Missing = [new() { Region = "eu-west", Why = "It does not answer." }],
        });

    private Task<JobChange> Changed(string id, params SettingDetail[] changes) =>
        UnlessFailing(new JobChange { Job = id, Changes = [.. changes], Notes = ["A note."] });

    private Task<T> UnlessFailing<T>(T answer)
    {
        Fail();
        return Task.FromResult(answer);
    }

    public Task<DeletionReport> DeleteJobsAsync(DeleteOptions options, CancellationToken cancel = default) =>
        UnlessFailing(new DeletionReport { Items = [], Bytes = 0, DryRun = options.DryRun });

    public Task<JobDetail> KeepJobAsync(string id, bool keep = true, CancellationToken cancel = default) =>
        GetJobAsync(id, cancel);

    public Task<TaskCheckpoints> ListCheckpointsAsync(string id, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(new TaskCheckpoints { Task = id, Items = [] });
    }

    public Task<OutputContent> OpenCheckpointFileAsync(
        string id, string checkpoint, string name, long offset = 0, CancellationToken cancel = default) =>
        OpenOutputAsync(id, name, offset, cancel);

    public Task<OutputContent> OpenOutputAsync(string id, string name, long offset = 0, CancellationToken cancel = default)
    {
        Fail();
        if (!Outputs.TryGetValue((id, name), out var content)) throw Missing404("output", name);
        Stream stream = new MemoryStream(content) { Position = offset };
        return Task.FromResult(new OutputContent(Convert.ToHexStringLower(SHA256.HashData(content)), content.Length, OutputWay?.Invoke(stream) ?? stream));
    }

    public Task<Page<RegionDetail>> ListRegionsAsync(CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(PageOf<RegionDetail>([.. Regions], 500, null));
    }

    public Task<RegionDetail> GetRegionAsync(string region, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(Regions.FirstOrDefault(r => r.Region == region) ?? throw Missing404("region", region));
    }

    public Task<Page<NodeDetail>> ListNodesAsync(NodeFilter filter, CancellationToken cancel = default)
    {
        Fail();
        LastNodeFilter = filter;
        var page = PageOf<NodeDetail>([.. Nodes.Where(n => filter.Region is null || n.Region == filter.Region)], filter.Limit, filter.Cursor);
        return Task.FromResult(page with { Missing = Missing, Truncated = page.Truncated || Missing is not null });
    }

    public List<(string Id, NodeAction Action, string? Reason)> Holds { get; } = [];

    public Task<NodeHeld> HoldNodeAsync(string id, NodeAction action, string? reason = null, CancellationToken cancel = default)
    {
        Fail();
        Holds.Add((id, action, reason));
        var node = Nodes.FirstOrDefault(n => n.Id == id) ?? throw Missing404("node", id);
        var hold = action switch { NodeAction.Cordon => "Cordoned", NodeAction.Drain => "Draining", _ => "None" };
        return Task.FromResult(new NodeHeld { Id = id, Hold = hold, State = hold == "None" ? "Ready" : hold, Attempts = node.Attempts, Reason = reason });
    }

    public async Task<NodeHeld> DrainNodeAsync(
        string id, TimeSpan deadline, string? reason = null, CancellationToken cancel = default) =>
        await HoldNodeAsync(id, NodeAction.Drain, reason, cancel) with
        {
            Deadline = DateTimeOffset.UnixEpoch + deadline,
        };

    public async Task<NodeHeld> ScheduleDrainAsync(
        string id, DateTimeOffset at, TimeSpan? deadline, string? reason, CancellationToken cancel) =>
        await HoldNodeAsync(id, NodeAction.Resume, reason, cancel) with { DrainsAt = at, Deadline = at + deadline };

    /// <summary>What a repair answers at first, and when it is asked for again.</summary>
    public Queue<NodeRepairRun> Repairs { get; } = [];

    public Task<NodeRepairRun> RepairNodeAsync(string id, CancellationToken cancel = default) => GetRepairAsync(id, cancel);

    public Task<NodeRepairRun> GetRepairAsync(string id, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(Repairs.Dequeue() with { Id = id });
    }

    public Task<InvitationDetail> InviteAsync(InvitationRequest request, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(new InvitationDetail
        {
            Invitation = "https://10.0.0.1:8443/#secret", Kind = request.Kind, Region = request.Region ?? Region, Name = request.Name, Until = DateTimeOffset.UnixEpoch + (request.Life ?? InvitationRequest.UsualLife),
        });
    }

    public Task<NodeRemoved> RemoveNodeAsync(string id, CancellationToken cancel = default)
    {
        Fail();
        return Nodes.Exists(n => n.Id == id) ? Task.FromResult(new NodeRemoved { Id = id }) : throw Missing404("node", id);
    }

    public Task<ClusterRemoved> RemoveClusterAsync(string name, CancellationToken cancel = default)
    {
        Fail();
        return name == "lab" ? Task.FromResult(new ClusterRemoved { Name = name }) : throw Missing404("cluster", name);
    }

    public Task<RegionRemoved> RemoveRegionAsync(string region, CancellationToken cancel = default)
    {
        Fail();
        return region == "eu-west" ? Task.FromResult(new RegionRemoved { Region = region }) : throw Missing404("region", region);
    }

    public Task<NodeRemoved> ForceRemoveNodeAsync(string id, CancellationToken cancel = default) =>
        RemoveNodeAsync(id, cancel);

    public Task<RegionRemoved> ForceRemoveRegionAsync(string region, CancellationToken cancel = default) =>
        RemoveRegionAsync(region, cancel);

    public Task<ServerVersion> GetVersionAsync(CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(Version);
    }

    public Task<string> GetSchemaAsync(string kind, CancellationToken cancel = default)
    {
        Fail();
        return kind == "Task" ? Task.FromResult("""{"type":"object"}""") : throw Missing404("kind", kind);
    }

    public void Log(string task, int attempt, string text, bool complete) => Logs[(task, attempt)] = (Encoding.UTF8.GetBytes(text), complete);

    public static TaskDemand Demand(long milliCpu = 1000) => new() { MilliCpu = milliCpu, MemoryBytes = 1L << 30, Devices = 0, Kind = "Cpu" };

    public static TaskDetail ATask(string id, string state = "Running", int attempt = 1)
    {
        var job = id[..id.IndexOf('/', StringComparison.Ordinal)];
        return new TaskDetail
        {
            Id = id,
            Job = job,
            Name = "train",
            Group = "train",
            State = state,
            Attempt = attempt,
            SubmittedAt = Noon,
            StartedAt = attempt > 0 ? Noon.AddSeconds(2) : null,
            EndedAt = TaskStates.IsOver(state) ? Noon.AddMinutes(3) : null,
            Region = attempt > 0 ? "us-east" : null,
            Node = attempt > 0 ? "us-east/n01" : null,
            Demand = Demand(),
            Metrics = [],
            Artifacts = [],
            Index = int.Parse(id[(job.Length + 1)..], System.Globalization.CultureInfo.InvariantCulture),
            Owner = "us-east",
            Queue = "default",
            Priority = 50,
            Labels = ImmutableSortedDictionary<string, string>.Empty,
            Attempts =
            [
                .. Enumerable.Range(1, attempt).Select(n => new TaskAttempt
                {
                    Number = n,
                    Region = "us-east",
                    Node = "us-east/n01",
                    LeasedAt = Noon.AddSeconds(1),
                    ExpectedRunSeconds = 90,
                }),
            ],
        };
    }

    public static JobDetail AJob(string id, string state = "Active", int tasks = 1) => new()
    {
        Id = id,
        Name = "train",
        State = state,
        Tasks = tasks,
        Priority = 50,
        SubmittedAt = Noon,
        EndedAt = TaskStates.IsJobOver(state) ? Noon.AddMinutes(3) : null,
        Kind = "Task",
        Owner = "us-east",
        Queue = "default",
        Labels = ImmutableSortedDictionary<string, string>.Empty,
        Groups = [new JobGroup { Name = "train", Total = tasks, Succeeded = 0, Failed = 0, Cancelled = 0, Ready = true }],
        Spec = "apiVersion: lepton.dev/v1\nkind: Task\nname: train\n",
    };

    public static JobProgress AProgress(string job, string state = "Active") => new()
    {
        Job = job,
        State = state,
        Tasks = 24,
        Waiting = 24,
        Running = 0,
        Succeeded = 0,
        Failed = 0,
        Cancelled = 0,
        Retried = 0,
    };

    public static RegionDetail ARegion(string name, string state = RegionDetail.Ready) => new()
    {
        Region = name,
        State = state,
        Here = name == Region,
        AsOf = Noon,
        AgeSeconds = state == RegionDetail.Unreachable ? 14 : 0,
        Nodes = 4,
        ReadyNodes = 4,
        Total = new ResourceAmount { MilliCpu = 64_000, MemoryBytes = 256L << 30 },
        Allocated = new ResourceAmount { MilliCpu = 16_000, MemoryBytes = 64L << 30 },
        LargestNode = new ResourceAmount { MilliCpu = 16_000, MemoryBytes = 64L << 30 },
        Pending = 3,
        Running = 5,
        Guests = 1,
        Message = state == RegionDetail.Unreachable ? "No answer within 2 s." : null,
    };

    public static NodeDetail ANode(string id, string state = "Ready") => new()
    {
        Id = id,
        Region = id[..id.IndexOf('/', StringComparison.Ordinal)],
        State = state,
        Total = new ResourceAmount { MilliCpu = 16_000, MemoryBytes = 64L << 30 },
        Allocated = new ResourceAmount { MilliCpu = 4_000, MemoryBytes = 8L << 30 },
        Attempts = 2,
        LastBeat = Noon,
        AgentVersion = "0.1.0",
    };

    private static Page<T> PageOf<T>(ImmutableArray<T> all, int limit, string? cursor)
    {
        var skip = cursor is null ? 0 : int.Parse(cursor, System.Globalization.CultureInfo.InvariantCulture);
        var items = all.Skip(skip).Take(limit).ToImmutableArray();
        var more = skip + items.Length < all.Length;
        return new Page<T>
        {
            Items = items,
            Total = all.Length,
            Truncated = items.Length < all.Length,
            NextCursor = more ? (skip + items.Length).ToString(System.Globalization.CultureInfo.InvariantCulture) : null,
        };
    }

    private static LeptonException Missing404(string what, string id) =>
        LeptonException.Of(ProblemCodes.NotFound, $"There is no {what} {id}.", "List what there is.");

    private void Fail(string body = "")
    {
        if (Failure is not null) throw Failure;
        foreach (var (part, failure) in FailingBodies)
        {
            if (body.Contains(part, StringComparison.Ordinal)) throw failure;
        }
    }
}
