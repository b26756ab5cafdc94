using System.Globalization;
using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Http;

namespace Lepton.Api.Endpoints;

/// <summary>
/// A table for spreadsheets (RFC 4180). Text that a spreadsheet would take for a formula gets an apostrophe before it,
/// so that names and parameters of other people run nothing.
/// </summary>
internal sealed class CsvTable
{
    private readonly StringBuilder _text = new();

    public CsvTable(IEnumerable<string> columns) => Add(columns);

    /// <exception cref="LeptonException">Neither json nor csv.</exception>
    public static bool IsAsked(string? format) => format?.ToUpperInvariant() switch
    {
        null or "JSON" => false,
        "CSV" => true,
        _ => throw LeptonException.Of(
            ProblemCodes.BadParameter, $"format '{format}' is not known.", "Use one of: json, csv."),
    };

    public void Add(IEnumerable<string?> cells) => _text.AppendJoin(',', cells.Select(Cell)).Append("\r\n");

    /// <remarks>With a mark at the beginning, by which spreadsheets know that it is UTF-8.</remarks>
    public IResult Answer(string fileName)
    {
        byte[] bytes = [.. Encoding.UTF8.GetPreamble(), .. Encoding.UTF8.GetBytes(_text.ToString())];
        return Results.File(bytes, "text/csv; charset=utf-8", fileName);
    }

    private static string Cell(string? text)
    {
        if (string.IsNullOrEmpty(text)) return "";
        var isNumber = double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _);
        if (!isNumber && text[0] is '=' or '+' or '-' or '@' or '\t' or '\r') text = $"'{text}";
        return text.AsSpan().IndexOfAny(",\"\r\n") < 0 ? text : $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }
}
