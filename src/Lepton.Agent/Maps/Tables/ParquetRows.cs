using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;

namespace Lepton.Agent.Maps.Tables;

/// <summary>Assembles the rows of one row group from its columns, as JSON objects.</summary>
/// <remarks>Source: Melnik et al., Dremel, VLDB 2010.</remarks>
internal sealed class ParquetRows : IDisposable
{
    private readonly ArrayBufferWriter<byte> _row = new();
    private readonly List<ParquetField> _fields;
    private readonly ParquetColumn[] _columns;
    private readonly ImmutableArray<(string Name, byte[] Json)> _partitions;
    private readonly Utf8JsonWriter _json;
    private readonly ParquetValues _values;
    private int _next = -1;

    public ParquetRows(
        List<ParquetField> fields, ParquetColumn[] columns, ImmutableArray<(string, byte[])> partitions, bool isTyped)
    {
        (_fields, _columns, _partitions) = (fields, columns, partitions);
        _values = new(_json = new(_row, TableColumns.JsonOptions), isTyped);
    }

    public required int Count { get; init; }

    /// <summary>An estimate of the memory that it takes.</summary>
    public required long Bytes { get; init; }

    public byte[] Read(int row)
    {
        if (row != _next)
        {
            foreach (var leaf in _fields.SelectMany(field => field.Leaves)) _columns[leaf.Column].Seek(row);
        }

        _next = row + 1;
        _row.ResetWrittenCount();
        _json.Reset();
        BeginObject(_fields);
        foreach (var (name, json) in _partitions)
        {
            _json.WritePropertyName(name);
            _json.WriteRawValue(json, skipInputValidation: true);
        }

        _json.WriteEndObject();
        _json.Flush();
        return _row.WrittenSpan.ToArray();
    }

    public void Dispose() => _json.Dispose();

    private void BeginObject(List<ParquetField> members)
    {
        _json.WriteStartObject();
        foreach (var member in members)
        {
            _json.WritePropertyName(member.JsonName);
            Write(member);
        }
    }

    private void Write(ParquetField field)
    {
        if (field.IsRepeated) WriteList(field, null);
        else if (SkipsAbsent(field)) _json.WriteNullValue();
        else WritePresent(field);
    }

    private bool SkipsAbsent(ParquetField field)
    {
        if (_columns[field.Leaves[0].Column].Definition >= field.Definition) return false;
        foreach (var leaf in field.Leaves) _columns[leaf.Column].SkipNull();
        return true;
    }

    private void WritePresent(ParquetField field)
    {
        switch (field.Kind)
        {
            case FieldKind.List or FieldKind.Map: WriteList(field.Children[0], field); break;
            case FieldKind.Struct:
                BeginObject(field.Children);
                _json.WriteEndObject();
                break;
            default: _columns[field.Column].WriteValue(_values); break;
        }
    }

    private void WriteList(ParquetField repeated, ParquetField? list)
    {
        // In the lists of older writers, the repeated field is the element itself.
        var wraps = list is not null && repeated is { Children: [{ IsRepeated: false }], Name: not "array" }
            && !repeated.Name.EndsWith("_tuple", StringComparison.Ordinal);
        var first = _columns[repeated.Leaves[0].Column];
        _json.WriteStartArray();
        for (var more = !SkipsAbsent(repeated); more; more = first.Repetition == repeated.Repetition)
        {
            if (_row.WrittenCount > ByteLines.BytesAtMost) throw repeated.Refusal("has a row of over 256 MiB");
            if (wraps) Write(repeated.Children[0]);
            else if (list?.Kind == FieldKind.Map && repeated.Children.Count > 0) WritePair(repeated);
            else WritePresent(repeated);
        }

        _json.WriteEndArray();
    }

    private void WritePair(ParquetField entry)
    {
        _values.BeginTag("tuple");
        _json.WriteStartArray();
        entry.Children.ForEach(Write);
        _json.WriteEndArray();
        _values.EndTag();
    }
}
