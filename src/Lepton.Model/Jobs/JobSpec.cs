using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What a person or program submits: one or more named tasks. See the job spec page for the text form.</summary>
[GenerateSerializer, Immutable, Alias("JobSpec")]
public sealed record JobSpec
{
    internal const int DefaultPriority = 50;

    [Id(0)] public required string Kind { get; init; }

    [Id(1)] public required string Name { get; init; }

    [Id(2)] public TenantId Tenant { get; init; } = TenantId.Default;

    [Id(3)] public ImmutableSortedDictionary<string, string> Labels { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    [Id(4)] public string Queue { get; init; } = "default";

    /// <summary>0 to 100, higher first.</summary>
    [Id(5)] public int Priority { get; init; } = DefaultPriority;

    /// <summary>The split, in topological order; indexes of the groups follow one another from 0.</summary>
    [Id(6)] public required ImmutableArray<TaskGroup> Groups { get; init; }

    /// <summary>The spec as it was given, in canonical YAML, so that it can be submitted again.</summary>
    [Id(7)] public string Source { get; init; } = "";

    /// <summary>Where the job may be at all; null = anywhere. Every template of it says the same.</summary>
    [Id(20)] public Residency? Residency { get; init; }

    /// <summary>The job that this one runs again; null: it is the first of its kind.</summary>
    [Id(21)] public EarlierJob? Earlier { get; init; }

    /// <summary>At most so many tasks run at a time, over all regions; 0: as many as there is room for.</summary>
    [Id(22)] public int Parallelism { get; init; }

    /// <summary>Other jobs that it waits for; null: none.</summary>
    [Id(23)] public AwaitedJobs? After { get; init; }

    /// <summary>The names of the webhooks that are called at its end; unset: none.</summary>
    [Id(24)] public ImmutableArray<string> Notify { get; init; }

    /// <summary>The rules of the service whose replicas this spec describes; null: it describes a job.</summary>
    [Id(25)] internal ServiceRules? Service { get; init; }

    /// <summary>The part of a service's <see cref="Source"/> whose change makes a new revision.</summary>
    [Id(26)] internal string? RevisionText { get; init; }

    /// <summary>Whether it asks for a copy in a second region; null: as the file of its region says.</summary>
    [Id(27)] internal bool? WantsBuddy { get; init; }

    /// <summary>Null: it may cost any amount.</summary>
    [Id(28)] internal JobBudget? Budget { get; init; }

    /// <summary>When jobs are submitted from this spec; null: it describes a single job.</summary>
    [Id(690)] internal ScheduleRule? Schedule { get; init; }

    /// <summary>The person or key that made it, as the server knows them. Null before version 0.4.0.</summary>
    [Id(720)] internal string? User { get; init; }

    /// <summary>The span that has submitted it, as a W3C <c>traceparent</c>; null: none.</summary>
    [Id(1400)] internal string? TraceParent { get; init; }

    /// <summary>How often the job was updated, held or released.</summary>
    [Id(1530)] internal int Revision { get; init; }

    /// <summary>Null: it is not held.</summary>
    [Id(1531)] internal JobHold? Hold { get; init; }

    /// <summary>Null: it has no deadline, or no pool could bound its cost.</summary>
    [Id(1900)] internal JobQuote? Quote { get; init; }

    public int TaskCount => Groups.IsDefaultOrEmpty ? 0 : Groups[^1].End;

    /// <summary>
    /// Number of a task where copies are counted once: the index that it would have without them. Null: none of the job has
    /// copies, or it only compares them. Cost: O(groups).
    /// </summary>
    public int? NumberOf(int index)
    {
        var (before, any) = (0, false);
        foreach (var group in Groups) any |= group.Copies is not null;
        foreach (var group in any ? Groups : [])
        {
            if (group.Contains(index)) return group.Compares is null ? before + group.PlaceOf(index) : null;
            before += group.Distinct;
        }

        return null;
    }

    /// <summary>A task's name in a job of several groups or roles, such as <c>train/1</c>; else null.</summary>
    /// <remarks>The number is its rank in its role, or that of its folder below <c>${outputs.train}</c>.</remarks>
    internal string? NameOf(int index)
    {
        var group = GroupOf(index);
        return group.TemplateOf(index).Role() is { } role
            ? FormattableString.Invariant($"{NameOf(group, role)}/{group.PlaceOf(index) - role.Ranks.First}")
            : Groups is [_, { Compares: null }, ..]
            ? FormattableString.Invariant($"{group.Name}/{group.PlaceOf(index)}")
            : null;
    }

    /// <summary>Gangs of one job may have roles of the same name, so these begin with that of their group.</summary>
    internal string NameOf(TaskGroup group, GangRole role) =>
        Groups.Length == 1 ? role.Name : $"{group.Name}.{role.Name}";

    internal TaskTemplate TemplateOf(int index) => GroupOf(index).TemplateOf(index);

    /// <summary>The templates of all groups, and in gangs those of all roles.</summary>
    internal IEnumerable<TaskTemplate> Templates() => Groups.SelectMany(group => group.Template.OfRoles());

    /// <summary>The group of a task index. Cost: O(groups).</summary>
    public TaskGroup GroupOf(int index)
    {
        foreach (var group in Groups)
        {
            if (group.Contains(index)) return group;
        }

        throw new ArgumentOutOfRangeException(nameof(index), index, $"Job {Name} has {TaskCount} tasks.");
    }
}
