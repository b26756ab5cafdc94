using System.Buffers;
using System.Text.Json;
using ParquetSharp;
using ParquetSharp.Arrow;

namespace Lepton.Agent.Maps.Tables.Decoding;

/// <summary>Reads the rows of one Parquet file in batches, with Arrow's reader, and writes them as JSON.</summary>
internal sealed class ParquetFile : IDisposable
{
    private const int AnswerBytes = 60 << 10, BatchBytes = 4 << 20, BatchRowsAtMost = 2_048, BufferBytes = 64 << 20;

    private readonly ArrayBufferWriter<byte> _lines = new();
    private readonly Stream _content;
    private readonly ParquetFileReader _footer;
    private readonly Utf8JsonWriter _json;
    private (JsonEncodedText Name, string Constant, ParquetColumn? Column)[] _columns = [];
    private FileReader? _reader;
    private int _batchRows, _leaves;

    public ParquetFile(Stream content)
    {
        (_content, _footer, _json) = (content, new(content, leaveOpen: true), new(_lines, TableColumns.JsonOptions));
        Names = Array.ConvertAll(_footer.FileMetaData.Schema.GroupNode.Fields, field => field.Name);
        Groups = OfGroups(group => group.NumRows);
    }

    public string[] Names { get; }

    /// <summary>The number of rows in each row group.</summary>
    public long[] Groups { get; }

    /// <summary>Arrow's status code does not reach .NET, but its text names malloc, realloc or bad_alloc.</summary>
    public static bool IsOutOfMemory(Exception failure) => failure is OutOfMemoryException
        || (failure is not InvalidDataException && failure.Message.Contains("alloc", StringComparison.Ordinal));

    /// <summary>Arrow's message, without the name of its C++ exception.</summary>
    public static string Cause(Exception failure) =>
        (failure.Message.Split("(message: '", 2) is [_, var inner] ? inner[..^2] : failure.Message).Split('\n')[0];

    /// <param name="constants">For each name the JSON of all rows; empty: the file has that column.</param>
    public void Choose(string[] names, string[] constants, bool isTyped)
    {
        var (schema, values) = (_footer.FileMetaData.Schema, new ArrowJson(_json, isTyped));
        var leaves = Enumerable.Range(0, schema.NumColumns).ToLookup(leaf => schema.ColumnRoot(leaf).Name);
        _columns = [.. names.Zip(constants, (name, constant) => (ArrowJson.NameOf(name), constant,
            constant == "" ? new ParquetColumn([.. leaves[name]], Reader, values) : null))];
        int[] read = [.. names.SelectMany(name => leaves[name])];
        var rowBytes = OfGroups(group => read.Sum(leaf =>
        {
            using var chunk = group.GetColumnChunkMetaData(leaf);
            return Math.Max(chunk.TotalUncompressedSize, chunk.NumValues * sizeof(long));
        }) / Math.Max(1, group.NumRows));
        _batchRows = (int)Math.Clamp(BatchBytes / Math.Max(1, rowBytes.Max()), 1, BatchRowsAtMost);
        _leaves = read.Length;
    }

    /// <summary>The JSON lines of this row and of some that follow. They are valid until the next call.</summary>
    public ReadOnlySpan<byte> Read(int group, int row)
    {
        try
        {
            _lines.ResetWrittenCount();
            for (var next = row; next < Groups[group] && _lines.WrittenCount < AnswerBytes; next++) Write(group, next);
            return _lines.WrittenSpan;
        }
        catch (Exception failure) when (IsOutOfMemory(failure) && _batchRows > 1)
        {
            // Values of a dictionary can take far more memory than the footer says.
            CloseReader();
            _batchRows = Math.Max(1, _batchRows / 64);
            return Read(group, row);
        }
    }

    public void Dispose()
    {
        CloseReader();
        _footer.Dispose();
        _json.Dispose();
    }

    private void Write(int group, int row)
    {
        _json.Reset();
        _json.WriteStartObject();
        foreach (var (name, constant, column) in _columns)
        {
            try
            {
                _json.WritePropertyName(name);
                if (column is null) _json.WriteRawValue(constant, skipInputValidation: true);
                else column.Write(group, row);
            }
            catch (Exception wrong) when (!IsOutOfMemory(wrong))
            {
                var why = wrong is InvalidDataException ? wrong.Message : $"cannot be decoded: {Cause(wrong)}";
                throw new InvalidDataException($"column '{name}' {why.TrimEnd('.')}. Leave it out with map.columns");
            }
        }

        _json.WriteEndObject();
        _json.Flush();
        _lines.Write("\n"u8);
    }

    /// <summary>It holds a buffer and a page of each column, and never a whole row group.</summary>
    private FileReader Reader()
    {
        if (_reader is not null) return _reader;
        using var pages = ReaderProperties.GetDefaultReaderProperties();
        pages.EnablePageChecksumVerification();
        pages.EnableBufferedStream();
        pages.BufferSize = BufferBytes / Math.Max(8, _leaves);
        using var arrow = ArrowReaderProperties.GetDefault();
        (arrow.UseThreads, arrow.PreBuffer, arrow.ArrowExtensionEnabled) = (false, false, true);
        arrow.BatchSize = _batchRows;
        return _reader = new(_content, pages, arrow, leaveOpen: true);
    }

    private void CloseReader()
    {
        foreach (var (_, _, column) in _columns) column?.Dispose();
        _reader?.Dispose();
        _reader = null;
    }

    private long[] OfGroups(Func<RowGroupMetaData, long> measure) =>
        [.. Enumerable.Range(0, _footer.FileMetaData.NumRowGroups).Select(number =>
        {
            using var group = _footer.RowGroup(number);
            return measure(group.MetaData);
        })];
}
