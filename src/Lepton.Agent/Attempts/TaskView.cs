namespace Lepton.Agent.Attempts;

/// <summary>The paths under which a program finds the folder of its attempt.</summary>
/// <param name="Restored">The paths of the attempts that led to its checkpoint, the first one first.</param>
/// <param name="Mounted">The paths that lead to the folder for this attempt alone.</param>
/// <param name="Home">The one of those that the program is told; null if it is told where the folder lies.</param>
internal sealed record TaskView(IReadOnlyList<string> Restored, IReadOnlyList<string> Mounted, string? Home)
{
    private const int PathsKept = 8;

    public static TaskView None { get; } = new([], [], null);

    /// <summary>Returns null if the attempt has none.</summary>
    public static TaskView? Read(AttemptFolder folder) =>
        File.Exists(FileIn(folder)) ? AgentJson.Read<TaskView>(File.ReadAllText(FileIn(folder))) : null;

    public void Save(AttemptFolder folder) => WholeFile.Write(FileIn(folder), AgentJson.Write(this));

    /// <summary>The paths for the index of a new checkpoint: the first attempt's, and the newest ones.</summary>
    public List<string> ForIndex(AttemptFolder folder)
    {
        var all = Restored.Append(Home ?? folder.Home).Append(folder.Shared).OfType<string>().ToList();
        return [.. all.Take(1).Union(all.TakeLast(PathsKept - 1))];
    }

    private static string FileIn(AttemptFolder folder) => Path.Combine(folder.Path, "paths.json");
}
