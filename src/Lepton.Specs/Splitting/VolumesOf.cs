using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Specs;

/// <summary>The volumes of a task, and the folder on one of them where its checkpoints stay.</summary>
internal static class VolumesOf
{
    public const string Placeholder = "volumes.";

    private const string Index = "${index}";

    /// <summary>The volume of <c>checkpoint.path</c> need not be listed. Returns null for none.</summary>
    public static ImmutableArray<string>? Names(WorkDocument work) =>
        (work.Volumes ?? []).Append(VolumeAbilities.VolumeOf(work.Checkpoint?.Path)).OfType<string>().Distinct()
            .Order(StringComparer.Ordinal).ToImmutableArray() is { IsEmpty: false } names ? names : null;

    public static void Check(PlannedTask task, SplitScope scope)
    {
        if (task.Work.Checkpoint?.Path is not { } path) return;
        var (at, segments) = (task.Path.Field("checkpoint").Field("path"), path.TrimEnd('/').Split('/'));
        var isName = segments[0].Length is > 0 and < 64
            && segments[0].All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');
        if (!isName || segments.Length < 2 || segments.Any(segment => segment is "" or "." or ".."))
        {
            scope.Add(at, "is not a volume's name and a folder on it.", "For example scratch/llama/${index}.");
        }
        else if (path.Replace(Index, "", StringComparison.Ordinal).Contains("${", StringComparison.Ordinal))
        {
            scope.Add(at, "takes no placeholder but ${index}.", "Name the folder by ${index}.");
        }
        else if (task.Copies > 1)
        {
            scope.Add(at, "would be shared by copies, which must not resume from each other.", "Remove it.");
        }
        else if (task.Count > (task.Work.Gang?.Size ?? 1) && !path.Contains(Index, StringComparison.Ordinal))
        {
            var tasks = Words.Number(task.Count);
            scope.Add(at, $"is one folder for {tasks} tasks, which would overwrite each other.", "Add /${index}.");
        }
    }
}
