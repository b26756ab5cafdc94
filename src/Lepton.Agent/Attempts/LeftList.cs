using System.Globalization;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>A file, a symbolic link or an empty folder that an attempt has left.</summary>
/// <param name="Name">Its path below the listed folder, as <see cref="RawName"/> writes it.</param>
/// <param name="State">Its kind is a file, a link or a folder.</param>
internal readonly record struct LeftEntry(string Name, FileState State)
{
    /// <summary>What a link says. An absolute path into the listed folder is made relative.</summary>
    public string? Target { get; init; }

    /// <summary>The link within the output folder through which this entry has its name, if any.</summary>
    public (string Name, string LeadsTo)? Via { get; init; }

    public bool IsFile => State.Kind == FileKind.File;

    public long SizeBytes => IsFile ? State.SizeBytes : 0;

    /// <param name="content">That of the file. Links and folders have the empty content.</param>
    public ArtifactRef With(ArtifactRef content) => content with
    {
        Name = Name,
        IsExecutable = IsFile && State.IsExecutable,
        Link = Target,
        IsFolder = State.Kind == FileKind.Folder,
        Via = Via?.Name,
        ViaTarget = Via?.LeadsTo,
    };
}

/// <param name="Why">Reads on from "'NAME' is".</param>
/// <param name="IsLoss">It cannot be read, so it may hold a result.</param>
internal readonly record struct LeftOut(string Name, string Why, bool IsLoss = false);

/// <summary>What an attempt has left in one of its folders, by name, and what is left out of that.</summary>
internal sealed record LeftList(IReadOnlyList<LeftEntry> Entries, IReadOnlyList<LeftOut> LeftOut)
{
    public static readonly LeftList None = new([], []);

    /// <summary>Names what is left out, and why. Null if nothing is.</summary>
    public string? Note => LeftOut.Count == 0 ? null : string.Join(
        "; ",
        from one in LeftOut
        group one.Name by one.Why into same
        select $"{same.Key}: {OutputFiles.Listing([.. same])}");

    /// <summary>Everything in the output folder. A link into the task's folders counts as what it leads to.</summary>
    /// <param name="task">The launcher of a notebook or a workspace keeps its token and its marks there.</param>
    public static LeftList OfOutputs(AttemptFolder folder, TaskTemplate? task = null) =>
        new FolderWalk(folder.Out, folder.OfTask)
        {
            FollowsLinks = true,
            IsOfLepton = name => name is ".workspace" or ".notebook" or ".notebook-draft" or ".notebooks-draft"
                && task?.IsInteractive() == true,
        }.List();

    /// <summary>What is new or changed in the working folder, without what can be made again.</summary>
    /// <remarks>Times alone would not tell, because programs copy and unpack files with their old times.</remarks>
    public static LeftList OfWork(AttemptFolder folder)
    {
        var all = AllOfWork(folder);
        if (all is { Entries: [], LeftOut: [] }) return all;
        var given = folder.ReadGivenFiles().ToHashSet(StringComparer.Ordinal);
        return new(
            [.. all.Entries.Where(entry => !given.Contains(KeyOf(entry)))],
            [.. all.LeftOut.Where(one => !given.Contains(KeyOf(one)))]);
    }

    /// <summary>Records what is in the working folder before the program starts, also for a later agent.</summary>
    public static void NoteGiven(AttemptFolder folder)
    {
        var all = AllOfWork(folder);
        List<string> keys = [.. all.Entries.Select(KeyOf), .. all.LeftOut.Select(KeyOf)];
        if (keys.Count > 0) folder.SaveGivenFiles(keys);
    }

    private static LeftList AllOfWork(AttemptFolder folder)
    {
        var saves = folder.CheckpointInWork is { } own ? Path.GetFullPath(own, "/").Trim('/') : null;
        return saves == "" ? None : new FolderWalk(folder.Work, folder.OfTask)
        {
            IsOfLepton = name => name == saves || name.StartsWith(".lepton-", StringComparison.Ordinal),
            LeavesOutRemakable = true,
        }.List();
    }

    private static string KeyOf(LeftEntry entry) =>
        string.Create(CultureInfo.InvariantCulture, $"{entry.State.SizeBytes} {entry.State.WrittenAt} {entry.Name}");

    private static string KeyOf(LeftOut one) => $"- - {one.Name}";
}
