using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>
/// Rows as people read them: ids as text, kinds by name, nothing that is unset or follows from the rest. Only for eyes:
/// rows are stored otherwise.
/// </summary>
internal static class RowJson
{
    private static readonly JsonSerializerOptions s_options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        IgnoreReadOnlyProperties = true,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { LeaveOut, ShowCopies } },
        Converters =
        {
            new JsonStringEnumConverter(),
            new AsText<RegionId>(), new AsText<NodeId>(), new AsText<JobId>(), new AsText<TaskId>(), new AsText<AttemptId>(), new AsText<TenantId>(),
            new AsText<Epoch>(), new AsText<PlanNumber>(), new AsText<ComputeCapability>(),
        },
    };

    public static JsonElement Of(Row row) => JsonSerializer.SerializeToElement(row, row.GetType(), s_options);

    /// <summary>
    /// A list that an older version never wrote is unset, which is not the same as empty and cannot be gone through. What
    /// is hidden is left out too.
    /// </summary>
    private static void LeaveOut(JsonTypeInfo type)
    {
        foreach (var property in type.Properties)
        {
            if (property.AttributeProvider?.IsDefined(typeof(HiddenAttribute), inherit: true) == true)
            {
                property.ShouldSerialize = static (_, _) => false;
                continue;
            }

            if (!property.PropertyType.IsGenericType || property.PropertyType.GetGenericTypeDefinition() != typeof(ImmutableArray<>))
            {
                continue;
            }

            var isDefault = property.PropertyType.GetProperty(nameof(ImmutableArray<int>.IsDefault))!;
            property.ShouldSerialize = (_, value) => value is not null && isDefault.GetValue(value) is false;
        }
    }

    /// <summary>Adds the checkpoints that a second region has. The serializer sees public members only.</summary>
    private static void ShowCopies(JsonTypeInfo type)
    {
        if (type.Type != typeof(TaskRow)) return;
        var copies = type.CreateJsonPropertyInfo(typeof(CheckpointStep[]), "copiedCheckpoints");
        copies.Get = row =>
            ((TaskRow)row).CopiedCheckpoints is { IsDefaultOrEmpty: false } sets ? sets.ToArray() : null;
        type.Properties.Add(copies);
    }

    private sealed class AsText<T> : JsonConverter<T>
        where T : struct
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException("Rows are not read from this form.");

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());
    }
}
