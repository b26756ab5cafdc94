using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Http;

namespace Lepton.Api.Endpoints;

/// <summary>An answer in <see cref="Csv"/>, for spreadsheets.</summary>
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

    public void Add(IEnumerable<string?> cells) => _text.Append(Csv.Row(cells)).Append("\r\n");

    /// <remarks>With a mark at the beginning, by which spreadsheets know that it is UTF-8.</remarks>
    public IResult Answer(string fileName)
    {
        byte[] bytes = [.. Encoding.UTF8.GetPreamble(), .. Encoding.UTF8.GetBytes(_text.ToString())];
        return Results.File(bytes, "text/csv; charset=utf-8", fileName);
    }
}
