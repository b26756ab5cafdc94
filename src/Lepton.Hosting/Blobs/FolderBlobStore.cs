namespace Lepton.Hosting;

/// <summary>Blobs as files <c>artifacts/ab/cdef...</c>, whose file time is that of their last use.</summary>
internal sealed class FolderBlobStore : IBlobStore
{
    private const int BufferBytes = 128 << 10;
    private const int WriteBehindBytes = 16 << 20;

    /// <summary>A larger upload reuses its pages, so that it does not push the region's store out of memory.</summary>
    private const int CachedBytes = 128 << 20;

    /// <summary>In a shared folder, an upload that nobody has written to for this long is abandoned.</summary>
    private static readonly TimeSpan s_abandonedAfter = TimeSpan.FromHours(6);

    private readonly BlobFolder _folder;

    /// <summary>Keeps a use from falling between a removal's look at the file time and its delete.</summary>
    private readonly Lock _gate = new();

    /// <exception cref="ArgumentException">Options are out of range; the message lists every error.</exception>
    /// <exception cref="Contracts.StoreUnavailableException">The folder cannot be made.</exception>
    public FolderBlobStore(ArtifactOptions options, TimeProvider time)
    {
        if (options.Errors() is { Count: > 0 } errors)
        {
            throw new ArgumentException(string.Join(" ", errors), nameof(options));
        }

        _folder = new BlobFolder(Path.Combine(Path.GetFullPath(options.Root), "artifacts"));
        Notes = new FolderNotes(_folder);
        var abandoned = options.IsShared ? time.GetUtcNow().UtcDateTime - s_abandonedAfter : DateTime.MaxValue;
        _folder.Guard(() =>
        {
            foreach (var upload in Directory.CreateDirectory(_folder.Unfinished).EnumerateFiles())
            {
                if (upload.LastWriteTimeUtc < abandoned) upload.Delete();
            }

            return 0;
        });
    }

    public IBlobNotes Notes { get; }

    public BlobFolder Folder => _folder;

    public IBlobUpload BeginPut() =>
        _folder.Guard(() => new Upload(_folder, Path.Combine(_folder.Unfinished, Guid.NewGuid().ToString("N"))));

    public ValueTask<Stream?> Open(string sha256, long offset, CancellationToken cancel) => _folder.Run<Stream?>(() =>
    {
        try
        {
            const FileShare Share = FileShare.Read | FileShare.Delete;
            var path = _folder.PathOf(sha256);
            return new FileStream(path, FileMode.Open, FileAccess.Read, Share, BufferBytes, FileOptions.Asynchronous)
            {
                Position = offset,
            };
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    });

    public ValueTask<BlobInfo?> Find(string sha256, CancellationToken cancel) => _folder.Run<BlobInfo?>(
        () => new FileInfo(_folder.PathOf(sha256)) is { Exists: true } file ? Info(sha256, file) : null);

    public IAsyncEnumerable<BlobInfo> List(CancellationToken cancel) =>
        _folder.Files("").Select(blob => Info(blob.Sha256, blob.File)).ToAsyncEnumerable();

    public ValueTask<bool> Touch(string sha256, DateTimeOffset usedAt, CancellationToken cancel) => _folder.Run(() =>
    {
        var path = _folder.PathOf(sha256);
        lock (_gate)
        {
            if (!File.Exists(path)) return false;
            try
            {
                File.SetLastWriteTimeUtc(path, usedAt.UtcDateTime);
                return true;
            }
            catch (FileNotFoundException)
            {
                return false;       // Another silo has just removed it.
            }
        }
    });

    public ValueTask<bool> Remove(string sha256, DateTimeOffset usedAt, CancellationToken cancel) => _folder.Run(() =>
    {
        lock (_gate)
        {
            var file = new FileInfo(_folder.PathOf(sha256));
            if (!file.Exists || file.LastWriteTimeUtc > usedAt.UtcDateTime) return false;
            file.Delete();
            FolderNotes.Remove(file.FullName);
            return true;
        }
    });

    private static BlobInfo Info(string sha256, FileInfo file) =>
        new(sha256, file.Length, new DateTimeOffset(file.LastWriteTimeUtc));

    private sealed class Upload(BlobFolder folder, string path) : IBlobUpload
    {
        private readonly FileStream _file =
            new(path, FileMode.CreateNew, FileAccess.Write, FileShare.None, 0, FileOptions.Asynchronous);

        private long _started;

        public ValueTask Write(ReadOnlyMemory<byte> bytes, CancellationToken cancel) => folder.Await(async () =>
        {
            DiskReserve.RequireForWrite(folder.Root, bytes.Length);
            await _file.WriteAsync(bytes, cancel);
            if (_file.Position - _started < WriteBehindBytes) return;
            DurableFile.StartWriting(_file, _started);
            DurableFile.Uncache(_file, _started - CachedBytes);
            _started = _file.Position;
        });

        public ValueTask Commit(string sha256, DateTimeOffset usedAt) => folder.Await(async () =>
        {
            await DurableFile.MoveTo(_file, folder.PathOf(sha256));
            File.SetLastWriteTimeUtc(folder.PathOf(sha256), usedAt.UtcDateTime);
        });

        public ValueTask DisposeAsync() => folder.Await(async () =>
        {
            await _file.DisposeAsync();
            File.Delete(_file.Name);
        });
    }
}
