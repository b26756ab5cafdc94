using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Checks a task's <c>setup</c>, and turns it into the model.</summary>
internal static class SetupOf
{
    public static void Check(PlannedTask task, SplitScope scope)
    {
        if (task.Work.Setup is not { } setup) return;
        var own = task.Path.Field("setup");
        var at = scope.Holds(own) ? own : SpecPath.Root.Field("setup");
        if ((setup.File is null) == (setup.Script is null))
        {
            scope.Add(at, "takes either a file or a script.", "For example setup: requirements.txt.");
        }
        else if (task.Work.Files is null && (setup.File is not null || setup.Key is { Count: > 0 }))
        {
            scope.Add(at, $"reads the files of task {task.Name}, which has none.", "Add `files: .`");
        }
        else if (task.Work.Run?.Handler is not null)
        {
            scope.Add(at, "is not supported with run.handler noop, which runs no process.", "Remove it.");
        }
    }

    public static TaskSetup? Model(SetupDocument? setup)
    {
        if (setup is null) return null;
        var made = setup.File switch
        {
            null => new TaskSetup(SetupKind.Script, null) { Script = setup.Script },
            SetupDocument.Auto => new TaskSetup(SetupKind.Auto, null),
            var file => new TaskSetup(TaskSetup.KindOf(file)!.Value, file),
        };
        return made with
        {
            ChecksPipes = true,
            Python = setup.Python,
            Extras = [.. setup.Extras ?? []],
            KeyFiles = [.. setup.Key ?? []],
            TimeLimit = setup.TimeLimit ?? made.TimeLimit,
        };
    }
}
