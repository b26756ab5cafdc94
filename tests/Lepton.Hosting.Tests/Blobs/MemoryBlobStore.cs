using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.IO.Pipelines;
using Lepton.Model;

namespace Lepton.Hosting.Tests;

/// <summary>Blobs in memory. Like an object store, it answers later and its streams cannot seek.</summary>
internal sealed class MemoryBlobStore : IBlobStore, IBlobNotes
{
    private readonly ConcurrentDictionary<string, Blob> _blobs = new();
    private readonly ConcurrentDictionary<string, ImmutableArray<RegionId>> _regions = new();
    private readonly ConcurrentDictionary<string, ImmutableHashSet<TenantId>> _teams = new();
    private readonly ConcurrentDictionary<string, bool> _checkpoints = new(), _reused = new();
    private readonly ConcurrentDictionary<(string Sha256, string Node), bool> _uploaders = new();
    private readonly Lock _gate = new();
    private DateTimeOffset? _since;

    public IBlobNotes Notes => this;

    public IBlobUpload BeginPut() => new Upload(this);

    public ValueTask<Stream?> Open(string sha256, long offset, CancellationToken cancel) => Later(() =>
        _blobs.TryGetValue(sha256, out var blob)
            ? PipeReader.Create(new MemoryStream(blob.Bytes[(int)offset..])).AsStream()
            : null);

    public ValueTask<BlobInfo?> Find(string sha256, CancellationToken cancel) =>
        Later(() => _blobs.GetValueOrDefault(sha256)?.Info);

    public IAsyncEnumerable<BlobInfo> List(CancellationToken cancel) =>
        _blobs.Values.Select(blob => blob.Info).ToAsyncEnumerable();

    public ValueTask<bool> Touch(string sha256, DateTimeOffset usedAt, CancellationToken cancel) => Later(() =>
        _blobs.TryGetValue(sha256, out var blob) && _blobs.TryUpdate(sha256, new(sha256, blob.Bytes, usedAt), blob));

    public ValueTask<bool> Remove(string sha256, DateTimeOffset usedAt, CancellationToken cancel) => Later(() =>
    {
        if (!_blobs.TryGetValue(sha256, out var blob) || blob.UsedAt > usedAt) return false;
        _blobs.TryRemove(sha256, out _);
        _regions.TryRemove(sha256, out _);
        _teams.TryRemove(sha256, out _);
        _checkpoints.TryRemove(sha256, out _);
        _reused.TryRemove(sha256, out _);
        return true;
    });

    public ValueTask<ImmutableArray<RegionId>> Regions(string sha256, CancellationToken cancel) =>
        Later(() => _regions.GetValueOrDefault(sha256));

    public async ValueTask SetRegions(string sha256, ImmutableArray<RegionId> regions, CancellationToken cancel) =>
        await Later(() => _regions[sha256] = regions);

    public ValueTask<ImmutableArray<TenantId>> Teams(string sha256, CancellationToken cancel) => Later(() =>
        _teams.GetValueOrDefault(sha256)?.OrderBy(team => team.Value, StringComparer.Ordinal).ToImmutableArray()
        ?? default);

    public async ValueTask AddTeams(string sha256, ImmutableArray<TenantId> teams, CancellationToken cancel) =>
        await Later(() => _teams[sha256] = _teams.GetValueOrDefault(sha256, []).Union(teams));

    public IAsyncEnumerable<string> Checkpoints(CancellationToken cancel) => _checkpoints.Keys.ToAsyncEnumerable();

    public async ValueTask MarkReused(string sha256, CancellationToken cancel) =>
        await Later(() => _reused[sha256] = true);

    public ValueTask<bool> IsReused(string sha256, CancellationToken cancel) => new(_reused.ContainsKey(sha256));

    public async ValueTask MarkCheckpoint(string sha256, CancellationToken cancel) =>
        await Later(() => _checkpoints[sha256] = true);

    public ValueTask<bool> HasUploader(string sha256, string node, CancellationToken cancel) =>
        Later(() => _uploaders.ContainsKey((sha256, node)));

    public async ValueTask AddUploader(string sha256, string node, CancellationToken cancel) =>
        await Later(() => _uploaders[(sha256, node)] = true);

    public ValueTask<DateTimeOffset> UploadersSince(DateTimeOffset now, CancellationToken cancel) =>
        Later(() => _since ??= now);

    public async ValueTask SweepUploaders(CancellationToken cancel) => await Later(
        () => _uploaders.Keys.Count(key => !_blobs.ContainsKey(key.Sha256) && _uploaders.TryRemove(key, out _)));

    private ValueTask<T> Later<T>(Func<T> work) => new(Task.Run(() =>
    {
        lock (_gate) return work();
    }));

    private sealed record Blob(string Sha256, byte[] Bytes, DateTimeOffset UsedAt)
    {
        public BlobInfo Info => new(Sha256, Bytes.Length, UsedAt);
    }

    private sealed class Upload(MemoryBlobStore store) : IBlobUpload
    {
        private readonly MemoryStream _bytes = new();

        public ValueTask Write(ReadOnlyMemory<byte> bytes, CancellationToken cancel) =>
            _bytes.WriteAsync(bytes, cancel);

        public async ValueTask Commit(string sha256, DateTimeOffset usedAt) =>
            await store.Later(() => store._blobs[sha256] = new(sha256, _bytes.ToArray(), usedAt));

        public ValueTask DisposeAsync() => _bytes.DisposeAsync();
    }
}
