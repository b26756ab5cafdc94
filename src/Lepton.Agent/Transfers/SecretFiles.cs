using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Agent.Keeping;
using Lepton.Folders.Ignoring;
using Lepton.Model;

namespace Lepton.Agent.Transfers;

/// <summary>Finds the files that nobody has asked for and that the task's team must not be able to download.</summary>
internal sealed class SecretFiles(Assignment assignment, AttemptFolder folder, Staging staging)
{
    /// <summary>Files up to this size are searched for the task's secrets.</summary>
    private const int SearchedBytes = 1 << 20;

    /// <summary>Credential files, and entries with one of the task's secrets in their name or content.</summary>
    /// <param name="top">The folder of the task that has the entries.</param>
    public async Task<HashSet<string>> Among(string top, IReadOnlyList<LeftEntry> entries, CancellationToken cancel)
    {
        if (entries.Count == 0) return [];
        var (files, areKnown) = (new TaskFolder(top, folder.OfTask), await AreSecretsKnown(cancel));
        var mask = new SecretMask(folder.Secrets);
        return [.. entries.Where(entry => IsNamedSo(entry) || (entry.IsFile && Holds(entry))).Select(one => one.Name)];

        bool IsNamedSo(LeftEntry entry) => $"{entry.Name}\n{entry.Target}" is var text && folder.Masked(text) != text;

        bool Holds(LeftEntry file)
        {
            if (CredentialFiles.HasName(file.Name) || CredentialFiles.HasContent(file.SizeBytes, Open)) return true;
            if (file.SizeBytes > SearchedBytes || assignment.Run.Template.Secrets is not { Count: > 0 }) return false;
            try
            {
                using var open = Open();
                var content = new byte[file.SizeBytes];
                open.ReadAtLeast(content, content.Length, throwOnEndOfStream: false);
                return !areKnown || !mask.Take(content, isLast: true).SequenceEqual(content);
            }
            catch (IOException)
            {
                return false;       // its upload meets the same failure, and reports it
            }

            FileStream Open() => new(files.OpenToRead(file.Name), FileAccess.Read);
        }
    }

    /// <summary>An agent that has adopted the attempt must ask for them.</summary>
    private async Task<bool> AreSecretsKnown(CancellationToken cancel)
    {
        if (assignment.Run.Template.Secrets is not { Count: > 0 } || folder.Secrets.Count > 0) return true;
        try
        {
            folder.Secrets = [.. (await staging.Secrets(assignment, cancel)).Values];
            return true;
        }
        catch (Exception unknown) when (unknown is PreparationException or OperationCanceledException)
        {
            return false;
        }
    }
}
