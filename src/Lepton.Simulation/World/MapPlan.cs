using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;

namespace Lepton.Simulation.World;

/// <summary>Turns a step of some drawn jobs into a map, and adds steps that read its results.</summary>
/// <remarks>The workers keep the step's demand, regions, set-up and limits, so maps meet all other features.</remarks>
internal sealed class MapPlan(ulong seed)
{
    private SeedStream _chance = SeedStream.For(seed, "maps");

    public JobSpec Add(JobSpec spec)
    {
        var groups = spec.Groups.ToList();
        var at = groups.FindIndex(group => group is { Copies: null, Template.IsGang: false });
        if (at < 0 || spec.Parallelism > 0 || groups.Exists(group => group.Compares is not null)) return spec;
        if (_chance.Chance(0.5)) return spec;

        var (plain, total) = (Plain(groups[at]), _chance.Next(_chance.Chance(0.2) ? 4 : 80));
        MapSpec items = _chance.Chance(0.5) ? new(MapItems.Count) { Count = total } : new(MapItems.Lines);
        var last = groups[at] = Map(plain, items, total);
        if (_chance.Chance(0.2))
        {
            groups.Add(last = Map(After(last, plain, "again"), new(MapItems.Results) { Step = last.Name }, total));
        }

        if (_chance.Chance(0.6)) groups.Add(After(last, plain, "sum"));
        var numbered = ImmutableArray.CreateBuilder<TaskGroup>();
        foreach (var group in groups) numbered.Add(group with { First = numbered.Count == 0 ? 0 : numbered[^1].End });
        return spec with { Groups = numbered.ToImmutable() };
    }

    /// <summary>One task of the step, without the fields that a spec may not have beside a map.</summary>
    private static TaskGroup Plain(TaskGroup step) => step with
    {
        Count = 1,
        Inputs = [],
        MinSucceeded = 0,
        Template = step.Template with
        {
            Outputs = [],
            FirstIndex = 0,
            Elastic = null,
            Progress = null,
            EarlyStopping = null,
            CheckpointEvery = null,
            SplitsObjects = false,
        },
    };

    private static TaskGroup After(TaskGroup map, TaskGroup plain, string name) => plain with
    {
        Name = name,
        DependsOn = [map.Name],
        Template = plain.Template with { Group = name, ReadsMaps = [map.Name] },
    };

    private TaskGroup Map(TaskGroup step, MapSpec items, int total)
    {
        var workers = 1 + _chance.Next(5);
        var template = step.Template with
        {
            Map = items with { Batch = _chance.Chance(0.4) ? 2 + _chance.Next(3) : 0 },
            Command = MapProgram.CommandOf(total, _chance.Next(1_000_000)),
            Elastic = workers == 1 ? null : new ElasticRange(_chance.Next(workers + 1), workers),
            Retry = step.Template.Retry.IsImplicit ? RetryPolicy.Default with { Max = 10 } : step.Template.Retry,
        };
        return step with { Count = workers, Template = template };
    }
}
