using Lepton.Local.Sample;

namespace Lepton.Local;

/// <summary>Says how to call the <c>lepton</c> that was built in the same checkout as the fleet.</summary>
internal static class CheckoutCommandLine
{
    private const int DefaultPort = 8080;

    /// <summary>Returns a shell command, or null if the fleet's folder is in no checkout with a command line.</summary>
    public static string? Export(string fleetFolder, string runtimeFolder, Uri server)
    {
        var output = new DirectoryInfo(fleetFolder);
        var folder = Path.GetFullPath(
            $"../../../../../src/Lepton.Cli/bin/{output.Parent?.Name}/{output.Name}", output.FullName);
        if (!File.Exists(Path.Combine(folder, "lepton"))) return null;

        var command = $"export PATH={FetchCommands.Quoted(folder)}:\"$PATH\"";

        // A program finds .NET by itself only where a system package has installed it.
        var dotnet = Path.GetFullPath("../../..", runtimeFolder);
        if (dotnet is not ("/usr/share/dotnet" or "/usr/lib/dotnet" or "/usr/lib64/dotnet"))
        {
            command += $" DOTNET_ROOT={FetchCommands.Quoted(dotnet)}";
        }

        return server.Port == DefaultPort ? command : $"{command} LEPTON_SERVER={server}";
    }
}
