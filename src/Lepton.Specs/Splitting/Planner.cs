namespace Lepton.Specs;

/// <summary>Document to planned tasks: inheritance, splits, and the checks that one task can pass alone.</summary>
internal sealed class Planner(JobDocument document, SplitScope scope, StoreInputs stores)
{
    private readonly Dictionary<string, ValueList<InputDocument>> inputs =
        (document.Inputs ?? []).ToDictionary(l => l.Name, l => l.Value, StringComparer.Ordinal);

    private readonly Dictionary<object, Dictionary<string, string>> fileRegions = new(ReferenceEqualityComparer.Instance);

    public IReadOnlyList<PlannedTask> Plan() => document.Kind switch
    {
        SpecKind.Job => [.. (document.Tasks ?? []).Select((task, i) => OfTask(task, SpecPath.Root.Field("tasks").Item(i)))],
        SpecKind.Gang or SpecKind.Service =>
            [Checked(new(document.Name, SpecPath.Root, document) { Pieces = document.Gang?.Members ?? 1 })],
        SpecKind.TaskArray =>
        [
            Checked(new PlannedTask(document.Name, SpecPath.Root, document)
            {
                Pieces = document.Array?.Count ?? 1,
                FirstIndex = document.Array?.First ?? 0,
            }),
        ],
        _ => [Checked(new PlannedTask(document.Name, SpecPath.Root, document))],
    };

    private PlannedTask OfTask(TaskDocument task, SpecPath path)
    {
        var planned = new PlannedTask(task.Name, path, Inheritance.Apply(document, task)) { Grid = task.Grid ?? [] };
        if (task.Map is { } map) return Checked(MapSteps.Plan(planned, map, scope));
        planned = task.Split switch
        {
            { By: SplitBy.Inputs } => planned with { Inputs = InputsOf(task, task.Split, path.Field("split")) },
            { By: SplitBy.Count } => planned with { Pieces = CountOf(task.Split, path.Field("split")) },
            _ => planned,
        };
        planned = planned with { Inputs = SplitFilter.Apply(task.Split, planned.Inputs, path, scope) };
        if (planned.Inputs?.Any(input => Model.OutputUri.Parse(input.Uri) is not null) == true)
        {
            scope.Add(
                path.Field("split"),
                "is not supported over the outputs of another job.",
                "Publish them with outputsTo, and split by that prefix.");
        }

        if (planned.Inputs is { } list) planned = planned with { Pieces = list.Count };
        if (task.Gang is { } gang)
        {
            if (task.Split is not null) RefuseInGang(path, "split");
            if (task.Grid is not null) RefuseInGang(path, "grid");
            if (task.Parameters is not null) RefuseInGang(path, "parameters");
            if (task.Random is not null) RefuseInGang(path, "random");
            if (document.Parallelism is not null)
            {
                scope.Add(SpecPath.Root.Field("parallelism"), "is not supported in a job with a gang.", "Remove it.");
            }

            planned = planned with { Pieces = gang.Members };
        }

        return Checked(planned);
    }

    private void RefuseInGang(SpecPath path, string field) =>
        scope.Add(
            path.Field(field), "a gang is so many equal members; it is not split further.",
            "Let the members divide the work by LEPTON_GANG_RANK.");

    private ValueList<InputDocument>? InputsOf(TaskDocument task, SplitDocument split, SpecPath path)
    {
        if (split.Count is not null)
            scope.Add(path.Field("count"), "counts nothing where the split is by inputs.", "Remove it.");
        if (split.Of is null)
        {
            var first = inputs.Count > 0 ? $"Add `of: {inputs.Keys.First()}`." : "Declare inputs at the top level.";
            scope.Add(path, "by: inputs needs the name of a list of inputs.", first);
        }
        else if (task.Inputs?.Where(l => l.Name == split.Of).ToList() is [var own]) return stores.Expanded(own.Value);
        else if (inputs.TryGetValue(split.Of, out var list)) return stores.Expanded(list);
        else
        {
            var nearest = scope.Nearest(split.Of, inputs.Keys);
            var hint = nearest is null ? "Declare it under inputs." : $"Did you mean '{nearest}'?";
            scope.Add(path.Field("of"), $"there is no list of inputs \"{Words.Shown(split.Of)}\".", hint);
        }

        return null;
    }

    private long CountOf(SplitDocument split, SpecPath path)
    {
        if (split.Of is not null)
            scope.Add(path.Field("of"), "names inputs where the split is by count.", "Use `by: inputs`.");
        if (split.Count is null) scope.Add(path, "by: count needs a count.", "For example count: 100.");
        return split.Count ?? 1;
    }

    private PlannedTask Checked(PlannedTask task)
    {
        task = task with { Named = [.. stores.Named(task.Sweep, task.Path), .. MapSteps.InputsOf(task.Sweep?.Map)] };
        DataChecks.RequireData(task, document.Kind == SpecKind.Job, scope);
        task = GangOf.WithRoles(task, scope);
        foreach (var program in task.Programs)
        {
            CheckRun(program.Work.Run, program.Path.Field("run"), mayUseEntryPoint: true);
            EntryPointChecks.Check(program, scope);
        }

        WholeNodeChecks.Check(task, document.Kind == SpecKind.Job, scope);
        if (task.Work.Redundancy?.Compare is { } compare) CheckRun(compare.Run, task.Path.Field("redundancy").Field("compare"));
        if (string.Equals(task.Work.Run?.Handler, "noop", StringComparison.OrdinalIgnoreCase)) CheckNoop(task);
        foreach (var program in task.Programs) SetupOf.Check(program, scope);
        VolumesOf.Check(task, scope);
        foreach (var program in task.Programs) CheckpointFolders.Check(program with { Path = task.Path }, scope);
        ResumeCommands.Check(task, scope);
        MemoryGrowthOf.Check(task, scope);
        SpotOf.Check(task, scope);
        SweepChecks.Check(task, scope);
        CheckRegions(task);
        var inherits = document.Kind == SpecKind.Job || task.Roles.Count > 0;
        foreach (var program in task.Programs) DeviceChecks.Check(program, inherits, scope);
        if (task.Sweep?.Map is null && (task.Work.Elastic is not null || task.Work.Gang?.MinAvailable is not null))
            ElasticChecks.Check(task, (document.Array?.Parallelism ?? document.Parallelism) is not null, scope);
        if (task.Work.Disconnect is { Then: OnDisconnect.Stop, For: not null })
        {
            var own = task.Path.Field("disconnect").Field("for");
            var at = scope.Holds(own) ? own : SpecPath.Root.Field("disconnect").Field("for");
            scope.Add(at, "does not go with then: stop, which waits for nothing.", "Remove it, or use pause or run.");
        }

        if (task.Work.Gang?.SameRegion == false)
            scope.Add(
                task.Path.Field("gang").Field("sameRegion"),
                "false is not supported by this server: all members run in one region.", "Remove it.");
        if (task.Combinations > SpecLimits.Combinations)
        {
            scope.Add(task.Path.Field("grid"), $"comes to {(task.Combinations < PlannedTask.Uncounted ? Words.Number(task.Combinations) : $"more than {Words.Number(PlannedTask.Uncounted)}")} combinations; the limit is {Words.Number(SpecLimits.Combinations)}.",
                "Use fewer values, or several tasks.");
        }

        return task;
    }

    private void CheckRun(RunDocument? run, SpecPath path, bool mayUseEntryPoint = false)
    {
        var handler = run?.Handler is not null;
        foreach (var (name, _) in run?.Secrets ?? [])
        {
            if (run!.Env?.Any(e => e.Name == name) == true)
                scope.Add(path.Field("secrets").Field(name), "appears under env too.", "Remove it there.");
        }

        if (run is { Interpreter: not null, Script: null })
            scope.Add(
                path.Field("interpreter"), "reads a script, and there is none.", "Put the program under run.script.");
        if (run is { Script: not null } && (handler || run.Command is not null))
            scope.Add(
                path.Field("script"), "a task runs a script, a command or a handler, not two of them.",
                "Remove one of them.");
        else if (run?.Script is not null) return;
        else if (mayUseEntryPoint && run is { UsesEntryPoint: true } or { EntryPointArgs: not null }) return;
        else if (handler && run?.Command is not null)
            scope.Add(path.Field("handler"), "a task runs a handler or a command, not both.",
                "Remove one of them.");
        else if (!handler && run?.Command is null) scope.Add(path, "says nothing to run.", "For example command: [python, train.py].");
        else if (run?.Command is { } command && command[0].Length == 0)
            scope.Add(path.Field("command").Item(0), "the program is empty.", "Name it first.");
    }

    /// <summary>What a task that runs no process would be accepted with and never honour.</summary>
    private void CheckNoop(PlannedTask task)
    {
        var work = task.Work;
        if (work.Run?.Image is not null) RefuseWithNoop(task, p => p.Field("run").Field("image"));
        if (work.Run?.Workdir is not null) RefuseWithNoop(task, p => p.Field("run").Field("workdir"));
        if (work.Run?.Env is { Count: > 0 }) RefuseWithNoop(task, p => p.Field("run").Field("env"));
        if (work.Run?.Secrets is { Count: > 0 }) RefuseWithNoop(task, p => p.Field("run").Field("secrets"));
        if (work.Files is not null) RefuseWithNoop(task, p => p.Field("files"));
        if (!task.Named.IsEmpty || task.SplitsObjects) RefuseWithNoop(task, p => p.Field("inputs"));
        if (work.Volumes is { Count: > 0 }) RefuseWithNoop(task, p => p.Field("volumes"));
        if (work.TimeLimit is not null) RefuseWithNoop(task, p => p.Field("timeLimit"));
        if (work.Checkpoint is not null) RefuseWithNoop(task, p => p.Field("checkpoint"));
        if (work.ProgressPattern is not null) RefuseWithNoop(task, p => p.Field("progressPattern"));
        if (work.Preemption?.Requeue is not null) RefuseWithNoop(task, p => p.Field("preemption").Field("requeue"));
        if (work.Progress is not null) RefuseWithNoop(task, p => p.Field("progress"));
        if (work.Outputs is { Count: > 0 }) RefuseWithNoop(task, p => p.Field("outputs"));
    }

    private void RefuseWithNoop(PlannedTask task, Func<SpecPath, SpecPath> field)
    {
        var own = field(task.Path);
        var isOwn = document.Kind != SpecKind.Job || scope.Holds(own);
        scope.Add(
            isOwn ? own : field(SpecPath.Root),
            $"is not supported with run.handler noop{(isOwn ? "" : $" of task {task.Name}")}, which runs no process.",
            isOwn ? "Remove it, or run a command." : "Give it to the tasks that run a command.");
    }

    /// <summary>The regions that files of a list lie in, each with the first of them: worked out once, however many tasks split by it.</summary>
    private Dictionary<string, string> FileRegionsOf(ValueList<InputDocument> list)
    {
        if (fileRegions.TryGetValue(list, out var known)) return known;
        var regions = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var input in list)
        {
            if (input.Region is { } region && InputUris.IsFile(input.Uri)) regions.TryAdd(region, input.Uri);
        }

        return fileRegions[list] = regions;
    }

    /// <summary>A task whose regions exclude one another could never start.</summary>
    private void CheckRegions(PlannedTask task)
    {
        var own = task.Path.Field("placement");
        var path = scope.Holds(own) ? own : SpecPath.Root.Field("placement");
        var regions = (task.Work.Placement?.Regions ?? []).ToHashSet(StringComparer.Ordinal);
        var avoid = (task.Work.Placement?.Avoid ?? []).ToHashSet(StringComparer.Ordinal);
        if (regions.Count > 0 && regions.All(avoid.Contains))
            scope.Add(path, "avoids every region it allows, so the task could never start.",
                "Remove a region from avoid.");
        if (task.Inputs is null || regions.Count + avoid.Count == 0) return;
        foreach (var (region, uri) in FileRegionsOf(task.Inputs))
        {
            var excluded = avoid.Contains(region) || (regions.Count > 0 && !regions.Contains(region));
            if (!excluded) continue;
            scope.Add(path, $"task {task.Name} may not run in {region}, the only region that can read {Words.Shown(uri)}.",
                $"Allow {region}.");
            return;
        }
    }
}
