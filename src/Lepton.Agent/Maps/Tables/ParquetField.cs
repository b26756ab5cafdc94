using System.Text.Json;
using Parquet.Meta;
using Physical = Parquet.Meta.Type;

namespace Lepton.Agent.Maps.Tables;

internal enum FieldKind
{
    Unsupported, Struct, List, Map, Plain, Unsigned, Text, Decimal, Half, Uuid, Date, Time, Timestamp, Duration,
}

/// <summary>A node of a Parquet schema, with its logical type and its levels.</summary>
/// <remarks>Source: LogicalTypes.md of the Parquet format.</remarks>
internal sealed class ParquetField
{
    public const int DepthAtMost = 64;

    private const long Micro = 1_000, Milli = 1_000_000;

    private readonly string _top;

    private ParquetField(Queue<SchemaElement> rest, ParquetField? parent, int depth)
    {
        var element = rest.Dequeue();
        (Name, _top) = (element.Name, parent?._top ?? element.Name);
        if (depth > DepthAtMost) throw Refusal("is nested too deeply");
        JsonName = JsonEncodedText.Encode(Name, TableColumns.JsonOptions.Encoder);
        IsRepeated = element.RepetitionType == FieldRepetitionType.REPEATED;
        Definition = (parent?.Definition ?? 0) + (element.RepetitionType == FieldRepetitionType.REQUIRED ? 0 : 1);
        Repetition = (parent?.Repetition ?? 0) + (IsRepeated ? 1 : 0);
        for (var i = 0; i < element.NumChildren; i++) Children.Add(new(rest, this, depth + 1));
        Leaves = Children.Count == 0 ? [this] : [.. Children.SelectMany(child => child.Leaves)];
        (Kind, UnitNanos) = Children.Count == 0 ? LeafKind(element) : (GroupKind(element), 0);
        Scale = element.LogicalType?.DECIMAL?.Scale ?? element.Scale ?? 0;
        IsUtc = element.LogicalType?.TIMESTAMP?.IsAdjustedToUTC ?? element.ConvertedType is not null;

        // Parquet.Net then decodes the physical values. Its own conversions lose nanoseconds and digits.
        if (Children.Count == 0) (element.LogicalType, element.ConvertedType) = (null, null);
        if (element.Type == Physical.INT96) (element.Type, element.TypeLength) = (Physical.FIXED_LEN_BYTE_ARRAY, 12);
    }

    public string Name { get; }

    public JsonEncodedText JsonName { get; }

    public FieldKind Kind { get; private set; }

    public bool IsRepeated { get; }

    /// <summary>The definition level from which the field is present.</summary>
    public int Definition { get; }

    public int Repetition { get; }

    public List<ParquetField> Children { get; } = [];

    public ParquetField[] Leaves { get; }

    /// <summary>The place of a leaf among all leaves.</summary>
    public int Column { get; private set; }

    public int Scale { get; }

    public long UnitNanos { get; private set; }

    public bool IsUtc { get; }

    public string? TimeZone { get; private set; }

    /// <summary>The top-level fields. It removes the logical types of the leaves from the footer.</summary>
    public static List<ParquetField> Of(FileMetaData footer)
    {
        var (rest, fields) = (new Queue<SchemaElement>(footer.Schema.Skip(1)), new List<ParquetField>());
        while (rest.Count > 0) fields.Add(new(rest, null, 0));
        var leaves = fields.SelectMany(field => field.Leaves).ToList();
        var hints = footer.KeyValueMetadata?.Find(pair => pair.Key == "ARROW:schema")?.Value is { } arrow
            ? new ArrowHints(Convert.FromBase64String(arrow)).Leaves().Take(leaves.Count + 1).ToList()
            : [];
        foreach (var (at, leaf) in leaves.Index())
        {
            var (unit, zone) = hints.Count == leaves.Count ? hints[at] : default;
            (leaf.Column, leaf.TimeZone) = (at, zone);
            if (unit > 0 && leaf.Kind == FieldKind.Plain) (leaf.Kind, leaf.UnitNanos) = (FieldKind.Duration, unit);
        }

        return fields;
    }

    public void RequireSupported()
    {
        if (Kind == FieldKind.Unsupported || Scale is < 0 or > 100) throw Refusal("has a type that is not supported");
        if (Name == ParquetValues.Tag) throw Refusal($"has a field named {Name}");
        if (Children.DistinctBy(child => child.Name).Count() < Children.Count) throw Refusal("repeats a field's name");
        foreach (var child in Children) child.RequireSupported();
    }

    public InvalidDataException Refusal(string why) => new($"column '{_top}' {why}. Leave it out with map.columns");

    private static (FieldKind, long) LeafKind(SchemaElement of) => (of.LogicalType, of.ConvertedType) switch
    {
        ({ TIMESTAMP.Unit: var unit }, _) => (FieldKind.Timestamp, NanosOf(unit)),
        ({ TIME.Unit: var unit }, _) => (FieldKind.Time, NanosOf(unit)),
        ({ FLOAT16: not null }, _) => (FieldKind.Half, 0),
        ({ UUID: not null }, _) => (FieldKind.Uuid, 0),
        ({ DATE: not null }, _) or (_, ConvertedType.DATE) => (FieldKind.Date, 0),
        ({ DECIMAL: not null }, _) or (_, ConvertedType.DECIMAL) => (FieldKind.Decimal, 0),
        ({ STRING: not null }, _) or (_, ConvertedType.UTF8 or ConvertedType.JSON or ConvertedType.ENUM) =>
            (FieldKind.Text, 0),
        ({ INTEGER.IsSigned: false }, _) or (_, >= ConvertedType.UINT_8 and <= ConvertedType.UINT_64) =>
            (FieldKind.Unsigned, 0),
        (_, ConvertedType.TIMESTAMP_MILLIS) => (FieldKind.Timestamp, Milli),
        (_, ConvertedType.TIMESTAMP_MICROS) => (FieldKind.Timestamp, Micro),
        (_, ConvertedType.TIME_MILLIS) => (FieldKind.Time, Milli),
        (_, ConvertedType.TIME_MICROS) => (FieldKind.Time, Micro),
        (_, ConvertedType.INTERVAL) => (FieldKind.Unsupported, 0),
        _ when of.Type == Physical.INT96 => (FieldKind.Timestamp, 1),
        _ => (of.Type is null ? FieldKind.Unsupported : FieldKind.Plain, 0),
    };

    private static long NanosOf(TimeUnit unit) => unit.MILLIS is not null ? Milli : unit.MICROS is not null ? Micro : 1;

    private FieldKind GroupKind(SchemaElement of) => (of.LogicalType, of.ConvertedType) switch
    {
        ({ LIST: not null }, _) or (_, ConvertedType.LIST) =>
            Children is [{ IsRepeated: true }] ? FieldKind.List : FieldKind.Unsupported,
        ({ MAP: not null }, _) or (_, ConvertedType.MAP or ConvertedType.MAP_KEY_VALUE)
            when Children is [{ IsRepeated: true }] => FieldKind.Map,
        ({ VARIANT: not null }, _) => FieldKind.Unsupported,
        _ => FieldKind.Struct,
    };
}
