using System.Text.Json.Nodes;

namespace Lepton.Specs;

/// <summary>One field of a map of the spec, tied to a property of its document.</summary>
internal abstract class Field<TOwner>(string name, string description, Places places)
{
    public string Name { get; } = name;

    public string Description { get; } = description;

    public Places Places { get; } = places;

    /// <summary>Owner with the value, or the owner unchanged where it could not be read.</summary>
    public abstract TOwner Read(SpecNode node, Scope scope, TOwner owner);

    /// <summary>Null where the owner has no value.</summary>
    public abstract SpecNode? Write(TOwner owner);

    public abstract JsonObject Schema(SchemaScope scope);

    /// <summary>The paths of the supported fields below this one; null: it has no fields.</summary>
    public abstract IEnumerable<string>? Paths(SpecPlace place);

    /// <summary>The task with what it inherits of its job in this field.</summary>
    public abstract TOwner Inherit(TOwner job, TOwner task);
}

/// <summary>A field of a part of a document, written as if it were the document's own.</summary>
internal sealed class PartField<TOwner, TPart>(
    Field<TPart> field, Func<TOwner, TPart> get, Func<TOwner, TPart, TOwner> set, Places places)
    : Field<TOwner>(field.Name, field.Description, places)
{
    public override TOwner Read(SpecNode node, Scope scope, TOwner owner) => set(owner, field.Read(node, scope, get(owner)));

    public override SpecNode? Write(TOwner owner) => field.Write(get(owner));

    public override JsonObject Schema(SchemaScope scope) => field.Schema(scope);

    public override IEnumerable<string>? Paths(SpecPlace place) => field.Paths(place);

    public override TOwner Inherit(TOwner job, TOwner task) => set(task, field.Inherit(get(job), get(task)));
}

/// <summary>A field of a reference type.</summary>
internal sealed class ClassField<TOwner, TValue>(
    string name, Shape<TValue> shape, Func<TOwner, TValue?> get, Func<TOwner, TValue, TOwner> set, string description,
    Places places, Func<TValue?, TValue?, TValue?>? inherit) : Field<TOwner>(name, description, places)
    where TValue : class
{
    public override TOwner Read(SpecNode node, Scope scope, TOwner owner) =>
        shape.TryRead(node, scope, out var value) ? set(owner, value) : owner;

    public override SpecNode? Write(TOwner owner) => get(owner) is { } value ? shape.Write(value) : null;

    public override JsonObject Schema(SchemaScope scope) => shape.Schema(scope);

    public override IEnumerable<string>? Paths(SpecPlace place) => shape.Paths(place);

    public override TOwner Inherit(TOwner job, TOwner task) =>
        (inherit is null ? Merged(get(job), get(task)) : inherit(get(job), get(task))) is { } value
            ? set(task, value)
            : task;

    private TValue? Merged(TValue? job, TValue? task) =>
        job is null || task is null ? task ?? job : shape.Merge(job, task);
}

/// <summary>A field of a value type.</summary>
internal sealed class StructField<TOwner, TValue>(
    string name, Shape<TValue> shape, Func<TOwner, TValue?> get, Func<TOwner, TValue, TOwner> set, string description,
    Places places) : Field<TOwner>(name, description, places)
    where TValue : struct
{
    public override TOwner Read(SpecNode node, Scope scope, TOwner owner) =>
        shape.TryRead(node, scope, out var value) ? set(owner, value) : owner;

    public override SpecNode? Write(TOwner owner) => get(owner) is { } value ? shape.Write(value) : null;

    public override JsonObject Schema(SchemaScope scope) => shape.Schema(scope);

    public override IEnumerable<string>? Paths(SpecPlace place) => shape.Paths(place);

    public override TOwner Inherit(TOwner job, TOwner task) =>
        get(task) is null && get(job) is { } value ? set(task, value) : task;
}
