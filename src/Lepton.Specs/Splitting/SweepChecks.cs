using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Checks chosen and drawn parameters, early stopping and <c>minSucceeded</c> of one task.</summary>
internal static class SweepChecks
{
    public static void Check(PlannedTask task, SplitScope scope)
    {
        if (task.Sweep is not { } sweep) return;
        CheckNames(task, scope);
        CheckSets(sweep.Parameters ?? [], task.Path.Field("parameters"), scope);
        var draws = task.Path.Field("random").Field("parameters");
        if (sweep.Random is { Parameters.Count: 0 }) scope.Add(draws, "names nothing to draw.", "Add a parameter.");
        foreach (var (name, draw) in sweep.Random?.Parameters ?? [])
        {
            if (ProblemOf(draw) is { } problem) scope.Add(draws.Field(name), problem.Message, problem.Hint);
        }

        var together = sweep.Gang is not null ? "a gang" : task.Copies > 1 ? "copies" : null;
        if (sweep.EarlyStopping is { } rule) CheckEarlyStopping(task, rule, together, scope);
        if (sweep.MinSucceeded is not { } least) return;
        var at = task.Path.Field("minSucceeded");
        if (together is not null) scope.Add(at, $"is not supported with {together}.", "Remove it.");
        else if (least > task.CountAtMost)
            scope.Add(at, $"is more than the {task.Count} tasks there are.", "Lower it.");
    }

    private static void CheckEarlyStopping(
        PlannedTask task, EarlyStoppingDocument rule, string? together, SplitScope scope)
    {
        var at = task.Path.Field("earlyStopping");
        if (together is not null)
        {
            scope.Add(at, $"is not supported with {together}.", "Remove it.");
        }
        else if (task.CountAtMost < 2)
        {
            scope.Add(at, "compares tasks, and there is only one.", "Add a grid, parameters or random.");
        }
        else if (rule.MaxSteps <= (rule.MinSteps ?? 1))
        {
            scope.Add(at.Field("maxSteps"), "is not above minSteps, so no task would ever be stopped.", "Raise it.");
        }
    }

    /// <summary>Tasks also read their parameters as variables, whose names know no dots and no case.</summary>
    private static void CheckNames(PlannedTask task, SplitScope scope)
    {
        var isNew = task.Sweep is not { Parameters: null, Random: null };
        foreach (var same in task.ParameterNames.GroupBy(VariableNames.PartOf))
        {
            if (same.ToList() is not [var one, var other, ..]) continue;
            if (!isNew && same.All(name => !name.Contains('.', StringComparison.Ordinal) && IsPlaced(name, task)))
            {
                continue;
            }

            scope.Add(
                task.Path.Field(task.Grid.Count > 0 ? "grid" : task.Sweep!.Random is null ? "parameters" : "random"),
                one == other
                    ? $"the parameter {Words.Shown(one)} is given twice."
                    : $"{Words.Shown(one)} and {Words.Shown(other)} would both be LEPTON_GRID_{Words.Shown(same.Key)}.",
                "Rename or remove one.");
        }
    }

    /// <summary>A program that gets a value by its placeholder needs no variable for it.</summary>
    private static bool IsPlaced(string name, PlannedTask task)
    {
        var run = task.Work.Run;
        IEnumerable<string?> texts =
        [
            run?.Args, .. run?.Command ?? [], .. run?.EntryPointArgs ?? [],
            .. (run?.Env ?? []).Select(variable => variable.Value),
        ];
        return texts.Any(text => text?.Contains($"${{grid.{name}}}", StringComparison.Ordinal) == true);
    }

    private static void CheckSets(ValueList<ValueList<Named<string>>> sets, SpecPath path, SplitScope scope)
    {
        if (sets is [{ Count: 0 }, ..]) scope.Add(path.Item(0), "names no parameter.", "For example {lr: 0.1}.");
        for (var i = 1; i < sets.Count && !scope.Full; i++)
        {
            var (first, names) = (sets[0].Select(value => value.Name), sets[i].Select(value => value.Name));
            if (first.Except(names).Concat(names.Except(first)).FirstOrDefault() is not { } odd) continue;
            scope.Add(
                path.Item(i),
                $"differs from the first set by the name {Words.Shown(odd)}.",
                "Give all sets the same names.");
        }
    }

    private static TextProblem? ProblemOf(DrawDocument draw)
    {
        object?[] ways = [draw.Choice, draw.Uniform, draw.LogUniform, draw.RandInt];
        if (ways.Count(way => way is not null) != 1)
        {
            return new("takes exactly one of choice, uniform, loguniform and randint.");
        }

        if (draw.LogUniform is [<= 0, ..]) return new("loguniform needs bounds above 0.", "For example [1e-5, 0.1].");
        var isReversed = ((draw.Uniform ?? draw.LogUniform) is [var low, var high] && low >= high)
            || (draw.RandInt is [var least, var most] && least > most);
        return isReversed ? new("needs the lower bound first, and a higher one second.") : null;
    }
}
