namespace Lepton.Hosting;

/// <summary>Lets callers seek in a blob whose store reads forward only: after a seek it opens another range.</summary>
/// <param name="first">The blob, opened at its start.</param>
internal sealed class SeekingBlobStream(IBlobStore blobs, BlobInfo blob, Stream first) : Stream
{
    private Stream _range = first;
    private long _rangePosition;

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length => blob.SizeBytes;

    public override long Position
    {
        get;
        set => field = value >= 0 ? value : throw new IOException("A position cannot lie before the start of a blob.");
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (Position >= Length) return 0;
        if (Position != _rangePosition)
        {
            var next = await blobs.Open(blob.Sha256, Position, cancellationToken)
                ?? throw new FileNotFoundException($"Artifact {blob.Sha256} was removed while it was read.");
            await _range.DisposeAsync();
            (_range, _rangePosition) = (next, Position);
        }

        var count = await _range.ReadAsync(buffer, cancellationToken);
        Position = _rangePosition += count;
        return count;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) =>
        ReadAsync(buffer, offset, count, CancellationToken.None).GetAwaiter().GetResult();

    public override long Seek(long offset, SeekOrigin origin) =>
        Position = offset + origin switch { SeekOrigin.Current => Position, SeekOrigin.End => Length, _ => 0 };

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing) _range.Dispose();
        base.Dispose(disposing);
    }
}
