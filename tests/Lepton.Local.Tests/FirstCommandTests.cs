using System.Diagnostics;
using Lepton.Tests.Shared;

namespace Lepton.Local.Tests;

/// <summary>What the README's first command tells a newcomer besides the sample.</summary>
public sealed class FirstCommandTests : IDisposable
{
    private const string Runtime = "/shared/Microsoft.NETCore.App/10.0.1/";

    private readonly string _checkout = Directory.CreateTempSubdirectory("lepton's $checkout ").FullName;

    private string FleetFolder => $"{_checkout}/silos/Lepton.Local/bin/Debug/net11.0/";

    public void Dispose() => Directory.Delete(_checkout, recursive: true);

    [Theory]
    [InlineData("/usr/share/dotnet", 8080, ",")]
    [InlineData("/home/a b/.dotnet", 9000, "/home/a b/.dotnet,http://127.0.0.1:9000/")]
    public async Task The_printed_line_gives_a_shell_the_lepton_of_the_checkout(string dotnet, int port, string seen)
    {
        var folder = Directory.CreateDirectory($"{_checkout}/src/Lepton.Cli/bin/Debug/net11.0").FullName;
        File.CreateSymbolicLink($"{folder}/lepton", "/bin/sh");

        var export = CheckoutCommandLine.Export(FleetFolder, dotnet + Runtime, new Uri($"http://127.0.0.1:{port}"));

        var script = $"unset DOTNET_ROOT LEPTON_SERVER; {export}; lepton -c 'echo $DOTNET_ROOT,$LEPTON_SERVER'";
        Assert.Equal((0, seen), await Run("sh", "-c", script));
    }

    [Fact]
    public void No_line_is_printed_without_a_built_command_line() =>
        Assert.Null(CheckoutCommandLine.Export(FleetFolder, Runtime, new Uri("http://127.0.0.1:8080")));

    [Fact, IntegrationTier]
    public async Task Another_system_is_refused_before_the_build()
    {
        var project = RepositoryRoot.PathOf("silos", "Lepton.Local");
        var (exit, output) = await Run("dotnet", "run", "--project", project, "-p:IsOnLinux=false", "--", "--help");
        Assert.Equal(1, exit);
        Assert.Contains("A local fleet needs Linux. Use WSL2", output, StringComparison.Ordinal);
    }

    private static async Task<(int Exit, string Output)> Run(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, output.Trim());
    }
}
