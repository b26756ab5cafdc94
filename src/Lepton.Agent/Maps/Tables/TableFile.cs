using Lepton.Agent.Data;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Maps.Tables;

/// <summary>One file of a table, on the node or in a bucket.</summary>
/// <param name="Name">Its path below the table's folder or prefix.</param>
/// <param name="Open">Takes the size of the blocks in which an object is fetched.</param>
internal sealed record TableFile(string Name, Func<int, TableStream> Open)
{
    /// <summary>Whether another attempt would fail in the same way.</summary>
    public static bool IsUnreadable(Exception failure) => failure
        is InvalidDataException or DownloadRefusedException or FileNotFoundException or UnauthorizedAccessException;

    public InvalidDataException Named(Exception wrong) =>
        new($"{(Name == "" ? "" : $"{Name}: ")}{wrong.Message.TrimEnd('.')}", wrong);

    /// <summary>Reads a file on the node from its start, and names it in any refusal.</summary>
    public IEnumerable<T> Read<T>(Func<Stream, IEnumerable<T>> read)
    {
        using var content = Open(0);
        using var items = read(content).GetEnumerator();
        while (HasNext()) yield return items.Current;

        bool HasNext()
        {
            try
            {
                return items.MoveNext();
            }
            catch (InvalidDataException wrong)
            {
                throw Named(wrong);
            }
        }
    }
}

/// <summary>Reads a file on the node, or those parts of an object that were fetched.</summary>
internal sealed class TableStream(SafeFileHandle file, SparseDownload? download = null)
    : FileStream(file, FileAccess.Read, bufferSize: 0)
{
    public override long Length => download?.SizeBytes ?? base.Length;

    public Task Fetch(long from, long to, CancellationToken cancel) =>
        download?.Fetch(from, to, cancel) ?? Task.CompletedTask;

    public async Task CopyRange(long from, long count, Stream to, CancellationToken cancel)
    {
        if (from < 0 || count < 0 || count > Length - from) throw Truncated();
        await Fetch(Position = from, from + count, cancel);
        for (var buffer = new byte[Math.Min(count, 1 << 16)]; count > 0; count -= buffer.Length)
        {
            var part = buffer.AsMemory(0, (int)Math.Min(count, buffer.Length));
            if (ReadAtLeast(part.Span, part.Length, throwOnEndOfStream: false) < part.Length) throw Truncated();
            await to.WriteAsync(part, cancel);
        }

        static InvalidDataException Truncated() => new("it is truncated or damaged");
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) download?.Dispose();
        base.Dispose(disposing);
    }
}
