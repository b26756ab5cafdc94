using Lepton.Agent.Attempts;

namespace Lepton.Agent.Gangs;

/// <summary>Runs a script once for its whole gang, with an srun that starts commands on the members.</summary>
/// <remarks>The programs are Python files beside this one, so they also run in a container.</remarks>
internal static class BatchScript
{
    private const string Interpreter = "lepton-sbatch";
    private const string Prefix = "slurm/";

    private const string Start = """
        python3 -c 'import sys; sys.exit(sys.version_info < (3, 9))' 2>/dev/null ||
          { echo "$0 needs python3, 3.9 or later, on the PATH of the task." >&2; exit 127; }
        exec python3 -EBS "$@"
        """;

    /// <summary>Returns any command with another interpreter as it is.</summary>
    public static List<string> Wrap(List<string> command, AttemptFolder folder)
    {
        if (command is not [Interpreter, .. var rest]) return command;
        if (rest.Count < 2)
        {
            throw new PreparationException($"Write run.interpreter: [{Interpreter}, bash], and a run.script.");
        }

        return [.. Python(Interpreter, "sbatch.py", folder), .. rest];
    }

    /// <summary>Writes the programs to the attempt's folder, and returns the command that runs one of them.</summary>
    /// <param name="feature">What needs Python, for the error of a task without it.</param>
    public static string[] Python(string feature, string program, AttemptFolder folder)
    {
        var programs = Path.Combine(folder.Inputs, ".slurm");
        var assembly = typeof(BatchScript).Assembly;
        foreach (var name in assembly.GetManifestResourceNames())
        {
            if (!name.StartsWith(Prefix, StringComparison.Ordinal)) continue;
            using var resource = assembly.GetManifestResourceStream(name)!;
            using var file = folder.Confine(programs).Create(name[Prefix.Length..]);
            resource.CopyTo(file);
        }

        return ["/bin/sh", "-c", Start, feature, Path.Combine(programs, program)];
    }
}
