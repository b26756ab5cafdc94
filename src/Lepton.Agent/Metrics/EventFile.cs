using System.Buffers.Binary;
using Google.Protobuf;
using Lepton.Agent.Data;

namespace Lepton.Agent.Metrics;

/// <summary>
/// Follows a TensorBoard event file: records, each with its length before it and a checksum behind, of which those with
/// scalars are figures. What else they hold (images, graphs) is passed over.
/// </summary>
/// <param name="name">Its path below the folder.</param>
internal sealed class EventFile(TaskFolder folder, string path, string name)
{
    private const int HeadBytes = 12;
    private const int ChecksumBytes = 4;

    /// <summary>Of one record. Scalars take some ten bytes; what is larger is skipped unread.</summary>
    private const int ReadAtMost = 64 * 1024;

    private const int DoubleType = 2;

    public string Path => path;

    /// <summary>The folder in which it lies, below the output or working folder; empty at their top.</summary>
    public string Run { get; } = System.IO.Path.GetDirectoryName(name)!;

    /// <summary>Everything before it was read.</summary>
    public long Position { get; set; }

    /// <summary>Reads the records that are whole.</summary>
    /// <param name="take">Gets each point, and the place behind its record.</param>
    public void Read(Action<MetricPoint, long> take)
    {
        using var file = folder.OpenToRead(name);
        var length = RandomAccess.GetLength(file);
        var head = new byte[HeadBytes];
        while (length - Position > HeadBytes + ChecksumBytes)
        {
            if (RandomAccess.Read(file, head, Position) < HeadBytes) return;
            var size = BinaryPrimitives.ReadUInt64LittleEndian(head);
            if (size > (ulong)(length - Position - HeadBytes - ChecksumBytes)) return;        // still being written, or no event file
            var end = Position + HeadBytes + (long)size + ChecksumBytes;
            if (size <= ReadAtMost)
            {
                var record = new byte[size];
                if (RandomAccess.Read(file, record, Position + HeadBytes) < record.Length) return;
                foreach (var point in Points(record)) take(point, end);
            }

            Position = end;
        }
    }

    /// <summary>Event: 1 wall time, 2 step, 5 summary.</summary>
    private static List<MetricPoint> Points(byte[] record)
    {
        var found = new List<MetricPoint>();
        var (at, step) = ((DateTimeOffset?)null, 0L);
        try
        {
            var summaries = new List<ByteString>();
            Fields(new CodedInputStream(record), (tag, input) =>
            {
                switch (tag >> 3)
                {
                    case 1: at = Time(input.ReadDouble()); return true;
                    case 2: step = input.ReadInt64(); return true;
                    case 5: summaries.Add(input.ReadBytes()); return true;
                    default: return false;
                }
            });
            foreach (var summary in summaries)
            {
                Fields(summary.CreateCodedInput(), (tag, input) =>
                {
                    if (tag >> 3 != 1) return false;
                    if (Scalar(input.ReadBytes()) is var (name, value) && name is not null && value is { } known)
                    {
                        var point = new MetricPoint(name, known, step, at);
                        if (MetricPoint.IsKept(point)) found.Add(point);
                    }

                    return true;
                });
            }
        }
        catch (InvalidProtocolBufferException)
        {
            // Damaged, or of another kind: the records behind it may be good.
        }

        return found;
    }

    /// <summary>Value: 1 tag, 2 the number as TensorFlow 1 and PyTorch write it, 8 a tensor.</summary>
    private static (string? Name, double? Value) Scalar(ByteString value)
    {
        var (name, number) = ((string?)null, (double?)null);
        Fields(value.CreateCodedInput(), (tag, input) =>
        {
            switch (tag >> 3)
            {
                case 1: name = input.ReadString(); return true;
                case 2: number = Clean(input.ReadFloat()); return true;
                case 8: number = Tensor(input.ReadBytes()); return true;
                default: return false;
            }
        });
        return (name, number);
    }

    /// <summary>Tensor: 1 type, 4 raw content, 5 floats, 6 doubles. Null: it is no single number.</summary>
    private static double? Tensor(ByteString tensor)
    {
        var (type, content, numbers) = (0, ByteString.Empty, new List<double>());
        Fields(tensor.CreateCodedInput(), (tag, input) =>
        {
            switch (tag >> 3)
            {
                case 1: type = input.ReadEnum(); return true;
                case 4: content = input.ReadBytes(); return true;
                case 5: Numbers(tag, input, sizeof(float), c => Clean(c.ReadFloat()), numbers); return true;
                case 6: Numbers(tag, input, sizeof(double), c => c.ReadDouble(), numbers); return true;
                default: return false;
            }
        });
        return numbers.Count == 1 ? numbers[0]
            : numbers.Count > 1 ? null
            : type == DoubleType && content.Length == sizeof(double) ? BinaryPrimitives.ReadDoubleLittleEndian(content.Span)
            : type == 1 && content.Length == sizeof(float) ? Clean(BinaryPrimitives.ReadSingleLittleEndian(content.Span))
            : null;
    }

    /// <summary>Written one by one, or packed.</summary>
    private static void Numbers(uint tag, CodedInputStream input, int size, Func<CodedInputStream, double> read, List<double> into)
    {
        if (WireFormat.GetTagWireType(tag) != WireFormat.WireType.LengthDelimited)
        {
            into.Add(read(input));
            return;
        }

        var packed = input.ReadBytes();
        var each = packed.CreateCodedInput();
        for (var i = 0; i < packed.Length / size && i < 2; i++) into.Add(read(each));
    }

    /// <param name="take">Gets the field and its form, and reads its value; false: it did not.</param>
    private static void Fields(CodedInputStream input, Func<uint, CodedInputStream, bool> take)
    {
        while (input.ReadTag() is > 0 and var tag)
        {
            if (!take(tag, input)) input.SkipLastField();
        }
    }

    /// <summary>0.1 as a program wrote it, and not 0.10000000149011612.</summary>
    private static double Clean(float value) =>
        double.Parse(value.ToString("R", System.Globalization.CultureInfo.InvariantCulture), System.Globalization.CultureInfo.InvariantCulture);

    private static DateTimeOffset? Time(double seconds) =>
        seconds is > 0 and < 1e11 ? DateTimeOffset.UnixEpoch.AddSeconds(seconds) : null;
}
