using System.Diagnostics;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>What somebody gets who has the packages only, in a folder of his own.</summary>
[LongTier]
public sealed class PackagesTests : IDisposable
{
    private const string OverHttp = "new HttpLepton(new Uri(\"http://127.0.0.1:8080\"))";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lepton-packages-");

    private string Packages => Path.Combine(_folder.FullName, "packages");

    [Fact]
    public async Task Bring_a_fleet_and_clients_for_programs()
    {
        var pack = RepositoryRoot.PathOf("infra", "pack.sh");
        await Run("bash", pack, Packages, "--no-build", "-c", RepositoryRoot.Configuration);
        var tool = Path.Combine(_folder.FullName, "tool");
        await Run("dotnet", "tool", "install", "lepton", "--tool-path", tool, "--source", Packages);
        var notices = Assert.Single(Directory.GetFiles(tool, "THIRD-PARTY-NOTICES.txt", SearchOption.AllDirectories));
        Assert.Contains("\nNpgsql ", await File.ReadAllTextAsync(notices), StringComparison.Ordinal);
        var cuda = Assert.Single(Directory.GetFiles(tool, "ManagedCuda.dll", SearchOption.AllDirectories));
        Assert.EndsWith("/local/agent/ManagedCuda/ManagedCuda.dll", cuda, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(Path.GetDirectoryName(cuda)!, "LICENSE.txt")));

        await using var region = new Fleet();
        region.StartProgram(Path.Combine(tool, "lepton"), "up", "--regions", "us-east");
        await region.Eventually("the region", async c => (await c.GetRegionAsync("us-east")).State == "Ready");
        Assert.Matches(@"/compiled/\w+/Lepton\.Model\.dll", await File.ReadAllTextAsync($"/proc/{region.Pid}/maps"));
        await TrainsTheSample(region, tool);
        await Squares("Lepton.Client", $"new HttpLepton(new Uri(\"{region.Server}\"))");
        await Squares("Lepton.Client.Orleans", $"new OrleansLepton(\"us-east\", \"{region.Gateway}\")");
        await HasOnlyClientsWithTheirDocumentation();
        await RunsAMethod(region);
        await WorksBesideTheSiloOfAnApp(region);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>The README's program is its own worker.</summary>
    private async Task RunsAMethod(Fleet region)
    {
        var folder = await NewProject("Method", "Microsoft.NET.Sdk", ("Lepton.Client", "*"));
        var program = await File.ReadAllTextAsync(RepositoryRoot.PathOf("infra", "examples", "method", "Program.cs"));
        await File.WriteAllTextAsync(
            Path.Combine(folder, "Program.cs"),
            program.Replace("http://127.0.0.1:8080", $"{region.Server}", StringComparison.Ordinal));
        Assert.EndsWith("333833500", (await Run("dotnet", "run", "--project", folder)).TrimEnd());
    }

    /// <summary>The package has the sample's program and data, beside the program of the fleet.</summary>
    private static async Task TrainsTheSample(Fleet region, string tool)
    {
        var local = Directory.GetFiles(tool, "Lepton.Local.deps.json", SearchOption.AllDirectories).Single();
        var spec = SmallSample.Spec(Path.Combine(Path.GetDirectoryName(local)!, "sample"), "us-east");
        var job = (await region.Client().SubmitAsync(spec, new SubmitOptions())).Job;
        await region.Eventually("the sample to end", async c => TaskStates.IsJobOver((await c.GetJobAsync(job)).State));
        Assert.Equal("Succeeded", (await region.Client().GetJobAsync(job)).State);
    }

    /// <summary>Both ways lead to the same jobs, in the same words.</summary>
    /// <summary>No project of the server is a package, so no client can depend on one.</summary>
    private async Task HasOnlyClientsWithTheirDocumentation()
    {
        var packages = Directory.GetFiles(Packages, "Lepton.*.nupkg");
        Assert.Equal(3, packages.Length);
        foreach (var package in packages)
        {
            await using var zip = await System.IO.Compression.ZipFile.OpenReadAsync(package);
            var names = zip.Entries.Select(one => Regex.Replace(one.FullName, @"Lepton\.Client[\w.]*(?=\.\w+$)", ""));
            Assert.Superset(new HashSet<string> { "PackageReadme.md", "lib/net11.0/.xml" }, names.ToHashSet());
        }
    }

    /// <summary>A new project with the program of the first page, which speaks to the fleet in that way.</summary>
    private async Task Squares(string package, string client)
    {
        var folder = await NewProject(package, "Microsoft.NET.Sdk", (package, "*"));
        var program = await File.ReadAllTextAsync(RepositoryRoot.PathOf("infra", "examples", "dotnet", "Program.cs"));
        Assert.Contains(OverHttp, program, StringComparison.Ordinal);
        await File.WriteAllTextAsync(
            Path.Combine(folder, "Program.cs"), program.Replace(OverHttp, client, StringComparison.Ordinal));
        var said = await Run("dotnet", "run", "--project", folder);
        for (var task = 0; task < 3; task++) Assert.Contains($"/{task}: {task * task}", said, StringComparison.Ordinal);
        Assert.EndsWith("squares: Succeeded", said.TrimEnd(), StringComparison.Ordinal);
    }

    /// <summary>The app has both packages, and grains and aliases with the same names as Lepton's.</summary>
    private async Task WorksBesideTheSiloOfAnApp(Fleet region)
    {
        const string server = "Microsoft.Orleans.Server";
        var version = XDocument.Load(RepositoryRoot.PathOf("infra", "build", "Packages.props"))
            .Descendants("PackageVersion").Single(p => p.Attribute("Include")!.Value == server).Attribute("Version")!;
        (string, string)[] packages = [("Lepton.Client", "*"), ("Lepton.Client.Orleans", "*"), (server, version.Value)];
        var folder = await NewProject("own-silo", "Microsoft.NET.Sdk.Web", packages);
        var program = RepositoryRoot.PathOf("tests", "Lepton.EndToEnd.Tests", "OwnSilo", "Program.cs");
        File.Copy(program, Path.Combine(folder, "Program.cs"));

        string[] arguments = [$"{region.Server}", region.Gateway, $"{ReservedPorts.Next()}", $"{ReservedPorts.Next()}"];
        var said = await Run("dotnet", ["run", "--project", folder, "--", .. arguments]);
        foreach (var way in new[] { "silo", "client", "without injection", "over HTTP" })
        {
            Assert.Contains($"{way}: Succeeded, hello, 0 types of the server", said, StringComparison.Ordinal);
        }
    }

    private async Task<string> NewProject(string name, string sdk, params (string Id, string Version)[] packages)
    {
        var folder = _folder.CreateSubdirectory(name).FullName;
        var references = packages.Select(p => $"""<PackageReference Include="{p.Id}" Version="{p.Version}" />""");
        await File.WriteAllTextAsync(Path.Combine(folder, "app.csproj"), $$"""
            <Project Sdk="{{sdk}}">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <UseAppHost>false</UseAppHost>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <RestorePackagesPath>{{Path.Combine(_folder.FullName, "restored")}}</RestorePackagesPath>
                <RestoreFallbackFolders>{{await Restored()}}</RestoreFallbackFolders>
                <RestoreSources>{{Packages}}</RestoreSources>
              </PropertyGroup>
              <ItemGroup>
                {{string.Concat(references)}}
              </ItemGroup>
            </Project>
            """);
        return folder;
    }

    /// <summary>Where the packages of others lie that the build has fetched.</summary>
    private async Task<string> Restored() =>
        (await Run("dotnet", "nuget", "locals", "global-packages", "--list")).Split(": ")[1].Trim();

    private async Task<string> Run(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = _folder.FullName,
        };
        using var process = Process.Start(start)!;
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        var said = await output + await error;
        Assert.True(process.ExitCode == 0, $"{program} {string.Join(' ', arguments)}\n{said}");
        return said;
    }
}
