using System.Buffers;
using System.Security.Cryptography;
using Lepton.Contracts;

namespace Lepton.Hosting;

/// <summary>A large artifact that arrives in parallel ranges. It can be read as it arrives.</summary>
/// <remarks>Each byte is written once, so the hash is that of the file, whatever a sender repeats.</remarks>
internal sealed class IncomingFile : IDisposable
{
    private const int BufferBytes = 256 << 10;

    /// <summary>Readers follow closely, so older pages need not push the region's store out of memory.</summary>
    private const int CachedBytes = 512 << 20;

    private readonly Lock _gate = new();
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly HashSet<int> _filling = [];
    private readonly Dictionary<int, TaskCompletionSource> _awaited = [];
    private readonly BlobFolder _folder;
    private readonly PartFile _file;
    private readonly FileStream _pages;
    private readonly Action<int> _count;
    private Task _hashing = Task.CompletedTask;
    private int _written, _hashed;
    private volatile bool _isFollowed;

    /// <param name="boot">What was written in another boot of the machine is dropped.</param>
    /// <param name="count">Hears of each write.</param>
    public IncomingFile(BlobFolder folder, string path, long sizeBytes, string boot, Action<int> count)
    {
        (_folder, Path, _count) = (folder, path, count);
        _file = new PartFile(path, sizeBytes, RangeRoutes.RangeBytes, boot, made =>
        {
            DiskReserve.RequireForLargeFile(folder.Root, sizeBytes);
            DurableFile.Allocate(made, sizeBytes);
        });
        _pages = Open();
    }

    public string Path { get; }

    public long SizeBytes => _file.SizeBytes;

    /// <summary>The first missing offset of each incomplete range.</summary>
    public IEnumerable<long> Missing => from range in Enumerable.Range(0, _file.Ranges)
                                        let rest = _file.Missing(range)
                                        where rest.From < rest.To
                                        select rest.From;

    /// <summary>What the range with this offset lacks.</summary>
    public (long From, long To) RestAt(long offset) => _file.Missing(RangeOf(offset));

    /// <summary>Reads the rest of one range. What has arrived stays if the source ends early.</summary>
    /// <exception cref="StoreUnavailableException">Another request writes there, or has.</exception>
    public async Task Fill(long offset, Func<Memory<byte>, Task<int>> read)
    {
        // Some file systems, such as ZFS, cannot allocate ahead.
        await _folder.Run(() => DiskReserve.RequireForWrite(_folder.Root, 0));
        var range = RangeOf(offset);
        lock (_gate)
        {
            if (RestAt(offset).From != offset || !_filling.Add(range))
            {
                throw new StoreUnavailableException($"Another request has the range at {offset}.", unknown: false);
            }
        }

        try
        {
            using var thread = TransferThread.For(SizeBytes);
            using var buffer = MemoryPool<byte>.Shared.Rent(BufferBytes);
            while (RestAt(offset) is var (at, to) && at < to)
            {
                var count = await read(buffer.Memory[..(int)Math.Min(BufferBytes, to - at)]);
                if (count == 0) return;
                _folder.Guard(() => _file.Write(buffer.Memory.Span[..count], at));
                _count(count);
                lock (_gate)
                {
                    if (_awaited.Remove(range, out var readers)) readers.SetResult();
                }
            }

            HashAhead();
        }
        finally
        {
            lock (_gate) _filling.Remove(range);
        }
    }

    /// <summary>Returns the hash of a file of which nothing is missing.</summary>
    public async Task<string> Hash()
    {
        HashAhead();
        await _hashing;
        await HashUpTo(_file.Ranges);
        return Convert.ToHexStringLower(_hash.GetCurrentHash());
    }

    /// <summary>Opens it for a reader that waits for missing bytes; null if it has left its place.</summary>
    /// <param name="download">Completes when no more bytes will come.</param>
    public Stream? Follow(Task download)
    {
        try
        {
            _isFollowed = true;
            return new Follower(this, Open(), download);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    public ValueTask Store(string sha256, DateTimeOffset usedAt) => _folder.Await(async () =>
    {
        await DurableFile.MoveTo(_pages, _folder.PathOf(sha256));
        File.SetLastWriteTimeUtc(_folder.PathOf(sha256), usedAt.UtcDateTime);
    });

    public void Delete() => _file.Delete();

    public void Dispose()
    {
        _file.Dispose();
        _pages.Dispose();
        _hash.Dispose();
    }

    private static int RangeOf(long offset) => (int)(offset / RangeRoutes.RangeBytes);

    private FileStream Open() => new(Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, 0);

    private void HashAhead()
    {
        lock (_gate) _hashing = After(_hashing);

        // A failure stays in the chain, because the hash has then taken a part of a range.
        async Task After(Task earlier)
        {
            await earlier.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            for (; _written < _file.Ranges && _file.Missing(_written) is var (from, to) && from == to; _written++)
            {
                // A reader checks the hash itself, so the CPU serves it first.
                if (!_isFollowed) await HashUpTo(_written + 1);
                DurableFile.StartWriting(_pages, _written * RangeRoutes.RangeBytes, RangeRoutes.RangeBytes);
                DurableFile.Uncache(_pages, to - CachedBytes);
            }
        }
    }

    private ValueTask HashUpTo(int range) => _folder.Run(() =>
    {
        for (; _hashed < range; _hashed++)
        {
            _file.Hash(_hashed, _hash);
            DurableFile.Uncache(_pages, (_hashed * RangeRoutes.RangeBytes) - CachedBytes);
        }
    });

    /// <summary>Waits until the byte at this offset is there, and returns how many follow it in its range.</summary>
    private async ValueTask<long> Available(long offset, Task download, CancellationToken cancel)
    {
        while (true)
        {
            TaskCompletionSource? more;
            lock (_gate)
            {
                if (RestAt(offset).From - offset is > 0 and var count) return count;
                if (!_awaited.TryGetValue(RangeOf(offset), out more))
                {
                    _awaited[RangeOf(offset)] = more = new(TaskCreationOptions.RunContinuationsAsynchronously);
                }
            }

            // A cancellation makes the server close the reader's connection.
            await Task.WhenAny(more.Task, download).WaitAsync(cancel);
            if (!more.Task.IsCompleted) throw new OperationCanceledException("The download has failed.");
        }
    }

    private sealed class Follower(IncomingFile file, FileStream open, Task download)
        : CountedStream(open, file._count)
    {
        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (Position >= file.SizeBytes) return 0;
            var count = Math.Min(buffer.Length, await file.Available(Position, download, cancellationToken));
            return await base.ReadAsync(buffer[..(int)count], cancellationToken);
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    }
}
