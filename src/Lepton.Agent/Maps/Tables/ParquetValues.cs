using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Unicode;
using static System.FormattableString;

namespace Lepton.Agent.Maps.Tables;

/// <summary>Writes Parquet values as JSON, without loss. A value that JSON has no type for becomes a string.</summary>
/// <param name="isTyped">Such a string is wrapped in an object that names its type.</param>
internal sealed class ParquetValues(Utf8JsonWriter json, bool isTyped)
{
    public const string Tag = "$lepton";

    private const long NanosPerSecond = 1_000_000_000, NanosPerDay = 86_400 * NanosPerSecond;
    private const int JulianDayOfEpoch = 2_440_588, DecimalBytesAtMost = 64;

    public void Write(bool value) => json.WriteBooleanValue(value);

    /// <summary>A whole number gets a fraction, so that its reader sees a float.</summary>
    public void Write(double value)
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

    public void Write(ParquetField leaf, long value)
    {
        switch (leaf.Kind)
        {
            case FieldKind.Unsigned: json.WriteNumberValue((ulong)value); break;
            case FieldKind.Decimal: Write("decimal", Scaled(value, leaf.Scale)); break;
            case FieldKind.Date: Write("date", Instant(leaf, (Int128)value * NanosPerDay)[..10]); break;
            case FieldKind.Time: Write("time", Instant(leaf, (Int128)value * leaf.UnitNanos)[11..]); break;
            case FieldKind.Timestamp: WriteTimestamp(leaf, (Int128)value * leaf.UnitNanos); break;
            case FieldKind.Duration: Write("duration", Scaled((BigInteger)value * leaf.UnitNanos, 9)); break;
            default: json.WriteNumberValue(value); break;
        }
    }

    public void Write(ParquetField leaf, ReadOnlySpan<byte> value)
    {
        switch (leaf.Kind)
        {
            case FieldKind.Text when !Utf8.IsValid(value): throw leaf.Refusal("has text that is not UTF-8");
            case FieldKind.Text: json.WriteStringValue(value); break;
            case FieldKind.Decimal when value.Length > DecimalBytesAtMost: throw leaf.Refusal("has too many digits");
            case FieldKind.Decimal: Write("decimal", Scaled(new(value, isBigEndian: true), leaf.Scale)); break;
            case FieldKind.Half: Write((double)BinaryPrimitives.ReadHalfLittleEndian(value)); break;
            case FieldKind.Timestamp:
                var days = (Int128)BinaryPrimitives.ReadInt32LittleEndian(value[8..]) - JulianDayOfEpoch;
                WriteTimestamp(leaf, (days * NanosPerDay) + BinaryPrimitives.ReadInt64LittleEndian(value));
                break;
            case FieldKind.Uuid: Write("uuid", new Guid(value, bigEndian: true).ToString()); break;
            default:
                BeginTag("bytes");
                json.WriteBase64StringValue(value);
                EndTag();
                break;
        }
    }

    public void BeginTag(string type, string? zone = null)
    {
        if (!isTyped) return;
        json.WriteStartObject();
        json.WriteString(Tag, type);
        if (zone is not null) json.WriteString("zone", zone);
        json.WritePropertyName("of");
    }

    public void EndTag()
    {
        if (isTyped) json.WriteEndObject();
    }

    private static string Scaled(BigInteger value, int scale)
    {
        var digits = BigInteger.Abs(value).ToString(CultureInfo.InvariantCulture).PadLeft(scale + 1, '0');
        return (value.Sign < 0 ? "-" : "") + (scale == 0 ? digits : digits.Insert(digits.Length - scale, "."));
    }

    /// <summary>ISO 8601, with a fraction of no, six or nine digits.</summary>
    private static string Instant(ParquetField leaf, Int128 nanos)
    {
        var sinceYearOne = nanos + ((Int128)DateTime.UnixEpoch.Ticks * TimeSpan.NanosecondsPerTick);
        var (ticks, part) = (sinceYearOne / TimeSpan.NanosecondsPerTick, (int)(sinceYearOne % NanosPerSecond));
        if (sinceYearOne < 0 || ticks > DateTime.MaxValue.Ticks) throw leaf.Refusal("has a year outside 1 to 9999");
        return new DateTime((long)ticks).ToString("s", CultureInfo.InvariantCulture)
            + (part == 0 ? "" : part % 1000 == 0 ? Invariant($".{part / 1000:D6}") : Invariant($".{part:D9}"));
    }

    private void WriteTimestamp(ParquetField leaf, Int128 nanos) =>
        Write("timestamp", Instant(leaf, nanos) + (leaf.IsUtc ? "Z" : ""), leaf.TimeZone);

    private void Write(string type, string text, string? zone = null)
    {
        BeginTag(type, zone);
        json.WriteStringValue(text);
        EndTag();
    }
}
