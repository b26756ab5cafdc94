using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;

namespace Lepton.Specs;

/// <summary>A list of values of one shape.</summary>
internal sealed class ListShape<T>(Shape<T> item, int least, int most, string what) : Shape<ValueList<T>>
    where T : notnull
{
    /// <summary>Equal values may not stand twice.</summary>
    public bool Unique { get; init; }

    /// <summary>What a text that stands in place of the list comes to; null, or a null answer: it is refused.</summary>
    public Func<SpecNode, SpecNode?>? Single { get; init; }

    /// <summary>The text that is written in place of a list; null, or a null answer: the list is written.</summary>
    public Func<ValueList<T>, string?>? AsSingle { get; init; }

    /// <summary>A map may stand in place of a list that holds only it.</summary>
    public bool TakesOneMap { get; init; }

    public override bool TryRead(SpecNode node, Scope scope, [MaybeNullWhen(false)] out ValueList<T> value)
    {
        value = null;
        if (node.IsScalar && Single?.Invoke(node) is { } list) node = list;
        if (TakesOneMap && node.Kind == NodeKind.Map) node = new(NodeKind.List, node.Mark) { Items = [node] };
        if (node.Kind != NodeKind.List)
        {
            var items = node.IsScalar && node.Text.Contains(',', StringComparison.Ordinal)
                ? Words.Shown(node.Text)
                : Words.Shown(node);
            return scope.Wrong(node, $"a list of {what}", node.IsScalar ? $"Write a list: [{items}]." : null);
        }

        if (node.Items.Length < least)
        {
            scope.Add(node.Mark, $"holds {Words.Number(node.Items.Length)} {what}; it takes at least {Words.Number(least)}.",
                "Add one, or leave the field out.");
            return false;
        }

        if (node.Items.Length > most)
        {
            scope.Add(node.Mark, $"holds {Words.Number(node.Items.Length)} {what}; the limit is {Words.Number(most)}.",
                "Submit several jobs.");
            return false;
        }

        var values = new List<T>(node.Items.Length);
        var seen = new HashSet<T>();
        for (var i = 0; i < node.Items.Length; i++)
        {
            var at = scope.Item(i);
            if (!item.TryRead(node.Items[i], at, out var one)) scope.Errors.Broken = true;
            else if (Unique && !seen.Add(one))
                at.Add(node.Items[i].Mark, $"{Words.Shown(node.Items[i])} appears twice.", "Remove one of them.");
            else values.Add(one);
        }

        value = new([.. values]);
        return true;
    }

    public override SpecNode Write(ValueList<T> value) =>
        AsSingle?.Invoke(value) is { } text ? SpecNode.OfText(text) : SpecNode.OfList(value.Select(item.Write));

    public override IEnumerable<string>? Paths(SpecPlace place) => item.Paths(place);

    public override JsonObject Schema(SchemaScope scope)
    {
        var schema = new JsonObject { ["type"] = "array", ["items"] = item.Schema(scope), ["maxItems"] = most };
        if (least > 0) schema["minItems"] = least;
        if (Unique) schema["uniqueItems"] = true;
        if (Single is not null) schema["type"] = new JsonArray("array", "string");
        return TakesOneMap ? new() { ["anyOf"] = new JsonArray(schema, item.Schema(scope)) } : schema;
    }

    /// <summary>One value without brackets; what holds a comma was probably meant as several.</summary>
    public static SpecNode? One(SpecNode item) =>
        item.Kind == NodeKind.Text && !item.Text.Contains(',', StringComparison.Ordinal) ? new(NodeKind.List, item.Mark) { Items = [item] } : null;
}
