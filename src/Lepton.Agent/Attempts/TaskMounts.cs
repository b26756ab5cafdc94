using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>The folders and files of the node that a container or pod sees, each under its own path.</summary>
internal static class TaskMounts
{
    public static List<(string Path, bool ReadOnly)> Of(
        AttemptFolder folder, string? input, IEnumerable<string> shared, IEnumerable<string> readOnly)
    {
        // A file must exist to be mounted.
        File.AppendAllText(folder.Metrics, "");
        string[] written = [folder.Work, folder.Out, folder.DefaultCheckpoint, folder.Metrics, .. shared];
        var read = folder.OnNode.Except(written).Where(Directory.Exists).Concat(readOnly).ToList();
        if (input is not null) read.Add(input);
        return [.. written.Union(read).Select(path => (path, !written.Contains(path)))];
    }

    /// <summary>The folders that a program saves in, and their paths if the attempt's folder were another.</summary>
    /// <remarks>Engines would split a path at a comma, so such a path gets no mounts.</remarks>
    public static IEnumerable<(string Source, string Target)> Below(string other, AttemptFolder folder) =>
        from own in new[] { folder.Work, folder.Shared is null ? folder.DefaultCheckpoint : folder.Checkpoint }
        where other.StartsWith('/') && !other.AsSpan().ContainsAny(",\"\n")
        select (own, Path.Join(other, Path.GetFileName(own)));

    /// <summary>The checkpoint folder and its path in the image; null unless the spec names such a path.</summary>
    public static (string Source, string Target)? CheckpointOf(TaskTemplate task, AttemptFolder folder) =>
        task.CheckpointFolder is ['/', ..] target ? (folder.Checkpoint, target) : null;
}
