using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>
/// Gives all attempts of a task the same paths on a node, because training libraries store whole paths in their
/// checkpoints. While an attempt runs, its folder lies in <c>tasks/</c>, and its own name is a link to that.
/// </summary>
internal static class TaskPaths
{
    private const string Name = "tasks";

    public static string Root(string stateFolder) => Path.Combine(stateFolder, Name);

    /// <summary>Plain commands are left out: to move a folder and remove it costs as much as to start one.</summary>
    public static bool AreNeeded(TaskTemplate template) => template.CheckpointEvery is not null
        || template.Files is not null
        || SpecWords.Of(template).Contains("checkpoint", StringComparison.OrdinalIgnoreCase);

    /// <summary>Moves the folder of an attempt to the path of its task. Null: another attempt has that path.</summary>
    public static string? Take(string attemptFolder)
    {
        var stateFolder = Path.GetDirectoryName(Path.GetDirectoryName(attemptFolder))!;
        var attempt = Path.GetFileName(attemptFolder);
        var task = attempt[..attempt.LastIndexOf('_')];
        var home = Path.Combine(Directory.CreateDirectory(Root(stateFolder)).FullName, task);
        if (!Native.Rename(attemptFolder, home)) return null;
        Directory.CreateSymbolicLink(attemptFolder, Path.Combine("..", Name, task));
        return home;
    }

    /// <summary>Where the folder of an attempt lies; null: under its own name.</summary>
    public static string? Of(string attemptFolder) => new DirectoryInfo(attemptFolder).LinkTarget is { } target
        ? Path.GetFullPath(target, Path.GetDirectoryName(Path.GetFullPath(attemptFolder))!)
        : null;

    /// <summary>Moves the folder back, so that the next attempt finds the path free.</summary>
    public static void Release(string attemptFolder, string home)
    {
        File.Delete(attemptFolder);
        if (Directory.Exists(home)) Directory.Move(home, attemptFolder);
    }

    /// <summary>Completes a move during which an earlier agent died.</summary>
    public static void Recover(string stateFolder)
    {
        foreach (var home in Directory.Exists(Root(stateFolder)) ? Directory.GetDirectories(Root(stateFolder)) : [])
        {
            var file = Path.Combine(home, AttemptFolder.AssignmentName);
            var assignment = File.Exists(file) ? AgentJson.Read<Assignment>(File.ReadAllText(file)) : null;
            if (assignment is null) new ConfinedFolder(home).TryDelete();
            else Native.Rename(home, AttemptFolder.Of(stateFolder, assignment.Attempt).Path);
        }
    }
}
