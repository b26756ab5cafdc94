using System.Text.RegularExpressions;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>
/// Gives all attempts of a task the same paths on a node, because training libraries store whole paths in their
/// checkpoints. While an attempt runs, its folder lies in <c>tasks/</c>, and its own name is a link to that.
/// </summary>
internal static partial class TaskPaths
{
    /// <summary>The folder of a volume that holds the shared folders of gangs.</summary>
    public const string VolumeRoot = "lepton-checkpoints";

    /// <summary>The members of a gang have their paths below this, whatever state folders their agents have.</summary>
    public const string GangState = "/run/lepton-gang";

    private const string Name = "tasks";

    public static string Root(string stateFolder) => Path.Combine(stateFolder, Name);

    public static string In(string stateFolder, TaskId task) =>
        Path.Combine(Root(stateFolder), AttemptFolder.NameOf(new(task, 1))[..^"_1".Length]);

    /// <summary>Whether a path is one that <see cref="In"/> returns. Engines would split it at a comma.</summary>
    public static bool IsOfTask(string path) => TaskPath().IsMatch(path) && Path.GetFullPath(path) == path;

    /// <summary>Whether a path is that of a gang's shared folder.</summary>
    public static bool IsOnVolume(string path) => VolumePath().IsMatch(path) && Path.GetFullPath(path) == path;

    /// <summary>The attempt that a path of this machine leads to; null if there is none.</summary>
    public static Assignment? HolderOf(string path)
    {
        try
        {
            return AgentJson.Read<Assignment>(File.ReadAllText(Path.Combine(path, AttemptFolder.AssignmentName)));
        }
        catch (Exception none) when (none is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Whether both are members of one start of a gang.</summary>
    public static bool ArePeers(Assignment? one, Assignment? other) =>
        one?.Run.Gang is { } a && other?.Run.Gang is { } b
        && (one.Run.Task.Job, a.First, a.Epoch, a.Order) == (other.Run.Task.Job, b.First, b.Epoch, b.Order);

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
        if (Of(home) is not null && (HolderOf(home) is not { } holder || ArePeers(holder, HolderOf(attemptFolder))))
        {
            File.Delete(home);
        }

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

    /// <summary>Makes the path of an earlier attempt lead to this one, where that is possible.</summary>
    /// <remarks>The path must be free, and in the <c>tasks/</c> of an agent of this user on this machine.</remarks>
    public static void Link(string earlier, string home)
    {
        try
        {
            if (Path.GetDirectoryName(earlier) is not ['/', ..] root || Path.GetFileName(root) != Name
                || FileCalls.StateOf(root) is not { Kind: FileKind.Folder } state || state.Owner != FileRights.User
                || !Directory.Exists(AttemptFolder.Root(Path.GetDirectoryName(root)!)))
            {
                return;
            }

            if (IsDangling(earlier)) File.Delete(earlier);
            Directory.CreateSymbolicLink(earlier, home);
        }
        catch (Exception taken) when (taken is IOException or UnauthorizedAccessException)
        {
            // The path is taken, so the program finds no link.
        }
    }

    public static void Unlink(string earlier, string home)
    {
        try
        {
            if (Of(earlier) == home) File.Delete(earlier);
        }
        catch (Exception stays) when (stays is IOException or UnauthorizedAccessException)
        {
            // The link leads nowhere, and the next start of its agent removes it.
        }
    }

    /// <summary>Completes a move during which an earlier agent died.</summary>
    public static void Recover(string stateFolder)
    {
        if (!Directory.Exists(Root(stateFolder))) return;
        foreach (var link in Directory.GetFiles(Root(stateFolder)).Where(IsDangling)) File.Delete(link);
        foreach (var home in Directory.GetDirectories(Root(stateFolder)).Where(home => Of(home) is null))
        {
            var file = Path.Combine(home, AttemptFolder.AssignmentName);
            var assignment = File.Exists(file) ? AgentJson.Read<Assignment>(File.ReadAllText(file)) : null;
            if (assignment is null) Deletions.TryDelete(new(home), WhyDeleted.Remakable);
            else Native.Rename(home, AttemptFolder.Of(stateFolder, assignment.Attempt).Path);
        }
    }

    private static bool IsDangling(string path) => Of(path) is { } target && !Directory.Exists(target);

    [GeneratedRegex(@"^/[^,""\n\0]*/tasks/[\w.-]+_\d+\z")]
    private static partial Regex TaskPath();

    [GeneratedRegex($@"^/[^,""\n\0]*/{VolumeRoot}/[^/,""\n\0]+/\w+\z")]
    private static partial Regex VolumePath();
}
