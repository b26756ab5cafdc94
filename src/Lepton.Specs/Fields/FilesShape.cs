using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;

namespace Lepton.Specs;

/// <summary>
/// Files that travel with a task: a folder beside the spec, which whoever submits it packs and sends, or what was sent
/// already, as an artifact.
/// </summary>
internal sealed class FilesShape : Shape<InputDocument>
{
    private const string FileScheme = "file://";

    private static readonly TextShape Folder =
        new("a folder", SpecLimits.ShortChars, CheckFolder) { Normalize = Absolute };

    private static readonly ObjectShape<InputDocument> Sent = new ObjectShape<InputDocument>(() => new(), "uri")
        .Field("uri", InputUris.Artifact, d => d.Uri, (d, v) => d with { Uri = v },
            "`artifact:` and the SHA-256 of a tar file.")
        .Field("region", Rules.Region, d => d.Region, (d, v) => d with { Region = v }, "The region that has it.");

    public override bool TryRead(SpecNode node, Scope scope, [MaybeNullWhen(false)] out InputDocument value)
    {
        value = null;
        if (node.Kind == NodeKind.Map) return Sent.TryRead(node, scope, out value);
        var shape = InputUris.IsArtifact(node.Text) ? InputUris.Artifact : Folder;
        if (!shape.TryRead(node, scope, out var uri)) return false;
        value = new InputDocument { Uri = uri };
        return true;
    }

    public override SpecNode Write(InputDocument value) =>
        value.Region is null ? SpecNode.OfText(value.Uri) : Sent.Write(value);

    public override IEnumerable<string>? Paths(SpecPlace place) => Sent.Paths(place);

    public override JsonObject Schema(SchemaScope scope) =>
        new() { ["anyOf"] = new JsonArray(Sent.Schema(scope), Folder.Schema(scope)) };

    private static TextProblem? CheckFolder(string path, Scope scope) =>
        scope.Context.BaseFolder is not null ? null : new TextProblem(
        "is a folder of the machine that submits, which this server never sees.",
        "Use `lepton submit`, which uploads it, or give `artifact:` and the SHA-256 of a tar file that the region "
        + "has.");

    private static string Absolute(string path, Scope scope)
    {
        if (path.StartsWith(FileScheme, StringComparison.Ordinal)) path = path[FileScheme.Length..];
        return Path.TrimEndingDirectorySeparator(Path.GetFullPath(path, scope.Context.BaseFolder!));
    }
}
