using Lepton.Linux;

namespace Lepton.Cli.Fleets;

/// <summary>Where the program of a local fleet lies: in <c>local/</c> of a published folder, or where it was built in the sources.</summary>
internal static class LocalProgram
{
    private const string File = "Lepton.Local.dll";

    /// <exception cref="UsageException">Nowhere.</exception>
    public static string Find(string folder)
    {
        LinuxOnly.Require();
        var published = Path.Combine(folder, "local", File);
        if (System.IO.File.Exists(published)) return published;
        var built = Built(Path.TrimEndingDirectorySeparator(folder));
        return built is not null && System.IO.File.Exists(built)
            ? built
            : throw new UsageException(
                $"The program of a local fleet is not there: neither {published}{(built is null ? "" : $" nor {built}")}.",
                "An archive that ends in -cli has only the command line. Install lepton again from a full archive "
                + "or package, or build silos/Lepton.Local.");
    }

    /// <summary>The agent, in a folder beside the program of a local fleet.</summary>
    /// <exception cref="UsageException">Nowhere.</exception>
    public static string FindAgent(string folder) => Beside(folder, "agent", "Lepton.Agent.dll");

    /// <summary>The silo of one region.</summary>
    /// <exception cref="UsageException">Nowhere.</exception>
    public static string FindSilo(string folder) => Beside(folder, "silo", "Lepton.Silo.dll");

    private static string Beside(string folder, string part, string file)
    {
        // A node that has downloaded Lepton from its region has the agent alone.
        LinuxOnly.Require();
        var published = Path.Combine(folder, "local", part, file);
        if (System.IO.File.Exists(published)) return published;
        var path = Path.Combine(Path.GetDirectoryName(Find(folder))!, part, file);
        return System.IO.File.Exists(path)
            ? path
            : throw new UsageException($"{path} is not there.", "Install lepton again.");
    }

    /// <summary>The command line that runs the <c>lepton</c> of a folder.</summary>
    public static string[] CommandLine(string folder) => DotnetProgram.Command(Path.Combine(folder, "lepton.dll"));

    /// <summary>Replaces this process by one of the programs.</summary>
    public static void Run(Action<string, IReadOnlyList<string>> become, string program, IEnumerable<string> arguments)
    {
        var command = DotnetProgram.Command(program);
        become(command[0], [.. command.Skip(1), .. arguments]);
    }

    /// <summary>bin/CONFIGURATION/FRAMEWORK of this program is that of the other one too.</summary>
    private static string? Built(string folder)
    {
        for (var at = folder; at is not null; at = Path.GetDirectoryName(at))
        {
            if (!System.IO.File.Exists(Path.Combine(at, "Lepton.Orleans.sln"))) continue;
            var framework = Path.GetFileName(folder);
            var configuration = Path.GetFileName(Path.GetDirectoryName(folder));
            return Path.Combine(at, "silos", "Lepton.Local", "bin", configuration ?? "", framework, File);
        }

        return null;
    }
}
