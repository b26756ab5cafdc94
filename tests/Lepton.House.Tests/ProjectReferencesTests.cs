using System.Xml.Linq;

namespace Lepton.House.Tests;

/// <summary>Who may reference whom. The table is the rule; the project files are held against it.</summary>
public sealed class ProjectReferencesTests
{
    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["Lepton.Model"] = [],
        ["Lepton.Optimising"] = ["Lepton.Model"],
        ["Lepton.Scheduling"] = ["Lepton.Model", "Lepton.Optimising"],
        ["Lepton.Simulation"] = ["Lepton.Model", "Lepton.Scheduling"],
        ["Lepton.Specs"] = ["Lepton.Model"],
        ["Lepton.Contracts"] = ["Lepton.Model"],
        ["Lepton.Cuda"] = ["Lepton.Model"],
        ["Lepton.Cloud"] = ["Lepton.Model"],
        ["Lepton.Hosting"] =
        [
            "Lepton.Model", "Lepton.Contracts", "Lepton.Specs", "Lepton.Linux", "Lepton.Identity", "Lepton.Links",
            "Lepton.Cloud",
        ],
        ["Lepton.Identity"] = [],
        ["Lepton.Links"] = ["Lepton.Identity"],
        ["Lepton.Door"] = ["Lepton.Model", "Lepton.Links"],
        ["Lepton.Linux"] = [],
        ["Lepton.Folders"] = ["Lepton.Linux"],
        ["Lepton.Client.Http"] = [],
        ["Lepton.Client.Orleans"] = ["Lepton.Client.Http"],
        ["Lepton.Client.Testing"] = ["Lepton.Client.Http"],
        ["Lepton.Server"] = ["Lepton.Client.Http", "Lepton.Model", "Lepton.Contracts", "Lepton.Specs"],
        ["Lepton.Agent"] =
        [
            "Lepton.Model", "Lepton.Contracts", "Lepton.Cuda", "Lepton.Linux", "Lepton.Folders", "Lepton.Scheduling",
            "Lepton.Identity", "Lepton.Links", "Lepton.Kubernetes",
        ],
        ["Lepton.Kubernetes"] = ["Lepton.Model"],
        ["Lepton.PodGuard"] = [],
        ["Lepton.Api"] = ["Lepton.Client.Http", "Lepton.Identity", "Lepton.Specs"],
        ["Lepton.Dashboard"] = [],
        ["Lepton.Cli"] =
        [
            "Lepton.Client.Http", "Lepton.Server", "Lepton.Model", "Lepton.Contracts", "Lepton.Specs", "Lepton.Simulation", "Lepton.Linux", "Lepton.Folders", "Lepton.Cuda", "Lepton.Local",
            "Lepton.Identity", "Lepton.Links",
        ],
        ["Lepton.Sample"] = [],
        ["Lepton.Grains"] = ["Lepton.Model", "Lepton.Contracts", "Lepton.Scheduling"],
        ["Lepton.Regions"] =
        [
            "Lepton.Grains", "Lepton.Hosting", "Lepton.Api", "Lepton.Dashboard", "Lepton.Door", "Lepton.Server",
            "Lepton.Linux", "Lepton.Identity", "Lepton.Links", "Lepton.Client.Orleans",
        ],
        ["Lepton.Silo"] = ["Lepton.Regions"],
        ["Lepton.Local"] = ["Lepton.Regions", "Lepton.Silo", "Lepton.Agent", "Lepton.Sample"],
    };

    private static readonly string[] OrleansFree =
    [
        "Lepton.Client.Http", "Lepton.Optimising", "Lepton.Scheduling", "Lepton.Simulation", "Lepton.Specs",
        "Lepton.Cuda", "Lepton.Linux", "Lepton.Identity", "Lepton.Links", "Lepton.Door",
        "Lepton.Folders", "Lepton.Api", "Lepton.Dashboard", "Lepton.Cli", "Lepton.Sample", "Lepton.Cloud",
    ];

    public static TheoryData<string> Projects() => [.. Allowed.Keys];

    [Fact]
    public void Every_project_of_the_house_stands_in_the_table() =>
        Assert.Equal(Allowed.Keys.Order(), ProjectFiles().Select(Path.GetFileNameWithoutExtension).Order());

    [Theory]
    [MemberData(nameof(Projects))]
    public void References_only_what_the_table_allows(string project)
    {
        var references = Items(project, "ProjectReference").Select(p => Path.GetFileNameWithoutExtension(p.Replace('\\', '/')));
        Assert.Empty(references.Except(Allowed[project]));
    }

    [Theory]
    [MemberData(nameof(Projects))]
    public void Names_Orleans_only_where_it_may(string project)
    {
        if (!OrleansFree.Contains(project)) return;
        Assert.DoesNotContain(Items(project, "PackageReference"), p => p.StartsWith("Microsoft.Orleans", StringComparison.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Projects))]
    public void Pins_no_version_of_its_own(string project) =>
        Assert.All(
            XDocument.Load(File(project)).Descendants("PackageReference"),
            reference => Assert.Null(reference.Attribute("Version")));

    /// <summary>ManagedCuda has a licence of its own.</summary>
    [Fact]
    public void Only_the_compute_check_uses_ManagedCuda() =>
        Assert.All(Allowed.Keys.Except(["Lepton.Cuda"]), project => Assert.DoesNotContain(
            Items(project, "PackageReference"), p => p.StartsWith("ManagedCuda", StringComparison.Ordinal)));

    [Theory]
    [InlineData("lepton")]
    [InlineData("Lepton.Agent")]
    [InlineData("Lepton.Silo")]
    public void No_program_carries_a_compiler(string program) => Assert.DoesNotMatch(
        @"Microsoft\.CodeAnalysis|Humanizer",
        System.IO.File.ReadAllText(Path.Combine(AppContext.BaseDirectory, $"{program}.deps.json")));

    /// <summary>A release compiles a program's dependencies into it, and the LGPL needs a replaceable file.</summary>
    [Theory]
    [InlineData("lepton")]
    [InlineData("Lepton.Agent")]
    [InlineData("Lepton.Cuda")]
    public void No_program_depends_on_ManagedCuda(string program) => Assert.DoesNotContain(
        "ManagedCuda.dll",
        System.IO.File.ReadAllText(Path.Combine(AppContext.BaseDirectory, $"{program}.deps.json")),
        StringComparison.Ordinal);

    /// <summary>The README's first command builds these two after the fleet, without their references.</summary>
    [Fact]
    public void The_command_line_needs_only_the_simulator_beyond_a_local_fleet() => Assert.Equal(
        ["Lepton.Cli", "Lepton.Simulation"], WithReferences("Lepton.Cli").Except(WithReferences("Lepton.Local")));

    private static IEnumerable<string> WithReferences(string project)
    {
        List<string> found = [project];
        for (var i = 0; i < found.Count; i++)
        {
            var names = Items(found[i], "ProjectReference").Select(path => Path.GetFileNameWithoutExtension(path));
            found = [.. found.Union(names)];
        }

        return found;
    }

    private static IEnumerable<string> Items(string project, string kind) =>
        XDocument.Load(File(project)).Descendants(kind).Select(e => e.Attribute("Include")!.Value);

    private static string File(string project) => ProjectFiles().Single(f => Path.GetFileNameWithoutExtension(f) == project);

    private static IEnumerable<string> ProjectFiles() =>
        new[] { "src", "grains", "silos" }.SelectMany(top => Directory.EnumerateFiles(Path.Combine(House.Root, top), "*.csproj", SearchOption.AllDirectories));
}
