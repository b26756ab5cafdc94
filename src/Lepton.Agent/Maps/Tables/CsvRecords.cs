using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using nietras.SeparatedValues;

namespace Lepton.Agent.Maps.Tables;

/// <summary>Reads the records of a CSV file as JSON objects. Values are strings, so ids keep their digits.</summary>
internal sealed class CsvRecords : IDisposable
{
    private const string Separators = "\t;,|", Declared = "sep=";

    private readonly ArrayBufferWriter<byte> _record = new();
    private readonly Utf8JsonWriter _json;
    private readonly SepReader _reader;
    private readonly char _separator;
    private int _line;

    private CsvRecords(Stream file)
    {
        using (var start = Text(file)) _separator = SeparatorOf(start);
        var options = new SepReaderOptions(new Sep(_separator)) { HasHeader = false, DisableColCountCheck = true };
        (_reader, _json) = (options.From(Text(file)), new(_record, TableColumns.JsonOptions));
    }

    /// <summary>Each record is valid until the next. Records whose fields are all empty are skipped.</summary>
    /// <exception cref="InvalidDataException">The message names the line.</exception>
    public static IEnumerable<ReadOnlyMemory<byte>> Read(Stream file, ImmutableArray<string>? columns)
    {
        using var csv = Bounded(() => new CsvRecords(file), 1);
        var header = csv.Next();
        if (header is [Declared, ""]) header = csv.Next();
        if (header is null) yield break;
        string[] names = [.. header.Select(name => name.Trim()).Reverse().SkipWhile(name => name == "").Reverse()];
        var chosen = TableColumns.Chosen(names, columns);
        while (csv.Next() is { } fields)
        {
            if (fields.Length < names.Length || fields.AsSpan(names.Length).ContainsAnyExcept(""))
            {
                const string Hint = "The first record must name all columns";
                throw csv.Wrong($"has {fields.Length} fields, and the header has {names.Length}. {Hint}");
            }

            csv._record.ResetWrittenCount();
            csv._json.Reset();
            csv._json.WriteStartObject();
            foreach (var at in chosen) csv._json.WriteString(names[at], fields[at]);
            csv._json.WriteEndObject();
            csv._json.Flush();
            yield return csv._record.WrittenMemory;
        }
    }

    public void Dispose()
    {
        _reader.Dispose();
        _json.Dispose();
    }

    /// <summary>Bytes that are not UTF-8 become U+FFFF, so that their line can be named.</summary>
    private static StreamReader Text(Stream file)
    {
        file.Position = 0;
        var utf8 =
            Encoding.GetEncoding("utf-8", EncoderFallback.ExceptionFallback, new DecoderReplacementFallback("\uFFFF"));
        var text = ItemReader.Decoded(file, out _);
        return new(text, utf8, detectEncodingFromByteOrderMarks: false, 1 << 16, leaveOpen: text == file);
    }

    /// <summary>A name may hold a comma where another character separates, so the first that occurs is taken.</summary>
    private static char SeparatorOf(StreamReader text)
    {
        var start = new char[1 << 16];
        var parts = new string(start, 0, text.ReadBlock(start)).TrimStart('\r', '\n', ' ').Split('"');
        var header = string.Concat(parts.Where((_, at) => at % 2 == 0)).Split('\r', '\n')[0];
        return Separators.FirstOrDefault(header.Contains, ',');
    }

    private static T Bounded<T>(Func<T> read, int line)
    {
        try
        {
            return read();
        }
        catch (NotSupportedException tooLong)
        {
            var why = $"the record after line {line} has over 16 million characters. A quote may not be closed";
            throw new InvalidDataException(why, tooLong);
        }
    }

    private string[]? Next()
    {
        while (Bounded(_reader.MoveNext, _line))
        {
            var row = _reader.Current;
            _line = row.LineNumberFrom;
            if (row.Span.ContainsAny('\0', '\uFFFF')) throw Wrong("is not UTF-8. Save the file as CSV UTF-8");
            var fields = new string[row.ColCount];
            for (var at = 0; at < fields.Length; at++) fields[at] = Unquoted(row[at].Span);
            if (!Array.TrueForAll(fields, string.IsNullOrWhiteSpace)) return fields;
        }

        return null;
    }

    /// <summary>Sep lets any quote begin a quoted part, so a stray one would join fields or records.</summary>
    private string Unquoted(ReadOnlySpan<char> field)
    {
        var quotes = field.Count('"');
        if (quotes == 0) return field.ToString();
        if (field.Trim(' ') is ['"', .. var inner, '"'] && inner.Count("\"\"") * 2 == quotes - 2)
        {
            return inner.ToString().Replace("\"\"", "\"", StringComparison.Ordinal);
        }

        return field[0] != '"' && !field.ContainsAny(_separator, '\r', '\n')
            ? field.ToString()
            : throw Wrong("has a quote that is not closed, or not doubled within a quoted field");
    }

    private InvalidDataException Wrong(string why) => new($"line {_line} {why}");
}
