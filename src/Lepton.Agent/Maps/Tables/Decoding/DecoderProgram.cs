using System.Globalization;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Maps.Tables.Decoding;

/// <summary>The process that decodes Parquet for one worker. It opens no file, and ends with its input.</summary>
internal static class DecoderProgram
{
    public const string Verb = "decode-parquet";

    public static int Run(string memoryBytes)
    {
        var limit = long.Parse(memoryBytes, CultureInfo.InvariantCulture);
        using var input = new FileStream(new SafeFileHandle(0, ownsHandle: false), FileAccess.Read);
        using var output = new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        using var call = new BinaryReader(input);
        DecoderLimits.Enter(limit);
        ParquetFile? file = null;
        try
        {
            while (input.ReadByte() is >= 0 and var kind) output.Send(DecoderReply.Answer, Answer((DecoderCall)kind));
            return 0;
        }
        catch (Exception failure)
        {
            var why = ParquetFile.IsOutOfMemory(failure)
                ? $"decoding it takes over {limit >> 20} MiB. Write smaller pages, or raise the memory of the workers"
                : failure is InvalidDataException ? failure.Message
                : $"the Parquet file is damaged: {ParquetFile.Cause(failure)}";
            output.Send(DecoderReply.Failure, Encoding.UTF8.GetBytes(why));
            return 1;
        }

        ReadOnlySpan<byte> Answer(DecoderCall kind)
        {
            switch (kind)
            {
                case DecoderCall.Open:
                    file?.Dispose();
                    file = new(new FetchedFile(call.ReadInt64(), input, output));
                    return DecoderProtocol.Encode(answer =>
                    {
                        answer.WriteList(file.Names, answer.Write);
                        answer.WriteList(file.Groups, answer.Write);
                    });
                case DecoderCall.Choose:
                    file!.Choose(call.ReadList(call.ReadString), call.ReadList(call.ReadString), call.ReadBoolean());
                    return [];
                default:
                    var place = call.ReadList(call.ReadInt32);
                    return file!.Read(group: place[0], row: place[1]);
            }
        }
    }

    /// <summary>Asks the agent for each range. ParquetSharp uses no other member of a stream.</summary>
    private sealed class FetchedFile(long length, Stream input, Stream output) : MemoryStream
    {
        public override long Length => length;

        public override long Position { get; set; }

        public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

        public override int Read(Span<byte> buffer)
        {
            var count = Math.Clamp(length - Position, 0, buffer.Length);
            output.Send(DecoderReply.Fetch, [.. BitConverter.GetBytes(Position), .. BitConverter.GetBytes(count)]);
            input.ReadExactly(buffer[..(int)count]);
            Position += count;
            return (int)count;
        }
    }
}
