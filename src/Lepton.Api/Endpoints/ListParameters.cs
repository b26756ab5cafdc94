using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Mvc;

namespace Lepton.Api.Endpoints;

/// <summary>What every list that is read in pages takes from the address.</summary>
internal class ListParameters
{
    [FromQuery(Name = "region")]
    public string? Region { get; init; }

    [FromQuery(Name = "limit")]
    public int? Limit { get; init; }

    [FromQuery(Name = "cursor")]
    public string? Cursor { get; init; }

    /// <exception cref="LeptonException">The limit is not 1 to 500.</exception>
    public int Length() => Paging.Limit(Limit);
}

/// <summary>And the lists that are filtered and sorted by words.</summary>
internal class SortedListParameters : ListParameters
{
    [FromQuery(Name = "filter")]
    public string? Filter { get; init; }

    [FromQuery(Name = "sort")]
    public string? Sort { get; init; }
}

/// <summary>What lists of tasks take.</summary>
internal sealed class TaskListParameters : SortedListParameters
{
    public static readonly string[] Names =
        ["job", "name", "queue", "user", "state", "region", "label", "owner", "filter", "sort", "limit", "cursor"];

    [FromQuery(Name = "job")]
    public string? Job { get; init; }

    [FromQuery(Name = "name")]
    public string? Name { get; init; }

    [FromQuery(Name = "queue")]
    public string? Queue { get; init; }

    [FromQuery(Name = "user")]
    public string? User { get; init; }

    [FromQuery(Name = "state")]
    public string? State { get; init; }

    [FromQuery(Name = "label")]
    public string[]? Labels { get; init; }

    [FromQuery(Name = "owner")]
    public string? Owner { get; init; }

    /// <exception cref="LeptonException">One of them is not what it takes.</exception>
    public TaskFilter ToFilter() => new()
    {
        Job = Job,
        JobName = Name,
        Queue = Queue,
        User = User,
        States = Filters.States(State, TaskStates.All),
        Region = Region,
        Labels = Filters.Labels(Labels ?? []),
        Owner = Owner,
        Filter = Filter,
        Sort = Sort,
        Limit = Length(),
        Cursor = Cursor,
    };
}
