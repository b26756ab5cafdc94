using Apache.Arrow;
using Apache.Arrow.Ipc;
using ParquetSharp;
using ParquetSharp.Arrow;

namespace Lepton.Agent.Maps.Tables.Decoding;

/// <summary>What Arrow's array does not tell of a leaf in a row group.</summary>
/// <param name="Overflows">The true nanoseconds of INT96 timestamps beyond 64 bits, by Arrow's value.</param>
internal sealed record ParquetLeaf(int Scale, bool IsEnum, Dictionary<long, Int128> Overflows);

/// <summary>The current batch of one top-level column. Going back begins its row group again.</summary>
internal sealed class ParquetColumn(int[] leaves, Func<FileReader> reader, ArrowJson values) : IDisposable
{
    private const int JulianDayOfEpoch = 2_440_588;

    private ParquetLeaf[] _leaves = [];
    private IArrowArrayStream? _stream;
    private RecordBatch? _batch;
    private Action<int>? _write;
    private int _group, _first, _end;

    public void Write(int group, int row)
    {
        if (_stream is null || group != _group || row < _first)
        {
            Dispose();
            (_group, _first, _end) = (group, 0, 0);
            _leaves = [.. leaves.Select(Describe)];
            _stream = reader().GetRecordBatchReader([group], leaves);
        }

        while (row >= _end)
        {
            using (_batch) _batch = null;
            _batch = _stream.ReadNextRecordBatchAsync().AsTask().GetAwaiter().GetResult()
                ?? throw new InvalidDataException("has fewer rows than the footer says");
            (_first, _end, _write) = (_end, _end + _batch.Length, null);
        }

        _write ??= values.Of(_batch!.Schema[0], _batch.Column(0).Data, new(_leaves));
        _write(row - _first);
    }

    public void Dispose()
    {
        _batch?.Dispose();
        _stream?.Dispose();
        (_batch, _stream) = (null, null);
    }

    private static bool IsEnum(ColumnDescriptor leaf)
    {
        try
        {
            using var type = leaf.LogicalType;
            return type is EnumLogicalType;
        }
        catch (ArgumentOutOfRangeException)
        {
            // ParquetSharp has no class for a logical type that is newer than itself.
            return false;
        }
    }

    /// <summary>Arrow wraps INT96 around outside the years 1678 to 2261, and tables often hold the year 9999.</summary>
    private ParquetLeaf Describe(int number)
    {
        using var file = reader().ParquetReader;
        var stored = file.FileMetaData.Schema.Column(number);
        var leaf = new ParquetLeaf(stored.TypeScale, IsEnum(stored), []);
        if (stored.PhysicalType != PhysicalType.Int96) return leaf;
        using var group = file.RowGroup(_group);
        using var column = (ColumnReader<Int96>)group.Column(number);
        var (times, definitions, repetitions) = (new Int96[1024], new short[1024], new short[1024]);
        while (column.ReadBatch(times.Length, definitions, repetitions, times, out var count) > 0)
        {
            foreach (var time in times.AsSpan(0, (int)count))
            {
                var days = (Int128)(uint)time.C - JulianDayOfEpoch;
                var nanos = (days * ArrowJson.NanosPerDay) + ((long)time.B << 32) + (uint)time.A;
                if (nanos != (long)nanos) leaf.Overflows[(long)nanos] = nanos;
            }
        }

        return leaf;
    }
}
