using Parquet;
using Parquet.Schema;
using Physical = Parquet.Meta.Type;

namespace Lepton.Agent.Maps.Tables;

/// <summary>The levels and values of one leaf in a row group, with a cursor.</summary>
internal sealed class ParquetColumn(ParquetField leaf, int count)
{
    private const int RowsPerMark = 256;

    private readonly int[] _definitions = leaf.Definition > 0 ? new int[count] : [];
    private readonly int[] _repetitions = leaf.Repetition > 0 ? new int[count] : [];
    private readonly List<(int Level, int Value)> _marks = [];
    private Action<ParquetValues, int> _write = null!;
    private int _level, _value;

    public int Definition => _definitions.Length == 0 ? 0 : _definitions[_level];

    /// <summary>0 at the start of a row, and after the last.</summary>
    public int Repetition => _level < _repetitions.Length ? _repetitions[_level] : 0;

    public static async Task<ParquetColumn> Read(
        ParquetRowGroupReader group, DataField field, ParquetField leaf, int count, CancellationToken cancel)
    {
        if ((field.MaxDefinitionLevel, field.MaxRepetitionLevel) != (leaf.Definition, leaf.Repetition))
        {
            throw new NotSupportedException("its nesting is not supported");
        }

        var column = new ParquetColumn(leaf, count);
        var isUnsigned = leaf.Kind == FieldKind.Unsigned;
        await (field.SchemaElement!.Type switch
        {
            Physical.BOOLEAN => Fill<bool>((to, value) => to.Write(value)),
            Physical.INT32 => Fill<int>((to, value) => to.Write(leaf, isUnsigned ? (uint)value : (long)value)),
            Physical.INT64 => Fill<long>((to, value) => to.Write(leaf, value)),
            Physical.FLOAT => Fill<float>((to, value) => to.Write(value)),
            Physical.DOUBLE => Fill<double>((to, value) => to.Write(value)),
            _ => Fill<ReadOnlyMemory<byte>>((to, value) => to.Write(leaf, value.Span)),
        });
        var rows = 0;
        for (; column._level < count; column.SkipRow())
        {
            if (rows++ % RowsPerMark == 0) column._marks.Add((column._level, column._value));
        }

        return rows == group.RowCount ? column : throw new InvalidDataException($"it has {rows} rows");

        async Task Fill<T>(Action<ParquetValues, T> write)
            where T : struct
        {
            var values = new T[count];
            await group.ReadRawAsync<T>(
                field, values, Levels(column._definitions), Levels(column._repetitions), cancel);
            column._write = (to, at) => write(to, values[at]);
        }

        static Memory<int>? Levels(int[] levels) => levels.Length == 0 ? default(Memory<int>?) : levels;
    }

    public void Seek(int row)
    {
        (_level, _value) = _marks[row / RowsPerMark];
        for (var left = row % RowsPerMark; left > 0; left--) SkipRow();
    }

    public void SkipNull() => _level++;

    public void WriteValue(ParquetValues to)
    {
        _write(to, _value++);
        _level++;
    }

    private void SkipRow()
    {
        do
        {
            if (Definition == leaf.Definition) _value++;
            _level++;
        }
        while (Repetition > 0);
    }
}
