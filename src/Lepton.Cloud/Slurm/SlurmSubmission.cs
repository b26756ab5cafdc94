using Lepton.Model;
using static Lepton.Cloud.Slurm.SlurmShell;

namespace Lepton.Cloud.Slurm;

/// <summary>Writes the sbatch command and the batch script that start one agent on each node of a job.</summary>
internal sealed class SlurmSubmission(SlurmCluster cluster, MachineOrder order, AllocationTimes times)
{
    /// <summary>The job asks for this much beyond the type's memory, for the agent and its keeper.</summary>
    private const long AgentMebibytes = 512;

    /// <summary>Waits for the last command in the background. A signal ends only one <c>wait</c>.</summary>
    private const string Wait =
        "child=$!; while wait $child; code=$?; kill -0 $child 2>/dev/null; do :; done; exit $code";

    /// <summary>The options of sbatch that Lepton sets, or that would break how it follows a job.</summary>
    private static readonly string[] s_reserved =
    [
        "--array", "--chdir", "--clusters", "--cpus-per-gpu", "--cpus-per-task", "--dependency", "--export",
        "--job-name", "--nodes", "--ntasks-per-node", "--output", "--partition",
        "--quiet", "--requeue", "--signal", "--test-only", "--time-min", "--wait", "--wrap",
    ];

    public IReadOnlyList<AgentStart> Agents { get; } = [order.Agent, .. order.Others];

    private string[] Layout =>
    [
        $"--nodes={Agents.Count}", $"--ntasks={Agents.Count}", "--ntasks-per-node=1",
        $"--cpus-per-task={(order.Node.Capacity.MilliCpu + 999) / 1000}",
    ];

    private long Mebibytes => (order.Node.Capacity.MemoryBytes + (1 << 20) - 1) >> 20;

    /// <summary>The prefixes of a reserved option are refused too, because sbatch accepts abbreviations.</summary>
    public static bool IsAllowed(string option) => option.Split('=')[0] is ['-', '-', _, ..] name
        && !name.Any(char.IsWhiteSpace) && !s_reserved.Any(own => own.StartsWith(name, StringComparison.Ordinal));

    /// <summary>The shell's own printf passes the script on, so no process has it among its arguments.</summary>
    public string ToShell() =>
        $"cd && mkdir -p -m 700 -- {Quoted(cluster.Logs)} && cd -- {Quoted(cluster.Logs)} && "
        + $"printf %s {Quoted(BatchScript())} | {Command(Sbatch())}";

    private List<string> Sbatch()
    {
        // A late sbatch may still create a second job of this name. As a singleton it never runs beside the first.
        List<string> words =
        [
            "sbatch", "--parsable", $"--job-name={SlurmJob.NameOf(order.Scope, order.Name, Agents.Count)}",
            "--dependency=singleton", "--no-requeue", "--export=ALL", $"--output={order.Name}.log", .. Layout,
            $"--time={(long)times.WallTime.TotalMinutes}", .. cluster.Selection, .. cluster.Options,
        ];
        var namesMemory = Names("--mem", "--mem-per-cpu", "--mem-per-gpu");
        if (!namesMemory && cluster.RequestsMemory) words.Add($"--mem={Mebibytes + AgentMebibytes}M");
        if (order.Offer.Zone != "") words.Add($"--partition={order.Offer.Zone}");
        var namesGpus = Names("--gres", "--gpus-per-node");
        if (!namesGpus && !order.Node.Devices.IsEmpty) words.Add($"--gres=gpu:{order.Node.Devices.Length}");
        return words;
    }

    private bool Names(params string[] options) => cluster.Options.Any(one => options.Contains(one.Split('=')[0]));

    /// <summary>Slurm is asked for the end, because a prolog or a site's rule may have shortened the time.</summary>
    /// <remarks>
    /// By default Slurm signals only the top process of the script and of each step, so each shell passes SIGTERM on.
    /// It never goes to srun, which would kill its tasks. The warning of a preemption reaches only steps, so a job
    /// of one node has a step that waits for it.
    /// </remarks>
    private string BatchScript()
    {
        var seconds = (long)times.WallTime.TotalSeconds;
        var srun = Quoted(["srun", .. Layout, "--kill-on-bad-exit=0", "--wait=0", "--label"]);
        var (start, relay) = Agents.Count == 1 ? ("", "kill -TERM $!") : (srun, "scancel --signal=TERM $SLURM_JOB_ID");
        var warning = Agents.Count > 1 ? "" : $"""
            {srun} /bin/sh -c "trap 'kill -TERM $$' TERM; sleep {seconds} & wait" </dev/null >/dev/null 2>&1 &
            """;
        return $"""
            #!/bin/sh
            latest=$(($(date +%s) + {seconds}))
            end=$(SLURM_TIME_FORMAT=%s squeue --noheader --jobs="$SLURM_JOB_ID" --format=%e)
            case $end in '' | *[!0-9]*) end=$latest ;; esac
            {warning}
            printf %s {Quoted(NodeScript())} | {start} /bin/sh -s "$end" &
            trap '{relay}' TERM
            {Wait}

            """;
    }

    /// <summary>Each agent gets a new private folder, since other jobs share the host and its file systems.</summary>
    private string NodeScript()
    {
        var image = cluster.Agent;
        List<string> words =
        [
            .. image.Command, "--cpus", FormattableString.Invariant($"{order.Node.Capacity.MilliCpu / 1000m}"),
            "--memory", $"{Mebibytes}MiB", "--drain-seconds", $"{(long)times.DrainFor.TotalSeconds}",
        ];
        if (image.PowerOffAfter > TimeSpan.Zero)
        {
            words.AddRange("--power-off-seconds", $"{(long)image.PowerOffAfter.TotalSeconds}");
        }

        var cases = Agents.Select((agent, rank) =>
            $"{rank}) invitation={Quoted(agent.Invitation)}; set -- {Quoted(agent.Arguments)} ;;");
        var gpus = order.Node.Devices.IsEmpty ? "none" : "${CUDA_VISIBLE_DEVICES:-none}";
        return $$"""
            end=$1
            ulimit -l "$(ulimit -H -l)"
            { :
            {{cluster.Setup}}
            } </dev/null || exit
            folder={{(image.Folder == "" ? "${TMPDIR:-/tmp}" : Quoted(image.Folder))}}
            case ${SLURM_PROCID:-0} in
            {{string.Join('\n', cases)}}
            esac
            mkdir -p "$folder" && own=$(mktemp -d "$folder/lepton-$SLURM_JOB_ID.XXXXXX") || exit
            trap 'trap "" TERM; chmod -R u+w "$own"; rm -rf "$own"' EXIT
            trap 'kill -TERM "$!" || exit' TERM
            printf '%s\n' "$invitation" >"$own/invitation"
            {{Quoted(words)}} "$@" --join-file "$own/invitation" --state "$own/state" --ends-at "$end" \
              --visible-devices "{{gpus}}" --label "slurm-job=$SLURM_JOB_ID" --label "slurm-node=$SLURMD_NODENAME" \
              </dev/null &
            {{Wait}}

            """;
    }
}
