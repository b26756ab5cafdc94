using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Lepton.Client;

/// <summary>Keeps the elements of lazy sequences, so that writing and comparing a value compute each once.</summary>
internal sealed class Sequences
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> s_options = [];

    /// <summary>A converter gets no state of the call. Serializing is synchronous, so the thread carries it.</summary>
    [ThreadStatic]
    private static Sequences? s_writing;

    private readonly Dictionary<IEnumerable, List<object?>> _kept = new(ReferenceEqualityComparer.Instance);

    /// <summary>True: lazy sequences are written as empty, and none of their code runs.</summary>
    public bool AreSkipped { get; init; }

    /// <summary>It stays true if the code of a sequence throws, which is no fault of JSON.</summary>
    public bool IsEnumerating { get; private set; }

    public List<object?> ElementsOf(IEnumerable sequence)
    {
        if (sequence is ICollection) return [.. sequence];
        if (AreSkipped) return [];
        if (_kept.TryGetValue(sequence, out var kept)) return kept;
        IsEnumerating = true;
        kept = _kept[sequence] = [.. sequence];
        IsEnumerating = false;
        return kept;
    }

    public byte[] Write(object? value, JsonTypeInfo type)
    {
        // References are tracked within one call of the serializer, and each element here is a call of its own.
        // A contract that was made by hand exists in no other options.
        if (type.Options is { ReferenceHandler: null, TypeInfoResolver: not null } plain
            && plain.TryGetTypeInfo(type.Type, out var resolved) && resolved == type)
        {
            type = s_options.GetValue(plain, Keeping).GetTypeInfo(type.Type);
        }

        (var outer, s_writing) = (s_writing, this);
        try
        {
            return JsonSerializer.SerializeToUtf8Bytes(value, type);
        }
        finally
        {
            s_writing = outer;
        }
    }

    private static JsonSerializerOptions Keeping(JsonSerializerOptions plain)
    {
        var options = new JsonSerializerOptions(plain) { Converters = { new LazyTypes(plain) } };
        options.MakeReadOnly();
        return options;
    }

    /// <summary>Takes the types that JSON writes as arrays, and that promise no count.</summary>
    private sealed class LazyTypes(JsonSerializerOptions plain) : JsonConverterFactory
    {
        [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Such a collection is only copied.")]
        public override bool CanConvert(Type typeToConvert) => typeToConvert.IsAssignableTo(typeof(IEnumerable))
            && !typeToConvert.GetInterfaces().Append(typeToConvert)
                .Any(one => one.Name is "ICollection" or "ICollection`1" or "IReadOnlyCollection`1")
            && plain.TryGetTypeInfo(typeToConvert, out var known)
            && known is { Kind: JsonTypeInfoKind.Enumerable, PolymorphismOptions: null };

        public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
            new Writer(plain.GetTypeInfo(typeToConvert).ElementType!);
    }

    private sealed class Writer(Type element) : JsonConverter<IEnumerable>
    {
        public override bool CanConvert(Type typeToConvert) => true;

        public override IEnumerable Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException("These options only write.");

        public override void Write(Utf8JsonWriter writer, IEnumerable value, JsonSerializerOptions options)
        {
            var type = options.GetTypeInfo(element);
            writer.WriteStartArray();
            foreach (var one in s_writing!.ElementsOf(value)) JsonSerializer.Serialize(writer, one, type);
            writer.WriteEndArray();
        }
    }
}
