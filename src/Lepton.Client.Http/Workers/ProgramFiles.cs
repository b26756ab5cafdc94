using Lepton.Folders.Ignoring;

namespace Lepton.Client;

/// <summary>Finds what of a program's folder is uploaded: no hidden files, and no credentials.</summary>
/// <remarks>A <c>!</c> rule in the folder's <c>.leptonignore</c> includes a credential file.</remarks>
internal sealed class ProgramFiles(string folder)
{
    private readonly SortedSet<string> _credentials = new(StringComparer.Ordinal);

    private readonly IgnoreRule[] _rules = Path.Combine(folder, ".leptonignore") is var path && File.Exists(path)
        ? [.. File.ReadLines(path).Select(IgnoreRule.Of).OfType<IgnoreRule>()]
        : [];

    /// <summary>Names the credential files that were left out; null: none.</summary>
    public string? Note => _credentials.Count == 0 ? null : CredentialFiles.Note(_credentials);

    public IEnumerable<FileInfo> Find() => Below(new DirectoryInfo(folder), [], isHidden: false);

    private IEnumerable<FileInfo> Below(DirectoryInfo parent, string[] above, bool isHidden)
    {
        var options = new EnumerationOptions { AttributesToSkip = 0, IgnoreInaccessible = isHidden };
        foreach (var entry in parent.EnumerateFileSystemInfos("*", options))
        {
            string[] steps = [.. above, entry.Name];
            var hides = isHidden || (entry.Attributes & (FileAttributes.Hidden | FileAttributes.System)) != 0;
            if (entry is FileInfo file)
            {
                if (Travels(file, steps, hides)) yield return file;
            }
            else if (!isHidden)
            {
                // Hidden folders can be large, so only their own files are looked at, such as .aws/credentials.
                foreach (var inner in Below((DirectoryInfo)entry, steps, hides)) yield return inner;
            }
        }
    }

    private bool Travels(FileInfo file, string[] steps, bool isHidden)
    {
        var real = file.LinkTarget is null ? file : file.ResolveLinkTarget(returnFinalTarget: true) as FileInfo;
        var name = string.Join('/', steps);
        var holdsCredentials = CredentialFiles.HasName(name)
            || (real is { Exists: true }
                && (CredentialFiles.HasName(real.FullName.Replace(Path.DirectorySeparatorChar, '/'))
                    || CredentialFiles.HasContent(real.Length, real.OpenRead)));
        if (!holdsCredentials) return !isHidden;
        if (CredentialFiles.IsIncluded(steps, LeavesOut)) return true;
        if (LeavesOut(steps, isFolder: false) is null) _credentials.Add(name);
        return false;
    }

    private bool? LeavesOut(string[] steps, bool isFolder) =>
        !_rules.LastOrDefault(rule => rule.Matches(steps, isFolder))?.TakesBack;
}
