using System.Runtime.InteropServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Lepton.Model;

namespace Lepton.Agent.Maps;

/// <summary>Reads the items of a map from a file as people save it, and gives each as JSON.</summary>
internal static class ItemReader
{
    public static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = 1_000 };

    private const byte Quote = (byte)'"';

    /// <summary>Empty lines are no items. The file may be compressed, or be UTF-16 with its mark.</summary>
    /// <exception cref="InvalidDataException">A line cannot be read. The message names it.</exception>
    public static IEnumerable<ReadOnlyMemory<byte>> Read(Stream file, MapItems kind)
    {
        using var text = Decoded(file, out var separator);
        var lines = new ByteLines(text, separator);
        for (var number = 1; lines.Next() is { } line; number++)
        {
            if (number == 1 && line.Span.StartsWith(Encoding.UTF8.Preamble)) line = line[3..];
            line = line.TrimEnd((byte)'\r');
            if (line.Span.Trim(" \t"u8).IsEmpty) continue;
            if (!Utf8.IsValid(line.Span) || line.Span.Contains((byte)0))
            {
                throw new InvalidDataException($"line {number} is not UTF-8. Save the file as UTF-8");
            }

            yield return kind == MapItems.Lines ? Quoted(line.Span) : Parsed(line, kind, number);
        }
    }

    public static byte[] Quoted(ReadOnlySpan<byte> text) =>
        [Quote, .. JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).EncodedUtf8Bytes, Quote];

    private static byte[] Parsed(ReadOnlyMemory<byte> line, MapItems kind, int number)
    {
        try
        {
            using var json = JsonDocument.Parse(line, AnyDepth);
            var item = kind == MapItems.Results ? json.RootElement.GetProperty("result") : json.RootElement;
            return JsonMarshal.GetRawUtf8Value(item).ToArray();
        }
        catch (JsonException wrong)
        {
            var at = (int)Math.Min(wrong.BytePositionInLine ?? 0, line.Length);
            var word = line.Span[at..].StartsWith("NaN"u8) ? "NaN"
                : line.Span[at..].StartsWith("Infinity"u8) ? "Infinity"
                : null;
            var why = word is null ? "" : $": JSON has no {word}. Write null instead, or use Parquet";
            throw new InvalidDataException($"line {number} is not JSON, from column {at + 1} on{why}", wrong);
        }
    }

    /// <summary>The content of a text file as UTF-8, with its line separator.</summary>
    public static Stream Decoded(Stream file, out byte separator)
    {
        var start = new byte[1 << 16];
        Stream Open() => CompressedInput.Open(file, leaveOpen: true);
        var first = Open();
        var isPacked = first != file;
        var head = start.AsSpan(0, first.ReadAtLeast(start, start.Length, throwOnEndOfStream: false));
        if (isPacked) first.Dispose();
        if (OtherFormat(head) is { } why) throw new InvalidDataException(why);
        separator = (byte)(head.Contains((byte)'\r') && !head.Contains((byte)'\n') ? '\r' : '\n');
        var wide = head is [0xff, 0xfe, ..] ? Encoding.Unicode
            : head is [0xfe, 0xff, ..] ? Encoding.BigEndianUnicode
            : null;
        return wide is null ? Open() : Encoding.CreateTranscodingStream(Open(), wide, Encoding.UTF8, !isPacked);
    }

    private static string? OtherFormat(ReadOnlySpan<byte> head) => head switch
    {
        [0x50, 0x41, 0x52, 0x31, 0x15, ..] => "it is a Parquet file. Use map.parquet, --parquet or lp.parquet()",
        [0x50, 0x4b, 3, 4, ..] or [0xd0, 0xcf, 0x11, 0xe0, ..] =>
            "it is a ZIP archive or a workbook. Unpack it, or save it as CSV",
        [0xfd, 0x37, 0x7a, 0x58, ..] or [0x42, 0x5a, 0x68, _, 0x31, 0x41, 0x59, ..] =>
            "it is compressed by xz or bzip2. Use gzip or zstd, or unpack it",
        _ => null,
    };
}
