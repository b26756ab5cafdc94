using System.Security.Cryptography;

namespace Lepton.Hosting;

/// <summary>An artifact being written: hashed on its way, bounded, and dropped unless it is committed.</summary>
/// <param name="limit">Bytes it may have at most.</param>
/// <param name="count">Hears of each write.</param>
internal sealed class HashingWriter(IBlobStore blobs, long limit, Action<int>? count = null) : IAsyncDisposable
{
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private IBlobUpload _upload = blobs.BeginPut();

    public long Length { get; private set; }

    public static InvalidDataException TooLarge(long limit) =>
        new($"The content is larger than {limit} bytes. Split it, or raise Artifacts.MaxArtifactBytes.");

    /// <exception cref="InvalidDataException">Larger than the limit.</exception>
    public async ValueTask Write(ReadOnlyMemory<byte> bytes, CancellationToken cancel)
    {
        if (Length + bytes.Length > limit) throw TooLarge(limit);
        var writing = _upload.Write(bytes, cancel);
        _hash.AppendData(bytes.Span);
        await writing;
        Length += bytes.Length;
        count?.Invoke(bytes.Length);
    }

    /// <summary>Begins again with nothing.</summary>
    public async ValueTask Restart()
    {
        var dropped = _upload;
        _upload = blobs.BeginPut();
        await dropped.DisposeAsync();
        _hash.GetHashAndReset();
        Length = 0;
    }

    /// <summary>Lower-case hex of what was written so far.</summary>
    public string Hash() => Convert.ToHexStringLower(_hash.GetCurrentHash());

    /// <summary>Stores the content durably under its hash.</summary>
    public ValueTask Commit(DateTimeOffset now) => _upload.Commit(Hash(), now);

    public ValueTask DisposeAsync()
    {
        _hash.Dispose();
        return _upload.DisposeAsync();
    }
}
