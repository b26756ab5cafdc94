using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>What a runner is given: the files of the attempt are staged, and its placeholders are filled in.</summary>
/// <param name="WorkFolder">The working folder that the spec names; null: the attempt's own.</param>
/// <param name="Secrets">Variables whose values must stand in no file, log or command line.</param>
/// <param name="Input">The path of the task's input; null: it has none.</param>
internal sealed record Workload(
    Assignment Assignment,
    AttemptFolder Folder,
    IReadOnlyList<string> Command,
    string? WorkFolder,
    IReadOnlyDictionary<string, string> Variables,
    IReadOnlyDictionary<string, string> Secrets,
    string? Input)
{
    /// <summary>The user of the task's team; null: it runs as the agent's user.</summary>
    public TeamUser? User { get; init; }

    /// <summary>Folders of the node that outlive the task, and that it may write to.</summary>
    public IReadOnlyList<string> SharedFolders { get; init; } = [];

    /// <summary>Folders of the node that the task reads, and that a container cannot write to.</summary>
    public IReadOnlyList<string> ReadOnlyFolders { get; init; } = [];

    /// <summary>What a task without an image cannot write to; null: nothing is mounted for that.</summary>
    public ReadOnlyMounts? ReadOnlyMounts { get; init; }

    public IReadOnlyList<MappedFolder> MappedFolders { get; init; } = [];

    /// <summary>The task's image, with the path of its volume filled in.</summary>
    public string? Image { get; init; }

    /// <summary>The attempt's own working folder, as the program sees it.</summary>
    public string OwnFolder => Folder.AsSeen(Folder.Work);

    public AttemptId Attempt => Assignment.Attempt;

    public TaskTemplate Template => Assignment.Run.Template;
}
