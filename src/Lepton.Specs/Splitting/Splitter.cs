using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Specs;

/// <summary>
/// Turns a document into groups of tasks, in an order in which every group stands behind what it depends on.
/// </summary>
/// <remarks>
/// Input: a document whose fields were read. Output: groups whose indexes follow one another from 0, or errors.
/// Cost: O(inputs + combinations + dependencies), never O(tasks): a million equal tasks are one group.
/// Limits: <see cref="SpecLimits"/>.
/// </remarks>
internal sealed class Splitter(JobDocument document, SplitScope scope, SpecContext context)
{
    /// <summary>As many as the largest grids have: 16 axes in each of their rows.</summary>
    private const int ParameterValues = 16 * SpecLimits.SplitRows;

    private static readonly SpecPath Tasks = SpecPath.Root.Field("tasks");

    public ImmutableArray<TaskGroup> Split()
    {
        var tasks = new Planner(document, scope, new StoreInputs(document, scope, context)).Plan();
        var byName = IndexNames(tasks);
        var order = Order(tasks, byName);
        OutputsToCheck.Run(tasks, scope);
        foreach (var task in tasks) MapSteps.CheckStep(task, tasks, scope);
        foreach (var task in tasks) OnlyTask.Check(task, scope);
        // What is over a limit is not looked into: an environment that a thousand tasks inherit would be read a thousand times.
        if (CheckLimits(tasks)) new PlaceholderCheck(document, tasks, byName, scope).Run();
        return scope.AnyErrors || order is null ? [] : Groups(tasks, order);
    }

    private Dictionary<string, int> IndexNames(IReadOnlyList<PlannedTask> tasks)
    {
        var byName = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var i = 0; i < tasks.Count; i++)
        {
            if (!byName.TryAdd(tasks[i].Name, i))
                scope.Add(tasks[i].Path.Field("name"), $"\"{Words.Shown(tasks[i].Name)}\" is the name of another task as well.",
                    "Number them.");
        }

        return byName;
    }

    private IReadOnlyList<int>? Order(IReadOnlyList<PlannedTask> tasks, Dictionary<string, int> byName)
    {
        var dependencies = new List<IReadOnlyList<int>>(tasks.Count);
        foreach (var task in tasks)
        {
            var known = new List<int>();
            for (var i = 0; i < task.DependsOn.Count; i++)
            {
                if (byName.TryGetValue(task.DependsOn[i], out var at)) known.Add(at);
                else UnknownTask(task, i, byName);
            }

            dependencies.Add(known);
        }

        var order = TopologicalOrder.Of(dependencies, out var cycle);
        if (order is null)
        {
            var names = cycle.Select(i => Words.Shown(tasks[i].Name)).ToList();
            var shown = names.Count > 12
                ? $"{string.Join(" -> ", names.Take(10))} -> ... -> {names[^1]}"
                : string.Join(" -> ", names);
            scope.AddAlso(tasks[cycle[0]].Path.Field("dependsOn"), $"tasks wait for each other: {shown}.",
                "Remove one of these.");
        }

        return order;
    }

    private void UnknownTask(PlannedTask task, int i, Dictionary<string, int> byName)
    {
        if (scope.Full) return;
        var name = task.DependsOn[i];
        var nearest = scope.Nearest(name, byName.Keys.Where(n => n != task.Name));
        scope.Add(task.Path.Field("dependsOn").Item(i), $"there is no task \"{Words.Shown(name)}\" in this job.",
            nearest is null ? "Use a name from tasks." : $"Did you mean '{nearest}'?");
    }

    private bool CheckLimits(IReadOnlyList<PlannedTask> tasks)
    {
        var inputs = (document.Inputs ?? []).Sum(l => (long)l.Value.Count);
        var within = Limit(
            SpecPath.Root.Field("inputs"), "inputs", inputs, SpecLimits.Inputs, "Pack several files into one.");
        var count = tasks.Sum(t => (decimal)t.Runs);
        within &= Limit(
            Tasks, "tasks after the split", (long)Math.Min(count, 1L << 50), SpecLimits.Tasks, "Submit several jobs.");
        var copied = tasks.Where(t => t.Copies > 1).Sum(t => (decimal)t.Count);
        within &= Limit(
            Tasks, "tasks that run in copies",
            (long)Math.Min(copied, 1L << 50), SpecLimits.CopiedTasks, "Submit several jobs.");
        var rows = tasks.Sum(
            t => (t.Inputs?.Count(i => i.Version is null) ?? 0L) + (t.ParameterNames.Any() ? t.Combinations : 0));
        within &= Limit(
            Tasks, "inputs and combinations over all tasks", rows, SpecLimits.SplitRows, "Submit several jobs.");
        var values = tasks.Sum(t => (decimal)t.Combinations * t.ParameterNames.Count());
        within &= Limit(
            Tasks, "values of parameters", (long)Math.Min(values, 1L << 50), ParameterValues, "Submit several jobs.");
        var chars = tasks.SelectMany(t => t.Programs).Sum(t => CharsOf(t.Work));
        return within & Limit(
            Tasks, "characters of commands, environments and labels over all tasks", chars, SpecLimits.ExpandedChars,
            "Pass a file instead.");
    }

    private bool Limit(SpecPath path, string what, long found, long limit, string hint)
    {
        if (found > limit) scope.Add(path, $"{Words.Number(found)} {what}; the limit is {Words.Number(limit)}.", hint);
        return found <= limit;
    }

    private static long CharsOf(WorkDocument work) =>
        ((work.Run?.Command ?? work.Run?.EntryPointArgs)?.Sum(a => (long)a.Length) ?? 0)
        + (work.Run?.Script?.Length ?? 0)
        + (work.Setup?.Script?.Length ?? 0) + SumOf(work.Run?.Env) + SumOf(work.Labels)
        + (work.Outputs?.Sum(o => (long)o.Length) ?? 0);

    private static long SumOf(ValueList<Named<string>>? map) =>
        map?.Sum(e => (long)e.Name.Length + e.Value.Length) ?? 0;

    private static ImmutableArray<TaskGroup> Groups(IReadOnlyList<PlannedTask> tasks, IReadOnlyList<int> order)
    {
        var refs = tasks.Select(task => task.Inputs).OfType<object>().Distinct(ReferenceEqualityComparer.Instance)
            .ToDictionary(l => l!, l => RefsOf((ValueList<InputDocument>)l!), ReferenceEqualityComparer.Instance);
        var groups = ImmutableArray.CreateBuilder<TaskGroup>(tasks.Count);
        var first = 0;
        foreach (var i in order)
        {
            var task = tasks[i];
            var count = (int)task.Count * task.Copies;
            var only = task.Sweep?.Only;
            var share = task.Work.KeepWorkingFiles == false
                ? null
                : new WorkingFileShare(tasks.Count, only is null ? count : 1);
            var group = new TaskGroup(
                task.Name,
                first,
                count,
                Templates.Of(task) with { ReadsMaps = MapSteps.ReadBy(task, tasks), WorkingFiles = share },
                task.Inputs is null ? [] : refs[task.Inputs],
                SweepRows.Of(task),
                [.. task.DependsOn])
            {
                Copies = CopyRuleOf(task),
                MinSucceeded = task.Sweep?.MinSucceeded ?? 0,
            };
            groups.Add(OnlyTask.Of(group, only));
            first = groups[^1].End;
        }

        // Behind all others: these keep the indexes that they have without a comparison.
        foreach (var task in order.Select(i => tasks[i]).Where(t => t.Work.Redundancy?.Compare is not null && t.Copies > 1))
        {
            var copies = groups.First(g => g.Name == task.Name);
            var compares = new Comparison(task.Name, copies.First, task.Copies, task.Work.Redundancy!.Result!);
            var count = copies.Distinct * compares.Pairs;
            groups.Add(new TaskGroup(
                PlannedTask.ComparerOf(task.Name), first, count, Templates.OfComparison(task), [], copies.GridRows, [task.Name])
            {
                Compares = compares,
            });
            first += count;
        }

        return SpotOf.WithSoftDeadlines(groups);
    }

    private static CopyRule? CopyRuleOf(PlannedTask task)
    {
        if (task.Copies == 1) return null;
        var choice = task.Work.Redundancy!.Accept == AcceptRule.Majority ? CopyChoice.Majority : CopyChoice.First;
        var asked = task.Work.Redundancy;
        return new CopyRule(task.Copies, choice) { Result = asked.Result, ByProgram = asked.Compare is not null };
    }

    private static ImmutableArray<InputRef> RefsOf(ValueList<InputDocument> inputs) =>
    [
        .. inputs.Select(i => new InputRef(i.Uri, i.Region is null ? null : new RegionId(i.Region), i.SizeBytes ?? 0)
        {
            Version = i.Version,
            PrefixLength = i.PrefixLength,
        }),
    ];
}
