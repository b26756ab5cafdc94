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

    /// <summary>
    /// Those of all attempts, newest first, and the outputs of earlier attempts, which are marked as
    /// <see cref="ArtifactRef.IsUndeclared"/>. A later attempt starts without the files of the earlier.
    /// </summary>
    public static ImmutableArray<ArtifactRef> Of(TaskRow? row)
    {
        var replaced = (row?.Current?.End?.Artifacts ?? []).OrEmpty().Where(output => output.Listed == 0)
            .Select(output => output.Name).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. row?.Current?.End?.WorkingFiles ?? [],
            .. (row?.Attempts ?? []).OrEmpty().Reverse().Skip(1).SelectMany(run => run.End?.ForDownloads() ?? [])
                .Where(file => !(file.IsUndeclared && replaced.Contains(file.Name))),
            .. (row?.EarlierWorkingFiles ?? []).OrEmpty(),
        ];
    }

    /// <summary>The newest note about working files that cannot be downloaded.</summary>
    public static string? NoteOf(TaskRow? row) => Noted(row) is not { } last
        ? null
        : (last.Number == row!.Attempt ? "" : $"attempt {last.Number}: ") + last.End!.WorkingFilesNote;

    /// <summary>The node with the files that <see cref="NoteOf"/> names.</summary>
    public static HeldPlace? WithheldOf(TaskRow? row) => Noted(row)?.End!.Withheld;

    /// <summary>A file of a list lies where its list says, and a list of outputs holds only outputs.</summary>
    public static ArtifactRef InList(ArtifactRef file, ArtifactRef list) => list is { Held: null, IsUndeclared: false }
        ? file
        : file with { Held = list.Held ?? file.Held, IsUndeclared = file.IsUndeclared || list.IsUndeclared };

    /// <summary>The newest file of each name and folder, under the names by which they are downloaded.</summary>
    /// <param name="outputs">Those of the last attempt.</param>
    public static ImmutableArray<ArtifactRef> Beside(
        ImmutableArray<ArtifactRef> newestFirst, ImmutableArray<ArtifactRef> outputs)
    {
        if (newestFirst.IsDefaultOrEmpty) return [];
        var newest = newestFirst.DistinctBy(file => (file.Name, file.IsUndeclared)).ToLookup(file => file.IsUndeclared);
        var earlier = OutputList.Beside([.. newest[true]], [.. outputs.OrEmpty().Select(output => output.Name)]);
        outputs = [.. outputs.OrEmpty(), .. earlier];
        var same = outputs.Select(output => (output.Name, output.Sha256, output.Link)).ToHashSet();
        var files = newest[false].Where(file => !same.Contains((file.Name, file.Sha256, file.Link))).ToList();
        var free = OutputList.Beside(files, [.. outputs.Select(output => output.Name)])
            .Where(file => !file.Name.StartsWith(Apart, StringComparison.Ordinal)).ToHashSet();

        // One attempt may have a file where another has a folder.
        var folders = files.SelectMany(file => CheckpointIndex.Above(file.Name).Except([file.Name])).ToHashSet();
        var moved = files.Where(file => !free.Contains(file) || folders.Contains(file.Name))
            .Select(file => file.Name).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. files.Concat(earlier).OrderBy(file => file.Name, StringComparer.Ordinal)
                .Select(file => file.IsUndeclared ? file with { IsUndeclared = false } : Placed(file, moved)),
        ];
    }

    /// <summary>The name in its own folder of a file that <see cref="Beside"/> has named.</summary>
    public static string OwnName(string name) =>
        name.StartsWith(Apart, StringComparison.Ordinal) ? name[Apart.Length..] : name;

    /// <summary>A link still leads to its target if only one of the two is moved.</summary>
    private static ArtifactRef Placed(ArtifactRef file, HashSet<string> moved)
    {
        string PlaceOf(string name) => moved.Contains(name) ? Apart + name : name;
        var link = OutputLinks.TargetOf(file) is { } target && moved.Contains(file.Name) != moved.Contains(target)
            ? OutputLinks.Relative(PlaceOf(file.Name), PlaceOf(target))
            : file.Link;
        return file with { Name = PlaceOf(file.Name), Link = link };
    }

    private static AttemptRecord? Noted(TaskRow? row) =>
        row?.Attempts.OrEmpty().LastOrDefault(attempt => attempt.End?.WorkingFilesNote is not null);
}
