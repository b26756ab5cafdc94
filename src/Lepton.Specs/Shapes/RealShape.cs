using System.Globalization;
using System.Text.Json.Nodes;

namespace Lepton.Specs;

/// <summary>A finite number of any size. YAML 1.1 writers put <c>1e-5</c> in quotes, so text is read too.</summary>
internal sealed class RealShape : Shape<double>
{
    public override bool TryRead(SpecNode node, Scope scope, out double value)
    {
        var isRead = double.TryParse(node.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out value);
        return (isRead && Math.Abs(value) <= 1e300) || scope.Wrong(node, "a number");
    }

    public override SpecNode Write(double value) =>
        SpecNode.OfNumber(value.ToString("R", CultureInfo.InvariantCulture));

    public override JsonObject Schema(SchemaScope scope) => new() { ["type"] = new JsonArray("number", "string") };
}
