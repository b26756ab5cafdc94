using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Joins the working files of a task's attempts, and names them so that none hides an output.</summary>
internal static class WorkingFileList
{
    /// <summary>The name of the <see cref="OutputList"/> that stands for many working files.</summary>
    public const string Name = "all-working-files.json";

    /// <summary>With more working files, the last name in a record is that of their list.</summary>
    public const int InRecordAtMost = 32;

    /// <summary>The folder of a working file whose name an output has taken.</summary>
    private const string Apart = "working-folder/";

    /// <summary>Those of all attempts, newest first. A later attempt starts without the files of the earlier.</summary>
    public static ImmutableArray<ArtifactRef> Of(TaskRow? row) =>
    [
        .. (row?.Attempts ?? []).OrEmpty().Reverse().SelectMany(attempt => attempt.End?.WorkingFiles ?? []),
        .. (row?.EarlierWorkingFiles ?? []).OrEmpty(),
    ];

    /// <summary>The newest note about working files that cannot be downloaded.</summary>
    public static string? NoteOf(TaskRow? row) => Noted(row) is not { } last
        ? null
        : (last.Number == row!.Attempt ? "" : $"attempt {last.Number}: ") + last.End!.WorkingFilesNote;

    /// <summary>The node with the files that <see cref="NoteOf"/> names.</summary>
    public static HeldPlace? WithheldOf(TaskRow? row) => Noted(row)?.End!.Withheld;

    /// <summary>A file of a list lies where its list says.</summary>
    public static ArtifactRef InList(ArtifactRef file, ArtifactRef list) =>
        list.Held is null ? file : file with { Held = list.Held };

    /// <summary>The newest file of each name, under the names by which they are downloaded.</summary>
    public static ImmutableArray<ArtifactRef> Beside(
        ImmutableArray<ArtifactRef> newestFirst, ImmutableArray<ArtifactRef> outputs)
    {
        if (newestFirst.IsDefaultOrEmpty) return [];
        var same = outputs.OrEmpty().Select(output => (output.Name, output.Sha256)).ToHashSet();
        var files = newestFirst.DistinctBy(file => file.Name).Where(file => !same.Contains((file.Name, file.Sha256)))
            .OrderBy(file => file.Name, StringComparer.Ordinal).ToList();
        var free = OutputList.Beside(files, [.. outputs.OrEmpty().Select(output => output.Name)])
            .Where(file => !file.Name.StartsWith(Apart, StringComparison.Ordinal)).ToHashSet();

        // One attempt may have a file where another has a folder.
        var folders = files.SelectMany(file => CheckpointIndex.Above(file.Name).Except([file.Name])).ToHashSet();
        return
        [
            .. files.Select(file =>
                free.Contains(file) && !folders.Contains(file.Name) ? file : file with { Name = Apart + file.Name }),
        ];
    }

    /// <summary>The name in the working folder of a file that <see cref="Beside"/> has named.</summary>
    public static string OwnName(string name) =>
        name.StartsWith(Apart, StringComparison.Ordinal) ? name[Apart.Length..] : name;

    private static AttemptRecord? Noted(TaskRow? row) =>
        row?.Attempts.OrEmpty().LastOrDefault(attempt => attempt.End?.WorkingFilesNote is not null);
}
