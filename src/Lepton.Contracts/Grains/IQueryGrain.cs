using System.Collections.Immutable;
using Lepton.Model;
using Orleans;

namespace Lepton.Contracts;

/// <summary>Reads of stored rows, paged, that wake no other grain. Stateless; key 0.</summary>
public interface IQueryGrain : IGrainWithIntegerKey
{
    Task<TaskPage> Tasks(TaskQuery query);

    Task<JobPage> Jobs(JobQuery query);
}

/// <summary>Which tasks to list: of one job or of all, in these phases, from a cursor.</summary>
[GenerateSerializer, Immutable, Alias("TaskQuery")]
public sealed record TaskQuery
{
    [Id(0)] public JobId? Job { get; init; }

    [Id(1)] public ImmutableArray<TaskPhase> Phases { get; init; } = [];

    [Id(2)] public RegionId? RunsIn { get; init; }

    [Id(3)] public ImmutableSortedDictionary<string, string> Labels { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>1 to 500.</summary>
    [Id(4)] public int Limit { get; init; } = 50;

    [Id(5)] public string? Cursor { get; init; }

    /// <summary>Only tasks of this team's jobs; null = all.</summary>
    [Id(6)] public TenantId? Team { get; init; }

    /// <summary>Only tasks of jobs of this name; null = all.</summary>
    [Id(7)] public string? JobName { get; init; }

    /// <summary>Only tasks in this queue; null = all.</summary>
    [Id(8)] public string? Queue { get; init; }

    /// <summary>All must hold; keys are <see cref="TermKeys"/>.</summary>
    [Id(9)] public ImmutableArray<ListTerm> Terms { get; init; } = [];

    /// <summary>Null: newest job first.</summary>
    [Id(10)] public ListSort? Sort { get; init; }

    /// <summary>A region whose buddy jobs a stand-in holds; null: the region's own list is asked for, whole.</summary>
    /// <remarks>At the stand-in this asks for those jobs, and at that region for all but those.</remarks>
    [Id(11)] internal RegionId? Apart { get; init; }

    public static readonly IReadOnlyList<string> TermKeys =
    [
        "state", "job", "name", "group", "queue", "region", "node", "model", "reason", "owner", "label", "param",
        "allowed", "user",
    ];
}

/// <summary>One task in a list, the stored record and the live picture put together.</summary>
[GenerateSerializer, Immutable, Alias("TaskItem")]
public sealed record TaskItem(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] string Name,
    [property: Id(2)] string Group,
    [property: Id(3)] TaskPhase Phase,
    [property: Id(4)] RegionId? Region,
    [property: Id(5)] NodeId? Node,
    [property: Id(6)] int Attempt,
    [property: Id(7)] PendingReason? Reason,
    [property: Id(8)] string? Evidence,
    [property: Id(9)] DateTimeOffset SubmittedAt,
    [property: Id(10)] DateTimeOffset? StartedAt,
    [property: Id(11)] DateTimeOffset? EndedAt,
    [property: Id(12)] int? ExitCode,
    [property: Id(13)] string Message,
    [property: Id(14)] Demand Demand,
    [property: Id(15)] ImmutableArray<MetricValue> Metrics,
    [property: Id(16)] ImmutableArray<ArtifactRef> Artifacts)
{
    /// <summary>Its grid values and its input.</summary>
    [Id(17)] public ImmutableSortedDictionary<string, string>? Parameters { get; init; }

    [Id(18)] public string Queue { get; init; } = "";

    /// <summary>The devices that it holds now; null: none, or another region knows.</summary>
    [Id(19)] public DeviceWork? Devices { get; init; }

    /// <summary>Its number where copies are counted once; null: no task of its job has copies.</summary>
    [Id(20)] public int? Number { get; init; }

    /// <summary>Its name in a job of several groups, such as <c>train/1</c>.</summary>
    [Id(21)] public string? NameInJob { get; init; }

    [Id(30)] public bool StoppedEarly { get; init; }

    /// <summary>See <see cref="WorkingFileList.Of"/>.</summary>
    [Id(1300)] internal ImmutableArray<ArtifactRef> WorkingFiles { get; init; }

    [Id(1301)] internal string? WorkingFilesNote { get; init; }

    [Id(2220)] internal string? WorkingFilesLeftOut { get; init; }

    [Id(2221)] internal HeldPlace? Withheld { get; init; }

    [Id(310)] internal ProgressView? Progress { get; init; }

    [Id(720)] internal Residency? Residency { get; init; }

    /// <summary>See <see cref="JobSpec.User"/>.</summary>
    [Id(721)] internal string? User { get; init; }

    [Id(870)] internal string? Role { get; init; }

    /// <summary>By what it is sorted.</summary>
    public TaskOrder Order => new(
        Name, Phase.ToString(), Region?.Value, SubmittedAt, StartedAt, EndedAt, LastOf,
        name => Parameters?.GetValueOrDefault(name))
    {
        NonFinite = Metrics.IsDefaultOrEmpty ? null : Metrics.Where(m => m.NonFinite is not null).Select(m => m.Name),
        StoppedEarly = StoppedEarly,
    };

    private double? LastOf(string metric)
    {
        foreach (var one in Metrics.OrEmpty())
        {
            if (one.Name == metric && one.NonFinite is null) return one.Value;
        }

        return null;
    }
}

/// <summary>A page of tasks; <see cref="Total"/> counts all that match.</summary>
[GenerateSerializer, Immutable, Alias("TaskPage")]
public sealed record TaskPage(
    [property: Id(0)] ImmutableArray<TaskItem> Items,
    [property: Id(1)] string? NextCursor,
    [property: Id(2)] long Total)
{
    /// <summary>Older jobs were not counted.</summary>
    [Id(2340)] internal bool TotalIsMinimum { get; init; }
}

/// <summary>Which jobs to list, newest first.</summary>
[GenerateSerializer, Immutable, Alias("JobQuery")]
public sealed record JobQuery
{
    [Id(0)] public string? Name { get; init; }

    [Id(1)] public bool LiveOnly { get; init; }

    [Id(2)] public int Limit { get; init; } = 50;

    [Id(3)] public string? Cursor { get; init; }

    /// <summary>Start of a job id, to resolve what a person typed.</summary>
    [Id(4)] public string? IdPrefix { get; init; }

    /// <summary>Only jobs of this team; null = all.</summary>
    [Id(5)] public TenantId? Team { get; init; }

    /// <summary>Empty = all.</summary>
    [Id(6)] public ImmutableArray<JobPhase> Phases { get; init; } = [];

    /// <summary>Only jobs in this queue; null = all.</summary>
    [Id(7)] public string? Queue { get; init; }

    /// <summary>Only jobs that have these labels, or have tasks with them.</summary>
    [Id(8)] public ImmutableSortedDictionary<string, string> Labels { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>All must hold; keys are <see cref="TermKeys"/>.</summary>
    [Id(9)] public ImmutableArray<ListTerm> Terms { get; init; } = [];

    /// <summary>Null: what ended or was submitted last comes first.</summary>
    [Id(10)] public ListSort? Sort { get; init; }

    /// <summary>A region whose buddy jobs a stand-in holds; null: the region's own list is asked for, whole.</summary>
    /// <remarks>At the stand-in this asks for those jobs, and at that region for all but those.</remarks>
    [Id(11)] internal RegionId? Apart { get; init; }

    public static readonly IReadOnlyList<string> TermKeys =
        ["state", "name", "queue", "owner", "label", "allowed", "user"];

    public static readonly IReadOnlyList<string> SortKeys = ["submitted", "ended", "name", "state", "tasks", "priority"];
}

[GenerateSerializer, Immutable, Alias("JobItem")]
public sealed record JobItem(
    [property: Id(0)] JobId Job,
    [property: Id(1)] string Name,
    [property: Id(2)] JobPhase Phase,
    [property: Id(3)] int Tasks,
    [property: Id(4)] DateTimeOffset SubmittedAt,
    [property: Id(5)] DateTimeOffset? EndedAt,
    [property: Id(6)] int Priority)
{
    /// <summary>See <see cref="JobSpec.User"/>.</summary>
    [Id(720)] internal string? User { get; init; }

    /// <summary>The names of its steps that are maps.</summary>
    [Id(850)] internal ImmutableArray<string> Maps { get; init; }

    /// <summary>What its largest task or gang requests; null if it needs no device.</summary>
    [Id(1100)] internal JobPlacement? Request { get; init; }

    /// <summary>See <see cref="JobSpec.Hold"/>.</summary>
    [Id(1530)] internal JobHold? Hold { get; init; }

    public SortValue By(ListSort sort) => sort.Key switch
    {
        "submitted" => new SortValue(SubmittedAt),
        "ended" => new SortValue(EndedAt),
        "name" => new SortValue(Name),
        "state" => new SortValue(Phase.ToString()),
        "tasks" => new SortValue((double)Tasks),
        "priority" => new SortValue((double)Priority),
        _ => default,
    };
}

[GenerateSerializer, Immutable, Alias("JobPage")]
public sealed record JobPage([property: Id(0)] ImmutableArray<JobItem> Items, [property: Id(1)] string? NextCursor, [property: Id(2)] long Total)
{
    /// <summary>Older jobs were not counted.</summary>
    [Id(2340)] internal bool TotalIsMinimum { get; init; }
}
