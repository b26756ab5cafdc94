using Lepton.Cloud.Commands;

namespace Lepton.Cloud.Slurm;

/// <summary>How a pool reaches a Slurm cluster, and what it submits there.</summary>
/// <param name="Shell">A POSIX shell on a login node, which reads its commands from stdin.</param>
/// <param name="Agent">An empty folder stands for the job's temporary folder.</param>
/// <param name="Logs">The folder for the jobs' output. A relative path starts from the home folder.</param>
internal sealed record SlurmCluster(ProviderCommand Shell, AgentImage Agent, string Logs)
{
    /// <summary>Further options of sbatch.</summary>
    public IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>The cluster's name; null: that of the login node.</summary>
    public string? Name { get; init; }

    /// <summary>False for a site that refuses every option for memory.</summary>
    public bool RequestsMemory { get; init; } = true;

    /// <summary>Shell lines that run on each node before the agent.</summary>
    public string Setup { get; init; } = "";

    /// <summary>The options that every command of Slurm gets.</summary>
    public string[] Selection => Name is null ? [] : [$"--clusters={Name}"];
}
