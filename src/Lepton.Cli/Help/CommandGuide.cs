using System.CommandLine;
using Lepton.Cli.Output;

namespace Lepton.Cli.Help;

/// <summary>The groups of <c>lepton --help</c>, with an example for every command and subcommand.</summary>
/// <remarks>
/// An example begins with the words of its command, and so puts that command into its group. The overview keeps this
/// order and shows the first example of each command. A command's own help shows all of them.
/// </remarks>
internal static class CommandGuide
{
    public static IReadOnlyList<(string Title, string[] Examples)> Groups { get; } =
    [
        ("Run and follow work",
        [
            "run --gpus 1 -- python train.py",
            "run --grid lr=0.1,0.01 -- python train.py {lr}",
            "submit job.yaml --follow",
            "submit job.yaml --set resources.cpus=8 --dry-run",
            "jobs --live",
            "status last",
            "logs last --follow",
            "explain last",
            "cancel last",
            "tasks --state pending,running",
            "wait last --timeout 1h",
            "retry last --failed",
            "map --lines urls.txt -- python fetch.py",
            "map --count 1000 --workers 2:16 --gpus 1 -- python embed.py",
            "map results last --unordered",
            "schedules",
            "schedule status nightly",
            "schedule pause nightly",
            "schedule resume nightly",
            "schedule run nightly",
            "schedule remove nightly",
            "dashboard",
        ]),
        ("Get results",
        [
            "download last --dir results",
            "outputs last",
            "compare last --by accuracy --highest --top 3",
            "checkpoints last/0 --download saved",
            "keep last",
        ]),
        ("Develop and debug",
        [
            "up --sample",
            "up --demo",
            "up --regions 2 --gpus 8xH100 --emulated",
            "exec last/0 -- nvidia-smi",
            "port-forward last/0 6006",
            "notebook --gpus 1",
            "dev work --gpus 1 --files .",
            "ssh work",
            "ssh work -- -L 6006:localhost:6006",
            "ssh-config work",
            "ssh-proxy work ada ~/.local/state/lepton/ssh",
            "validate job.yaml",
            "convert train.sbatch",
            "get job last -o yaml",
            "get task last/3 -o yaml",
        ]),
        ("Serve models",
        [
            "services",
            "service status chat",
            "service history chat",
            "service logs chat --follow",
            "service scale chat --min 2 --max 8",
            "service restart chat --wait",
            "service rollback chat --to 3",
            "service promote chat --wait",
            "service stop chat",
            "service start chat --wait",
            "service remove chat",
        ]),
        ("See capacity and cost",
        [
            "regions",
            "nodes --region us-east",
            "devices --idle",
            "queues -o wide",
            "pools --region us-east",
            "clusters",
            "cost --by team,model --since 30d",
        ]),
        ("Sign in and manage access",
        [
            "login --server https://lepton.example",
            "logout",
            "whoami",
            "secret set hf-token --from-file token.txt",
            "secret list",
            "secret remove hf-token",
            "key create --name ci --role submitter --team nlp",
            "key list",
            "key revoke ci",
            "audit --outcome refused --since 24h",
        ]),
        ("Operate the fleet",
        [
            "doctor",
            "node drain us-east/n04 --reason maintenance",
            "node cordon us-east/n04",
            "node resume us-east/n04",
            "node repair us-east/n04",
            "node invite --for 10m",
            "node join INVITATION --install-service",
            "node remove us-east/n04",
            "node upgrade-service",
            "node uninstall-service",
            "region start us-east.yaml",
            "region apply us-east.yaml --dry-run",
            "region invite eu-west",
            "region evacuate eu-west --deadline 2h",
            "region takeover eu-west",
            "region remove eu-west",
            "region backup us-east.yaml backups --keep 7",
            "region restore backups us-east.yaml",
            "cluster invite gpu-east",
            "cluster remove gpu-east",
            "authority export authority.sealed --data us-east",
            "authority import authority.sealed --data eu-west",
        ]),
        ("Move work between regions",
        [
            "move last/0 eu-west",
            "rebalance --dry-run",
            "plans",
            "plan 12",
            "apply 12",
            "reject 12",
            "rollback 12",
        ]),
        ("Tune and test the scheduler",
        [
            "feedback --since 30d",
            "tune us-east --since 7d",
            "drill",
            "simulate faults --seeds 1..200",
            "simulate plan inputs.json",
        ]),
        ("Set up this command line",
        [
            "config set server https://lepton.example --context lab",
            "config use-context lab",
            "config contexts",
            "config list",
            "config get server",
            "config unset output",
            "completion bash",
            "completion zsh",
            "completion fish",
            "completion powershell",
            "version --client",
        ]),
    ];

    /// <summary>What a bare <c>lepton</c> shows, in the order in which a newcomer needs them.</summary>
    public static IReadOnlyList<(string Example, string Purpose)> Basics { get; } =
    [
        ("up --demo", "Try a busy fleet on this machine"),
        ("login --server URL", "Sign in to a fleet"),
        ("status", "See which GPUs are free"),
        ("run --gpus 1 -- python train.py", "Run a command, and follow it"),
        ("submit job.yaml", "Submit a job or service"),
        ("jobs", "List jobs"),
        ("logs last --follow", "Read a job's log"),
        ("explain last", "Ask why a job waits"),
        ("exec last -- nvidia-smi", "Run a command in a running task"),
        ("download last", "Fetch a job's outputs"),
        ("cancel last", "Cancel a job"),
        ("dashboard", "Open the dashboard"),
    ];

    /// <summary>The whole command lines that show a command or one of its subcommands.</summary>
    public static IEnumerable<string> ExamplesOf(Command command) => Groups
        .SelectMany(group => group.Examples, (_, example) => $"lepton {example}")
        .Where(line => $"{line} ".StartsWith($"{ParseErrors.PathOf(command)} ", StringComparison.Ordinal));
}
