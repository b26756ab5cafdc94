using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Agent.Disks;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Lifecycle;

/// <summary>Keeps the new and changed files of an attempt's working folder, and names those that it cannot.</summary>
/// <remarks>Nothing that happens here changes the outcome of the attempt.</remarks>
internal sealed class WorkingFiles(
    Assignment assignment, AttemptFolder folder, RegionCopies copies, Staging staging, NodeId node, string stateFolder)
    : IAttemptHook
{
    private TaskTemplate Template => assignment.Run.Template;

    /// <summary>Notebooks and workspaces keep their folder as a checkpoint.</summary>
    private WorkingFileShare? Share =>
        Template.WorkingFiles is { } share && !assignment.Run.IsSetupOnly && !Template.IsInteractive() ? share : null;

    public Task<AttemptEnd?> BeforeStart(CancellationToken cancel)
    {
        // The folder of any other task begins without visible files.
        if (Share is not null && Template is not { Files: null, Image: null }) LeftList.NoteGiven(folder);
        return Task.FromResult<AttemptEnd?>(null);
    }

    /// <param name="outputs">Those of the attempt, which are uploaded already.</param>
    /// <param name="cancel">The time for uploads is over.</param>
    public async Task<AttemptEnd> Keep(AttemptEnd end, Outputs outputs, CancellationToken cancel)
    {
        if (Share is not { } share) return end;
        try
        {
            var list = LeftList.OfWork(folder);
            var files = list.Entries.ExceptBy(outputs.FromWork, file => file.Name).ToList();
            var limit = share.LimitOf(Template.GangSize, writesResult: !outputs.MayLack);
            end = end with { WorkingFilesNote = list.Note };
            return files.Count == 0 ? end : await Keep(end, files, limit, cancel);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return end with { WorkingFilesNote = $"its working folder could not be read: {failure.Message}" };
        }
    }

    /// <summary>Takes the newest files that fit. A folder with too many, such as a dataset, comes last.</summary>
    internal static List<LeftEntry> Choose(List<LeftEntry> files, (long Bytes, int Files) limit)
    {
        var (chosen, room) = (new List<LeftEntry>(), limit.Bytes);
        var counts = files.CountBy(file => TopFolder(file.Name)).ToDictionary();
        var ordered = files.OrderBy(file => TopFolder(file.Name) is [_, ..] top && counts[top] > limit.Files)
            .ThenByDescending(file => file.State.ChangedAt);
        foreach (var file in ordered.TakeWhile(_ => chosen.Count < limit.Files))
        {
            if (file.SizeBytes > room) continue;
            chosen.Add(file);
            room -= file.SizeBytes;
        }

        return chosen;
    }

    private async Task<AttemptEnd> Keep(
        AttemptEnd end, List<LeftEntry> files, (long Bytes, int Files) limit, CancellationToken cancel)
    {
        var chosen = Choose(files, limit);
        var names = await new SecretFiles(assignment, folder, staging).Among(folder.Work, chosen, cancel);
        var secret = chosen.FindAll(file => names.Contains(file.Name));
        var upload = new FileUpload(folder, copies, "working file");

        // Small files come first, so that a short time for uploads saves the most.
        var sent = chosen.Except(secret).OrderBy(file => file.SizeBytes).ToList();
        ImmutableArray<ArtifactRef> kept =
            [.. (await upload.Send(folder.Work, sent, cancel)).OrderBy(file => file.Name, StringComparer.Ordinal)];
        var isKept = kept.Select(file => file.Name).ToHashSet(StringComparer.Ordinal);
        if (kept.Length > WorkingFileList.InRecordAtMost)
        {
            var shown = kept[..(WorkingFileList.InRecordAtMost - 1)];
            kept = await upload.WithList(WorkingFileList.Name, kept, shown, cancel);
            isKept.ExceptWith(upload.Unsent);
        }

        var allowed = $"{limit.Files} {(limit.Files == 1 ? "file" : "files")} and {Readable.Size(limit.Bytes)}";
        var left = files.Except(secret).Where(file => !isKept.Contains(file.Name)).ToList();
        string?[] notes =
        [
            Named($"beyond the task's limit of {allowed}", files.Except(chosen)),
            end.WorkingFilesNote,
            Named("may hold a secret", secret),
            .. upload.Lost,
            Named("not sent", left.IntersectBy(upload.Unsent, file => file.Name)),
            left.Count > 0 ? SetAside(left) : null,
        ];
        var note = folder.Masked(string.Join("; ", notes.OfType<string>()));
        return end with
        {
            WorkingFiles = kept.IsEmpty ? null : kept,
            WorkingFilesNote = note.Length == 0 ? null : note,
        };
    }

    /// <summary>The tasks of an array would fill the disks of their nodes.</summary>
    private string? SetAside(List<LeftEntry> left) => Share!.IsAlone(Template.GangSize)
        && UnsentOutputs.SetAsideWork(stateFolder, folder, left.Select(file => file.Name)) is { } at
        ? $"they stay on {node} for {UnsentOutputs.HoursOfWorkingFiles} hours, unless its disk fills, in {at}"
        : null;

    /// <summary>Names the largest first. A folder stands for its files if there are many.</summary>
    private static string? Named(string why, IEnumerable<LeftEntry> files)
    {
        var parts = files.GroupBy(file => TopFolder(file.Name))
            .SelectMany(top => top.Key.Length > 0 && top.Count() > 3
                ? [(Name: $"{top.Key}/ ({top.Count()} files)", Bytes: top.Sum(file => file.SizeBytes))]
                : top.Select(file => (file.Name, Bytes: file.SizeBytes)))
            .OrderByDescending(part => part.Bytes).ThenBy(part => part.Name, StringComparer.Ordinal)
            .Select(part => part.Name).ToList();
        return parts.Count == 0 ? null : $"{why}: {OutputFiles.Listing(parts)}";
    }

    private static string TopFolder(string name) => name[..Math.Max(0, name.IndexOf('/', StringComparison.Ordinal))];
}
