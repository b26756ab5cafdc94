using System.Buffers;
using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// The artifacts that lie in a region, in any blob store. The same content is stored once. Without a note of regions it
/// may be anywhere, and without a note of teams every team has it.
/// </summary>
/// <remarks>Notes are written before the content and removed after it, so a crash never lifts a restriction.</remarks>
internal sealed class RegionArtifacts : IDisposable
{
    private const int BufferBytes = 1 << 20;

    private readonly IBlobStore _blobs;
    private readonly long _maxBytes;
    private readonly RegionId _self;
    private readonly TimeProvider _time;
    private readonly Meter _meter = new("Lepton");

    /// <summary>Callers that store or remove the same content take turns, so that they agree on its notes.</summary>
    private readonly SemaphoreSlim[] _turns = [.. Enumerable.Range(0, 32).Select(_ => new SemaphoreSlim(1))];

    private long _totalBytes, _movedBytes;

    public RegionArtifacts(IBlobStore blobs, ArtifactOptions options, RegionDirectory regions, TimeProvider time)
    {
        (_blobs, _maxBytes, _self, _time) = (blobs, options.MaxArtifactBytes, regions.Self, time);
        Incoming = blobs.Folder is { } folder ? new(folder, this, options, time) : null;
        LimitLinks(options.LinkLimits);
        _totalBytes = blobs.List(CancellationToken.None).ToBlockingEnumerable().Sum(blob => blob.KeptBytes);
        _meter.CreateObservableGauge(
            "lepton.artifacts.bytes", () => TotalBytes, "By", "Size of all artifacts of the region.");
        _meter.CreateObservableCounter(
            "lepton.artifacts.moved.bytes", () => MovedBytes, "By", "Bytes of artifacts that have passed this silo.");
    }

    /// <summary>Null if the store takes no file in ranges.</summary>
    public IncomingFiles? Incoming { get; }

    /// <summary>The capped links, by the name of the region that they lead to.</summary>
    public Dictionary<string, LinkLimit> LinkLimits { get; private set; } = [];

    public RegionId Region => _self;

    public long MovedBytes => Interlocked.Read(ref _movedBytes);

    public long TotalBytes => Interlocked.Read(ref _totalBytes);

    /// <summary>Sets the caps in Mbit/s for the transfers that begin from now on.</summary>
    public void LimitLinks(Dictionary<string, double> caps) =>
        LinkLimits = caps.ToDictionary(link => link.Key, link => new LinkLimit(link.Value, _time));

    /// <exception cref="InvalidDataException">It is too large, not as expected, or not allowed here.</exception>
    public async Task<(string Sha256, long SizeBytes)> Put(
        Stream content, string? expectedSha256, ArtifactNotes notes, CancellationToken cancel)
    {
        if (expectedSha256 is not null) Sha256Hex.Require(expectedSha256);
        RequireAllowed(notes, expectedSha256);
        await using var writer = BeginPut();
        using (var buffer = MemoryPool<byte>.Shared.Rent(BufferBytes))
        {
            while (await ReadSource(content, buffer.Memory, cancel) is var count and > 0)
            {
                await writer.Write(buffer.Memory[..count], cancel);
            }
        }

        var hash = writer.Hash();
        if (expectedSha256 is not null && hash != expectedSha256)
        {
            throw new InvalidDataException(
                $"The content has SHA-256 {hash}, expected was {expectedSha256}. "
                + "It may have been truncated or changed in transit. Send it again.");
        }

        await Commit(writer, notes);
        return (hash, writer.Length);
    }

    /// <exception cref="InvalidDataException">Its residency excludes this region.</exception>
    public void RequireAllowed(ArtifactNotes notes, string? sha256)
    {
        if (notes.Within.IsDefault || notes.Within.Contains(_self)) return;
        throw new InvalidDataException(
            $"Artifact {sha256 ?? "content"} may be in {WithinNotes.Words(notes.Within)} only; "
            + $"this is {_self}, which keeps nothing of it. Send it to a region that may keep it.");
    }

    public void Count(int bytes) => Interlocked.Add(ref _movedBytes, bytes);

    public HashingWriter BeginPut() => new(_blobs, _maxBytes, Count);

    public Stream Counted(Stream content) => new CountedStream(content, Count);

    /// <summary>Stores what was written. Content that is here already gets the new owner's regions and teams.</summary>
    public Task Commit(HashingWriter writer, ArtifactNotes notes) =>
        Commit(writer.Hash(), notes, () => writer.Commit(_time.GetUtcNow()));

    /// <param name="store">Is not called if the silo has hashed the same content before.</param>
    public async Task Commit(string hash, ArtifactNotes notes, Func<ValueTask> store)
    {
        var never = CancellationToken.None;
        await TurnOf(hash).WaitAsync(never);
        try
        {
            var before = await _blobs.Touch(hash, _time.GetUtcNow(), never) ? await _blobs.Find(hash, never) : null;
            if (before is not null)
            {
                await _blobs.Notes.MarkReused(hash, never);
                await Widen(hash, notes, never);
                if (!before.Value.IsInBucket) return;
            }
            else
            {
                await _blobs.Notes.SetRegions(hash, notes.Within, never);
                if (!notes.Teams.IsDefault) await _blobs.Notes.AddTeams(hash, notes.Teams, never);
            }

            await store();
            var after = await _blobs.Find(hash, never);
            Interlocked.Add(ref _totalBytes, (after?.KeptBytes ?? 0) - (before?.KeptBytes ?? 0));
        }
        finally
        {
            TurnOf(hash).Release();
        }
    }

    /// <summary>Opens an artifact as a stream that can seek, which counts as a use; null if it is not here.</summary>
    public async Task<Stream?> Open(string sha256, CancellationToken cancel)
    {
        Sha256Hex.Require(sha256);
        cancel.ThrowIfCancellationRequested();
        if (!await _blobs.Touch(sha256, _time.GetUtcNow(), cancel)) return null;
        if (await _blobs.Find(sha256, cancel) is not { } blob) return null;
        if (await _blobs.Open(sha256, 0, cancel) is not { } content) return null;
        return Counted(content.CanSeek ? content : new SeekingBlobStream(_blobs, blob, content));
    }

    public ValueTask<BlobInfo?> Find(string sha256, CancellationToken cancel) => _blobs.Find(sha256, cancel);

    /// <summary>Reads an artifact without counting a use; null if it is not here or larger than the limit.</summary>
    /// <remarks>It is for indexes, which always pass the silo. So it reads nothing from a bucket.</remarks>
    public async Task<byte[]?> Peek(string sha256, int bytesAtMost, CancellationToken cancel)
    {
        Sha256Hex.Require(sha256);
        if (await _blobs.Find(sha256, cancel) is not { IsInBucket: false } blob) return null;
        if (blob.SizeBytes > bytesAtMost) return null;
        await using var content = await _blobs.Open(sha256, 0, cancel);
        if (content is null) return null;
        var bytes = new byte[blob.SizeBytes];
        try
        {
            await content.ReadExactlyAsync(bytes, cancel);
            return bytes;
        }
        catch (IOException e)
        {
            throw new StoreUnavailableException($"Artifact {sha256} cannot be read: {e.Message}", false, e);
        }
    }

    /// <summary>Opens an index of any size without counting a use; null if it is not here.</summary>
    public async ValueTask<Stream?> Look(string sha256, CancellationToken cancel) =>
        await _blobs.Open(sha256, 0, cancel);

    /// <summary>Notes that a sender will rely on an artifact instead of uploading it, if it is here.</summary>
    public async Task NoteReuse(string sha256, CancellationToken cancel)
    {
        Sha256Hex.Require(sha256);
        await TurnOf(sha256).WaitAsync(cancel);
        try
        {
            if (await _blobs.Touch(sha256, _time.GetUtcNow(), cancel)) await _blobs.Notes.MarkReused(sha256, cancel);
        }
        finally
        {
            TurnOf(sha256).Release();
        }
    }

    /// <summary>Sets an artifact's last use back if that is allowed. Null: it is not here.</summary>
    /// <param name="may">Gets the artifact, and whether anybody but its first sender has ever sent it.</param>
    public async Task<bool?> DateBack(
        string sha256, DateTimeOffset usedAt, Func<BlobInfo, bool, bool> may, CancellationToken cancel)
    {
        await TurnOf(sha256).WaitAsync(cancel);
        try
        {
            if (await _blobs.Find(sha256, cancel) is not { } blob) return null;
            return may(blob, await _blobs.Notes.IsReused(sha256, cancel)) && await _blobs.Touch(sha256, usedAt, cancel);
        }
        finally
        {
            TurnOf(sha256).Release();
        }
    }

    public IAsyncEnumerable<BlobInfo> All(CancellationToken cancel) => _blobs.List(cancel);

    /// <summary>Removes an artifact unless it was used after that time. Returns whether it was removed.</summary>
    public async Task<bool> Remove(string sha256, DateTimeOffset usedAt, CancellationToken cancel)
    {
        await TurnOf(sha256).WaitAsync(cancel);
        try
        {
            if (await _blobs.Find(sha256, cancel) is not { } blob) return false;
            if (!await _blobs.Remove(sha256, usedAt, cancel)) return false;
            Interlocked.Add(ref _totalBytes, -blob.KeptBytes);
            return true;
        }
        finally
        {
            TurnOf(sha256).Release();
        }
    }

    /// <summary>Returns the regions in which an artifact may be; the default array means all.</summary>
    public ValueTask<ImmutableArray<RegionId>> Within(string sha256, CancellationToken cancel)
    {
        Sha256Hex.Require(sha256);
        return _blobs.Notes.Regions(sha256, cancel);
    }

    /// <summary>Returns the teams that have an artifact; the default array means all.</summary>
    public ValueTask<ImmutableArray<TenantId>> Teams(string sha256, CancellationToken cancel) =>
        _blobs.Notes.Teams(sha256, cancel);

    /// <summary>Tells whether an artifact is here and the team has it.</summary>
    /// <remarks>The note is read twice: it is absent both before a put and after a removal.</remarks>
    public async ValueTask<bool> Has(TenantId team, string sha256, CancellationToken cancel)
    {
        Sha256Hex.Require(sha256);
        return await Allows() && await _blobs.Find(sha256, cancel) is not null && await Allows();

        async ValueTask<bool> Allows() => await Teams(sha256, cancel) is not { IsDefault: false } teams
            || teams.Contains(team);
    }

    /// <summary>Returns those of the artifacts that are here and that the team has.</summary>
    public ValueTask<List<string>> Of(TenantId team, IEnumerable<string> hashes, CancellationToken cancel) =>
        hashes.ToAsyncEnumerable().Where((hash, stop) => Has(team, hash, stop)).ToListAsync(cancel);

    public ValueTask NoteCheckpoint(string sha256, CancellationToken cancel)
    {
        Sha256Hex.Require(sha256);
        return _blobs.Notes.MarkCheckpoint(sha256, cancel);
    }

    public IAsyncEnumerable<string> Checkpoints(CancellationToken cancel) => _blobs.Notes.Checkpoints(cancel);

    public void Dispose()
    {
        _meter.Dispose();
        Incoming?.Dispose();
    }

    /// <summary>A source that breaks is the sender's failure, not the store's.</summary>
    public static async ValueTask<int> ReadSource(Stream content, Memory<byte> buffer, CancellationToken cancel)
    {
        try
        {
            return await content.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancel);
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)       // The latter: bad compression.
        {
            throw new InvalidDataException($"The content broke off: {e.Message}", e);
        }
    }

    /// <summary>Content with several owners may be wherever one of them allows.</summary>
    private async Task Widen(string sha256, ArtifactNotes notes, CancellationToken cancel)
    {
        if (await Within(sha256, cancel) is { IsDefault: false } before)
        {
            ImmutableArray<RegionId> after = notes.Within.IsDefault ? default : [.. before.Union(notes.Within).Order()];
            if (after.IsDefault || after.Except(before).Any()) await _blobs.Notes.SetRegions(sha256, after, cancel);
        }

        if (!notes.Teams.IsDefaultOrEmpty && !(await Teams(sha256, cancel)).IsDefault)
        {
            await _blobs.Notes.AddTeams(sha256, notes.Teams, cancel);
        }
    }

    private SemaphoreSlim TurnOf(string sha256) => _turns[Convert.ToByte(sha256[..2], 16) % _turns.Length];
}
