using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Simulation.Replaying;

/// <summary>A job to replay. It has one run for each task of its spec.</summary>
internal sealed record RecordedJob(JobSpec Spec, DateTimeOffset ArrivedAt, ImmutableArray<RecordedRun> Runs)
{
    /// <summary>The region that it is submitted to; null for <see cref="RecordedWork.Region"/>.</summary>
    public RegionId? Owner { get; init; }

    public static bool HasBatchPerMember(TaskTemplate task) => new Workload { Template = task }.HasBatchPerMember;

    /// <summary>Reduces a job to the tasks that ran, and to the fields that a replay can honour.</summary>
    /// <param name="runs">By the name of their group, in the order of their indexes.</param>
    /// <returns>Null: no task ran.</returns>
    public static RecordedJob? Of(JobSpec spec, DateTimeOffset arrivedAt, ILookup<string, RecordedRun> runs)
    {
        var groups = ImmutableArray.CreateBuilder<TaskGroup>();
        foreach (var group in spec.Groups.Where(group => runs.Contains(group.Name)))
        {
            var (first, count) = (groups.Count == 0 ? 0 : groups[^1].End, runs[group.Name].Count());
            ImmutableArray<string> after = [.. group.DependsOn.OrEmpty().Where(runs.Contains)];
            var template = Reduced(group, count, runs[group.Name].Min(run => run.FewestMembers) ?? count);
            groups.Add(new TaskGroup(group.Name, first, count, template, [], [], after));
        }

        if (groups.Count == 0) return null;
        var reduced = new JobSpec
        {
            Kind = spec.Kind,
            Name = spec.Name,
            Tenant = spec.Tenant,
            Labels = spec.Labels,
            Queue = spec.Queue,
            Priority = spec.Priority,
            Parallelism = spec.Parallelism,
            Groups = groups.ToImmutable(),
        };
        return new RecordedJob(reduced, arrivedAt, [.. reduced.Groups.SelectMany(group => runs[group.Name])]);
    }

    private static TaskTemplate Reduced(TaskGroup group, int count, int fewest)
    {
        var task = group.Template;
        var size = !task.IsGang ? 0 : count % task.GangSize == 0 ? task.GangSize : count;

        // An elastic gang stays within its recorded sizes. Without a global batch it has the largest.
        var range = task.Speed is { HasGlobalBatch: true } && fewest < size ? new ElasticRange(fewest, size) : null;
        ImmutableArray<int> sizes = [.. (task.Speed?.Sizes ?? []).Where(one => one >= range?.Min && one <= size)];
        return new TaskTemplate
        {
            Group = task.Group,
            Command = task.Command,
            Labels = task.Labels,
            Demand = task.Demand,
            TimeLimit = task.TimeLimit,
            ExpectedRun = task.ExpectedRun,
            StartAfter = task.StartAfter,
            Preemptible = task.Preemptible,
            MaxMoves = task.MaxMoves,
            Grace = task.Grace,
            CheckpointEvery = task.CheckpointEvery,
            CheckpointPath = task.CheckpointPath,
            Retry = task.Retry,
            Speed = task.Speed is { } speed ? speed with { Sizes = sizes } : null,
            GangSize = size,
            Elastic = task.IsGang ? range : task.Elastic,
            NodeSelector = task.NodeSelector,
            Constraints = task.Constraints,
            Tolerations = task.Tolerations,
            Affinity = task.Affinity,
            AntiAffinity = task.AntiAffinity,
            Spread = group.Copies is null ? task.Spread : null,
        };
    }
}
