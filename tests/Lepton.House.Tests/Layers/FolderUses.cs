using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Lepton.House.Tests.Layers;

/// <summary>A file names a type that another file declares. Paths are relative to the project.</summary>
internal sealed record TypeUse(string File, string Type, string DeclaredIn);

/// <summary>Finds the uses of types between the folders of one project. Comments and strings do not count.</summary>
internal static class FolderUses
{
    public static IEnumerable<string> Files(string folder) =>
        from file in Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories)
        let path = Path.GetRelativePath(folder, file)
        where PartOf(path) is not ("bin" or "obj")
        select path;

    public static List<TypeUse> InProject(string folder) =>
        In(Files(folder).Select(path => (path, File.ReadAllText(Path.Combine(folder, path)))));

    /// <summary>The top folder of a path, or the name of a file that is in no folder.</summary>
    public static string PartOf(string path) => path.Split('/')[0];

    public static List<TypeUse> In(IEnumerable<(string Path, string Text)> files)
    {
        var trees = files.Select(file => CSharpSyntaxTree.ParseText(file.Text, path: file.Path)).ToList();
        var system = MetadataReference.CreateFromFile(typeof(object).Assembly.Location);
        var project = CSharpCompilation.Create("project", trees, [system]);
        var declared = trees.SelectMany(Declarations).ToLookup(one => one.Name, one => one.Part);
        return [.. trees.SelectMany(tree => UsesIn(project.GetSemanticModel(tree), declared))];
    }

    /// <summary>A call of an extension method does not name its class, so the method's name stands for it.</summary>
    private static IEnumerable<(string Name, string Part)> Declarations(SyntaxTree tree) =>
        from node in tree.GetRoot().DescendantNodes(node => node is not (BlockSyntax or ArrowExpressionClauseSyntax))
        let name = node switch
        {
            BaseTypeDeclarationSyntax type => type.Identifier.Text,
            DelegateDeclarationSyntax type => type.Identifier.Text,
            MethodDeclarationSyntax { ParameterList.Parameters: [var first, ..] } method
                when first.Modifiers.Any(SyntaxKind.ThisKeyword) => method.Identifier.Text,
            _ => null,
        }
        where name is not null
        select (name, PartOf(tree.FilePath));

    /// <summary>Binding is slow, so it is left out for names that only the file's own folder declares.</summary>
    private static IEnumerable<TypeUse> UsesIn(SemanticModel model, ILookup<string, string> declared)
    {
        var path = model.SyntaxTree.FilePath;
        return
            from name in model.SyntaxTree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
            where declared[name.Identifier.Text].Any(part => part != PartOf(path))
            group name by name.Identifier.Text into names
            let type = names.Select(name => TypeOf(model.GetSymbolInfo(name))).FirstOrDefault(one => one is not null)
            where type is not null
            select new TypeUse(path, type.Name, type.Locations[0].SourceTree!.FilePath);
    }

    private static INamedTypeSymbol? TypeOf(SymbolInfo found) =>
        (found.Symbol ?? found.CandidateSymbols.FirstOrDefault()) switch
        {
            INamedTypeSymbol { Locations: [{ IsInSource: true }, ..] } type => type,
            IMethodSymbol { IsExtensionMethod: true, Locations: [{ IsInSource: true }] } call => call.ContainingType,
            _ => null,
        };
}
