namespace Lepton.Model;

/// <summary>Converted Slurm scripts, whose members prove to each other that they know the key of their gang.</summary>
internal static class BatchScripts
{
    /// <summary>The agent gets the key among the task's secrets, under this name.</summary>
    public const string KeyVariable = "LEPTON_GANG_KEY";

    public static bool IsOne(TaskTemplate task) => task is { Script: not null, Command: ["lepton-sbatch", ..] };

    /// <summary>The mpirun of a gang uses the key in the same way.</summary>
    public static bool NeedsKey(RunSpec run) =>
        run.Gang is { Members.Length: > 1 } && (IsOne(run.Template) || run.Template.Gang is { RunsMpi: true });
}
