using System.Buffers;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Contracts;

/// <summary>A file that is filled in ranges. A journal beside it says how many bytes of each range are there.</summary>
/// <remarks>Neither is synced, so the journal holds only for the boot in which it was written.</remarks>
internal sealed class PartFile : IDisposable
{
    private const int JournalFrom = 1 << 20;

    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly long _rangeBytes;
    private readonly long[] _filled;
    private readonly SafeFileHandle _file;
    private readonly SafeFileHandle? _journal;

    /// <param name="identity">Names the content and the boot. What was written under another one is dropped.</param>
    /// <param name="allocate">Reserves the space of a new file.</param>
    /// <exception cref="IOException">The disk has no room for the whole file.</exception>
    public PartFile(string path, long sizeBytes, long rangeBytes, string identity, Action<SafeFileHandle>? allocate)
    {
        (_path, SizeBytes, _rangeBytes) = (path, sizeBytes, rangeBytes);
        _filled = new long[Math.Max(1, (sizeBytes + rangeBytes - 1) / rangeBytes)];
        _file = Open(path);
        try
        {
            var length = RandomAccess.GetLength(_file);
            var mark = SHA256.HashData(Encoding.UTF8.GetBytes($"{identity} {sizeBytes} {rangeBytes}"));
            if (sizeBytes > Math.Min(JournalFrom, rangeBytes)) _journal = Open(JournalPath);
            if (length == sizeBytes && ReadJournal(mark)) return;
            if (length > 0) RandomAccess.SetLength(_file, 0);
            if (_journal is null) return;
            RandomAccess.SetLength(_journal, 0);
            RandomAccess.Write(_journal, [.. mark, .. MemoryMarshal.AsBytes(_filled.AsSpan())], 0);
            allocate?.Invoke(_file);
            RandomAccess.SetLength(_file, sizeBytes);
        }
        catch
        {
            Delete();
            Dispose();
            throw;
        }
    }

    public long SizeBytes { get; }

    public int Ranges => _filled.Length;

    public long FilledBytes => _filled.Sum();

    private string JournalPath => _path + ".ranges";

    /// <summary>The bytes that a range still lacks. It is whole if there are none.</summary>
    public (long From, long To) Missing(int range)
    {
        lock (_gate) return ((range * _rangeBytes) + _filled[range], EndOf(range));
    }

    /// <summary>Writes bytes that follow what their range has, or repeat it. Returns how many are new.</summary>
    public long Write(ReadOnlySpan<byte> bytes, long offset)
    {
        RandomAccess.Write(_file, bytes, offset);
        var (end, added) = (offset + bytes.Length, 0L);
        lock (_gate)
        {
            for (var range = (int)(offset / _rangeBytes); range * _rangeBytes < end; range++)
            {
                var filled = Math.Min(end, EndOf(range)) - (range * _rangeBytes);
                if (filled <= _filled[range]) continue;
                (added, _filled[range]) = (added + filled - _filled[range], filled);
                var place = SHA256.HashSizeInBytes + ((long)range * sizeof(long));
                if (_journal is null) continue;
                RandomAccess.Write(_journal, MemoryMarshal.AsBytes(_filled.AsSpan(range, 1)), place);
            }
        }

        return added;
    }

    /// <summary>Adds a whole range to a hash.</summary>
    public void Hash(int range, IncrementalHash hash)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(256 << 10);
        for (var (at, end) = (range * _rangeBytes, EndOf(range)); at < end;)
        {
            var count = RandomAccess.Read(_file, buffer.AsSpan(0, (int)Math.Min(buffer.Length, end - at)), at);
            if (count == 0) throw new EndOfStreamException($"{_path} was cut short while it was fetched.");
            hash.AppendData(buffer, 0, count);
            at += count;
        }

        ArrayPool<byte>.Shared.Return(buffer);
    }

    /// <param name="move">Gets the path of the whole file, and gives it its name.</param>
    public void Complete(Action<string> move)
    {
        move(_path);
        if (_journal is not null) File.Delete(JournalPath);
    }

    public void Delete()
    {
        File.Delete(JournalPath);
        File.Delete(_path);
    }

    public void Dispose()
    {
        _file.Dispose();
        _journal?.Dispose();
    }

    private static SafeFileHandle Open(string path) =>
        File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);

    private long EndOf(int range) => Math.Min(SizeBytes, (range + 1) * _rangeBytes);

    private bool ReadJournal(byte[] mark)
    {
        var bytes = new byte[mark.Length + (_filled.Length * sizeof(long))];
        if (_journal is null || RandomAccess.Read(_journal, bytes, 0) < bytes.Length) return false;
        if (!bytes.AsSpan().StartsWith(mark)) return false;
        bytes.AsSpan(mark.Length).CopyTo(MemoryMarshal.AsBytes(_filled.AsSpan()));
        return true;
    }
}
