using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Lepton.Agent.Maps.Tables;

/// <param name="Place">Its index among the columns of the file; -1: the file lacks it.</param>
/// <param name="Constant">The JSON that all rows get if the file lacks it.</param>
internal readonly record struct TableColumn(string Name, int Place, string Constant);

/// <summary>The columns of a table: those of all its files, and those of folders such as <c>year=2026</c>.</summary>
/// <param name="hasNumbers">A partition column whose values are all integers gives numbers.</param>
internal sealed class TableColumns(IEnumerable<string>? wanted, bool hasNumbers)
{
    public static readonly JsonWriterOptions JsonOptions =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    private readonly HashSet<string> _textual = [];
    private List<string> _stored = [], _partitions = [];

    public void Add(string path, string[] names)
    {
        _stored = [.. _stored.Union(names)];
        _partitions = [.. _partitions.Union(Partitions(path).Select(one => one.Name))];
        _textual.UnionWith(Partitions(path).Where(one => Number(one.Value ?? "0") is null).Select(one => one.Name));
    }

    /// <summary>The members of a file's items. All files must have been added.</summary>
    /// <exception cref="InvalidDataException">No file has one of them, or two columns have its name.</exception>
    public TableColumn[] Of(string path, string[] names)
    {
        var all = _stored.Union(_partitions);
        var places = names.Index().ToLookup(column => column.Item, column => column.Index);
        return [.. (wanted ?? all).Select(name => places[name].ToList() switch
        {
            [var only] => new TableColumn(name, only, ""),
            [] when all.Contains(name) => new(name, -1, Constant(path, name)),
            [] => throw new InvalidDataException($"there is no column '{name}' among: {string.Join(", ", all)}"),
            _ => throw new InvalidDataException($"two columns have the name '{name}'"),
        })];
    }

    private static IEnumerable<(string Name, string? Value)> Partitions(string path) =>
        from folder in path.Split('/').SkipLast(1)
        let parts = Array.ConvertAll(folder.Split('=', 2), Uri.UnescapeDataString)
        where parts.Length == 2
        select (parts[0], parts[1] == "__HIVE_DEFAULT_PARTITION__" ? null : parts[1]);

    private static int? Number(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var n) ? n : null;

    private string Constant(string path, string name) =>
        Partitions(path).LastOrDefault(one => one.Name == name).Value is not { } value ? "null"
        : hasNumbers && !_textual.Contains(name) ? $"{Number(value)}"
        : Encoding.UTF8.GetString(ItemReader.Quoted(Encoding.UTF8.GetBytes(value)));
}
