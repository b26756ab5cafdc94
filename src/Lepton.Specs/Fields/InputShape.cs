using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;

namespace Lepton.Specs;

/// <summary>An input: a map, or its uri alone.</summary>
internal sealed class InputShape : Shape<InputDocument>
{
    private const decimal BytesPerGiB = 1L << 30;

    private static readonly ObjectShape<InputDocument> Full =
        new ObjectShape<InputDocument>(() => new(), "uri") { Check = Check }
        .Field("uri", InputUris.Shape, d => d.Uri, (d, v) => d with { Uri = v },
            "An object of `s3://`, `az://`, `https://` or `hf://`, or a prefix that ends with a slash. Outside a split "
            + "also `output:TASK:PATH`. In a list to split by also `file:///path` (no host but localhost), "
            + "`file://./path` beside the spec (command line only), or `artifact:` and a SHA-256.")
        .Field("region", Rules.Region, d => d.Region, (d, v) => d with { Region = v },
            "The region that has the file. Its tasks run there. Not for a store. Default: anywhere.",
            Places.Job | Places.JobTask)
        .Field("include", SplitFilter.Globs, d => d.Include, (d, v) => d with { Include = v },
            "Globs that choose the files of an `hf://` folder, such as `*.safetensors`. Default: all.")
        .Field("size", Rules.InputSize, d => d.SizeBytes, (d, v) => d with { SizeBytes = v },
            "Size, such as 412GiB; counts when the data would have to move.", Places.None)
        .Field("sizeGiB", new DecimalShape("a number of GiB", 0, SpecLimits.InputBytes >> 30), _ => null,
            (d, v) => d with { SizeBytes = (long)(v * BytesPerGiB) },
            "Another way to write `size`, as a number of GiB.",
            Places.None);

    public override bool TryRead(SpecNode node, Scope scope, [MaybeNullWhen(false)] out InputDocument value)
    {
        if (node.Kind != NodeKind.Text) return Full.TryRead(node, scope, out value);
        value = InputUris.Shape.TryRead(node, scope, out var uri) ? new InputDocument { Uri = uri } : null;
        return value is not null;
    }

    public override SpecNode Write(InputDocument value) => Full.Write(value);

    public override IEnumerable<string>? Paths(SpecPlace place) => Full.Paths(place);

    public override JsonObject Schema(SchemaScope scope) =>
        new() { ["anyOf"] = new JsonArray(Full.Schema(scope), InputUris.Shape.Schema(scope)) };

    private static void Check(SpecNode node, Scope scope)
    {
        OneSize(node, scope);
        var isStored = Model.ObjectUri.Parse(node.Find("uri")?.Value.Text ?? "") is not null;
        if (isStored && node.Find("region") is { } region)
            scope.Add(region.Mark, "the region file says where a store lies.", "Remove region.");
        var isHubFolder = Model.ObjectUri.Parse(node.Find("uri")?.Value.Text ?? "")
            is { Kind: Model.StoreKind.Hub, IsPrefix: true };
        if (!isHubFolder && node.Find("include") is { } include)
            scope.Add(include.Mark, "include chooses files of an hf:// folder.", "Remove it, or use split.include.");
        var isOutput = Model.OutputUri.Parse(node.Find("uri")?.Value.Text ?? "") is not null;
        if (isOutput && node.Find("region") is { } given)
            scope.Add(given.Mark, "an output lies where its task ran.", "Remove region.");
    }

    internal static void OneSize(SpecNode node, Scope scope)
    {
        if (scope.Capabilities.Supports(scope.Place, $"{scope.Relative}.size") && node.Find("size") is not null && node.Find("sizeGiB") is { } second)
            scope.Add(second.Mark, "size and sizeGiB say the same thing.", "Keep size.");
    }
}
