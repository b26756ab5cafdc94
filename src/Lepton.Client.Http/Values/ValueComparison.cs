using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Lepton.Client;

/// <summary>Compares a value with its copy, field by field, and describes the first difference.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Trimmed)]
internal sealed class ValueComparison(JsonSerializerOptions options, Sequences sequences)
{
    private const string Trimmed = "Members that are trimmed are not compared.";

    /// <summary>JSON ends at a depth of 64, so only private fields can lead further. They may form a cycle.</summary>
    private const int Deepest = 200;

    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, (string Name, FieldInfo Field)[]> s_fields = new();

    private readonly HashSet<object> _open = new(ReferenceEqualityComparer.Instance);

    public bool AllowsJsonElement { get; init; }

    public static bool IsOfFramework(Type type) =>
        type.IsArray || $"{type.Namespace}.".StartsWith("System.", StringComparison.Ordinal);

    /// <summary>The path to a member that differs, and what to do about it; null: they are equal.</summary>
    public string? Difference(object? sent, object? arrived)
    {
        if (ReferenceEquals(sent, arrived) || (AllowsJsonElement && arrived is JsonElement or JsonNode)) return null;
        if (sent is null || arrived is null) return Lost(sent is null ? "with a value, not null" : "as null");
        var type = sent.GetType();
        var isPlainCollection = sent is IEnumerable and not string && arrived is IEnumerable and not string
            && (IsOfFramework(type) || type.Name.StartsWith('<'));
        if (type != arrived.GetType() && !isPlainCollection)
        {
            return $" is a {type.Name}, and would arrive as {arrived.GetType().Name}. Declare it with its own type, "
                + "or name that type in a [JsonDerivedType] on its base type.";
        }

        if (type.IsPrimitive || type.IsEnum || sent is string) return sent.Equals(arrived) ? null : Lost("changed");
        if (_open.Count > Deepest) return " is nested too deeply.";
        if (!_open.Add(sent)) return null;
        var difference = OfParts(sent, arrived, type);
        _open.Remove(sent);

        // The converter of a type knows best what belongs to its value.
        return difference is null || (!IsOfFramework(type) && HasConverter(type) && sent.Equals(arrived))
            ? null
            : difference;
    }

    private static string Lost(string how) => $" would arrive {how}. Make it a public property, or mark it with "
        + "[JsonInclude]. If it need not travel, mark it with [JsonIgnore].";

    private string? OfParts(object sent, object arrived, Type type)
    {
        if (sent is JsonElement or JsonNode or JsonDocument) return null;
        foreach (var (name, field) in s_fields.GetOrAdd(type, FieldsOf))
        {
            if (Difference(field.GetValue(sent), field.GetValue(arrived)) is { } inner) return $".{name}{inner}";
        }

        if (type.Name is "Memory`1" or "ReadOnlyMemory`1" && type.GetMethod("ToArray") is { } toArray)
        {
            return Difference(toArray.Invoke(sent, null), toArray.Invoke(arrived, null));
        }

        if (sent is IEnumerable items) return OfComparer(sent, arrived) ?? OfItems(items, (IEnumerable)arrived);
        return !IsOfFramework(type) || HasFields(type) || sent.Equals(arrived)
            ? null
            : $" is a {type.Name}, which JSON does not carry whole. Send it in another form, or add a [JsonConverter].";
    }

    private string? OfItems(IEnumerable sent, IEnumerable arrived)
    {
        // JSON carries every number exactly, so a large array of them needs no look at each.
        if (sent is byte[] or int[] or long[] or float[] or double[] && arrived.GetType() == sent.GetType())
        {
            return ((Array)sent).Length == ((Array)arrived).Length ? null : Lost("with another length");
        }

        var (mine, theirs) = (sequences.ElementsOf(sent), sequences.ElementsOf(arrived));
        if (mine.Count != theirs.Count) return Lost($"with {theirs.Count} of its {mine.Count} elements");
        var isUnordered = sent is IDictionary || sent.GetType().Name.Contains("Set", StringComparison.Ordinal);
        for (var at = 0; at < mine.Count; at++)
        {
            if (Difference(mine[at], theirs[at]) is not { } inner) continue;
            if (!isUnordered) return $"[{at}]{inner}";
            return sent is IDictionary map && arrived is IDictionary copy
                ? map.Keys.Cast<object>().Select(OfEntry).FirstOrDefault(one => one is not null)
                : mine.ToHashSet().SetEquals(theirs) ? null : $"[{at}]{inner}";

            string? OfEntry(object key) => Difference(map[key], copy[key]) is { } value ? $"[{key}]{value}" : null;
        }

        return null;
    }

    private static string? OfComparer(object sent, object arrived)
    {
        var (mine, theirs) = (ComparerOf(sent), ComparerOf(arrived));
        return mine is null || mine.Equals(theirs)
            ? null
            : $" would lose its comparer, a {mine.GetType().Name}. Send it with the default comparer.";

        // An ordinal comparison is the default equality of strings.
        static object? ComparerOf(object collection) =>
            (collection.GetType().GetProperty("Comparer") ?? collection.GetType().GetProperty("KeyComparer")) is { } of
            && of.GetValue(collection) is { } comparer
            && !(of.PropertyType.Name == "IEqualityComparer`1" && comparer == StringComparer.Ordinal)
            && comparer.GetType().BaseType?.Name is not ("EqualityComparer`1" or "Comparer`1")
                ? comparer
                : null;
    }

    private bool HasConverter(Type type) =>
        options.TryGetTypeInfo(type, out var known) && known.Kind == JsonTypeInfoKind.None;

    private static bool HasFields(Type type) => type.IsAssignableTo(typeof(ITuple)) || type.Name == "KeyValuePair`2";

    /// <summary>The fields that hold the state of an app's type, under the names of their properties.</summary>
    private static (string, FieldInfo)[] FieldsOf(Type type)
    {
        var fields = new List<(string, FieldInfo)>();
        var isCompilers = type.Name.StartsWith('<') && type.IsAssignableTo(typeof(IEnumerable));
        for (var owner = type; !isCompilers && owner is not null && (!IsOfFramework(owner) || HasFields(owner));)
        {
            foreach (var field in owner.GetFields(Declared))
            {
                var name = field.Name.TrimStart('<').Split('>')[0];
                var property = owner.GetProperties(Declared)
                    .FirstOrDefault(one => one.Name.Equals(name.TrimStart('_'), StringComparison.OrdinalIgnoreCase));
                if (!IsIgnored(field) && !IsIgnored(property)) fields.Add((property?.Name ?? name, field));
            }

            owner = owner.BaseType;
        }

        return [.. fields];

        static bool IsIgnored(MemberInfo? member) =>
            member?.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always };
    }
}
