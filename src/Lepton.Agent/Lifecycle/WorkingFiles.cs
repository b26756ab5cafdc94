using Lepton.Agent.Attempts;
using Lepton.Agent.Holding;
using Lepton.Agent.Transfers;
using Lepton.Model;

namespace Lepton.Agent.Lifecycle;

/// <summary>Hands the working files of an attempt, and its unsent outputs, to the node's held files.</summary>
/// <remarks>Nothing that happens here changes the outcome of the attempt.</remarks>
internal sealed class WorkingFiles(Assignment assignment, AttemptFolder folder, HeldFiles held, Staging staging)
    : IAttemptHook
{
    /// <summary>An agent that has adopted the attempt asks its region for the secrets, for at most this long.</summary>
    private static readonly TimeSpan s_secretsWithin = TimeSpan.FromSeconds(10);

    private TaskTemplate Template => assignment.Run.Template;

    /// <summary>Notebooks and workspaces keep their folder as a checkpoint.</summary>
    private bool HasOwnFiles => !assignment.Run.IsSetupOnly && !Template.IsInteractive();

    private bool KeepsWork => Template.WorkingFiles is not null && HasOwnFiles;

    public Task<AttemptEnd?> BeforeStart(CancellationToken cancel)
    {
        // The folder of any other task begins without files.
        if (KeepsWork && Template is not { Files: null, Image: null }) LeftList.NoteGiven(folder);
        return Task.FromResult<AttemptEnd?>(null);
    }

    /// <param name="outputs">Those of the attempt, which are uploaded or set aside already.</param>
    /// <param name="cancel">Somebody waits for the end. The node then does the rest later.</param>
    public async Task<AttemptEnd> Keep(AttemptEnd end, Outputs outputs, CancellationToken cancel)
    {
        if (!KeepsWork && HasOwnFiles && folder.Confine(folder.Work).Entries(depth: 0, skipsHidden: true).Any())
        {
            folder.WhyItGoes = WhyDeleted.NotKept;
        }

        // The launcher of a workspace or notebook saves last of all, and then exits with one of these codes.
        var isUnsaved = Template.IsInteractive() && !assignment.Run.IsSetupOnly && end.ExitCode is not (0 or 143);
        var work = KeepsWork || isUnsaved ? LeftList.OfWork(folder) : LeftList.None;
        var unsent = folder.Unsent.ToHashSet(StringComparer.Ordinal);
        var left = unsent.Count == 0 ? LeftList.None : LeftList.OfOutputs(folder, Template);
        var files = await Sorted(HeldFile.Out, folder.Out, [.. left.Entries.Where(one => unsent.Contains(one.Name))]);

        // A download has one file of each name, and an output is the more important one.
        var own = work.Entries.ExceptBy(outputs.FromWork, file => file.Name).ToList();
        files.AddRange((await Sorted(HeldFile.Work, folder.Work, own)).Select(file => file with
        {
            File = unsent.Contains(file.File.Name) ? file.File with { Name = $"work/{file.File.Name}" } : file.File,
        }));

        var unread = work.LeftOut.Where(one => one.IsLoss).ToList();
        var remakable = work with { LeftOut = [.. work.LeftOut.Where(one => !one.IsLoss)] };
        if (remakable.Note is { } leftOut) end = end with { WorkingFilesLeftOut = folder.Masked(leftOut) };
        if (files.Count == 0 && unread.Count == 0) return end;

        var set = held.Hold(assignment, folder, files, keepsFolder: unread.Count > 0);
        var record = await held.Record(set, cancel);
        end = end with { WorkingFiles = record.IsEmpty ? null : record };
        if (!set.Withholds) return end;
        List<string> secret = [.. files.Where(file => file.IsWithheld).Select(file => file.File.Name)];
        string?[] notes =
        [
            secret.Count > 0 ? $"may hold a secret: {OutputFiles.Listing(secret)}" : null,
            (work with { LeftOut = unread }).Note,
            $"left on {set.Place.Node} in {(set.IsInPlace ? folder.Path : set.Folder)}",
        ];
        var note = folder.Masked(string.Join("; ", notes.OfType<string>()));
        return end with { WorkingFilesNote = note, Withheld = set.Place };
    }

    /// <summary>Marks the entries that the task's team must not be able to download.</summary>
    private async Task<List<HeldFile>> Sorted(string part, string top, List<LeftEntry> entries)
    {
        if (entries.Count == 0) return [];
        using var limit = new CancellationTokenSource(s_secretsWithin);
        var secret = await new SecretFiles(assignment, folder, staging).Among(top, entries, limit.Token);
        return entries.ConvertAll(entry => HeldFile.Of(entry, part, held.Node.Region, secret.Contains(entry.Name)));
    }
}
