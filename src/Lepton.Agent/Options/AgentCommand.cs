using System.CommandLine;

namespace Lepton.Agent.Options;

/// <summary>What the agent takes on its command line, and its help. What the values mean is read by <see cref="AgentOptionsParser"/>.</summary>
internal static class AgentCommand
{
    /// <summary>A switch, without a value.</summary>
    public const string Verbose = "--verbose";

    /// <summary>A switch, without a value.</summary>
    public const string Spot = "--spot";

    /// <summary>Options that may be given several times.</summary>
    public static readonly string[] Several =
    [
        "--label", "--taint", "--devices", "--mps", "--volume", "--container-env", "--container-mount",
        "--container-option",
    ];

    /// <summary>Values are taken as they are: none names a file with further options.</summary>
    private static readonly ParserConfiguration s_plain = new() { ResponseFileTokenReplacer = null, EnablePosixBundling = false };

    private static readonly RootCommand s_root = Root();

    public static ParseResult Parse(IReadOnlyList<string> arguments) => s_root.Parse(arguments, s_plain);

    private static RootCommand Root()
    {
        var root = new RootCommand(
            "Runs the tasks of one machine of a region. SIGTERM stops it in order. "
            + "For the bridge of a Kubernetes cluster, see `Lepton.Agent bridge --help`.")
        {
            Of("--join", "INVITATION", "Joins a region on another machine: the line that `lepton node invite` has printed. Needed once; later it changes nothing."),
            Of("--join-file", "FILE", "As --join, from a file. So no list of processes shows the invitation."),
            Of("--region", "NAME", "Region of the machine, as in us-east. A machine that has joined knows it."),
            Of("--name", "NAME", "Name of the machine in its region, as in n01. Default with --join: the host name."),
            Of("--gateway", "HOST:PORT", "Without --join: Orleans gateway of a silo on this machine, as in 127.0.0.1:30001."),
            Of("--data", "URL", "Without --join: base address of its data endpoints, as in http://127.0.0.1:8081."),
            Needed("--state", "FOLDER", "Folder of this agent alone; kept between starts."),
            Of("--cpus", "N", "Cores offered, down to thousandths, as in 2 or 0.5. Default: all."),
            Of("--memory", "SIZE", "Memory offered, as in 4GiB or 16G. Default: all, less a reserve under systemd."),
            Of("--label", "KEY=VALUE", "A label of the machine, as in zone=a. May be given several times; zone and rack say in which failure domains it stands."),
            Of("--taint", "KEY=VALUE:EFFECT", "Keeps tasks away that do not tolerate it, as in gpu=h100:NoSchedule (PreferNoSchedule: while others have capacity). May be given several times."),
            Of(
                "--volume", "NAME=PATH",
                "A shared file system that specs may name, as in data=/mnt/data or data=/mnt/data,ro,teams=vision+nlp. "
                + "May be given several times."),
            Of("--checkpoint-volume", "NAME", "The --volume on which gangs share their checkpoint folders."),
            new Option<bool>(Spot)
            {
                Description = "The machine may be taken back at any time: it gets only tasks that allow spot.",
                Arity = ArgumentArity.Zero,
            },
            Of(
                "--spot-notice", "CLOUD",
                "Polls for the notice that the machine is taken back: ec2, gce, azure, CLOUD=URL for another address, "
                + "or a URL that answers as EC2 does. Implies --spot. Default: nothing is polled."),
            Of(
                "--ends-at", "SECONDS",
                "When the node's allocation ends, as a Unix time. It takes only tasks that finish before it drains, "
                + "or keep checkpoints. Default: never."),
            Of("--drain-seconds", "N", "With --ends-at: how long before that its tasks are preempted. Default: 300."),
            Of("--teams", "TEAMS", "Takes tasks of these teams only, as in vision,nlp. Default: of all."),
            Of(
                "--team-isolation", "HOW",
                "Keeps teams apart: users (a Unix user for each; needs root), exclusive (one team at a time) or none. "
                + "Default with sign-in: users for root, else exclusive. Only none lets tasks run as root there."),
            Of("--team-users", "FILE", "The users of teams, or a range of ids for them. Default: ids from 70000 on."),
            Of(
                "--devices", "WHICH",
                "Devices offered beside the CPU: auto (the NVIDIA driver's, if there is one; the default), none, emulated:8xH100,2xA100 (never beside real ones), "
                + "inventory:FILE (declared ones; may be given beside auto)."),
            Of("--cuda-ids", "FORM", "How CUDA_VISIBLE_DEVICES names whole GPUs: index (default) or uuid."),
            Of("--visible-devices", "LIST", "The only GPUs offered: indexes or UUIDs with commas, or none."),
            Of("--nvml-library", "FILE", "libnvidia-ml.so.1 to use. Default: $LEPTON_NVML_LIBRARY, else as the loader finds it."),
            Of("--cuda-library", "FILE", "libcuda.so.1 for context checks. Default: $LEPTON_CUDA_LIBRARY, else as the loader finds it."),
            Of("--mps", "TENANT=FOLDER", "Parts of devices of that tenant go through the MPS daemons that run with FOLDER/GPU-UUID as pipe folder. May be given several times."),
            Of(
                "--containers", "ENGINE",
                "Run tasks that name an image with docker, podman or apptainer, as found in the PATH. Default: "
                + "apptainer within a Slurm job, if it works; else none are taken. "
                + "With kubernetes, every task runs as a pod."),
            Of(
                "--container-env", "NAME=VALUE",
                "A variable of every container, unless its spec sets it. May be given several times."),
            Of(
                "--container-mount", "SOURCE[:TARGET][:ro]",
                "A file or folder of this machine that every container sees. May be given several times."),
            Of(
                "--container-option", "WORD",
                "An option of the engine for every container, as in --container-option=--cap-add=SYS_NICE. "
                + "May be given several times."),
            Of("--kubernetes-node", "NAME", "For pods: the name of this node in its cluster."),
            Of("--kubernetes-namespace", "NAME", "For pods: their namespace."),
            Of("--pod-template", "NAME", "For pods: the PodTemplate in that namespace that they begin with."),
            Of("--default-image", "IMAGE", "For pods: the image of tasks that name none."),
            Of("--pod-pending-seconds", "N", "For pods: how long one may be refused or stay pending. Default: 60."),
            Of("--pod-start-seconds", "N", "For pods: how long the image may take to be pulled. Default: 1800."),
            Of("--bridge", "CONFIGMAP", "For pods, instead of --join: the ConfigMap of the cluster's bridge."),
            Of("--bridge-token", "FILE", "With --bridge: a service account token for the audience lepton-bridge."),
            Of(
                "--gpus", "HOW",
                "With --bridge: shared (tasks get whole GPUs from the device plugin; the default), "
                + "or whole (all GPUs are Lepton's, with fractions and MIG)."),
            Of("--health-port", "PORT", "/healthz and /readyz on 127.0.0.1, as in 9401. Default: none."),
            Of("--repair", "FILE", "Commands that `lepton node repair` runs on this machine to reset GPUs or to restart it. Default: none."),
            Of("--checks", "FILE", "Commands that check this machine at its join, after a repair, before a gang and "
                + "after a gang's failure. Default: none."),
            Of("--roce", "ADAPTERS", "Watches these Ethernet adapters like InfiniBand, as in mlx5_0,mlx5_1."),
            Of("--address", "ADDRESS", "Where tasks on other machines reach this one, as in 10.0.0.5. Default: the address of the network that leads out, else 127.0.0.1."),
            Of("--metrics-port", "PORT", "Device metrics for Prometheus on 127.0.0.1, as in 9400. Default: none."),
            Of("--until-parent-exits", "PID", "End after that process is gone, the lease has lapsed and nothing runs."),
            Of(
                "--power-off-seconds", "N",
                "For rented machines: run --power-off-command when the agent has had no attempt and has not reached "
                + "its region for so long. Default: never."),
            Of(
                "--power-off-command", "PROGRAM",
                "With --power-off-seconds: what it runs, as in poweroff. With --ends-at and no command, it exits."),
            Of("--cache-size", "SIZE", "The most that cached inputs take of the disk of --state. Default: half."),
            Of("--keep-free", "SIZE", "Where the region lives on the disk of --state too: ends the task that leaves less free there, as in 1GiB. Default: nobody looks."),
            Of(
                "--on-stop", "WHAT",
                "When asked to end: end (running tasks are asked to end too; the default), or keep (they run on, and the next agent with this --state takes them over "
                + "if it comes before their lease ends: for upgrades)."),
            new Option<bool>(Verbose) { Description = "Log more.", Arity = ArgumentArity.Zero },
        };
        root.Directives.Clear();        // a value in brackets is a value
        return root;
    }

    private static Option<string[]> Needed(string name, string value, string description)
    {
        var option = Of(name, value, description);
        option.Required = true;
        return option;
    }

    /// <summary>Takes any text, and none: the parser says what is wrong, for all options at once.</summary>
    private static Option<string[]> Of(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description, Arity = ArgumentArity.ZeroOrMore };
}
