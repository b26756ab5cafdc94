using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Lepton.Client;

/// <summary>The name and the types on which the caller of a map and its handler agree.</summary>
/// <param name="name">Lower-case letters, digits and hyphens.</param>
public sealed class MapFunction<TItem, TResult>(string name, JsonTypeInfo<TItem> item, JsonTypeInfo<TResult> result)
{
    private const string UsesReflection = "JSON is read and written by reflection. Pass JsonTypeInfo instead.";

    /// <summary>Reads and writes JSON by reflection.</summary>
    /// <param name="name">Lower-case letters, digits and hyphens.</param>
    /// <param name="options">Default: the web defaults, with public fields, private setters and NaN.</param>
    [RequiresUnreferencedCode(UsesReflection), RequiresDynamicCode(UsesReflection)]
    public MapFunction(string name, JsonSerializerOptions? options = null)
        : this(name, Reflected<TItem>(options), Reflected<TResult>(options))
    {
    }

    public string Name => name;

    internal JsonTypeInfo<TItem> Item => item;

    internal JsonTypeInfo<TResult> Result => result;

    [RequiresUnreferencedCode(UsesReflection), RequiresDynamicCode(UsesReflection)]
    private static JsonTypeInfo<T> Reflected<T>(JsonSerializerOptions? options)
    {
        if (options is null) return (JsonTypeInfo<T>)ValueJson.Of(typeof(T));
        options.MakeReadOnly(populateMissingResolver: true);
        return options.GetTypeInfo<T>();
    }
}

/// <summary>An object below the prefix of a map.</summary>
/// <param name="Path">The file on the worker's node to which the object was fetched.</param>
public sealed record MapObject(
    [property: JsonPropertyName("key")] string Key,
    [property: JsonPropertyName("uri")] string Uri,
    [property: JsonPropertyName("size")] long Size,
    [property: JsonPropertyName("path")] string Path);
