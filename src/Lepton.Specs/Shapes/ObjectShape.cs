using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Nodes;

namespace Lepton.Specs;

/// <summary>A map with known fields: the table from which it is read, written and described.</summary>
internal sealed class ObjectShape<T>(Func<T> create, params string[] required) : Shape<T>
    where T : notnull
{
    private readonly List<Field<T>> fields = [];
    private readonly Dictionary<string, Field<T>> byName = new(StringComparer.Ordinal);

    /// <summary>
    /// Entries of a list of named things stand in a place of their own: its capabilities and required names apply.
    /// </summary>
    public SpecPlace? Place { get; init; }

    /// <summary>A check on the map as a whole, after its fields were read.</summary>
    public Action<SpecNode, Scope>? Check { get; init; }

    /// <summary>What people write in place of the map, where it can mean one thing only.</summary>
    public ShortForm? Short { get; init; }

    /// <summary>Names that other systems have for a field and that can mean nothing else.</summary>
    public IReadOnlyDictionary<string, string>? Aliases { get; init; }

    /// <param name="places">Where the field is supported; by default wherever its parent is.</param>
    /// <param name="inherit">
    /// Makes a task's value from the job's and its own. By default its own replaces the job's, and a map of known
    /// fields is merged field by field.
    /// </param>
    public ObjectShape<T> Field<TValue>(
        string name, Shape<TValue> shape, Func<T, TValue?> get, Func<T, TValue, T> set, string description,
        Places places = Places.All, Func<TValue?, TValue?, TValue?>? inherit = null)
        where TValue : class => Add(new ClassField<T, TValue>(name, shape, get, set, description, places, inherit));

    public ObjectShape<T> Field<TValue>(
        string name, Shape<TValue> shape, Func<T, TValue?> get, Func<T, TValue, T> set, string description,
        Places places = Places.All)
        where TValue : struct => Add(new StructField<T, TValue>(name, shape, get, set, description, places));

    /// <summary>The same table for another parent, below which only these of its fields are supported.</summary>
    public ObjectShape<T> Only(params string[] names)
    {
        var copy = new ObjectShape<T>(create, required) { Check = Check, Short = Short, Aliases = Aliases };
        foreach (var field in fields)
        {
            var places = names.Contains(field.Name) ? field.Places : Places.None;
            copy.Add(new PartField<T, T>(field, static owner => owner, static (_, owner) => owner, places));
        }

        return copy;
    }

    /// <summary>All fields of another table, which are read into a part of the document.</summary>
    public ObjectShape<T> With<TPart>(ObjectShape<TPart> part, Func<T, TPart> get, Func<T, TPart, T> set)
        where TPart : notnull
    {
        foreach (var field in part.fields) Add(new PartField<T, TPart>(field, get, set, field.Places));
        return this;
    }

    public override bool TryRead(SpecNode node, Scope scope, [MaybeNullWhen(false)] out T value)
    {
        value = create();
        if (Place is { } place) scope = scope.In(place);
        if (node.Kind != NodeKind.Map && Short?.Read(node) is { } map) node = map;
        if (node.Kind != NodeKind.Map) return scope.Wrong(node, "a map of fields", Short?.Example);
        foreach (var given in node.Fields)
        {
            var name = Aliases?.GetValueOrDefault(given.Name) ?? given.Name;
            var at = scope.Field(name) with { Path = scope.Path.Field(given.Name) };
            if (!byName.TryGetValue(name, out var field)) Unknown(given, at);
            else if (!scope.Capabilities.Supports(scope.Place, at.Relative)) Unsupported(given, at);
            else value = ReadField(field, given, at, value);
        }

        foreach (var name in RequiredAt(scope.Place, scope.Relative))
        {
            var substitute = Capabilities.SubstituteFor(scope.Field(name).Relative)
                ?.Aggregate((SpecNode?)node, (map, step) => map?.Find(step)?.Value);
            if (node.Find(name) is null && substitute is null)
                scope.Errors.Add(
                    scope.Path.Field(name), node.Mark, $"{scope.Path.Field(name)} is missing.", $"Add {name}.");
        }

        Check?.Invoke(node, scope);
        return true;
    }

    public override SpecNode Write(T value)
    {
        var written = new List<SpecField>();
        foreach (var field in fields)
        {
            if (field.Write(value) is { } node) written.Add(new SpecField(field.Name, default, node));
        }

        return SpecNode.OfMap(written);
    }

    /// <summary>The fields of a table with a place of its own are not counted at the place of its parent.</summary>
    public override IEnumerable<string>? Paths(SpecPlace place) => Place is null ? FieldPaths(place) : null;

    public IEnumerable<string> FieldPaths(SpecPlace place) => fields
        .Where(field => field.Places.HasFlag((Places)(1 << (int)place)))
        .SelectMany(field => field.Paths(place)?.Select(path => $"{field.Name}.{path}") ?? [field.Name]);

    public override T Merge(T job, T task)
    {
        foreach (var field in fields)
        {
            if (field.Places.HasFlag(Places.Job | Places.JobTask)) task = field.Inherit(job, task);
        }

        return task;
    }

    public override JsonObject Schema(SchemaScope scope)
    {
        if (Place is { } place) scope = scope with { Place = place, Relative = "" };
        var properties = new JsonObject();
        foreach (var field in fields)
        {
            var at = scope.Field(field.Name);
            if (!scope.Capabilities.Supports(at.Place, at.Relative)) continue;
            var schema = field.Schema(at);
            schema["description"] = field.Description;
            if (!schema.ContainsKey("enum") && scope.Capabilities.ValuesOf(at.Relative) is { IsEmpty: false } values)
                schema["enum"] = new JsonArray([.. values.Select(v => (JsonNode)v)]);
            properties[field.Name] = schema;
        }

        var whole = new JsonObject { ["type"] = "object", ["additionalProperties"] = false, ["properties"] = properties };
        if (Short is { } other) whole["type"] = new JsonArray([.. other.Types.Prepend("object").Select(t => (JsonNode)t)]);
        var names = RequiredAt(scope.Place, scope.Relative).ToList();
        if (scope.Capabilities.Supports(scope.Place, "gang.roles") && names.Find(n => Other(n) is not null) is { } one)
        {
            names.Remove(one);
            whole["if"] = Requiring(Other(one)!);
            whole["else"] = new JsonObject { ["required"] = new JsonArray(one) };
        }

        if (names.Count > 0) whole["required"] = new JsonArray([.. names.Select(n => (JsonNode)n)]);
        return whole;

        string[]? Other(string name) => Capabilities.SubstituteFor(scope.Field(name).Relative);

        static JsonObject Requiring(string[] path) => path is not [var name, .. var below] ? [] : new()
        {
            ["type"] = "object",
            ["required"] = new JsonArray(name),
            ["properties"] = new JsonObject { [name] = Requiring(below) },
        };
    }

    private ObjectShape<T> Add(Field<T> field)
    {
        fields.Add(field);
        byName.Add(field.Name, field);
        return this;
    }

    private IReadOnlyList<string> RequiredAt(SpecPlace place, string relative) =>
        relative.Length == 0 ? Capabilities.RequiredAt(place) : required;

    private static T ReadField(Field<T> field, SpecField given, Scope at, T owner)
    {
        var read = field.Read(given.Value, at, owner);
        var supported = at.Capabilities.ValuesOf(at.Relative);
        var refused = !supported.IsEmpty && given.Value.Kind == NodeKind.Text && !supported.Contains(given.Value.Text, StringComparer.OrdinalIgnoreCase)
            && !at.Errors.Touches(at.Path);
        if (refused)
        {
            at.Add(
                given.Value.Mark, $"{Words.Shown(given.Value.Text)} is not supported by this server.",
                $"Use {string.Join(", ", supported)}.");
        }

        return read;
    }

    /// <summary>YAML reads <c>{count: 10,000}</c> as 10 and a field named 000.</summary>
    private static bool IsRestOfNumber(SpecField given) =>
        given.Name.Length > 0 && char.IsAsciiDigit(given.Name[0]) && given.Value is { Kind: NodeKind.Null, Text: "" };

    private static void Unsupported(SpecField given, Scope at)
    {
        var elsewhere = at.Capabilities.ElsewhereHint(at.Place, at.Relative);
        var message = elsewhere is null
            ? $"{at.Path} is not supported by this server."
            : $"{at.Path} is not supported at this place.";
        at.Errors.Add(at.Path, given.Mark, message, elsewhere);
    }

    private void Unknown(SpecField given, Scope at)
    {
        if (at.Errors.Full) return;
        if (IsRestOfNumber(given))
        {
            at.Errors.Add(
                at.Path, given.Mark, "A comma ends a value here, so the number before it is cut short.",
                "Write the number without a comma: 10000, or 0.5.");
        }
        else if (given.Name.Length > 0 && ForeignText.IsFalseBlank(given.Name[0]))
        {
            at.Errors.Add(
                at.Path, given.Mark, string.Create(CultureInfo.InvariantCulture, $"This line is indented by U+{(int)given.Name[0]:X4}, a non-breaking space or the like, which YAML takes for a letter."),
                "Replace it with spaces.");
        }
        else if (OtherNames.Of(given.Name) is { } usual && byName.ContainsKey(usual) && at.Capabilities.Supports(at.Place, at.Relative[..^given.Name.Length] + usual))
            at.Errors.Add(
                at.Path, given.Mark, $"{Words.Shown(given.Name)}: there is no such field here.",
                $"Did you mean '{usual}'?");
        else if (at.Capabilities.PathsNamed(at.Place, given.Name).FirstOrDefault(p => p != at.Relative) is { } home)
            at.Errors.Add(at.Path, given.Mark, $"{Words.Shown(given.Name)}: there is no such field here.",
                $"Did you mean '{home}'?");
        else if (Nearest.Of(given.Name, byName.Keys, at.Errors) is { } nearest)
            at.Errors.Add(at.Path, given.Mark, $"{Words.Shown(given.Name)}: did you mean {nearest}?");
        else
        {
            var known = byName.Keys.Where(n => at.Capabilities.Supports(at.Place, at.Relative[..^given.Name.Length] + n));
            at.Errors.Add(
                at.Path, given.Mark, $"{Words.Shown(given.Name)}: there is no such field here.",
                $"Use one of {string.Join(", ", known)}.");
        }
    }
}
