using System.Buffers;
using System.Text.Json;
using Lepton.Model;

namespace Lepton.Agent.Maps.Tables;

/// <summary>Reads the rows of CSV files as JSON objects. Values are strings, so ids keep their digits.</summary>
internal sealed class CsvItems(MapSpec map, IReadOnlyList<TableFile> files)
{
    public int SkippedRows { get; private set; }

    /// <summary>Each row is valid until the next.</summary>
    /// <exception cref="InvalidDataException">The message names the file and the line.</exception>
    public IEnumerable<ReadOnlyMemory<byte>> Read() =>
        map.Table is null ? files.SelectMany(file => Read([file])) : Read(files);

    private IEnumerable<ReadOnlyMemory<byte>> Read(IReadOnlyList<TableFile> table)
    {
        // In a map of 0.4.0, each file is a table of its own, and has no partitions.
        var columns = new TableColumns(map.Columns, hasNumbers: false);
        foreach (var file in table) columns.Add(map.Table is null ? "" : file.Name, [.. file.Read(Header)]);
        return table.SelectMany(file => file.Read(content => Rows(content, file.Name, columns)));
    }

    private IEnumerable<string> Header(Stream content)
    {
        using var csv = new CsvRecords(content, map.Table);
        foreach (var name in csv.Names) yield return name;
    }

    private IEnumerable<ReadOnlyMemory<byte>> Rows(Stream content, string path, TableColumns table)
    {
        using var csv = new CsvRecords(content, map.Table);
        if (csv.Names is []) yield break;
        var (row, columns, width) = (new ArrayBufferWriter<byte>(), table.Of(path, csv.Names), csv.Names.Length);
        using var json = new Utf8JsonWriter(row, TableColumns.JsonOptions);
        while (csv.Next() is { } fields)
        {
            if (width > 1 && fields is [var only] && string.IsNullOrWhiteSpace(only)) continue;
            if (csv.IsEmpty && map.Table?.KeepsEmptyRows != true)
            {
                SkippedRows++;
                continue;
            }

            if (fields.Count < width || fields.FindLastIndex(field => field != "") >= width)
            {
                const string Hint = "The first record must name all columns. If it does, give map.separator";
                throw csv.Wrong($"has {fields.Count} fields, and the header has {width}. {Hint}");
            }

            row.ResetWrittenCount();
            json.Reset();
            json.WriteStartObject();
            foreach (var (name, place, constant) in columns)
            {
                json.WritePropertyName(name);
                if (place < 0) json.WriteRawValue(constant, skipInputValidation: true);
                else json.WriteStringValue(fields[place]);
            }

            json.WriteEndObject();
            json.Flush();
            yield return row.WrittenMemory;
        }
    }
}
