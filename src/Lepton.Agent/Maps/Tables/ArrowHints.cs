using System.Buffers.Binary;
using System.Text;

namespace Lepton.Agent.Maps.Tables;

/// <summary>What Arrow knows of a column and Parquet has no type for.</summary>
/// <param name="DurationNanos">The unit of a duration; 0: it is none.</param>
internal readonly record struct ArrowHint(long DurationNanos, string? TimeZone);

/// <summary>Reads the schema that Arrow adds to a footer. Source: Message.fbs and Schema.fbs of its format.</summary>
internal sealed class ArrowHints(byte[] message)
{
    private const int Timestamp = 10, Duration = 18;

    private static readonly long[] s_nanos = [1_000_000_000, 1_000_000, 1_000, 1];

    /// <summary>One for each leaf, in the order of the columns.</summary>
    public IEnumerable<ArrowHint> Leaves()
    {
        var schema = Follow(Member(Follow(Int(0) == -1 ? 8 : 4), 2));
        return Tables(Member(schema, 1)).SelectMany(field => Leaves(field, 0));
    }

    private IEnumerable<ArrowHint> Leaves(int field, int depth)
    {
        if (depth < ParquetField.DepthAtMost && Tables(Member(field, 5)) is var children && children.Any())
        {
            return children.SelectMany(child => Leaves(child, depth + 1));
        }

        var (kind, type) = (message[Member(field, 2)], Follow(Member(field, 3)));
        var unit = kind != Duration ? 0 : s_nanos[Member(type, 0) is > 0 and var at ? message[at] : 1];
        var zone = kind == Timestamp && Member(type, 1) is > 0 and var name ? Follow(name) : 0;
        return [new(unit, zone == 0 ? null : Encoding.UTF8.GetString(message, zone + 4, Int(zone)))];
    }

    private IEnumerable<int> Tables(int member) => member == 0
        ? []
        : Enumerable.Range(1, Int(Follow(member))).Select(i => Follow(Follow(member) + (4 * i)));

    /// <summary>The position of a member of a table; 0: it has its default.</summary>
    private int Member(int table, int number)
    {
        var (layout, slot) = (table - Int(table), 4 + (2 * number));
        return slot < Short(layout) && Short(layout + slot) is > 0 and var offset ? table + offset : 0;
    }

    private int Follow(int at) => at + Int(at);

    private int Int(int at) => BinaryPrimitives.ReadInt32LittleEndian(message.AsSpan(at));

    private int Short(int at) => BinaryPrimitives.ReadUInt16LittleEndian(message.AsSpan(at));
}
