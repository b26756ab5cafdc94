using System.Globalization;

namespace Lepton.Cli.Comparing;

/// <summary>Comma-separated values (RFC 4180), as spreadsheets and data frames read them.</summary>
internal static class Csv
{
    /// <summary>A spreadsheet would compute a cell that begins so.</summary>
    private static readonly char[] s_formula = ['=', '+', '-', '@', '\t', '\r'];

    public static string Row(IEnumerable<string?> cells) => string.Join(',', cells.Select(c => Cell(c ?? "")));

    private static string Cell(string text)
    {
        var isNumber = double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _);
        var shown = !isNumber && text.Length > 0 && s_formula.Contains(text[0]) ? $"'{text}" : text;
        return shown.AsSpan().ContainsAny(",\"\n\r") ? $"\"{shown.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : shown;
    }
}
