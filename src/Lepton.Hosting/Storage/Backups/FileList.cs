using System.Security.Cryptography;
using System.Text;

namespace Lepton.Hosting;

/// <summary>
/// The files of a backup with their SHA-256, as <c>sha256sum -c files.txt</c> reads them; paths are relative to the
/// backup.
/// </summary>
internal sealed class FileList
{
    public const string File = "files.txt";

    private const string Mark = "# ";

    private const int BufferBytes = 1 << 20;

    private readonly SortedDictionary<string, string> _hashes = new(StringComparer.Ordinal);

    public IEnumerable<(string Path, string Sha256)> All => _hashes.Select(f => (f.Key, f.Value));

    public void Add(string path, string sha256) => _hashes.Add(path, sha256);

    public string? HashOf(string path) => _hashes.GetValueOrDefault(path);

    /// <summary>The last line is a remark to sha256sum: the hash of all others.</summary>
    public void Write(string folder)
    {
        var lines = string.Concat(_hashes.Select(f => $"{f.Value}  {f.Key}\n"));
        System.IO.File.WriteAllText(Path.Combine(folder, File), $"{lines}{Mark}{HashOfText(lines)}\n");
    }

    /// <exception cref="InvalidDataException">Missing or damaged.</exception>
    public static FileList Read(string folder)
    {
        var path = Path.Combine(folder, File);
        if (!System.IO.File.Exists(path))
        {
            throw new InvalidDataException(
                $"The backup '{folder}' is damaged: there is no {File}. Use another backup.");
        }

        var text = System.IO.File.ReadAllText(path);
        var end = text.LastIndexOf(Mark, StringComparison.Ordinal);
        if (end < 0 || text[end..] != $"{Mark}{HashOfText(text[..end])}\n")
        {
            throw new InvalidDataException(
                $"The backup '{folder}' is damaged: {File} is not as it was written. Use another backup.");
        }

        var list = new FileList();
        foreach (var line in text[..end].Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            list.Add(line[66..], line[..64]);
        }

        return list;
    }

    /// <summary>Copies a file as long as it is now, and tells what was copied.</summary>
    public static async Task<(string Sha256, long Bytes)> Copy(string from, string to, CancellationToken cancel)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(to)!);
        await using var source = Open(from);
        await using var target = new FileStream(
            to, FileMode.CreateNew, FileAccess.Write, FileShare.None, 0, FileOptions.Asynchronous);
        return await Hash(source, target, cancel);
    }

    public static async Task<string> Hash(string path, CancellationToken cancel)
    {
        await using var source = Open(path);
        return (await Hash(source, Stream.Null, cancel)).Sha256;
    }

    private static string HashOfText(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static FileStream Open(string path) =>
        new(
            path,
            FileMode.Open,
            FileAccess.Read,
            FileShare.ReadWrite | FileShare.Delete,
            0,
            FileOptions.Asynchronous | FileOptions.SequentialScan);

    private static async Task<(string Sha256, long Bytes)> Hash(Stream source, Stream target, CancellationToken cancel)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[BufferBytes];
        long bytes = 0;
        while (await source.ReadAsync(buffer, cancel) is var count and > 0)
        {
            hash.AppendData(buffer, 0, count);
            await target.WriteAsync(buffer.AsMemory(0, count), cancel);
            bytes += count;
        }

        return (Convert.ToHexStringLower(hash.GetHashAndReset()), bytes);
    }
}
