using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>Counts the tokens of one call. It estimates the prompt's if the answer does not report them.</summary>
internal sealed class TokenCounter
{
    private const int BytesPerToken = 4;

    /// <summary>A longer run of Base64 characters is an image or a sound, whose size says little of tokens.</summary>
    private const int LongestWord = 1024;

    private readonly HttpResponse _response;
    private readonly Stream _body;
    private readonly Action<long> _spend;
    private UsageScanner? _scanner;
    private bool _hasBegun;
    private long _spent, _promptBytes, _word;

    /// <param name="spend">Is told each change of the count, before the caller can read it.</param>
    public TokenCounter(HttpContext context, Action<long> spend)
    {
        (_response, _body, _spend) = (context.Response, context.Response.Body, spend);
        _response.Body = new ObservedStream(_body, ReadAnswer);
        if (context.Request.ContentType?.StartsWith("multipart/", StringComparison.OrdinalIgnoreCase) != true)
        {
            context.Request.Body = new ObservedStream(context.Request.Body, ReadPrompt);
        }

        // A compressed answer would hide its usage.
        context.Request.Headers.AcceptEncoding = "identity";
    }

    /// <param name="wasAborted">A replica had the request when its caller left or its deadline passed.</param>
    public CallAmounts End(bool wasAborted)
    {
        _response.Body = _body;
        var (input, output, isEstimate) = (_scanner?.Input ?? 0, _scanner?.Output ?? 0, _scanner?.IsEstimate == true);
        if (input > 0 || !(isEstimate || wasAborted)) return new(1, input, output, isEstimate ? 1 : 0);
        _spend(_promptBytes / BytesPerToken);
        return new(1, _promptBytes / BytesPerToken, output, 1);
    }

    private void ReadPrompt(ReadOnlySpan<byte> bytes)
    {
        foreach (var next in bytes)
        {
            _word = char.IsAsciiLetterOrDigit((char)next) || next is (byte)'+' or (byte)'/' ? _word + 1 : 0;
            if (_word <= LongestWord) _promptBytes++;
        }
    }

    private void ReadAnswer(ReadOnlySpan<byte> bytes)
    {
        if (!_hasBegun) (_hasBegun, _scanner) = (true, ScannerFor(_response.ContentType ?? "json"));
        _scanner?.Read(bytes);
        if (_scanner?.Input + _scanner?.Output is not { } tokens || tokens == _spent) return;
        _spend(tokens - _spent);
        _spent = tokens;
    }

    private static UsageScanner? ScannerFor(string type) =>
        type.StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase) ? new(isStream: true)
        : type.Contains("json", StringComparison.OrdinalIgnoreCase) ? new(isStream: false)
        : null;
}
