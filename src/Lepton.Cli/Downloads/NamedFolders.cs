namespace Lepton.Cli.Downloads;

/// <summary>Gives the folders of a download the names of their tasks: <c>train/1</c> is a link to <c>2</c>.</summary>
/// <remarks>The files stay in the folders by index, where scripts look for them.</remarks>
internal static class NamedFolders
{
    private const int Shown = 3;

    public static void Link(CommandContext context, string folder, IEnumerable<ChosenOutput> files)
    {
        var tasks = files.Where(file => file.TaskName is not null).DistinctBy(file => file.TaskName).ToList();
        if (tasks.Count == 0) return;
        var pairs = tasks.Take(Shown).Select(task => $"{task.TaskName} is {task.Index}");
        var more = tasks.Count > Shown ? ", ..." : "";
        context.Print.Note($"folders by name and by index: {string.Join(", ", pairs)}{more}");
        if (tasks.FindAll(task => !TryLink(folder, task)) is [var first, ..])
        {
            context.Print.Warn($"the link '{first.TaskName}' cannot be made; its files are in '{first.Index}'");
        }
    }

    private static bool TryLink(string folder, ChosenOutput task)
    {
        // A group that is named like an index would lie in the folder of another task.
        if (task.TaskName!.Split('/')[0].All(char.IsAsciiDigit)) return false;
        var (path, target) = (Path.Combine(folder, task.TaskName), Path.Combine("..", task.Index));
        try
        {
            if (new FileInfo(path).LinkTarget is { } known) return known == target;
            if (TargetPath.Below(folder, task.TaskName).File is null) return false;
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            Directory.CreateSymbolicLink(path, target);
            return true;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
