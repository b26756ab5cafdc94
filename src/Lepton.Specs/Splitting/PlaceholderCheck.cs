using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Every placeholder of a job can be filled in: names what cannot, with the nearest that can.</summary>
internal sealed class PlaceholderCheck(
    JobDocument document, IReadOnlyList<PlannedTask> tasks, Dictionary<string, int> byName, SplitScope scope)
{
    private const string Grid = "grid.";
    private const string Inputs = "inputs.";
    private const string Outputs = "outputs.";
    private const string Results = "results.";
    private const string ForShell = "Put the program under run.script, where braces are the shell's.";
    private const string Escape = "Write $${ for the literal text.";

    public static bool ReadsResults(RunDocument? run) => ResultsRead(run).Any();

    /// <summary>The steps whose results a program names.</summary>
    public static IEnumerable<string> ResultsRead(RunDocument? run) =>
        from found in TextsOf(run).SelectMany(Placeholders.In)
        where found.Name.StartsWith(Results, StringComparison.Ordinal)
        select found.Name[Results.Length..];

    public static bool NamesKey(WorkDocument work) =>
        TextsOf(work.Run).Append(work.OutputsTo ?? "").SelectMany(Placeholders.In).Any(found => found.Name == "key")
        || TextsOf(work.Run).Append(work.Run?.Script ?? "")
            .Any(text => text.Contains(InputRef.KeyVariable, StringComparison.Ordinal));

    public void Run()
    {
        foreach (var task in tasks) CheckResumeArgs(task);
        foreach (var task in tasks.SelectMany(task => task.Programs))
        {
            if (task.Work.Run is not { } run || scope.Full) continue;
            Check(run, task, task.Path.Field("run"));
            if (task.Work.Redundancy?.Compare is not { } compare) continue;
            // It is given two results, and nothing else that the task reads.
            var alone = task with { Inputs = null, Named = [], Work = task.Work with { DependsOn = null } };
            Check(compare.Run, alone, task.Path.Field("redundancy").Field("compare"));
        }
    }

    private static IEnumerable<string> TextsOf(RunDocument? run) => (run?.Command ?? run?.EntryPointArgs ?? [])
        .Concat((run?.Env ?? []).Select(variable => variable.Value)).Append(run?.Workdir ?? "");

    private void Check(RunDocument run, PlannedTask task, SpecPath path)
    {
        var inShell = false;
        for (var i = 0; i < (run.Command?.Count ?? 0); i++)
        {
            var at = i;
            Check(run.Command![i], task, () => path.Field("command").Item(at), inShell);
            inShell |= ShellText.IsShell(run.Command[i]);
        }

        foreach (var (at, argument) in (run.EntryPointArgs ?? []).Index())
        {
            Check(argument, task, () => path.Field("args").Item(at));
        }

        foreach (var (name, value) in run.Env ?? [])
        {
            if (value.Contains("${", StringComparison.Ordinal)) Check(value, task, () => OwnOrInherited(path, "env", name));
        }

        if (run.Image is not null) Check(run.Image, task, () => OwnOrInherited(path, "image"));
        if (run.Workdir is not null) Check(run.Workdir, task, () => OwnOrInherited(path, "workdir"));
    }

    private void CheckResumeArgs(PlannedTask task)
    {
        SpecPath Place() => task.Path.Field("checkpoint").Field("resumeArgs");
        foreach (var (name, closed) in (task.Work.Checkpoint?.ResumeArgs ?? []).SelectMany(Placeholders.In))
        {
            var parts = name.Split(':', 2);
            if (!closed || parts[0] is not ("newest" or "exists"))
            {
                Check("${" + name + (closed ? "}" : ""), task, Place);
            }
            else if (parts is not [_, { Length: > 0 and <= 200 } pattern] || pattern.AsSpan().ContainsAny("{[")
                || pattern.Split('/').Contains(".."))
            {
                var text = $"${{{Words.Shown(name)}}} needs a pattern of up to 200 characters within the folder.";
                scope.AddAlso(Place(), text, $"Use *, ? and **, as in ${{{parts[0]}:*.pt}}.");
            }
        }
    }

    private SpecPath OwnOrInherited(SpecPath run, params ReadOnlySpan<string> names)
    {
        var (own, inherited) = (run, SpecPath.Root.Field("run"));
        foreach (var name in names) (own, inherited) = (own.Field(name), inherited.Field(name));
        return document.Kind != SpecKind.Job || scope.Holds(own) ? own : inherited;
    }

    /// <param name="place">Worked out only for what is wrong: looking for it costs more than the check.</param>
    /// <param name="inShell">The text is a program for a shell, whose own variables look the same.</param>
    private void Check(string text, PlannedTask task, Func<SpecPath> place, bool inShell = false)
    {
        HashSet<string>? own = null;
        foreach (var (name, closed) in Placeholders.In(text))
        {
            if (scope.Full) return;
            var shown = $"${{{Words.Shown(name)}}}";
            if (!closed) scope.AddAlso(place(), $"the placeholder ${{{Words.Shown(name)} has no closing brace.", Escape);
            else if (inShell && (own ??= ShellText.VariablesOf(text)).Contains(name))
                scope.AddAlso(place(), $"{shown} would be filled in before the shell runs, and {Words.Shown(name)} is a variable of the shell here.", ForShell);
            else if (name == "input")
            {
                if (task.Inputs is null && task.Named is [var first, ..])
                    scope.Add(place(), $"{shown} is the input of a split.",
                        $"Did you mean '${{inputs.{first.Name}}}'?");
                else if (task.Inputs is null)
                    scope.Add(place(), $"{shown}: task {Words.Shown(task.Name)} has no inputs.",
                        "Use `split: {by: inputs, of: NAME}`.");
            }
            else if (name.StartsWith(Inputs, StringComparison.Ordinal))
                CheckInput(name[Inputs.Length..], shown, task, place);
            else if (name.StartsWith(Grid, StringComparison.Ordinal)) CheckGrid(name[Grid.Length..], shown, task, place);
            else if (name.StartsWith(Outputs, StringComparison.Ordinal)) CheckOutputs(name[Outputs.Length..], shown, task, place);
            else if (name.StartsWith(Results, StringComparison.Ordinal))
                CheckResults(name[Results.Length..], shown, task, place);
            else if (name.StartsWith(VolumesOf.Placeholder, StringComparison.Ordinal))
                CheckVolume(name[VolumesOf.Placeholder.Length..], shown, task, place);
            else if (name == "key" && task.Inputs is not null) continue;
            else if (name == "port" && document.Kind == SpecKind.Service) continue;
            else if (name is not ("index" or "checkpoint")) Unknown(name, shown, task, place, inShell);
        }
    }

    private void CheckInput(string name, string shown, PlannedTask task, Func<SpecPath> place)
    {
        if (task.Named.Any(input => input.Name == name)) return;
        var hint = task.Sweep?.Split?.Of == name ? "It is split by that: use ${input}."
            : scope.Nearest(name, task.Named.Select(input => input.Name)) is { } nearest
                ? $"Did you mean '${{inputs.{nearest}}}'?"
                : "Declare it under inputs.";
        scope.AddAlso(place(), $"{shown}: task {Words.Shown(task.Name)} has no input of that name.", hint);
    }

    private void CheckGrid(string axis, string shown, PlannedTask task, Func<SpecPath> place)
    {
        if (task.ParameterNames.Contains(axis)) return;
        var nearest = scope.Nearest(axis, task.ParameterNames) ?? task.ParameterNames.FirstOrDefault();
        scope.AddAlso(place(), $"{shown}: task {Words.Shown(task.Name)} has no grid value of that name.",
            nearest is null ? "Declare it under grid." : $"Did you mean '${{grid.{nearest}}}'?");
    }

    private void CheckOutputs(string name, string shown, PlannedTask task, Func<SpecPath> place)
    {
        if (!byName.TryGetValue(name, out var at))
        {
            var nearest = scope.Nearest(name, byName.Keys.Where(n => n != task.Name));
            var hint = nearest is null ? null : $"Did you mean '${{outputs.{nearest}}}'?";
            scope.AddAlso(place(), $"{shown}: there is no task \"{Words.Shown(name)}\" in this job.", hint);
            return;
        }

        if (!task.DependsOn.Contains(name))
        {
            scope.AddAlso(place(), $"{shown}: task {Words.Shown(task.Name)} does not depend on {Words.Shown(name)}.",
                $"Use `dependsOn: [{name}]`.");
            return;
        }

        var upstream = tasks[at];
        var kept = upstream.Work.Outputs?.Count ?? 0;
        if (upstream.Sweep?.Map is not null)
            scope.AddAlso(place(), $"{shown}: task {name} is a map.", $"Use ${{results.{name}}}.");
        else if (kept == 0)
            scope.AddAlso(place(), $"{shown}: task {name} keeps no outputs.",
                $"List its files under outputs of {name}.");
        else if (upstream.Count * kept > SpecLimits.OutputsReferenced)
        {
            scope.AddAlso(place(), $"{shown} stands for {Words.Number(upstream.Count * kept)} artifacts; the limit is {Words.Number(SpecLimits.OutputsReferenced)}.",
                "Join them in an intermediate task.");
        }
    }

    private void CheckVolume(string name, string shown, PlannedTask task, Func<SpecPath> place)
    {
        if (VolumesOf.Names(task.Work)?.Contains(name) == true) return;
        var text = $"{shown}: task {Words.Shown(task.Name)} does not use that volume.";
        scope.AddAlso(place(), text, $"Use `volumes: [{Words.Shown(name)}]`.");
    }

    private void CheckResults(string name, string shown, PlannedTask task, Func<SpecPath> place)
    {
        if (!task.DependsOn.Contains(name))
        {
            var text = $"{shown}: task {Words.Shown(task.Name)} does not depend on {Words.Shown(name)}.";
            scope.AddAlso(place(), text, $"Use `dependsOn: [{Words.Shown(name)}]`.");
        }
        else if (task.DependsOn.Where(byName.ContainsKey).Sum(before => tasks[byName[before]].Count) is var count
            && count > SpecLimits.OutputsReferenced)
        {
            scope.AddAlso(
                place(),
                $"{shown}: task {Words.Shown(task.Name)} would be given the results of {Words.Number(count)} tasks; "
                + $"the limit is {Words.Number(SpecLimits.OutputsReferenced)}.",
                "Join them in an intermediate task.");
        }
    }

    private void Unknown(string name, string shown, PlannedTask task, Func<SpecPath> place, bool inShell)
    {
        var known = new List<string> { "input", "index", "checkpoint" };
        if (document.Kind == SpecKind.Service) known.Add("port");
        known.AddRange(task.Named.Select(input => Inputs + input.Name));
        known.AddRange(task.ParameterNames.Select(axis => Grid + axis));
        known.AddRange(task.DependsOn.Select(d => Outputs + d));
        var nearest = scope.Nearest(name, known);
        scope.AddAlso(
            place(), $"{shown} is not a placeholder.",
            nearest is not null ? $"Did you mean '${{{nearest}}}'?" : inShell ? ForShell : Escape);
    }
}
