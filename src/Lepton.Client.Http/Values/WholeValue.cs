using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Lepton.Client;

/// <summary>Writes values as JSON, and checks that reading that JSON gives an equal value.</summary>
/// <remarks>One instance enumerates each sequence once, also if several of its values hold it.</remarks>
/// <param name="allowsJsonElement">A member of type <see cref="object"/> may arrive as JSON.</param>
internal sealed class WholeValue(bool allowsJsonElement = false)
{
    private readonly Sequences _sequences = new();

    /// <param name="name">What messages call the value.</param>
    /// <exception cref="NotSupportedException">It would not arrive whole. The message names the member.</exception>
    public byte[] Write(object? value, JsonTypeInfo type, string name)
    {
        var (json, refusal) = TryWrite(value, type, name);
        return refusal is null ? json : throw refusal;
    }

    /// <summary>Gives the JSON, and why it is not whole. A refusal has a cause if the JSON cannot be read.</summary>
    /// <exception cref="NotSupportedException">It cannot even be written.</exception>
    public (byte[] Json, NotSupportedException? Refusal) TryWrite(object? value, JsonTypeInfo type, string name)
    {
        byte[]? json = null;
        try
        {
            json = _sequences.Write(value, type);
            var copy = JsonSerializer.Deserialize(json, type);
            var comparison = new ValueComparison(type.Options, _sequences) { AllowsJsonElement = allowsJsonElement };
            if (comparison.Difference(value, copy) is null) return (json, null);

            // Writing has run the getters of the value, which may have filled caches.
            _sequences.Write(copy, type);
            return (json, comparison.Difference(value, copy) is { } difference ? new($"{name}{difference}") : null);
        }
        catch (Exception failure) when (!_sequences.IsEnumerating
            && failure is JsonException or NotSupportedException or InvalidOperationException or ArgumentException)
        {
            var refusal = new NotSupportedException($"{name} cannot travel as JSON: {failure.Message}", failure);
            return (json ?? throw refusal, refusal);
        }
    }
}
