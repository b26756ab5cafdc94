using System.Collections.Immutable;
using System.Reflection;
using System.Text;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Time.Testing;
using Orleans;

namespace Lepton.Server.Tests.Cluster;

/// <summary>Three regions as a client inside us-east meets them: machines that answer what the test says, and the rows of us-east.</summary>
internal sealed class FakeFleet : IRegionGateway, IQueryGrain, IRetryGrain, ITaskIndexGrain, IInspectorGrain, IEventGrain, ILedgerGrain,
    IJobTrackerGrain, IServiceListGrain
{
    public static readonly RegionId East = new("us-east");
    public static readonly RegionId West = new("eu-west");
    public static readonly RegionId South = new("ap-south");
    public static readonly DateTimeOffset Noon = new(2026, 11, 23, 12, 0, 0, TimeSpan.Zero);
    public static readonly JobId Job = new(East, "01AAAAAAAAAAAAAAAAAAAAAAAA");

    private readonly Dictionary<Address, Func<Message, Reply?>> _machines = [];

    public FakeFleet()
    {
        Time.SetUtcNow(Noon);
        foreach (var region in Directory.Regions) Answer(Address.Of(region.Region), AnswerOf(region.Region));
    }

    public FakeTimeProvider Time { get; } = new();

    public RegionDirectory Directory { get; } = new(
        East,
        new LiveList<RegionEndpoint>(new[] { East, West, South }.Select((r, i) => new RegionEndpoint(r, $"127.0.0.1:{3000 + i}", new Uri($"http://127.0.0.1:{8080 + i}/")))));

    /// <summary>The fleet from now on.</summary>
    public void Become(params IEnumerable<RegionEndpoint> regions) => ((LiveList<RegionEndpoint>)Directory.Regions).Replace(regions);

    public List<(Address To, Message Message)> Asked { get; } = [];

    public HashSet<RegionId> Silent { get; } = [];

    public Dictionary<RegionId, ImmutableArray<NodeView>> Nodes { get; } = new() { [East] = [], [West] = [], [South] = [] };

    /// <summary>What devices do.</summary>
    public ImmutableArray<NodeActivity> Activity { get; set; } = [];

    public PriceBook? Prices { get; set; }

    public Dictionary<TaskId, Overlay> Live { get; } = [];

    public Dictionary<TaskId, Explanation> Explanations { get; } = [];

    /// <summary>What a region says of a guest, where it is not the owner's word.</summary>
    public Dictionary<(RegionId, TaskId), Explanation> GuestExplanations { get; } = [];

    public ImmutableArray<QueueView> Queues { get; set; } = [new QueueView("default", [])];

    /// <summary>Of regions that have others than <see cref="Queues"/>.</summary>
    public Dictionary<RegionId, ImmutableArray<QueueView>> OwnQueues { get; } = [];

    /// <summary>What a region answers to a dry run.</summary>
    public Func<RegionId, AskOutlook, Reply>? Outlook { get; set; }

    public List<JobItem> Jobs { get; } = [];

    public List<JobQuery> JobQueries { get; } = [];

    public List<TaskQuery> TaskQueries { get; } = [];

    public Exception? QueryFailure { get; set; }

    public Dictionary<RegionId, ILepton> Peers { get; } = [];

    public Dictionary<(RegionId, AttemptId), (byte[] Bytes, bool Complete)> Logs { get; } = [];

    /// <summary>What runs have reported.</summary>
    public Dictionary<(RegionId, AttemptId), (byte[] Bytes, bool Complete)> Series { get; } = [];

    /// <summary>First byte of logs that have lost their beginning.</summary>
    public Dictionary<(RegionId, AttemptId), long> Firsts { get; } = [];

    public HashSet<RegionId> LogsDown { get; } = [];

    /// <summary>Which team has which artifact, and where; null: nobody signs in.</summary>
    public HashSet<(RegionId Region, string Team, string Sha256)>? TeamArtifacts { get; set; }

    public ClusterLepton Client(
        Func<ArtifactRef, CancellationToken, Task<Stream>>? contents = null,
        string? memory = null,
        IRegionMembers? members = null) => new(
        GrainsOf(this), this, Directory, Time, endpoint => new Log(this, endpoint.Region), endpoint => Peers.GetValueOrDefault(endpoint.Region) ?? new Peer())
    {
        Contents = contents,
        Artifacts = contents,
        MemoryFile = memory,
        Members = members,
        Series = endpoint => new Log(this, endpoint.Region) { IsOfSeries = true },
        TeamArtifacts = TeamArtifacts is not { } had ? null : (endpoint, team, hashes, _) => Silent.Contains(endpoint.Region)
            ? throw new StoreUnavailableException("no answer", true)
            : Task.FromResult<IReadOnlyCollection<string>>([.. hashes.Where(hash => had.Contains((endpoint.Region, team.Value, hash)))]),
    };

    public void Answer(Address at, Func<Message, Reply?> answer) => _machines[at] = answer;

    public Task<Reply> Ask(Address to, Message message, CancellationToken cancel)
    {
        lock (Asked) Asked.Add((to, message));
        if (Silent.Contains(to.Region)) return Task.FromResult<Reply>(new Unanswered("no answer within 2 s"));
        var reply = _machines.TryGetValue(to, out var machine) ? machine(message) : null;
        if (message is ListSchedules) reply ??= new SchedulesListed([]);
        return Task.FromResult(reply ?? new Refused(RefusalCode.NotFound, $"{to} is not known."));
    }

    /// <summary>A job with tasks of which some have records.</summary>
    public void Put(JobDescription job, params TaskRow[] rows)
    {
        Answer(Address.Of(job.Job), m => m is DescribeJob ? job : Ack.Done);
        foreach (var row in rows) Answer(Address.Of(row.Task), m => m is DescribeTask ? new TaskDescription(row) : null);
    }

    public static JobDescription AJob(int tasks = 1, JobPhase phase = JobPhase.Active, JobId? id = null)
    {
        var template = new TaskTemplate { Group = "fit", Command = ["true"], Demand = new Demand(new Capacity(1000, 1 << 30)) };
        var spec = new JobSpec
        {
            Kind = "Task",
            Name = "train",
            Groups = [new TaskGroup("fit", 0, tasks, template, [], [], [])],
            Source = "kind: Task\n",
        };
        var ended = phase is JobPhase.Active or JobPhase.Cancelling ? (DateTimeOffset?)null : Noon.AddMinutes(9);
        return new JobDescription(id ?? Job, spec, phase, Noon, ended, [new GroupProgress("fit", tasks, 0, 0, 0, true)], null);
    }

    public static TaskRow ARow(TaskId task, TaskPhase phase, params AttemptRecord[] attempts) => new()
    {
        Task = task,
        Tenant = TenantId.Default,
        Name = "train",
        Phase = phase,
        Attempt = attempts.Length,
        Attempts = [.. attempts],
        SubmittedAt = Noon,
        EndedAt = phase.IsTerminal() ? Noon.AddMinutes(5) : null,
    };

    public static AttemptRecord AnAttempt(int number, RegionId region, AttemptEnd? end = null) =>
        new(number, region, new NodeId(region, "n01"), Noon.AddSeconds(number), end);

    public ImmutableArray<string> SiloAbilities { get; set; }

    public static NodeView ANode(RegionId region, string name, Capacity total) =>
        new(new NodeId(region, name), NodePhase.Ready, total, Capacity.Zero, 0, Noon, "0.1.0");

    public static RegionSummary ASummary(RegionId region, DateTimeOffset at, int nodes = 1) =>
        new(region, new Epoch(1), 1, at, nodes, nodes, new Capacity(8000, 8L << 30), new Capacity(6000, 6L << 30), new Capacity(4000, 4L << 30), 2, 3, 1);

    Task<JobPage> IQueryGrain.Jobs(JobQuery query)
    {
        JobQueries.Add(query);
        if (QueryFailure is not null) throw QueryFailure;
        var found = Jobs.Where(j => j.Job.ToString().StartsWith(query.IdPrefix ?? "", StringComparison.Ordinal))
            .Where(j => (query.Name is null || query.Name == j.Name) && (!query.LiveOnly || j.EndedAt is null))
            .ToList();
        return Task.FromResult(new JobPage([.. found.Take(query.Limit)], found.Count > query.Limit ? "more" : null, found.Count));
    }

    Task<TaskPage> IQueryGrain.Tasks(TaskQuery query)
    {
        TaskQueries.Add(query);
        if (QueryFailure is not null) throw QueryFailure;
        return Task.FromResult(new TaskPage([], null, 0));
    }

    /// <summary>What is taken over of a job.</summary>
    public RetryStart? Retried { get; set; }

    Task<RetryStart?> IRetryGrain.Prepare(JobId of, JobId to) => Task.FromResult(Retried);

    Task<RetryStart?> IRetryGrain.FindCheckpoints(JobId of) =>
        Task.FromResult(Retried is null ? null : new RetryStart(Retried.Earlier with { Done = [] }, []));

    /// <summary>Tasks that match whatever is asked of one job.</summary>
    public ImmutableArray<TaskRange> Matching { get; set; } = [];

    Task<ImmutableArray<TaskRange>> ITaskIndexGrain.Find(TaskQuery query)
    {
        TaskQueries.Add(query);
        return Task.FromResult(Matching);
    }

    /// <summary>What its records say of any job.</summary>
    public JobCounts? Counts { get; set; }

    Task<JobCounts?> ITaskIndexGrain.Count(JobId job) => Task.FromResult(Counts);

    Task<JobCounts?> IJobTrackerGrain.Count(JobId job) => Task.FromResult(Counts);

    /// <summary>The ends after a cursor, of any job.</summary>
    public Func<EndsCursor, EndsPage?> Ends { get; set; } = _ => null;

    Task<EndsPage?> IJobTrackerGrain.Ends(JobId job, EndsCursor after, int limit, TimeSpan wait) =>
        Task.FromResult(Ends(after));

    Task<ImmutableArray<string>> IServiceListGrain.List() => Task.FromResult(ImmutableArray<string>.Empty);

    public List<EventRow> Events { get; } = [];

    public EventQuery? LastEvents { get; private set; }

    Task<EventPage> IEventGrain.List(EventQuery query)
    {
        LastEvents = query;
        return Task.FromResult(new EventPage([.. Events.Take(query.Limit)], null, Events.Count));
    }

    public ImmutableArray<SpentLine> Lines { get; set; } = [];

    public ImmutableArray<ForetoldRun> Runs { get; set; } = [];

    public SpentQuery? LastSpent { get; private set; }

    Task<SpentBook> ILedgerGrain.Spent(SpentQuery query)
    {
        LastSpent = query;
        return Task.FromResult(new SpentBook(Lines, true));
    }

    Task<ImmutableArray<ForetoldRun>> ILedgerGrain.Runs(SpentQuery query, int most) => Task.FromResult(Runs);

    public ImmutableArray<ForetoldWait> Starts { get; set; } = [];

    Task<ImmutableArray<ForetoldWait>> ILedgerGrain.Starts(SpentQuery query, int most) => Task.FromResult(Starts);

    public ImmutableArray<PredictedSpeed> Speeds { get; set; } = [];

    Task<ImmutableArray<PredictedSpeed>> ILedgerGrain.Speeds(SpentQuery query, int most) => Task.FromResult(Speeds);

    public ImmutableArray<QuotedCost> Quotes { get; set; } = [];

    Task<ImmutableArray<QuotedCost>> ILedgerGrain.Quotes(SpentQuery query, int most) => Task.FromResult(Quotes);

    /// <summary>What is seen of a grain; null: its key is none.</summary>
    public Inspection? Seen { get; set; }

    Task<Inspection> IInspectorGrain.Inspect(ActorKind kind, string key) =>
        Seen is { } seen ? Task.FromResult(seen) : throw new ArgumentException($"'{key}' is no {kind}.", nameof(key));

    private Func<Message, Reply?> AnswerOf(RegionId region) => message => message switch
    {
        AskRegion ask => new RegionView(
            ASummary(region, Noon, Nodes[region].Length) with { Prices = Prices, Abilities = SiloAbilities },
            Nodes[region],
            [.. Directory.Regions.Where(r => r.Region != region).Select(r => new PeerView(r.Region, ASummary(r.Region, Noon.AddSeconds(-20)), Noon.AddSeconds(-14)))])
        {
            Queues = OwnQueues.GetValueOrDefault(region, Queues),
            Activity = ask.WithActivity ? [.. Activity.Where(a => a.Node.Region == region)] : default,
        },
        AskQueues => new QueueStates(
            [new QueueState(
                "nlp", "lab", 2, 0.5, 7, Noon.AddMinutes(-3), [new QueueHolding("cpu", 4000, 1000, 8000, 3000)])]),
        AskOverlay ask => new Overlays([.. ask.Tasks.Where(Live.ContainsKey).Select(t => Live[t])]),
        AskOutlook ask => Outlook?.Invoke(region, ask),
        ExplainTask ask when ask.Task.Owner != region => GuestExplanations.TryGetValue((region, ask.Task), out var g) ? new Explained(g) : null,
        ExplainTask ask => Explanations.TryGetValue(ask.Task, out var e) ? new Explained(e) : null,
        _ => null,
    };

    private static IGrainFactory GrainsOf(FakeFleet fleet)
    {
        var factory = DispatchProxy.Create<IGrainFactory, OneGrain>();
        ((OneGrain)(object)factory).Grain = fleet;
        return factory;
    }

    /// <summary>A factory that knows the stateless grains, with key 0, and nothing else.</summary>
#pragma warning disable CA1852 // The proxy is a subclass made at run time.
    private class OneGrain : DispatchProxy
#pragma warning restore CA1852
    {
        public object? Grain { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            Assert.Contains(targetMethod!.GetGenericArguments().Single(), new[] { typeof(IQueryGrain), typeof(IRetryGrain), typeof(ITaskIndexGrain), typeof(IInspectorGrain), typeof(IEventGrain), typeof(ILedgerGrain),
                typeof(IJobTrackerGrain), typeof(IServiceListGrain) });
            Assert.Equal(0L, args![0]);
            return Grain;
        }
    }

    private sealed class Log(FakeFleet fleet, RegionId region) : ILogStore
    {
        public bool IsOfSeries { get; init; }

        private Dictionary<(RegionId, AttemptId), (byte[] Bytes, bool Complete)> All => IsOfSeries ? fleet.Series : fleet.Logs;

        public Task<LogExtent?> Extent(AttemptId attempt, CancellationToken cancel)
        {
            if (fleet.LogsDown.Contains(region)) throw new StoreUnavailableException("connection refused", false);
            if (!All.TryGetValue((region, attempt), out var log)) return Task.FromResult<LogExtent?>(null);
            var first = First(attempt);
            return Task.FromResult<LogExtent?>(new LogExtent(first, first + log.Bytes.Length, log.Complete) { Quiet = fleet.LogsQuiet });
        }

        public async Task<LogChunk> Read(AttemptId attempt, long offset, int limit, CancellationToken cancel)
        {
            var bytes = All[(region, attempt)].Bytes;
            var start = (int)(Math.Max(offset, First(attempt)) - First(attempt));
            return new LogChunk(
                start + First(attempt), bytes.AsMemory(start, Math.Min(limit, bytes.Length - start)), (await Extent(attempt, cancel))!);
        }

        public Task<long> Append(AttemptId attempt, long offset, ReadOnlyMemory<byte> bytes, CancellationToken cancel)
        {
            if (!All.TryGetValue((region, attempt), out var log))
            {
                log = ([], false);
                if (!IsOfSeries) fleet.Firsts[(region, attempt)] = offset;
            }

            All[(region, attempt)] = ([.. log.Bytes, .. bytes.Span], log.Complete);
            return Task.FromResult(offset + bytes.Length);
        }

        public Task Complete(AttemptId attempt, CancellationToken cancel)
        {
            All[(region, attempt)] = (All[(region, attempt)].Bytes, true);
            return Task.CompletedTask;
        }

        private long First(AttemptId attempt) => IsOfSeries ? 0 : fleet.Firsts.GetValueOrDefault((region, attempt));
    }

    /// <summary>Since the last byte of each log.</summary>
    public TimeSpan? LogsQuiet { get; set; }

    public void PutLog(RegionId region, AttemptId attempt, string text, bool complete) => Logs[(region, attempt)] = (Encoding.UTF8.GetBytes(text), complete);
}
