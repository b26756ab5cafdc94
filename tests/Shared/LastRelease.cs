using System.Diagnostics;

namespace Lepton.Tests.Shared;

/// <summary>The programs of the last release. The first use builds them from the git history into a cache.</summary>
internal static class LastRelease
{
    public const string Version = "0.6.0";
    public const string Commit = "0d1e07de";

    /// <summary>Returns the folder of its <c>lepton.dll</c>.</summary>
    public static async Task<string> Folder() =>
        Path.Combine(await Run("bash", RepositoryRoot.PathOf("infra", "testing", "release.sh"), Commit), "app");

    /// <summary>Builds and runs a C# program against the assemblies of its silo, and returns the output.</summary>
    public static async Task<string> RunProgram(string folder, string source)
    {
        await File.WriteAllTextAsync(Path.Combine(folder, "Program.cs"), source);
        await File.WriteAllTextAsync(Path.Combine(folder, "Program.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
              </PropertyGroup>
              <ItemGroup><Reference Include="{await Folder()}/local/silo/*.dll" /></ItemGroup>
            </Project>
            """);
        return await Run("dotnet", "run", "--project", folder, "--disable-build-servers", "--", folder);
    }

    private static async Task<string> Run(string program, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        var said = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, string.Concat(said));
        return said[0].Trim();
    }
}
