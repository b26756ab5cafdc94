using System.IO.Enumeration;

namespace Lepton.Agent.Caching;

/// <summary>Gives a task a file or folder of the cache in a way that lets it spoil nothing.</summary>
internal static class HandOut
{
    private const UnixFileMode ReadOnly = UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>Makes a file fit for the cache. Only the folders above it decide who reaches it.</summary>
    public static void Seal(string path)
    {
        if (OperatingSystem.IsLinux()) File.SetUnixFileMode(path, ReadOnly);
    }

    /// <summary>Whether a file of an attempt's folder is the cache's, so that it must keep its owner.</summary>
    public static bool IsSealed(UnixFileMode mode) => (mode & (UnixFileMode)0b111_111_111) == ReadOnly;

    /// <summary>Makes a file of the task's own, which shares its blocks where the file system has reflinks.</summary>
    public static void Copy(string from, string to)
    {
        File.Copy(from, to, overwrite: true);
        Unseal(to);
    }

    /// <summary>Lets a task write to a file that is no longer the cache's.</summary>
    public static void Unseal(string path)
    {
        if (OperatingSystem.IsLinux()) File.SetUnixFileMode(path, ReadOnly | UnixFileMode.UserWrite);
    }

    /// <param name="isReadOnly">The task can neither write to the file nor change its mode: a link will do.</param>
    public static void Give(string from, string to, bool isReadOnly, CancellationToken cancel)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(to)!);
        if (!Directory.Exists(from))
        {
            GiveFile(from, to, isReadOnly);
            return;
        }

        Directory.CreateDirectory(to);
        var all = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 };
        var below = new FileSystemEnumerable<(string, bool)>(
            from, (ref entry) => (entry.ToFullPath(), entry.IsDirectory), all);
        foreach (var (path, isFolder) in below)
        {
            cancel.ThrowIfCancellationRequested();
            var target = string.Concat(to, path.AsSpan(from.Length));
            if (isFolder) Directory.CreateDirectory(target);
            else GiveFile(path, target, isReadOnly);
        }
    }

    private static void GiveFile(string from, string to, bool isReadOnly)
    {
        if (!isReadOnly || !Native.Link(from, to)) Copy(from, to);
    }
}
