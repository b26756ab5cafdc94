using System.Diagnostics;
using System.Text.Json.Nodes;

namespace Lepton.House.Tests;

/// <summary>Each package that a release ships has its licence in the notices (infra/notices/README.md).</summary>
[IntegrationTier]
public sealed class NoticesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-notices-").FullName;

    private string Notices => Path.Combine(_folder, "THIRD-PARTY-NOTICES.txt");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>The build lists a program's packages in its deps.json, which the notices do not read.</summary>
    [Theory]
    [InlineData("src/Lepton.Agent", "Lepton.Agent")]
    [InlineData("silos/Lepton.Silo", "Lepton.Silo")]
    [InlineData("src/Lepton.Cli", "lepton Lepton.Local Lepton.Silo Lepton.Agent Lepton.Cuda Lepton.Sample")]
    public async Task Name_each_package_that_the_programs_load(string project, string programs)
    {
        var (exit, output) = await Write(Path.Combine(House.Root, project));

        Assert.True(exit == 0, output);
        var packages = programs.Split(' ').SelectMany(PackagesOf).ToList();
        if (programs.Contains("Silo", StringComparison.Ordinal)) packages.AddRange(DashboardPackages());
        var named = File.ReadLines(Notices).Select(line => line.Split(',')[0]);
        Assert.NotEmpty(packages);
        Assert.Empty(packages.Except(named));
    }

    [Theory]
    [InlineData("MIT", "lib/a.dll", "Permission is hereby granted")]
    [InlineData("Unheard-1.0", "License.md", "The text of License.md")]
    [InlineData("MIT", "runtimes/linux-x64/native/a.so ThirdPartyNotices.txt", "The text of ThirdPartyNotices.txt")]
    public async Task Have_the_texts_and_the_holder_of_a_package(string licence, string files, string text)
    {
        var (exit, output) = await Write(ProjectWith(licence, files));

        Assert.True(exit == 0, output);
        Assert.Matches($@"(?s)\nMade\.Up 1\.0\.0, © The holder\n.*{text}", File.ReadAllText(Notices));
    }

    [Theory]
    [InlineData("Unheard-1.0", "lib/a.dll", "Made.Up 1.0.0 has no licence text")]
    [InlineData("MIT", "runtimes/linux-x64/native/a.so LICENSE", "Made.Up 1.0.0 has a native library without notices")]
    [InlineData("MIT", "../../../node_modules/@made/up/index.js", "@made/up 2.0.0 has no licence text")]
    public async Task Are_refused_if_a_package_lacks_a_text(string licence, string files, string error)
    {
        var (exit, output) = await Write(ProjectWith(licence, files));

        Assert.NotEqual(0, exit);
        Assert.Contains(error, output, StringComparison.Ordinal);
        Assert.False(File.Exists(Notices));
    }

    private static IEnumerable<string> PackagesOf(string program) =>
        from library in Read(Path.Combine(AppContext.BaseDirectory, $"{program}.deps.json"), "libraries")
        where (string?)library.Value!["type"] == "package"
        select library.Key.Replace('/', ' ');

    private static IEnumerable<string> DashboardPackages() =>
        Read(Path.Combine(House.Root, "src/Lepton.Dashboard/web/package.json"), "dependencies")
            .Select(package => $"{package.Key} {package.Value}");

    private static JsonObject Read(string file, string member) =>
        JsonNode.Parse(File.ReadAllText(file))![member]!.AsObject();

    /// <summary>Makes a project with one NuGet package. Files in node_modules add an npm package.</summary>
    private string ProjectWith(string licence, string files)
    {
        foreach (var file in files.Split(' ')) Put($"packages/made.up/1.0.0/{file}", $"The text of {file}");
        Put("packages/made.up/1.0.0/made.up.nuspec", $"""
            <package><metadata>
              <id>Made.Up</id><version>1.0.0</version><license>{licence}</license><copyright>© The holder</copyright>
            </metadata></package>
            """);
        Put("packages.lock.json", """{"dependencies": {"net11.0": {"Made.Up": {"resolved": "1.0.0"}}}}""");
        Put("package-lock.json", """{"packages": {"node_modules/@made/up": {"version": "2.0.0", "license": "MIT"}}}""");
        return Put("Made.proj", $"""
            <Project>
              <PropertyGroup>
                <LeptonRoot>{House.Root}/</LeptonRoot><NuGetPackageFolders>{_folder}/packages</NuGetPackageFolders>
              </PropertyGroup>
              <ItemGroup>
                <NoticeSource Include="packages.lock.json" />
                <NoticeSource Include="package-lock.json" Condition="Exists('node_modules')" />
              </ItemGroup>
              <Import Project="$(LeptonRoot)infra/notices/Notices.targets" />
            </Project>
            """);
    }

    private string Put(string name, string text)
    {
        var path = Path.GetFullPath(name, _folder);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }

    private async Task<(int Exit, string Output)> Write(string project)
    {
        string[] words = ["msbuild", project, "-t:WriteNotices", $"-p:PublishDir={_folder}/", "-nodeReuse:false"];
        using var build = Process.Start(new ProcessStartInfo("dotnet", words) { RedirectStandardOutput = true })!;
        var output = await build.StandardOutput.ReadToEndAsync();
        await build.WaitForExitAsync();
        return (build.ExitCode, output);
    }
}
