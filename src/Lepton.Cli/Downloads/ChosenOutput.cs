using System.Globalization;
using Lepton.Cli.Output;
using Lepton.Client.Wire;

namespace Lepton.Cli.Downloads;

/// <summary>An output of a task of a job.</summary>
/// <param name="Number">Of the task where copies are counted once; null: its job has none.</param>
internal sealed record ChosenOutput(string Task, int? Number, TaskArtifact File)
{
    /// <summary>The name of its task in a job of several groups, such as <c>train/1</c>.</summary>
    public string? TaskName { get; init; }

    /// <summary>It is a file of the working folder, which later steps do not get.</summary>
    public bool IsWorkingFile { get; init; }

    /// <summary>Whichever copy counts, its outputs have the same place.</summary>
    public string Index => Number is { } number
        ? number.ToString(CultureInfo.InvariantCulture)
        : Task[(Task.LastIndexOf('/') + 1)..];

    /// <summary>Its name among the outputs of all tasks of its job.</summary>
    public string InJob => $"{Index}/{File.Name}";

    public static IEnumerable<ChosenOutput> AllOf(TaskSummary task) =>
        task.Artifacts.Concat(task.WorkingFiles ?? []).Select((file, i) => new ChosenOutput(task.Id, task.Number, file)
        {
            TaskName = task.NameInJob,
            IsWorkingFile = i >= task.Artifacts.Length,
        });

    public static int IndexOf(TaskSummary task) =>
        int.Parse(task.Id.AsSpan(task.Id.LastIndexOf('/') + 1), CultureInfo.InvariantCulture);

    /// <param name="file">Where it came to; null: nowhere.</param>
    public OutputLine Line(string? file = null) =>
        new(Task, File.Name, File.SizeBytes, File.Region, File.Sha256, file)
        {
            NameInJob = TaskName,
            WorkingFile = IsWorkingFile ? true : null,
            Node = File.Node,
            Lost = File.Lost,
        };
}
