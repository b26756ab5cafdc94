using System.Globalization;
using System.IO.Compression;
using System.Text.RegularExpressions;
using Microsoft.VisualBasic.FileIO;

namespace Lepton.Benchmarks.Completion;

/// <summary>A row of a CSV file, read by column name. Errors name the file and the line.</summary>
internal sealed partial class TraceRow(string place, string separator, Dictionary<string, string> cells)
{
    private static readonly string[] s_separators = [",", ";", "\t", "|"];

    public string this[string column] => cells[column];

    /// <summary>Reads the rows below the first line that names all columns. The file may be gzipped.</summary>
    public static List<TraceRow> ReadAll(string file, params string[] columns)
    {
        var (lines, keys) = (LinesOf(file), Array.ConvertAll(columns, KeyOf));
        var (top, separator, header) = lines.Index()
            .SelectMany(line => s_separators.Select(s => (line.Index, s, Keys: Split(line.Item, s)?.ConvertAll(KeyOf))))
            .FirstOrDefault(line => line.Keys is not null && keys.All(line.Keys.Contains));
        if (header is null) throw Error($"{file}:1", $"no header has the columns {string.Join(", ", columns)}");
        if (columns.FirstOrDefault(column => header.Count(key => key == KeyOf(column)) > 1) is { } twice)
        {
            throw Error($"{file}:{top + 1}", $"the column {twice} appears twice");
        }

        var (rows, at) = (new List<TraceRow>(), columns.ToDictionary(c => c, c => header.IndexOf(KeyOf(c))));
        foreach (var (index, line) in lines.Index().Skip(top + 1))
        {
            var place = $"{file}:{index + 1}";
            var fields = Split(line, separator) ?? throw Error(place, "a quotation mark is not closed");
            if (line.StartsWith('#') || line == lines[top] || fields.TrueForAll(string.IsNullOrEmpty)) continue;
            if (fields.Count <= at.Values.Max() || fields.Skip(header.Count).Any(field => field.Length > 0))
            {
                throw Error(place, $"the row has {fields.Count} fields, and the header {header.Count}");
            }

            rows.Add(new(place, separator, at.ToDictionary(column => column.Key, column => fields[column.Value])));
        }

        return rows.Count > 0 ? rows : throw Error($"{file}:{top + 1}", "no row follows the header");
    }

    /// <summary>Reads a number that is not negative, with a decimal point or a decimal comma.</summary>
    public double Number(string column)
    {
        var text = this[column];
        if (Grouped().IsMatch(text) && (separator == ";" || text.Contains(',')))
        {
            throw Error($"{column} '{text}' is ambiguous; remove the thousands separator, or add a fourth decimal");
        }

        return double.TryParse(text.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
            && value is >= 0 and <= int.MaxValue
            ? value
            : throw Error($"{column} '{text}' is not a number from 0 to {int.MaxValue}");
    }

    /// <summary>Reads a whole number, in which 2,048 can only have a thousands separator.</summary>
    public int Count(string column)
    {
        var text = this[column];
        var isGrouped = Grouped().IsMatch(text) && !text.EndsWith("000", StringComparison.Ordinal);
        var value = isGrouped
            ? int.Parse(text.Remove(text.Length - 4, 1), CultureInfo.InvariantCulture)
            : Number(column);
        return value >= 1 && double.IsInteger(value)
            ? (int)value
            : throw Error($"{column} '{text}' is not a whole number above 0");
    }

    public InvalidDataException Error(string text) => Error(place, text);

    private static InvalidDataException Error(string place, string text) => new($"{place}: {text}.");

    private static string KeyOf(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToLowerInvariant();

    private static string[] LinesOf(string file)
    {
        if (!File.Exists(file)) throw new UsageException($"{file} is missing.");
        using var bytes = File.OpenRead(file);
        var isZipped = file.EndsWith(".gz", StringComparison.OrdinalIgnoreCase);
        using var reader = new StreamReader(isZipped ? new GZipStream(bytes, CompressionMode.Decompress) : bytes);

        // UTF-16 without a byte order mark reads as ASCII with NULs in between.
        return reader.ReadToEnd().Replace("\0", "", StringComparison.Ordinal).ReplaceLineEndings("\n").Split('\n');
    }

    /// <returns>Null if the quotation marks do not match.</returns>
    private static List<string>? Split(string line, string separator)
    {
        if (!line.Contains('"')) return [.. line.Split(separator, StringSplitOptions.TrimEntries)];
        using var parser = new TextFieldParser(new StringReader(line)) { Delimiters = [separator] };
        try
        {
            return [.. parser.ReadFields() ?? []];
        }
        catch (MalformedLineException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"^[1-9][0-9]{0,2}[.,\s][0-9]{3}$")]
    private static partial Regex Grouped();
}
