using System.Text.Json;
using System.Text.Json.Serialization;
using Lepton.Model;

namespace Lepton.Agent;

/// <summary>How the agent writes what it keeps on its own disk.</summary>
internal static class AgentJson
{
    public static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        IgnoreReadOnlyProperties = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Converters = { new JsonStringEnumConverter() },
    };

    private static readonly JsonSerializerOptions s_writing = new(Options) { Converters = { new LastTemplate() } };

    public static string Write<T>(T value) => JsonSerializer.Serialize(value, Options);

    public static byte[] ToBytes<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, s_writing);

    /// <summary>Null when the text is no whole <typeparamref name="T"/>.</summary>
    public static T? Read<T>(string text)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize<T>(text, Options);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Tasks of an array that arrive together share their template, which is most of an assignment.</summary>
    private sealed class LastTemplate : JsonConverter<TaskTemplate>
    {
        private Written? _last;

        public override TaskTemplate? Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize<TaskTemplate>(ref reader, Options);

        public override void Write(Utf8JsonWriter writer, TaskTemplate value, JsonSerializerOptions options)
        {
            if (_last is not { } last || !ReferenceEquals(last.Template, value))
                _last = last = new Written(value, JsonSerializer.SerializeToUtf8Bytes(value, Options));
            writer.WriteRawValue(last.Json, skipInputValidation: true);
        }

        private sealed record Written(TaskTemplate Template, byte[] Json);
    }
}
