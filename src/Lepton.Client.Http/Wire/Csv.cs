using System.Globalization;

namespace Lepton.Client.Wire;

/// <summary>
/// Comma-separated values (RFC 4180). Text that a spreadsheet would take for a formula gets an apostrophe before it,
/// so that names and parameters of other people run nothing.
/// </summary>
internal static class Csv
{
    public static string Row(IEnumerable<string?> cells) => string.Join(',', cells.Select(Cell));

    private static string Cell(string? text)
    {
        if (string.IsNullOrEmpty(text)) return "";
        var isNumber = double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _);
        if (!isNumber && text[0] is '=' or '+' or '-' or '@' or '\t' or '\r') text = $"'{text}";
        var needsQuotes = text.AsSpan().ContainsAny(",\"\r\n");
        return needsQuotes ? $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : text;
    }
}
