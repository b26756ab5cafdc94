using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Lepton.Client;

/// <summary>Writes one JSON value on each line of a stream, and reads such lines.</summary>
internal sealed class JsonLines(Stream output) : IDisposable
{
    private readonly ArrayBufferWriter<byte> _line = new();
    private readonly Utf8JsonWriter _writer = new(Stream.Null);

    /// <summary>Each value is valid until the next is read. A last line without its end is left out.</summary>
    public static async IAsyncEnumerable<JsonElement> Read(
        Stream input, [EnumeratorCancellation] CancellationToken cancel)
    {
        var reader = PipeReader.Create(input, new(bufferSize: 1 << 16, leaveOpen: true));
        for (var (searched, isOver) = (0L, false); !isOver;)
        {
            // The read of a named pipe ignores its token.
            var read = await reader.ReadAsync(cancel).AsTask().WaitAsync(cancel);
            var rest = read.Buffer;
            for (; rest.Slice(searched).PositionOf((byte)'\n') is { } end; searched = 0)
            {
                cancel.ThrowIfCancellationRequested();
                using (var line = JsonDocument.Parse(rest.Slice(0, end), new() { MaxDepth = int.MaxValue }))
                {
                    yield return line.RootElement;
                }

                rest = rest.Slice(rest.GetPosition(1, end));
            }

            (searched, isOver) = (rest.Length, read.IsCompleted);
            reader.AdvanceTo(rest.Start, rest.End);
        }

        await reader.CompleteAsync();
    }

    /// <summary>Begins a line, and drops one that was not ended.</summary>
    public Utf8JsonWriter Begin()
    {
        _line.ResetWrittenCount();
        _writer.Reset(_line);
        return _writer;
    }

    public void End()
    {
        _writer.Flush();
        // A converter may write raw JSON with line breaks, which can only be white space.
        MemoryMarshal.AsMemory(_line.WrittenMemory).Span.Replace((byte)'\n', (byte)' ');
        _line.Write("\n"u8);
        output.Write(_line.WrittenSpan);
    }

    public void Dispose() => _writer.Dispose();
}
