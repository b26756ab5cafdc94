using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Threading.Channels;

namespace Lepton.Links;

internal enum FrameKind : byte
{
    Question = 1,
    Answer = 2,

    /// <summary>Instead of an answer: what went wrong, as text.</summary>
    Failure = 3,

    /// <summary>Without an answer and without content.</summary>
    Note = 4,
}

/// <summary>On the wire: four bytes length of the rest, one byte kind, four bytes number, content.</summary>
internal readonly record struct Frame(FrameKind Kind, uint Number, ReadOnlyMemory<byte> Content)
{
    public const int MostBytes = 64 << 20;

    private const int Header = 9;

    public void WriteTo(IBufferWriter<byte> writer)
    {
        var header = writer.GetSpan(Header);
        BinaryPrimitives.WriteInt32LittleEndian(header, Header - 4 + Content.Length);
        header[4] = (byte)Kind;
        BinaryPrimitives.WriteUInt32LittleEndian(header[5..], Number);
        writer.Advance(Header);
        writer.Write(Content.Span);
    }

    /// <summary>Takes one frame off the front; false: it is not whole yet.</summary>
    /// <exception cref="InvalidDataException">That is no frame, or too long a one.</exception>
    public static bool TryRead(ref ReadOnlySequence<byte> bytes, out Frame frame)
    {
        frame = default;
        if (bytes.Length < Header) return false;
        Span<byte> header = stackalloc byte[Header];
        bytes.Slice(0, Header).CopyTo(header);
        var rest = BinaryPrimitives.ReadInt32LittleEndian(header);
        if (rest is < Header - 4 or > MostBytes) throw new InvalidDataException($"A message of {rest} bytes came; the limit is {MostBytes}.");
        if (bytes.Length < 4L + rest) return false;
        frame = new Frame((FrameKind)header[4], BinaryPrimitives.ReadUInt32LittleEndian(header[5..]), bytes.Slice(Header, 4 + rest - Header).ToArray());
        bytes = bytes.Slice(4 + rest);
        return true;
    }
}

/// <summary>Writes frames in the order in which they come. What waits leaves together: one write and one TLS record.</summary>
internal sealed class FrameWriter(Stream output)
{
    private const int Waiting = 4_096;

    /// <summary>A buffer that one large message has made larger is not kept.</summary>
    private const int KeptBytes = 1 << 20;

    /// <summary>More than this does not wait for company.</summary>
    private const int GroupBytes = 256 << 10;

    private readonly Channel<Frame> _waiting = Channel.CreateBounded<Frame>(new BoundedChannelOptions(Waiting) { SingleReader = true });

    /// <exception cref="ChannelClosedException">The stream has ended.</exception>
    public ValueTask Write(Frame frame, CancellationToken cancel) => _waiting.Writer.WriteAsync(frame, cancel);

    /// <summary>False: the stream has ended, or too much waits.</summary>
    public bool TryWrite(Frame frame) => _waiting.Writer.TryWrite(frame);

    public void End() => _waiting.Writer.TryComplete();

    public async Task Run(CancellationToken cancel)
    {
        var buffer = new ArrayBufferWriter<byte>();
        while (await _waiting.Reader.WaitToReadAsync(cancel))
        {
            // Messages come in bursts. What else is ready to run goes first and brings the rest: sent one by one, each costs ten times as much.
            await Task.Yield();
            while (buffer.WrittenCount < GroupBytes && _waiting.Reader.TryRead(out var frame)) frame.WriteTo(buffer);
            await output.WriteAsync(buffer.WrittenMemory, cancel);
            await output.FlushAsync(cancel);
            if (buffer.Capacity > KeptBytes) buffer = new ArrayBufferWriter<byte>();
            else buffer.ResetWrittenCount();
        }
    }
}

internal static class FrameReader
{
    /// <summary>Hands each frame over, in order, until the stream ends.</summary>
    public static async Task Run(Stream input, Func<Frame, CancellationToken, ValueTask> take, CancellationToken cancel)
    {
        // A connection that waits holds no buffer.
        var reader = PipeReader.Create(input, new(bufferSize: 32 << 10, leaveOpen: true, useZeroByteReads: true));
        try
        {
            while (true)
            {
                var read = await reader.ReadAsync(cancel);
                var bytes = read.Buffer;
                while (Frame.TryRead(ref bytes, out var frame)) await take(frame, cancel);
                reader.AdvanceTo(bytes.Start, bytes.End);
                if (read.IsCompleted) return;
            }
        }
        finally
        {
            await reader.CompleteAsync();
        }
    }
}
