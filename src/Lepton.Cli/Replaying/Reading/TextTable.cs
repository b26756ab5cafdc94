using System.Text;
using System.Text.RegularExpressions;

namespace Lepton.Cli.Replaying;

/// <summary>The columns that a kind of file may have.</summary>
/// <param name="Names">The names of each column, in lower case and without separators. Code uses the first.</param>
/// <param name="WithoutHeader">Returns the header that a first line of these fields stands under, or null.</param>
internal sealed record TableLayout(string[][] Names, Func<string[], string?> WithoutHeader, string Advice);

/// <summary>Reads rows as Slurm's commands and spreadsheets write them. The header shows the separator.</summary>
internal sealed partial class TextTable
{
    private const int MostTitleLines = 30;

    private readonly string _file;
    private readonly TextReader _text;
    private readonly TableLayout _layout;
    private readonly Dictionary<string, int> _columns = [];
    private string _separator = "|";
    private string? _header, _ahead;
    private bool _hasQuotes;
    private int _linesRead;

    /// <exception cref="UsageException">The text has no header that the layout knows.</exception>
    public TextTable(string file, TextReader text, TableLayout layout)
    {
        (_file, _text, _layout) = (file, text, layout);
        if (text.Peek() == '{') throw Wrong("is JSON");
        _ahead = text.ReadLine();
        while (!TakeHeader())
        {
            if (_ahead is null || Skipped++ == MostTitleLines) throw Wrong("has no header that names its columns");
            Advance();
        }
    }

    public int Width { get; private set; }

    /// <summary>The number of the line on which the last row begins.</summary>
    public int Line { get; private set; }

    /// <summary>The lines so far that are empty, stand above the header, or repeat it.</summary>
    public int Skipped { get; private set; }

    /// <summary>Whether a spreadsheet may have written it. Slurm quotes nothing.</summary>
    public bool IsCsv => _separator is "," or ";" or "\t";

    public string Separator => _separator;

    public bool Has(string column) => _columns.ContainsKey(column);

    public int IndexOf(string column) => _columns.GetValueOrDefault(column, -1);

    /// <summary>The value in a row; empty if the table or the row lacks that column.</summary>
    public string Get(string[] row, string column) =>
        IndexOf(column) is var at && at >= 0 && at < row.Length ? row[at].Trim() : "";

    public UsageException Wrong(string why) => new($"'{_file}' {why}.", _layout.Advice);

    public UsageException Wrong(FormatException value) => Wrong($"cannot be read in line {Line}: {value.Message}");

    /// <summary>Reads a value that may be missing.</summary>
    /// <exception cref="FormatException">The value is there, and <paramref name="parse"/> returns null.</exception>
    public T? Parse<T>(string[] row, string column, Func<string, T?> parse)
        where T : struct
    {
        var text = Get(row, column);
        return SlurmFields.IsMissing(text) ? null : parse(text) ?? throw Unreadable(row, column);
    }

    public FormatException Unreadable(string[] row, string column) =>
        new($"{column} is '{string.Concat(Get(row, column).Take(60))}'");

    /// <summary>The fields of the next row, which may be too few or too many; null at the end.</summary>
    public string[]? Next()
    {
        while (_ahead is not null)
        {
            var line = Advance();
            var fields = Split(line);
            if (line.TrimStart('\uFEFF') == _header || Array.TrueForAll(fields, string.IsNullOrWhiteSpace))
            {
                Skipped++;
                continue;
            }

            // A name, or a quoted field, may hold line breaks.
            Line = _linesRead;
            var mayGoOn = (Has("name") && fields.Length > IndexOf("name")) || (_hasQuotes && line.Contains('"'));
            while (mayGoOn && fields.Length < Width && _ahead is not null && _linesRead - Line < MostTitleLines
                && Split($"{line}\n{_ahead}") is var longer && longer.Length <= Width)
            {
                (line, fields) = ($"{line}\n{Advance()}", longer);
            }

            return IsCsv && fields.Skip(Width).All(string.IsNullOrWhiteSpace) ? [.. fields.Take(Width)] : fields;
        }

        return null;
    }

    private string Advance()
    {
        (var line, _ahead) = (_ahead!, _text.ReadLine());
        _linesRead++;
        return line;
    }

    private bool TakeHeader()
    {
        // The line of a command that was copied with its output names the columns too.
        if (_ahead is not { Length: < 100_000 } line || line.Contains(" -", StringComparison.Ordinal)) return Guess();
        string[] separators = [OwnSeparator().Match(line).Value, "|", "\t", ";", ","];
        var best = separators.Where(one => one != "").MaxBy(one => Known(line.Split(one)))!;
        if (Known(line.Split(best)) < 2)
        {
            return Known(line.Split(' ')) > 2 || (Known(line.Split(' ')) == 2 && line.Contains("  "))
                ? throw Wrong("has columns of fixed width, which cut long values")
                : Guess();
        }

        (_separator, _header) = (best, Advance());
        _hasQuotes = IsCsv || line.Contains('"');
        Name(Split(line));
        return true;
    }

    private bool Guess()
    {
        if (_ahead is null || _layout.WithoutHeader(_ahead.Split('|')) is not { } header) return false;
        Name(header.Split(','));
        return true;
    }

    private int Known(string[] names) => names.Count(name => ColumnOf(name) is not null);

    private string? ColumnOf(string name)
    {
        var plain = string.Concat(name.Where(char.IsLetterOrDigit)).ToLowerInvariant();
        return Array.Find(_layout.Names, names => names.Contains(plain))?[0];
    }

    private void Name(string[] names)
    {
        Width = names.Length;
        foreach (var (index, name) in names.Index())
        {
            if (ColumnOf(name) is { } column) _columns.TryAdd(column, index);
        }
    }

    private string[] Split(string line)
    {
        if (!_hasQuotes || !line.Contains('"')) return line.Split(_separator);
        var (fields, field, isQuoted) = (new List<string>(), new StringBuilder(), false);
        foreach (var part in line.Split(_separator))
        {
            field.Append(isQuoted ? _separator : "").Append(part);
            if (isQuoted || part.TrimStart().StartsWith('"')) isQuoted ^= part.AsSpan().Count('"') % 2 == 1;
            if (isQuoted) continue;
            var text = field.ToString();
            fields.Add(text.Trim() is ['"', .. var inner, '"'] ? inner.Replace("\"\"", "\"") : text);
            field.Clear();
        }

        return isQuoted ? [.. fields, field.ToString()] : [.. fields];
    }

    [GeneratedRegex("""(?<=^\w+)[^\w\s"]+(?=\w)""")]
    private static partial Regex OwnSeparator();
}
