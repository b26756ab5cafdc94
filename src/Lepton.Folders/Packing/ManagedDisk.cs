using System.Formats.Tar;
using System.Text;
using Lepton.Linux;

namespace Lepton.Folders.Packing;

/// <summary>Walks by the calls of .NET alone, for macOS and Windows.</summary>
internal sealed class ManagedDisk : IDisk
{
    /// <summary>As many links as Linux follows in one path.</summary>
    private const int MostLinks = 40;

    /// <summary>Windows has no right to execute, so every file gets it: a script must be able to start.</summary>
    private const UnixFileMode ModeOnWindows = (UnixFileMode)0b111_101_101;

    private static readonly char[] s_separators = [Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar];

    public static string WithSlashes(string path) => path.Replace(Path.DirectorySeparatorChar, '/');

    public List<byte[]>? Names(byte[] folder, out string why)
    {
        why = "";
        try
        {
            var paths = Directory.EnumerateFileSystemEntries(Encoding.UTF8.GetString(folder));
            return [.. paths.Select(path => Encoding.UTF8.GetBytes(Path.GetFileName(path)))];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            why = failure is UnauthorizedAccessException ? "Permission denied" : failure.Message;
            return null;
        }
    }

    public IHeldFile? Hold(byte[] path, bool follow)
    {
        var text = Encoding.UTF8.GetString(path);
        return (follow ? WithoutLinks(text) : text) is { } found && Path.Exists(found) ? new Held(found) : null;
    }

    /// <summary>Resolves step by step, because <c>..</c> behind a link leads to the parent of its target.</summary>
    private static string? WithoutLinks(string path)
    {
        var at = Path.GetPathRoot(path)!;
        var left = new Stack<string>(path[at.Length..].Split(s_separators).Reverse());
        for (var links = 0; left.TryPop(out var step);)
        {
            if (step is "" or ".") continue;
            var next = step == ".." ? Path.GetDirectoryName(at) ?? at : Path.Join(at, step);
            if (!Path.Exists(next)) return null;
            if (new FileInfo(next).LinkTarget is not { } target)
            {
                at = next;
                continue;
            }

            if (++links > MostLinks) return null;
            var root = Path.GetPathRoot(target) ?? "";
            if (root.Length > 0) at = Path.GetFullPath(root, at);
            foreach (var part in target[root.Length..].Split(s_separators).Reverse()) left.Push(part);
        }

        return at;
    }

    /// <summary>
    /// .NET shows pipes, sockets and devices as empty files, and opening a pipe would hang. Only its tar writer tells
    /// them apart.
    /// </summary>
    private static FileKind KindOfEmpty(string path)
    {
        using var archive = new MemoryStream();
        try
        {
            using (var writer = new TarWriter(archive, leaveOpen: true)) writer.WriteEntry(path, "entry");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A failure to open a file carries the system's error. The writer refuses a socket without one.
            return failure.HResult == new IOException().HResult ? FileKind.Socket : FileKind.File;
        }

        archive.Position = 0;
        using var reader = new TarReader(archive);
        return reader.GetNextEntry()?.EntryType switch
        {
            TarEntryType.Fifo => FileKind.Pipe,
            TarEntryType.CharacterDevice or TarEntryType.BlockDevice => FileKind.CharacterDevice,
            _ => FileKind.File,
        };
    }

    private sealed class Held(string path) : IHeldFile
    {
        public FileState? State
        {
            get
            {
                FileSystemInfo info = Directory.Exists(path) ? new DirectoryInfo(path) : new FileInfo(path);
                if (info.LinkTarget is not null) return new FileState(FileKind.Link, 0, 0, 0, 0, 0);
                if (!info.Exists) return null;
                var size = (info as FileInfo)?.Length ?? 0;
                var kind = info is DirectoryInfo ? FileKind.Folder
                    : size == 0 && !OperatingSystem.IsWindows() ? KindOfEmpty(path)
                    : FileKind.File;
                var writtenAt = (info.LastWriteTimeUtc - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
                var mode = OperatingSystem.IsWindows() ? ModeOnWindows : info.UnixFileMode;
                return new FileState(kind, size, 0, 0, writtenAt, writtenAt) { Mode = mode };
            }
        }

        public string Path => path;

        public string Place => WithSlashes(WithoutLinks(path) ?? path);

        public string Target
        {
            get
            {
                var target = WithSlashes(new FileInfo(path).LinkTarget ?? "");
                var hasDrive = System.IO.Path.IsPathRooted(target) && !target.StartsWith('/');
                return RawName.ToText(Encoding.UTF8.GetBytes(hasDrive ? "/" + target : target));
            }
        }

        public Stream Open() =>
            new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);

        public void Dispose()
        {
        }
    }
}
