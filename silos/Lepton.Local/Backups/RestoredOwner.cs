using System.Text;
using Lepton.Linux;

namespace Lepton.Local.Backups;

/// <summary>Gives what root restores to the silo's user, also if the restore fails.</summary>
/// <remarks>That is the owner of the replaced database, or else of the folder, its parent or the backup.</remarks>
internal sealed class RestoredOwner(string folder, string backup) : IDisposable
{
    private const uint SameGroup = uint.MaxValue;

    private static readonly EnumerationOptions s_withoutLinks =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    private readonly uint _user = !OperatingSystem.IsLinux() || FileRights.User != 0 ? 0
        : OwnerOf(Path.Combine(folder, "region.db"))
            ?? new[] { folder, Path.GetDirectoryName(folder), backup }.Select(OwnerOf).FirstOrDefault(id => id > 0)
            ?? 0;

    private readonly bool _isNew = !Directory.Exists(folder) || !Directory.EnumerateFileSystemEntries(folder).Any();

    public void Dispose()
    {
        if (_user == 0 || !Directory.Exists(folder)) return;
        List<string> paths =
            [.. Directory.GetFiles(folder, "region.db*"), .. Directory.GetDirectories(folder, "replaced-*")];
        if (_isNew) paths.Add(folder);
        if (new DirectoryInfo(Path.Combine(folder, "data")) is { Exists: true, LinkTarget: null, FullName: var data }
            && OwnerOf(data) == 0)
        {
            paths.AddRange([data, .. Directory.GetFileSystemEntries(data, "*", s_withoutLinks)]);
        }

        // A folder changes its owner after its content, so that the user cannot swap anything in it meanwhile.
        foreach (var path in paths.OrderByDescending(path => path.Length))
        {
            FileRights.Give(Encoding.UTF8.GetBytes(path), _user, SameGroup);
        }
    }

    private static uint? OwnerOf(string? path) => Path.Exists(path) ? FileCalls.StateOf(path)?.Owner : null;
}
