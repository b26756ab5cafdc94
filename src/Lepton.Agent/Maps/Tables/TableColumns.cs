using System.Collections.Immutable;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Lepton.Agent.Maps.Tables;

/// <summary>The rules that CSV and Parquet tables share.</summary>
internal static class TableColumns
{
    public static readonly JsonWriterOptions JsonOptions =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    /// <summary>The places of the columns that an item has.</summary>
    /// <exception cref="InvalidDataException">One is missing, or two have the same name.</exception>
    public static int[] Chosen(IReadOnlyList<string> names, IEnumerable<string>? wanted)
    {
        var places = names.Index().ToLookup(column => column.Item, column => column.Index);
        return [.. (wanted ?? names).Select(name => places[name].ToList() switch
        {
            [var only] => only,
            [] => throw new InvalidDataException($"there is no column '{name}' among: {string.Join(", ", names)}"),
            _ => throw new InvalidDataException($"two columns have the name '{name}'"),
        })];
    }

    /// <summary>Writers put markers and checksums beside the files of a table, such as <c>_SUCCESS</c>.</summary>
    public static bool IsData(string path) => !path.Split('/').Any(part => part is ['_' or '.', ..]);

    /// <summary>The columns that folders such as <c>year=2026</c> give to the rows of a file.</summary>
    public static ImmutableArray<(string Name, string? Value)> Partitions(string path) =>
    [
        .. from folder in path.Split('/').SkipLast(1)
           let parts = Array.ConvertAll(folder.Split('=', 2), Uri.UnescapeDataString)
           where parts.Length == 2
           select (parts[0], parts[1] == "__HIVE_DEFAULT_PARTITION__" ? null : parts[1]),
    ];
}
