using Lepton.Linux;

namespace Lepton.Agent.Attempts;

/// <summary>
/// Declared outputs that a program has written where it ran, because it knows of no output folder. Links to them in the
/// output folder make them outputs like all others.
/// </summary>
internal static class WorkOutputs
{
    /// <summary>The names of what was found, in order.</summary>
    /// <param name="folder">Of an attempt that writes no more.</param>
    /// <param name="lacking">Patterns of which the output folder has nothing.</param>
    public static IReadOnlyList<string> Adopt(AttemptFolder folder, IReadOnlyList<string> lacking) =>
        [.. Find(folder, lacking).Select(file => file.Name).Where(name => IsLinked(folder, name))];

    /// <summary>The files of the working folder that the patterns name and that the attempt has written.</summary>
    public static IReadOnlyList<LeftEntry> Find(AttemptFolder folder, IReadOnlyList<string> lacking)
    {
        // A pattern like '*' means the output folder: here it would take the program itself along.
        var patterns = lacking.Where(p => p.Any(char.IsLetterOrDigit)).ToList();
        if (patterns.Count == 0) return [];
        var work = new FolderWalk(folder.Work, folder.OfTask) { FollowsLinks = true }.List();
        var (named, beganAt) = (OutputFiles.Choose(work, patterns).Named, folder.BeganAt);

        // Files that the task brought along keep their times: they are no results.
        return
        [
            .. from file in work.Entries
               where file.IsFile && named.Contains(file.Name) && !RawName.HasBytes(file.Name)
               where file.State.WrittenAt >= beganAt
               select file with { Via = null },
        ];
    }

    private static bool IsLinked(AttemptFolder folder, string name)
    {
        try
        {
            folder.Confine(folder.Out).MakeLink(name, Path.Combine(folder.Work, name));
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;       // it stays missing, which is told
        }
    }
}
