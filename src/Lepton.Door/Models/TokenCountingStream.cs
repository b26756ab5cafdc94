using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>Wraps the body of an answer until it is disposed, and counts the tokens in what is written.</summary>
internal sealed class TokenCountingStream : Stream
{
    private readonly HttpResponse _response;
    private readonly Stream _body;
    private readonly Action<long> _spend;
    private UsageScanner? _scanner;
    private bool _hasBegun;
    private long _spent;

    /// <param name="spend">Is told each change of the count, before the caller can read it.</param>
    public TokenCountingStream(HttpContext context, Action<long> spend)
    {
        (_response, _body, _spend) = (context.Response, context.Response.Body, spend);
        _response.Body = this;
        // A compressed answer would hide its usage.
        context.Request.Headers.AcceptEncoding = "identity";
    }

    public CallAmounts? Amounts =>
        _scanner is { } usage ? new(1, usage.Input, usage.Output, usage.IsEstimate ? 1 : 0) : null;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (!_hasBegun) (_hasBegun, _scanner) = (true, ScannerFor(_response.ContentType ?? "json"));
        _scanner?.Read(buffer.Span);
        if (_scanner?.Input + _scanner?.Output is { } tokens && tokens != _spent)
        {
            _spend(tokens - _spent);
            _spent = tokens;
        }

        return _body.WriteAsync(buffer, cancellationToken);
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task FlushAsync(CancellationToken cancellationToken) => _body.FlushAsync(cancellationToken);

    public override void Flush() => _body.Flush();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _response.Body = _body;
        base.Dispose(disposing);
    }

    private static UsageScanner? ScannerFor(string type) =>
        type.StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase) ? new(isStream: true)
        : type.Contains("json", StringComparison.OrdinalIgnoreCase) ? new(isStream: false)
        : null;
}
