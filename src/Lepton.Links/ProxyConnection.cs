namespace Lepton.Links;

/// <summary>An HTTP/1.1 connection of a proxy. It corrects two habits of <see cref="SocketsHttpHandler"/>.</summary>
/// <remarks>
/// The handler repeats a request without a body if the connection closes before the answer, though the server may have
/// worked on it. It does not after an exception. The handler also drops an answer that came before the server closed
/// the connection in the middle of an upload, so the rest of such an upload is discarded here.
/// </remarks>
/// <param name="received">Is called whenever bytes have arrived.</param>
internal sealed class ProxyConnection(Stream inner, Action? received) : Stream
{
    private volatile bool _awaitsAnswer;
    private bool _discards;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Makes a handler pass requests unchanged, and at most once.</summary>
    /// <param name="receivedFrom">Returns what is called for the bytes from a port.</param>
    public static SocketsHttpHandler Configure(SocketsHttpHandler handler, Func<int, Action?>? receivedFrom = null)
    {
        (handler.UseCookies, handler.AllowAutoRedirect, handler.ActivityHeadersPropagator) = (false, false, null);
        handler.AutomaticDecompression = System.Net.DecompressionMethods.None;
        handler.RequestHeaderEncodingSelector = (name, _) => ReplicaProtocol.HeaderEncoding(name);
        handler.ResponseHeaderEncodingSelector = handler.RequestHeaderEncodingSelector;
        // A stream whose caller has left is closed, not read to its end, so that the program stops computing it.
        handler.MaxResponseDrainSize = 0;
        handler.PlaintextStreamFilter = (to, _) => new(to.NegotiatedHttpVersion.Major > 1
            ? to.PlaintextStream
            : new ProxyConnection(to.PlaintextStream, receivedFrom?.Invoke(to.InitialRequestMessage.RequestUri!.Port)));
        return handler;
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = await inner.ReadAsync(buffer, cancellationToken);
        if (count > 0)
        {
            _awaitsAnswer = false;
            received?.Invoke();
        }
        else if (_awaitsAnswer && !buffer.IsEmpty)
        {
            throw new IOException("The server closed the connection without an answer.");
        }

        return count;
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // A request without a body ends with the empty line after its headers.
        _awaitsAnswer = buffer.Span.EndsWith("\r\n\r\n"u8);
        try
        {
            if (!_discards) await inner.WriteAsync(buffer, cancellationToken);
        }
        catch (IOException)
        {
            _discards = true;       // The next read finds the answer, or fails.
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

    public override void Flush() => inner.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing) inner.Dispose();
        base.Dispose(disposing);
    }
}
