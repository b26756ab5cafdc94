using System.Formats.Tar;
using System.IO.Compression;
using Lepton.Linux;

namespace Lepton.Folders;

/// <summary>
/// Lays a packed folder out. The archive may come from anywhere: nothing in it leads out of the target, neither by its
/// name nor through a link, as links are made last.
/// </summary>
public static class FolderUnpacker
{
    /// <summary>Whoever unpacks can also remove again.</summary>
    private const UnixFileMode OwnersFolder = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private const UnixFileMode Rights = (UnixFileMode)0x1FF;        // no setuid, setgid or sticky bit

    /// <param name="archive">A tar file, plain or compressed with gzip.</param>
    /// <param name="target">An empty folder.</param>
    /// <param name="cancel">Gives up; what was laid out stays.</param>
    /// <exception cref="InvalidDataException">It is no such archive, or something in it leads out of the
    /// target.</exception>
    public static async Task Unpack(Stream archive, string target, CancellationToken cancel)
    {
        var links = new Dictionary<string, string>(StringComparer.Ordinal);
        var renamed = new List<string>();
        try
        {
            await using var unzipped = IsGzip(archive)
                ? new GZipStream(archive, CompressionMode.Decompress, leaveOpen: true)
                : null;
            await using var reader = new TarReader(unzipped ?? archive, leaveOpen: true);
            while (await reader.GetNextEntryAsync(copyData: false, cancel) is { } entry)
            {
                // git archive writes its commit into such a header.
                if (entry.EntryType == TarEntryType.GlobalExtendedAttributes) continue;
                var name = Checked(entry.Name);
                if (name.Length == 0) continue;
                if (RawName.HasBytes(Path.GetFileName(name))) renamed.Add(name);
                if (entry.EntryType == TarEntryType.HardLink) Copy(Checked(entry.LinkName), name, target, links);
                else await Lay(entry, name, Path.Combine(target, name), links, cancel);
            }
        }
        catch (EndOfStreamException cut)
        {
            throw new InvalidDataException("The archive ends in the middle.", cut);
        }

        MakeLinks(links, target);

        // Names that are no text come last, the deepest first: until then each lies where its path says.
        foreach (var name in renamed.Distinct(StringComparer.Ordinal).OrderByDescending(n => n.Length))
        {
            FileCalls.Name(Path.Combine(target, Path.GetDirectoryName(name)!), Path.GetFileName(name));
        }
    }

    private static bool IsGzip(Stream archive)
    {
        if (!archive.CanSeek) return false;
        var start = archive.Position;
        var isGzip = archive.ReadByte() == 0x1F && archive.ReadByte() == 0x8B;
        archive.Position = start;
        return isGzip;
    }

    /// <summary>A hard link becomes a copy of the entry that it names.</summary>
    private static void Copy(string from, string name, string target, Dictionary<string, string> links)
    {
        var (source, path) = (Path.Combine(target, from), Path.Combine(target, name));
        if (from == name) return;
        if (links.TryGetValue(from, out var to))
        {
            links[name] = to;
            return;
        }

        if (!File.Exists(source)) throw new InvalidDataException($"'{name}' is a hard link to the missing '{from}'.");
        links.Remove(name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.Copy(source, path, overwrite: true);
    }

    /// <summary>All folders are there before the first link: none is made through another.</summary>
    private static void MakeLinks(Dictionary<string, string> links, string target)
    {
        var room = new LinkRoom(links);
        foreach (var (name, to) in links)
        {
            if (!room.StaysInside(name))
                throw new InvalidDataException($"The link '{name}' leads out of the folder, to '{to}'.");
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(target, name))!);
        }

        foreach (var (name, to) in links) FileCalls.MakeLink(Path.Combine(target, name), RawName.ToBytes(to));
    }

    private static async Task Lay(
        TarEntry entry, string name, string path, Dictionary<string, string> links, CancellationToken cancel)
    {
        switch (entry.EntryType)
        {
            case TarEntryType.Directory:
                Directory.CreateDirectory(path, (entry.Mode & Rights) | OwnersFolder);
                break;
            case TarEntryType.RegularFile or TarEntryType.V7RegularFile:
                links.Remove(name);
                await LayFile(entry, path, cancel);
                break;
            case TarEntryType.SymbolicLink:
                links[name] = entry.LinkName;
                break;
            default:
                throw new InvalidDataException($"'{name}' is a {entry.EntryType}, and neither file, folder nor link.");
        }
    }

    private static async Task LayFile(TarEntry entry, string path, CancellationToken cancel)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.Delete(path);      // there where it was read twice
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            Options = FileOptions.Asynchronous,
            UnixCreateMode = entry.Mode & Rights,
        };
        await using (var file = new FileStream(path, options))
        {
            if (entry.DataStream is { } content) await content.CopyToAsync(file, cancel);
        }

        File.SetLastWriteTimeUtc(path, entry.ModificationTime.UtcDateTime);
    }

    /// <summary>Empty for the folder itself, which archives of other programs begin with.</summary>
    private static string Checked(string name)
    {
        var steps = name.TrimEnd('/').Split('/').Where(step => step != ".").ToList();
        return name.Length > 0 && !name.Contains('\0', StringComparison.Ordinal) && !steps.Exists(s => s is "" or "..")
            ? string.Join('/', steps)
            : throw new InvalidDataException($"The name '{name}' leads out of the folder, or nowhere.");
    }
}
