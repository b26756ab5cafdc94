using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Reads <c>checkpoint.folder</c>.</summary>
internal static class CheckpointFolders
{
    public static TimeSpan? IntervalOf(WorkDocument work) =>
        work.Checkpoint?.Every ?? (work.Checkpoint?.Folder is null ? null : TaskTemplate.EverySave);

    /// <summary>The folder as a path below the task's files, or as an absolute one.</summary>
    public static string? Of(WorkDocument work)
    {
        if (work.Checkpoint?.Folder?.Replace('\\', '/') is not { } folder) return null;
        var path = folder.StartsWith('/') ? folder : $"{work.Run?.Workdir ?? "."}/{folder}";
        var names = new List<string>();
        foreach (var name in path.Split('/').Where(name => name is not ("" or ".")))
        {
            if (name == ".." && names is [.., not ".."]) names.RemoveAt(names.Count - 1);
            else names.Add(name);
        }

        return (path.StartsWith('/') ? "/" : names.Count == 0 ? "." : "") + string.Join('/', names);
    }

    public static void Check(PlannedTask task, SplitScope scope)
    {
        if (task.Work.Checkpoint is { OwnFilesOnly: true, Path: not null })
        {
            Refuse("ownFilesOnly", "has no effect on a volume, where all members share one folder.", "Remove it.");
        }

        if (task.Work.Checkpoint is { Shared: not null } saves)
        {
            var conflict = saves.Path is not null ? "cannot be combined with checkpoint.path."
                : saves.OwnFilesOnly == true ? "cannot be combined with checkpoint.ownFilesOnly."
                : task.Work.Gang is null ? "applies only to a gang."
                : null;
            if (conflict is not null) Refuse("shared", conflict, "Remove it.");
            else if (saves.Folder is null) Refuse("shared", "needs a folder to share.", "Set checkpoint.folder.");
            else if (saves.Shared == true && saves.Folder.Split('/').All(step => step is "" or "."))
            {
                Refuse("shared", "cannot share the working folder.", "Let the program save in a folder below it.");
            }
        }

        if (Of(task.Work) is { } folder && Problem(folder, task.Work) is var (what, hint)) Refuse("folder", what, hint);

        void Refuse(string field, string problem, string remedy)
        {
            var own = task.Path.Field("checkpoint").Field(field);
            scope.Add(scope.Holds(own) ? own : SpecPath.Root.Field("checkpoint").Field(field), problem, remedy);
        }
    }

    private static (string What, string Hint)? Problem(string folder, WorkDocument work) => folder switch
    {
        _ when work.Checkpoint!.Path is not null =>
            ("cannot be combined with checkpoint.path.", "Remove it, and give ${checkpoint} to the program."),
        _ when folder.StartsWith('~') || folder.Any(c => c is '$' or '*' || char.IsControl(c)) =>
            ("must be a plain path, and so must run.workdir.", "Name the folder above the part that varies."),
        _ when folder == "/" || folder.Split('/').Contains("..") =>
            ("leads out of the task's working folder.", "Name a folder below it, such as out."),
        ['/', ..] when work.Run?.Image is null => (
            $"is {folder} on the node, which other tasks would share.",
            "Let the program save below its working folder, or use a volume with checkpoint.path."),
        ['/', ..] when folder.AsSpan().ContainsAny(",\"") =>
            ("has a comma or a quote, which a container's mount cannot have.", "Use another folder."),
        ['/', ..] when folder == work.Run?.Workdir?.TrimEnd('/') =>
            ("would hide the files of the image in run.workdir.", "Name a folder below it."),
        not ['/', ..] when work is { Run: { UsesEntryPoint: true }, Files: null } =>
            ("is relative to the image's working folder, which is not known.", "Use its absolute path in the image."),
        _ when work is { Deadline: not null, Checkpoint.Every: null } && SpotOf.Model(work) == SpotChoice.Allow => (
            "does not say how much work a lost spot node costs before the deadline.",
            "Add checkpoint.every with the time between the program's saves."),
        _ => null,
    };
}
