using System.Globalization;
using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>The variables that Slurm gives a batch script. srun replaces those of a step in each task.</summary>
internal sealed partial class SlurmVariables(
    SbatchOptions options, SlurmAllocation allocation, IReadOnlyDictionary<string, string> ofArray)
{
    /// <summary>Any variable but those that srun gives each task, which need no note.</summary>
    [GeneratedRegex(
        @"\bSLURMD?_(?!(?:(?:PROC|LOCAL|NODE|STEP_?)ID|STEP_(?:NUM_TASKS|NUM_NODES|NODELIST|TASKS_PER_NODE))\b)"
        + @"[A-Z0-9_]+\b")]
    public static partial Regex Name();

    /// <summary>Programs take some variables as a sign of their option, so these are set only with it.</summary>
    public IEnumerable<string> Always()
    {
        var hasTasks = (options["ntasks"] ?? options["ntasks-per-node"]) is not null;
        (bool IsSet, string Names)[] groups =
        [
            (true, "JOB_ID JOBID JOB_NAME SUBMIT_DIR CLUSTER_NAME RESTART_COUNT JOB_NODELIST NODELIST NNODES"),
            (true, "JOB_NUM_NODES NODEID PROCID LOCALID TASKS_PER_NODE CPUS_ON_NODE JOB_CPUS_PER_NODE"),
            (true, "MEM_PER_NODE JOB_PARTITION GPUS GPUS_PER_TASK"),
            (hasTasks, "NTASKS NPROCS"),
            (options["ntasks-per-node"] is not null || (hasTasks && allocation.Merged == 1), "NTASKS_PER_NODE"),
            (options["cpus-per-task"] is not null, "CPUS_PER_TASK"),
            (options["gpus-per-node"] is not null, "GPUS_PER_NODE"),
            (allocation.Gpus > 0 || allocation.HasWholeNode, "GPUS_ON_NODE"),
            (ofArray.Count > 0, "ARRAY_JOB_ID"),
        ];
        var names = groups.Where(group => group.IsSet).SelectMany(group => group.Names.Split(' '));
        return [.. names.Select(name => $"SLURM_{name}"), "SLURMD_NODENAME", .. ofArray.Keys];
    }

    /// <summary>Each member of a gang counts as a node.</summary>
    public string? ValueOf(string variable) => variable["SLURM_".Length..] switch
    {
        "JOB_ID" => Checksum(ofArray.Count > 0 ? "$LEPTON_TASK_ID" : "${LEPTON_TASK_ID%/*}"),
        "JOBID" => "\"$SLURM_JOB_ID\"",
        "ARRAY_JOB_ID" => Checksum("${LEPTON_TASK_ID%/*}"),
        "JOB_NAME" => Plain("job-name") ?? "\"$LEPTON_JOB_NAME\"",
        "JOB_PARTITION" => Plain("partition"),
        "RESTART_COUNT" => "$((LEPTON_ATTEMPT - 1))",
        "SUBMIT_DIR" => "\"$PWD\"",
        "CLUSTER_NAME" => "\"$LEPTON_REGION\"",
        "_NODENAME" => allocation.IsGang ? FirstAddress : "\"$LEPTON_NODE\"",
        "PROCID" or "NODEID" or "LOCALID" => "0",
        "NTASKS" or "NPROCS" => Text(allocation.IsGang ? allocation.Tasks : allocation.Merged),
        "NNODES" or "JOB_NUM_NODES" => Text(allocation.Members),
        "NTASKS_PER_NODE" => Text(allocation.Merged),
        "TASKS_PER_NODE" => OnEachNode(allocation.Merged),
        "JOB_NODELIST" or "NODELIST" => allocation.IsGang ? "\"$LEPTON_GANG_ADDRESSES\"" : "127.0.0.1",
        "LAUNCH_NODE_IPADDR" => allocation.IsGang ? FirstAddress : "127.0.0.1",
        "CPUS_PER_TASK" => Text(allocation.CpusPerTask),
        "CPUS_ON_NODE" when allocation.HasWholeNode => "$(nproc --all)",
        "CPUS_ON_NODE" => Text(allocation.Cpus),
        "JOB_CPUS_PER_NODE" => OnEachNode(allocation.Cpus),
        "MEM_PER_NODE" => allocation.Bytes is { } bytes ? Text(Math.Ceiling(bytes / (1 << 20))) : null,
        "GPUS_ON_NODE" when allocation.HasWholeNode => ForeignVariables.CountDevices,
        "GPUS_ON_NODE" or "GPUS_PER_NODE" => Text(allocation.Gpus),
        "TMPDIR" when !allocation.IsGang => "\"$(mktemp -d \"$PWD/.lepton-tmp.XXXXXX\")\"",
        "GPUS" => Plain("gpus"),
        "GPUS_PER_TASK" => SlurmValues.Gpus(options["gpus-per-task"]?.Text) is var (_, count) ? Text(count) : null,
        _ => ofArray.GetValueOrDefault(variable),
    };

    private static string FirstAddress => "\"${LEPTON_GANG_ADDRESSES%%,*}\"";

    private static string Text(decimal number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>Scripts and libraries compute ports from the id, so it has to be a number.</summary>
    private static string Checksum(string id) => $"\"$(echo \"{id}\" | cksum | cut -d' ' -f1)\"";

    private string OnEachNode(long count) => allocation.IsGang ? $"{count}(x{allocation.Members})" : Text(count);

    private string? Plain(string option) =>
        options[option]?.Text is { Length: > 0 and < 256 } text && !text.Contains('$', StringComparison.Ordinal)
            ? text
            : null;
}
