using System.Formats.Tar;
using System.IO.Compression;
using System.IO.Pipelines;
using System.Security.Cryptography;
using Lepton.Model;

namespace Lepton.Server.Environments;

/// <summary>The files of a task by their hashes, with the text of those that may name further ones.</summary>
internal sealed class FileListing
{
    private const int TextBytesAtMost = 16 << 20, AllTextBytesAtMost = 64 << 20, IncludedBytesAtMost = 256 << 10;

    private readonly SortedDictionary<string, string> _hashes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _texts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _links = new(StringComparer.Ordinal);
    private long _textBytes;

    /// <summary>Reads a tar file, plain or compressed with gzip, in one pass.</summary>
    /// <param name="named">Files whose text is needed whatever else the archive holds.</param>
    /// <exception cref="InvalidDataException">It is no such archive.</exception>
    public static async Task<FileListing> Read(Stream archive, IReadOnlySet<string> named, CancellationToken cancel)
    {
        var pipe = PipeReader.Create(archive, new StreamPipeReaderOptions(bufferSize: 1 << 16, leaveOpen: true));
        var start = (await pipe.ReadAtLeastAsync(2, cancel)).Buffer;
        var isGzip = start.FirstSpan is [0x1F, 0x8B, ..];
        pipe.AdvanceTo(start.Start);
        await using var plain = pipe.AsStream();
        await using var unzipped = isGzip ? new GZipStream(plain, CompressionMode.Decompress, leaveOpen: true) : null;
        await using var reader = new TarReader(unzipped ?? plain, leaveOpen: true);
        var listing = new FileListing();
        while (await reader.GetNextEntryAsync(copyData: false, cancel) is { } entry)
        {
            if (Join("", entry.Name) is { Length: > 0 } name) await listing.Add(name, entry, named, cancel);
        }

        return listing;
    }

    /// <summary>A path as seen from a folder, without dots; null: it leads out of the files.</summary>
    public static string? Join(string folder, string path)
    {
        if (path.StartsWith('/')) return null;
        var parts = new List<string>();
        foreach (var part in $"{folder}/{path}".Split('/').Where(part => part is not ("" or ".")))
        {
            if (part != "..") parts.Add(part);
            else if (parts.Count == 0) return null;
            else parts.RemoveAt(parts.Count - 1);
        }

        return string.Join('/', parts);
    }

    public static string FolderOf(string file) => file[..Math.Max(0, file.LastIndexOf('/'))];

    public bool HasFile(string name) => _hashes.ContainsKey(Target(name));

    public string TextOf(string name) => _texts.GetValueOrDefault(Target(name), "");

    /// <summary>The file of this name, or all files below the folder, with their hashes.</summary>
    public IEnumerable<KeyValuePair<string, string>> At(string path) => Target(path) switch
    {
        "" => _hashes,
        var real when _hashes.TryGetValue(real, out var hash) => [new(real, hash)],
        var real => _hashes.Where(file => file.Key.StartsWith(real + "/", StringComparison.Ordinal)),
    };

    private string Target(string name)
    {
        for (var hops = 0; hops < 8 && _links.TryGetValue(name, out var next); hops++) name = next;
        return name;
    }

    private async Task Add(string name, TarEntry entry, IReadOnlySet<string> named, CancellationToken cancel)
    {
        if (entry.EntryType is TarEntryType.SymbolicLink or TarEntryType.HardLink)
        {
            var from = entry.EntryType == TarEntryType.HardLink ? "" : FolderOf(name);
            if (Join(from, entry.LinkName) is { } target) _links[name] = target;
            return;
        }

        if (entry.EntryType is not (TarEntryType.RegularFile or TarEntryType.V7RegularFile)) return;
        var content = entry.DataStream ?? Stream.Null;
        var isText = named.Contains(name)
            ? entry.Length <= TextBytesAtMost
            : entry.Length <= IncludedBytesAtMost && _textBytes < AllTextBytesAtMost
                && TaskSetup.KindOf(name) is not null;
        if (!isText)
        {
            _hashes[name] = Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancel));
            return;
        }

        var bytes = new byte[entry.Length];
        await content.ReadExactlyAsync(bytes, cancel);
        using var text = new StreamReader(new MemoryStream(bytes));
        _hashes[name] = Convert.ToHexStringLower(SHA256.HashData(bytes));
        _texts[name] = await text.ReadToEndAsync(cancel);
        _textBytes += bytes.Length;
    }
}
