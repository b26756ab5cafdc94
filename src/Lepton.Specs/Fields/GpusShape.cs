using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Nodes;

namespace Lepton.Specs;

/// <summary>A number of GPUs, 0 for none; what names a model is read as accelerators are.</summary>
internal sealed class GpusShape : Shape<AcceleratorsDocument>
{
    private readonly AcceleratorsShape full = new();

    public override bool TryRead(SpecNode node, Scope scope, [MaybeNullWhen(false)] out AcceleratorsDocument value)
    {
        if (!node.IsScalar || !int.TryParse(node.Text, NumberStyles.None, CultureInfo.InvariantCulture, out var count)) return full.TryRead(node, scope, out value);
        value = new AcceleratorsDocument();
        return count == 0 || full.TryRead(node with { Kind = NodeKind.Text, Text = string.Create(CultureInfo.InvariantCulture, $"GPU:{count}") }, scope, out value);
    }

    public override SpecNode Write(AcceleratorsDocument value) =>
        value.Choices.Count == 0 ? SpecNode.OfNumber("0") : full.Write(value);

    public override JsonObject Schema(SchemaScope scope)
    {
        var schema = full.Schema(scope);
        schema["type"] = new JsonArray("string", "object", "integer");
        schema.Remove("pattern");
        schema["examples"] = new JsonArray(1, 8);
        return schema;
    }
}
