using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using Lepton.Model;

namespace Lepton.Agent.Maps.Tables;

/// <summary>Splits a CSV file into records. As in pyarrow, only a field's first character opens a quote.</summary>
internal sealed partial class CsvRecords : IDisposable
{
    private const string Separators = "\t;,|", Declared = "sep=";
    private const int CharsAtMost = 1 << 24;

    private readonly char[] _buffer = new char[1 << 16];
    private readonly ArrayBufferWriter<char> _record = new();
    private readonly StreamReader _text;
    private readonly char _separator;
    private readonly bool _isLegacy;
    private int _start, _end, _line, _breaks;
    private char _last;

    /// <param name="options">Null: any quote opens a quoted part, and blanks count as empty, as in 0.4.0.</param>
    /// <exception cref="InvalidDataException">The message names the line.</exception>
    public CsvRecords(Stream file, TableOptions? options)
    {
        // Bytes that are not UTF-8 become U+FFFF, so that their line can be named.
        var utf8 =
            Encoding.GetEncoding("utf-8", EncoderFallback.ExceptionFallback, new DecoderReplacementFallback("\uFFFF"));
        _text = new(ItemReader.Decoded(file, out _), utf8, detectEncodingFromByteOrderMarks: false, _buffer.Length);
        (_end, _isLegacy) = (_text.ReadBlock(_buffer), options is null);
        _separator = options?.Separator ?? DetectSeparator();
        var header = Next();
        while (header is [Declared, ""] || header?.TrueForAll(string.IsNullOrWhiteSpace) == true) header = Next();
        Names = [.. (header ?? []).Select(name => name.Trim()).Reverse().SkipWhile(name => name == "").Reverse()];
    }

    public string[] Names { get; }

    /// <summary>The last record consists of separators alone.</summary>
    public bool IsEmpty { get; private set; }

    /// <summary>The fields of the next record; null: the file has ended.</summary>
    public List<string>? Next()
    {
        _record.ResetWrittenCount();
        _line = _breaks + 1;
        var (fields, from, isQuoted) = (new List<string>(), 0, false);
        for (int next; (next = Read()) >= 0;)
        {
            var isSameBreak = _last == '\r' && next == '\n';
            _last = (char)next;
            if (next is '\r' or '\n' && !isSameBreak) _breaks++;
            if (next is '\0' or '\uFFFF') throw Wrong("is not UTF-8. Save the file as CSV UTF-8");
            if (!isQuoted && isSameBreak) continue;
            if (!isQuoted && next is '\r' or '\n') return Ended();
            if (_record.WrittenCount == CharsAtMost) throw Wrong("has over 16 million characters, or an open quote");
            _record.GetSpan(1)[0] = _last;
            _record.Advance(1);
            if (next == '"' && (_isLegacy || _record.WrittenSpan[from] == '"')) isQuoted = !isQuoted;
            if (isQuoted || next != _separator) continue;
            fields.Add(Unquoted(_record.WrittenSpan[from..^1]));
            from = _record.WrittenCount;
        }

        return _record.WrittenCount == 0 ? null : Ended();

        List<string> Ended()
        {
            fields.Add(Unquoted(_record.WrittenSpan[from..]));
            IsEmpty = _isLegacy ? fields.TrueForAll(string.IsNullOrWhiteSpace) : _record.WrittenCount < fields.Count;
            return fields;
        }
    }

    public InvalidDataException Wrong(string why) => new($"line {_line} {why}");

    public void Dispose() => _text.Dispose();

    private int Read()
    {
        if (_start == _end) (_start, _end) = (0, _text.Read(_buffer));
        return _end == 0 ? -1 : _buffer[_start++];
    }

    /// <summary>Names may hold a comma or a semicolon. If the header has both, the first records decide.</summary>
    private char DetectSeparator()
    {
        var start = new string(_buffer, 0, _end).TrimStart('\r', '\n', ' ');
        var lines = (_isLegacy ? Quoted() : QuotedField()).Replace(start, "").Split('\r', '\n');
        var first = Separators.FirstOrDefault(lines[0].Contains, ',');
        if (_isLegacy || first != ';' || !lines[0].Contains(',') || !Fits(',')) return first;
        return !Fits(';') ? ',' : throw new InvalidDataException(
            "both ',' and ';' may separate the fields. Name one with map.separator, --separator or separator=");

        bool Fits(char separator) => lines.SkipLast(_end == _buffer.Length ? 1 : 0).Where(line => line != "")
            .DistinctBy(line => line.AsSpan().Count(separator)).Count() == 1;
    }

    private string Unquoted(ReadOnlySpan<char> field)
    {
        if (_isLegacy ? !field.Contains('"') : field is not ['"', ..]) return field.ToString();
        if (field.Trim(' ') is ['"', .. var inner, '"'] && inner.Count("\"\"") * 2 == inner.Count('"'))
        {
            var text = inner.ToString().Replace("\"\"", "\"", StringComparison.Ordinal);
            return _isLegacy ? text : text + field[(inner.Length + 2)..].ToString();
        }

        return field[0] != '"' && !field.ContainsAny(_separator, '\r', '\n')
            ? field.ToString()
            : throw Wrong("has a quote that is not closed, or not doubled within a quoted field");
    }

    [GeneratedRegex("\"[^\"]*\"?")]
    private static partial Regex Quoted();

    [GeneratedRegex("(?<![^\t;,|\r\n])(\"[^\"]*\"?)+")]
    private static partial Regex QuotedField();
}
