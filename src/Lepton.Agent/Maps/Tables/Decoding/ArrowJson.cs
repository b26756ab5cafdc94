using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Unicode;
using Apache.Arrow;
using Apache.Arrow.Types;
using static System.FormattableString;

namespace Lepton.Agent.Maps.Tables.Decoding;

/// <summary>Writes Arrow's values as JSON, without loss. A value that JSON has no type for becomes a string.</summary>
/// <param name="isTyped">Such a string is wrapped in an object that names its type.</param>
internal sealed class ArrowJson(Utf8JsonWriter json, bool isTyped)
{
    public const long NanosPerSecond = 1_000_000_000, NanosPerDay = 86_400 * NanosPerSecond;

    private const string Tag = "$lepton";

    private static readonly long[] s_nanosPerUnit = [NanosPerSecond, 1_000_000, 1_000, 1];

    public static JsonEncodedText NameOf(string name) => name == Tag
        ? throw new InvalidDataException($"has a field named {Tag}")
        : JsonEncodedText.Encode(name, TableColumns.JsonOptions.Encoder);

    /// <summary>Returns the writer of an array's values, which takes their index.</summary>
    /// <param name="leaves">The Parquet columns below the field, in order. They are taken out.</param>
    public Action<int> Of(Field field, ArrayData data, Queue<ParquetLeaf> leaves)
    {
        var array = ArrowArrayFactory.BuildArray(data);
        var write = array switch
        {
            DictionaryArray => Lookup(data, Of(field, data.Dictionary, leaves)),
            MapArray map => List(Pair(Children(data.Children[0])), at => map.ValueOffsets[at]),
            ListArray list => List(Children(data)[0], at => list.ValueOffsets[at]),
            LargeListArray list => List(Children(data)[0], at => checked((int)list.ValueOffsets[at])),
            FixedSizeListArray { Data.DataType: FixedSizeListType type } =>
                List(Children(data)[0], at => (data.Offset + at) * type.ListSize),
            StructArray => Struct(data, Children(data)),
            _ => Scalar(array, field.Metadata?.GetValueOrDefault("ARROW:extension:name"), leaves.Dequeue()),
        };
        return data.NullCount == 0 ? write : at =>
        {
            if (array.IsNull(at)) json.WriteNullValue();
            else write(at);
        };

        Action<int>[] Children(ArrayData of) =>
            [.. ((NestedType)of.DataType).Fields.Select((child, at) => Of(child, of.Children[at], leaves))];
    }

    private Action<int> Scalar(IArrowArray array, string? extension, ParquetLeaf leaf)
    {
        var data = array.Data;
        return data.DataType switch
        {
            NullType => _ => json.WriteNullValue(),
            BooleanType => at => json.WriteBooleanValue(((BooleanArray)array).GetValue(at) == true),
            Int8Type when extension == "arrow.bool8" => at => json.WriteBooleanValue(Integer(data, at) != 0),
            UInt64Type => at => json.WriteNumberValue((ulong)Integer(data, at)),
            IntegerType => at => json.WriteNumberValue(Integer(data, at)),
            HalfFloatType => at => Write((double)BitConverter.ToHalf(Fixed(data, at))),
            FloatType => at => Write(BitConverter.ToSingle(Fixed(data, at))),
            DoubleType => at => Write(BitConverter.ToDouble(Fixed(data, at))),
            Decimal32Type or Decimal64Type or Decimal128Type or Decimal256Type =>
                at => Write("decimal", Scaled(new(Fixed(data, at)), leaf.Scale)),
            Date32Type => at => Write("date", Instant((Int128)Integer(data, at) * NanosPerDay)[..10]),
            TimeType type => at => Write("time", Instant(Nanos(at, type.Unit))[11..]),
            DurationType type => at => Write("duration", Scaled(Nanos(at, type.Unit), 9)),
            TimestampType { Timezone: [_, ..] zone } type =>
                at => Write("timestamp", Instant(Nanos(at, type.Unit)) + "Z", zone),
            TimestampType type => at => Write("timestamp", Instant(Nanos(at, type.Unit))),
            FixedSizeBinaryType when extension == "arrow.uuid" =>
                at => Write("uuid", new Guid(Fixed(data, at), bigEndian: true).ToString()),
            StringType or LargeStringType or StringViewType => at => WriteText(Bytes(array, at)),
            BinaryType when leaf.IsEnum => at => WriteText(Bytes(array, at)),
            BinaryType or LargeBinaryType or BinaryViewType or FixedSizeBinaryType =>
                Tagged("bytes", at => json.WriteBase64StringValue(Bytes(array, at))),
            _ => throw new InvalidDataException($"has the type {data.DataType.Name}, which is not supported"),
        };

        Int128 Nanos(int at, TimeUnit unit) =>
            leaf.Overflows.GetValueOrDefault(Integer(data, at), (Int128)Integer(data, at) * s_nanosPerUnit[(int)unit]);
    }

    private static ReadOnlySpan<byte> Fixed(ArrayData data, int at)
    {
        var width = ((FixedWidthType)data.DataType).BitWidth / 8;
        return data.Buffers[1].Span.Slice((data.Offset + at) * width, width);
    }

    private static long Integer(ArrayData data, int at)
    {
        var (bits, unused) = (0L, 64 - ((FixedWidthType)data.DataType).BitWidth);
        Fixed(data, at).CopyTo(MemoryMarshal.AsBytes(new Span<long>(ref bits)));
        return data.DataType is IntegerType { IsSigned: false } ? bits : bits << unused >> unused;
    }

    private static ReadOnlySpan<byte> Bytes(IArrowArray array, int at) => array switch
    {
        BinaryArray plain => plain.GetBytes(at),
        LargeBinaryArray large => large.GetBytes(at),
        BinaryViewArray view => view.GetBytes(at),
        _ => Fixed(array.Data, at),
    };

    private static string Scaled(BigInteger value, int scale)
    {
        var digits = BigInteger.Abs(value).ToString(CultureInfo.InvariantCulture).PadLeft(scale + 1, '0');
        return (value.Sign < 0 ? "-" : "") + (scale == 0 ? digits : digits.Insert(digits.Length - scale, "."));
    }

    /// <summary>ISO 8601, with a fraction of no, six or nine digits.</summary>
    private static string Instant(Int128 nanos)
    {
        var sinceYearOne = nanos + ((Int128)DateTime.UnixEpoch.Ticks * TimeSpan.NanosecondsPerTick);
        var (ticks, part) = (sinceYearOne / TimeSpan.NanosecondsPerTick, (int)(sinceYearOne % NanosPerSecond));
        return sinceYearOne < 0 || ticks > DateTime.MaxValue.Ticks
            ? throw new InvalidDataException("has a year outside 1 to 9999, which no date or timestamp can hold")
            : new DateTime((long)ticks).ToString("s", CultureInfo.InvariantCulture)
                + (part == 0 ? "" : part % 1000 == 0 ? Invariant($".{part / 1000:D6}") : Invariant($".{part:D9}"));
    }

    private static Action<int> Lookup(ArrayData data, Action<int> entry)
    {
        var indexes = new DictionaryArray(data).Indices.Data;
        return at => entry(Integer(indexes, at) is >= 0 and var index && index < data.Dictionary.Length
            ? (int)index
            : throw new InvalidDataException("has an index outside its dictionary"));
    }

    private Action<int> List(Action<int> element, Func<int, int> offset) => at =>
    {
        json.WriteStartArray();
        for (var (next, end) = (offset(at), offset(at + 1)); next < end; next++) element(next);
        json.WriteEndArray();
    };

    private Action<int> Pair(Action<int>[] members) => Tagged("tuple", at =>
    {
        json.WriteStartArray();
        foreach (var member in members) member(at);
        json.WriteEndArray();
    });

    private Action<int> Struct(ArrayData data, Action<int>[] members)
    {
        JsonEncodedText[] names = [.. ((StructType)data.DataType).Fields.Select(field => NameOf(field.Name))];
        if (names.Distinct().Count() < names.Length) throw new InvalidDataException("repeats a field's name");
        return at =>
        {
            json.WriteStartObject();
            for (var member = 0; member < names.Length; member++)
            {
                json.WritePropertyName(names[member]);
                members[member](data.Offset + at);
            }

            json.WriteEndObject();
        };
    }

    private Action<int> Tagged(string type, Action<int> write, string? zone = null) => !isTyped ? write : at =>
    {
        json.WriteStartObject();
        json.WriteString(Tag, type);
        if (zone is not null) json.WriteString("zone", zone);
        json.WritePropertyName("of");
        write(at);
        json.WriteEndObject();
    };

    private void Write(string type, string text, string? zone = null) =>
        Tagged(type, _ => json.WriteStringValue(text), zone)(0);

    private void WriteText(ReadOnlySpan<byte> text) =>
        json.WriteStringValue(Utf8.IsValid(text) ? text : throw new InvalidDataException("has text that is not UTF-8"));

    /// <summary>A whole number gets a fraction, so that its reader sees a float.</summary>
    private void Write(double value)
    {
        if (!double.IsFinite(value))
        {
            Write("float", value.ToString(CultureInfo.InvariantCulture));
            return;
        }

        Span<byte> text = stackalloc byte[32];
        value.TryFormat(text, out var length, provider: CultureInfo.InvariantCulture);
        if (!text[..length].ContainsAny(".E"u8)) (text[length++], text[length++]) = ((byte)'.', (byte)'0');
        json.WriteRawValue(text[..length], skipInputValidation: true);
    }
}
