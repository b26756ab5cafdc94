using System.Formats.Tar;
using System.IO.Compression;
using Lepton.Linux;

namespace Lepton.Folders;

/// <summary>
/// Lays a packed folder out. The archive may come from anywhere: nothing in it leads out of the target, neither by its
/// name nor through a link.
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

        // The dot lets the target itself be a link.
        var folder = new ConfinedFolder(Path.Join(Directory.CreateDirectory(target).FullName, "."));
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
                if (entry.EntryType == TarEntryType.HardLink) Copy(Checked(entry.LinkName), name, folder, links);
                else await Lay(entry, name, folder, links, cancel);
            }
        }
        catch (EndOfStreamException cut)
        {
            throw new InvalidDataException("The archive ends in the middle.", cut);
        }

        MakeLinks(links, folder);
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
    private static void Copy(string from, string name, ConfinedFolder folder, Dictionary<string, string> links)
    {
        if (from == name) return;
        if (links.TryGetValue(from, out var to))
        {
            links[name] = to;
            return;
        }

        using var held = folder.Hold(from, out _);
        if (held is null || FileCalls.StateOf(held) is not { Kind: FileKind.File } state)
            throw new InvalidDataException($"'{name}' is a hard link to the missing '{from}'.");
        links.Remove(name);
        using var source = FileCalls.ReadUnlocked(FileCalls.PathOf(held));
        using var copy = folder.Create(name, state.Mode);
        source.CopyTo(copy);
        copy.Flush();
        File.SetLastWriteTimeUtc(copy.SafeFileHandle, File.GetLastWriteTimeUtc(source.SafeFileHandle));
    }

    private static void MakeLinks(Dictionary<string, string> links, ConfinedFolder folder)
    {
        var room = new LinkRoom(links);
        foreach (var (name, to) in links)
        {
            if (!room.StaysInside(name) || to.Contains('\0', StringComparison.Ordinal))
                throw new InvalidDataException($"The link '{name}' leads out of the folder, to '{to}'.");
        }

        foreach (var (name, to) in links) folder.MakeLink(name, to);
    }

    private static async Task Lay(
        TarEntry entry, string name, ConfinedFolder folder, Dictionary<string, string> links, CancellationToken cancel)
    {
        switch (entry.EntryType)
        {
            case TarEntryType.Directory:
                folder.MakeFolder(name, (entry.Mode & Rights) | OwnersFolder);
                break;
            case TarEntryType.RegularFile or TarEntryType.V7RegularFile:
                links.Remove(name);
                await LayFile(entry, name, folder, cancel);
                break;
            case TarEntryType.SymbolicLink:
                links[name] = RawName.Canonical(entry.LinkName);
                break;
            default:
                throw new InvalidDataException($"'{name}' is a {entry.EntryType}, and neither file, folder nor link.");
        }
    }

    private static async Task LayFile(TarEntry entry, string name, ConfinedFolder folder, CancellationToken cancel)
    {
        await using var file = folder.Create(name, entry.Mode & Rights);
        if (entry.DataStream is { } content) await content.CopyToAsync(file, cancel);
        await file.FlushAsync(cancel);
        File.SetLastWriteTimeUtc(file.SafeFileHandle, entry.ModificationTime.UtcDateTime);
    }

    /// <summary>Empty for the folder itself, which archives of other programs begin with.</summary>
    private static string Checked(string name)
    {
        name = RawName.Canonical(name);
        var steps = name.TrimEnd('/').Split('/').Where(step => step != ".").ToList();
        return name.Length > 0 && !name.Contains('\0', StringComparison.Ordinal) && !steps.Exists(s => s is "" or "..")
            ? string.Join('/', steps)
            : throw new InvalidDataException($"The name '{name}' leads out of the folder, or nowhere.");
    }
}
