using System.Buffers;
using System.Text.Json;

namespace Lepton.Door;

/// <summary>Finds the event by which a model server reports an error after it has answered with 200.</summary>
internal sealed class ErrorEvents
{
    /// <summary>Only the beginning of a longer line is read.</summary>
    private const int LongestLine = 4096;

    private readonly ArrayBufferWriter<byte> _line = new();

    /// <summary>The status that the error names, or else 500; null: the stream has no error.</summary>
    public int? Status { get; private set; }

    public static bool AreIn(string? contentType) => contentType is { } type
        && (type.StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase)
            || type.StartsWith("application/x-ndjson", StringComparison.OrdinalIgnoreCase));

    public void Read(ReadOnlySpan<byte> bytes)
    {
        while (true)
        {
            var end = bytes.IndexOfAny("\r\n"u8);
            _line.Write(bytes[..Math.Min(end < 0 ? bytes.Length : end, LongestLine - _line.WrittenCount)]);
            if (end < 0) return;
            var line = _line.WrittenSpan;
            if (line.IndexOf("error"u8) >= 0 || line.IndexOf(".failed"u8) >= 0) Status = StatusOf(line) ?? Status;
            _line.ResetWrittenCount();
            bytes = bytes[(end + 1)..];
        }
    }

    private static bool IsError(ReadOnlySpan<byte> kind) =>
        kind.SequenceEqual("error"u8) || kind.SequenceEqual("response.failed"u8);

    private static int? StatusOf(ReadOnlySpan<byte> line)
    {
        if (line.StartsWith("event:"u8)) return IsError(line[6..].Trim((byte)' ')) ? 500 : null;
        var (isError, status) = (line.StartsWith("error:"u8), 500);
        var json = new Utf8JsonReader(line[(isError ? 6 : line.StartsWith("data:"u8) ? 5 : 0)..], false, default);
        try
        {
            while (json.Read())
            {
                if (json is not { TokenType: JsonTokenType.PropertyName, CurrentDepth: <= 2 and var depth }) continue;
                var name = json.ValueSpan;
                var hasValue = json.Read();
                if (depth == 1 && name.SequenceEqual("error"u8))
                {
                    isError |= !hasValue || json is { TokenType: JsonTokenType.StartObject }
                        or { TokenType: JsonTokenType.String, ValueSpan.Length: > 0 };
                }

                var isKind = name.SequenceEqual("type"u8) || name.SequenceEqual("object"u8);
                isError |= isKind && depth == 1 && IsError(json.ValueSpan);
                if (isKind && json.ValueSpan.SequenceEqual("invalid_request_error"u8)) status = 400;
                if (name.SequenceEqual("code"u8) && int.TryParse(json.ValueSpan, out var code) && code / 100 == 4)
                {
                    status = code;
                }
            }
        }
        catch (JsonException)
        {
            // The data of an event need not be JSON.
        }

        return isError ? status : null;
    }
}
