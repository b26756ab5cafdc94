using Lepton.Cloud.Slurm;
using Lepton.Specs;

namespace Lepton.Hosting;

/// <summary>How a pool submits its agents as jobs of a Slurm cluster.</summary>
public sealed record SlurmEntry
{
    /// <summary>The command that starts a POSIX shell on a login node, such as <c>ssh login sh</c>.</summary>
    public IReadOnlyList<string> Shell { get; init; } = ["sh"];

    /// <summary>Further options of sbatch, such as <c>--account=vision</c>.</summary>
    public IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>The cluster's folder for the agents' output. A relative path starts from the home folder.</summary>
    public string Logs { get; init; } = "lepton-logs";

    /// <summary>The cluster's name, as for <c>--clusters</c>. Default: that of the login node.</summary>
    public string? Cluster { get; init; }

    /// <summary>Whether jobs ask for memory. Some sites refuse that.</summary>
    public bool RequestMemory { get; init; } = true;

    /// <summary>Shell lines that run on each node before the agent, such as those that set a proxy.</summary>
    public string Setup { get; init; } = "";

    internal static SlurmEntry Read(SettingsMap map)
    {
        var usual = new SlurmEntry();
        var entry = new SlurmEntry
        {
            Shell = map.Texts("shell") ?? usual.Shell,
            Options = map.Texts("options") ?? [],
            Logs = map.Text("logs") ?? usual.Logs,
            Cluster = map.Text("cluster"),
            RequestMemory = map.Flag("requestMemory") ?? true,
            Setup = map.Text("setup") ?? "",
        };
        map.Done();
        return entry;
    }

    /// <param name="at">The path of the provider.</param>
    internal void Check(string at, PoolAgentEntry agent, RegionConfigurationValidator.Found errors)
    {
        errors.Check(Shell is [not "", ..], $"{at}.slurm.shell", "", "a command, such as [ssh, login, sh]");
        errors.Check(agent.Download.Count == 0, $"{at}.agent.download", "given", "none for Slurm: use agent.program");
        errors.Check(Logs is [not '~', ..], $"{at}.slurm.logs", Logs, "a folder, without ~");
        var isOne = Cluster is null
            || (Cluster is not ("" or "all") && !Cluster.Contains(',', StringComparison.Ordinal));
        errors.Check(isOne, $"{at}.slurm.cluster", Cluster, "the name of one cluster");
        foreach (var (index, option) in Options.Index())
        {
            const string Rule = "--NAME or --NAME=VALUE, and no option that Lepton sets itself. "
                + "The type has cpus and wallTime, its zones are the partitions, and slurm.cluster names the cluster";
            errors.Check(SlurmSubmission.IsAllowed(option), $"{at}.slurm.options[{index}]", option, Rule);
        }

        var isUsual = agent.PowerOff == new PoolAgentEntry().PowerOff;
        errors.Check(isUsual, $"{at}.agent.powerOff", agent.PowerOff, "none beside slurm, where the agent exits");
    }

    /// <param name="folder">What a relative path of the shell starts from.</param>
    internal SlurmCluster ToCluster(PoolAgentEntry agent, string folder)
    {
        // Only root may write to the default folder.
        var image = agent.ToImage() with { Folder = agent.Folder == new PoolAgentEntry().Folder ? "" : agent.Folder };
        return new(new(Shell[0], [.. Shell.Skip(1)], folder), image, Logs)
        {
            Options = Options, Name = Cluster, RequestsMemory = RequestMemory, Setup = Setup,
        };
    }
}
