using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>The newest work of another region, as that one last told it.</summary>
internal sealed record PeerPicture(string Region, DateTimeOffset HeardAt, ImmutableArray<JobSummary> Jobs, ImmutableArray<TaskSummary> Tasks)
{
    private const string Unreachable = nameof(TaskPhase.Unreachable);

    public long RentUsdMicrosPerHour { get; init; }

    public IEnumerable<JobSummary> AllJobs => Jobs.Select(job => job with { LastHeardAt = HeardAt });

    /// <summary>Whether something still runs there nobody knows: it is not shown as if.</summary>
    public IEnumerable<TaskSummary> AllTasks => Tasks.Select(task => task with
    {
        LastHeardAt = HeardAt,
        State = TaskStates.InFlight.Contains(task.State) ? Unreachable : task.State,
    });

    /// <summary>Those that a list would show. What is not remembered of them, as labels, leaves them out.</summary>
    public ImmutableArray<JobSummary> Find(JobFilter filter)
    {
        if (!filter.Labels.IsEmpty || filter.Queue is not null) return [];
        var terms = filter.Terms();
        var found = AllJobs.Where(job =>
            (filter.Name is null || job.Name == filter.Name)
            && (!filter.LiveOnly || !TaskStates.IsJobOver(job.State))
            && (filter.IdPrefix is null || job.Id.StartsWith(filter.IdPrefix, StringComparison.Ordinal))
            && IsOneOf(filter.States, job.State)
            && terms.All(term => Holds(term, job)));
        return FilterText.Sort(filter.Sort, JobQuery.SortKeys) is { } sort ? Sorted(found, sort, job => WireMap.PlaceOf(job, sort)) : [.. found];
    }

    /// <inheritdoc cref="Find(JobFilter)"/>
    public ImmutableArray<TaskSummary> Find(TaskFilter filter, string? job, DateTimeOffset now)
    {
        if (!filter.Labels.IsEmpty) return [];
        var terms = filter.Terms();
        var found = AllTasks.Where(task =>
            (job is null || task.Job == job)
            && (filter.JobName is null || task.Name.Split('/')[0] == filter.JobName)
            && (filter.Queue is null || task.Queue == filter.Queue)
            && (filter.Region is null || task.Region == filter.Region)
            && IsOneOf(filter.States, task.State)
            && terms.All(term => Holds(term, task)));
        return FilterText.Sort(filter.Sort, TaskOrder.Keys) is { } sort
            ? Sorted(found, sort, task => new SortPlace(WireMap.OrderOf(task).By(sort, now), task.Id))
            : [.. found];
    }

    private static ImmutableArray<T> Sorted<T>(IEnumerable<T> all, ListSort sort, Func<T, SortPlace> placeOf) =>
        [.. all.Order(Comparer<T>.Create((one, other) => sort.Compare(placeOf(one), placeOf(other))))];

    private static bool IsOneOf(ImmutableArray<string> states, string state) =>
        states.IsDefaultOrEmpty || states.Contains(state, StringComparer.OrdinalIgnoreCase);

    private bool Holds(ListTerm term, JobSummary job) => term.Key switch
    {
        ListTerm.Anywhere => term.Allows(job.Name, job.Id),
        "state" => term.Allows(job.State),
        "name" => term.Allows(job.Name),
        UserFilter.Key => term.Allows(job.User),
        "owner" => term.Allows(Region),
        _ => false,
    };

    private bool Holds(ListTerm term, TaskSummary task) => term.Key switch
    {
        ListTerm.Anywhere => term.Allows(task.Name, task.Id, task.Node),
        "state" => term.Allows(task.State),
        "job" => term.Allows(task.Job, task.Name),
        "name" => term.Allows(task.Name),
        UserFilter.Key => term.Allows(task.User),
        "group" => term.Allows(task.Group),
        "queue" => term.Allows(task.Queue),
        "region" => term.Allows(task.Region),
        "node" => term.Allows(task.Node, task.Node?.Split('/')[^1]),
        "reason" => term.Allows(task.Reason),
        "model" => term.Allows(task.Demand.Model),
        "owner" => term.Allows(Region),
        "param" => term.Allows([.. (task.Parameters ?? ImmutableSortedDictionary<string, string>.Empty).Select(p => $"{p.Key}={p.Value}")]),
        _ => false,
    };
}

/// <summary>How pictures lie in their file.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(PeerPicture[]))]
internal sealed partial class PeerJson : JsonSerializerContext;
