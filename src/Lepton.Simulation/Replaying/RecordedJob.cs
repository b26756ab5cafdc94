using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Simulation.Replaying;

/// <summary>A job to replay. It has one run for each task of its spec.</summary>
internal sealed record RecordedJob(JobSpec Spec, DateTimeOffset ArrivedAt, ImmutableArray<RecordedRun> Runs)
{
    /// <summary>The region that it is submitted to; null for <see cref="RecordedWork.Region"/>.</summary>
    public RegionId? Owner { get; init; }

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
            groups.Add(new TaskGroup(group.Name, first, count, Reduced(group, count), [], [], after));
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

    private static TaskTemplate Reduced(TaskGroup group, int count)
    {
        var task = group.Template;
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

            // An elastic gang is replayed at its largest recorded size.
            GangSize = !task.IsGang ? 0 : count % task.GangSize == 0 ? task.GangSize : count,
            Elastic = task.IsGang ? null : task.Elastic,
            NodeSelector = task.NodeSelector,
            Constraints = task.Constraints,
            Tolerations = task.Tolerations,
            Affinity = task.Affinity,
            AntiAffinity = task.AntiAffinity,
            Spread = group.Copies is null ? task.Spread : null,
        };
    }
}
