using System.Net;
using System.Security.Cryptography;
using Lepton.Contracts;
using Lepton.Hosting.ObjectStores;

namespace Lepton.Hosting;

/// <summary>
/// Reads a copy in a bucket from an offset on. If it is read from its start and has another hash, its last bytes are
/// held back and the copy is dropped.
/// </summary>
internal sealed class CopyStream(BucketBlobStore blobs, string sha256, FoundCopy found, long offset) : Stream
{
    private readonly IncrementalHash? _hash = offset == 0 ? IncrementalHash.CreateHash(HashAlgorithmName.SHA256) : null;
    private FoundCopy _found = found;
    private HttpResponseMessage? _answer;
    private Stream? _body;
    private long _at = offset;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => _at; set => throw new NotSupportedException(); }

    /// <exception cref="WrongContentException">The copy has another hash.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var size = _found.Copy.SizeBytes;
        if (_at >= size || buffer.IsEmpty) return 0;
        if (_body is null) await Begin(buffer, cancellationToken);
        var count = await Next(buffer[..(int)Math.Min(buffer.Length, size - _at)], cancellationToken);
        _hash?.AppendData(buffer.Span[..count]);
        _at += count;
        if (_at < size || _hash is null || Convert.ToHexStringLower(_hash.GetCurrentHash()) == sha256) return count;
        await blobs.Drop(sha256, _found.Copy);
        throw new WrongContentException($"What lies in a bucket as artifact {sha256} has another hash.");
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) =>
        ReadAsync(buffer, offset, count, CancellationToken.None).GetAwaiter().GetResult();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _body?.Dispose();
            _answer?.Dispose();
            _hash?.Dispose();
        }

        base.Dispose(disposing);
    }

    private async Task Begin(Memory<byte> scratch, CancellationToken cancel)
    {
        _answer = await _found.Store.Get(_found.Uri, _at, null, cancel);

        // An output may have moved to its final name since it was found.
        if (_answer.StatusCode == HttpStatusCode.NotFound && await blobs.Locate(sha256, cancel) is { } moved)
        {
            _answer.Dispose();
            (_found, _answer) = (moved, await moved.Store.Get(moved.Uri, _at, null, cancel));
        }

        if (!_answer.IsSuccessStatusCode) throw Broken($"it answers {(int)_answer.StatusCode}");
        _body = await _answer.Content.ReadAsStreamAsync(cancel);

        // A server that ignores ranges begins with the first byte.
        for (var at = _answer.Content.Headers.ContentRange?.From ?? 0; at < _at;)
        {
            at += await Next(scratch[..(int)Math.Min(scratch.Length, _at - at)], cancel);
        }
    }

    private async ValueTask<int> Next(Memory<byte> buffer, CancellationToken cancel) =>
        await SignedReads.Bounded(_found.Uri, stop => _body!.ReadAsync(buffer, stop), cancel) is var count and > 0
            ? count
            : throw Broken("its answer ends early");

    private StoreUnavailableException Broken(string why) =>
        new($"The store does not give artifact {sha256}: {why}.", unknown: false);
}
