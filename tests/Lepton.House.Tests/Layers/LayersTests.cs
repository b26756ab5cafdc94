namespace Lepton.House.Tests.Layers;

/// <summary>Holds the sources against <see cref="ProjectLayers.All"/>.</summary>
[IntegrationTier]
public sealed class LayersTests
{
    private const string High = """
        namespace P.High;
        class Top { public const int Size = 1; }
        static class Texts { public static int Twice(this int number) => 2 * number; }
        """;

    private static readonly ProjectLayers s_planted = new([ProjectLayers.Others, "Low", "High"], []);

    public static TheoryData<string> Projects() => [.. ProjectLayers.All.Keys];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Folders_use_only_those_below_them(string project)
    {
        var (layers, folder) = (ProjectLayers.All[project], Path.Combine(House.Root, "src", project));
        var present = FolderUses.Files(folder).Select(layers.LayerOf).Distinct();
        Assert.Equal(present.Order(), layers.Order.Order());

        var faults = layers.Faults(FolderUses.InProject(folder)).ToList();

        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    [Fact]
    public void The_agent_has_no_back_edge() => Assert.Empty(ProjectLayers.All["Lepton.Agent"].BackEdges);

    [Theory]
    [InlineData("using P.High; namespace P.Low; class A { Top? top; }", "Top")]
    [InlineData("namespace P.Low; class A { int size = High.Top.Size; }", "Top")]
    [InlineData("using static P.High.Top; namespace P.Low; class A { int size = Size; }", "Top")]
    [InlineData("using B = P.High.Top; namespace P.Low; class A { B? top; }", "Top")]
    [InlineData("namespace P.High; class A { object Make() => new Top(); }", "Top")]
    [InlineData("using P.High; namespace P.Low; class A { int size = 1.Twice(); }", "Texts")]
    public void A_new_back_edge_is_found(string low, string type) =>
        Assert.Equal([$"Low -> High is a new back edge: Low/A.cs uses {type}."], s_planted.Faults(Uses(low)));

    [Fact]
    public void A_file_outside_of_folders_has_a_layer_too() => Assert.Equal(
        ["*.cs -> High is a new back edge: A.cs uses Top."],
        s_planted.Faults(Uses("namespace P; class A { High.Top? top; }", "A.cs")));

    [Fact]
    public void A_property_a_comment_and_a_string_are_no_uses() => Assert.Empty(
        s_planted.Faults(Uses("""namespace P.Low; class A { string Top => "Top"; int L => Top.Length; } // Top""")));

    [Fact]
    public void A_listed_edge_passes_only_while_it_exists()
    {
        var listed = s_planted with { BackEdges = ["Low -> High"] };

        Assert.Empty(listed.Faults(Uses("namespace P.Low; class A { High.Top? top; }")));
        Assert.Equal(["Low -> High is gone. Remove it from the list."], listed.Faults(Uses("class A;")));
    }

    private static List<TypeUse> Uses(string text, string path = "Low/A.cs") =>
        FolderUses.In([("High/Top.cs", High), (path, text)]);
}
