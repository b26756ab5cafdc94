using System.Globalization;
using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>
/// Turns what a batch script asks of its nodes into the resources of one Lepton task. Each node is a member of a gang.
/// If the script leaves the nodes to Slurm, each task of srun is one.
/// </summary>
internal sealed partial class SlurmAllocation
{
    private readonly SbatchOptions options;
    private readonly Draft draft;
    private readonly Ledger ledger;
    private readonly bool isSpread;

    public SlurmAllocation(SbatchOptions options, SlurmCommands commands, Draft draft, Ledger ledger)
    {
        (this.options, this.draft, this.ledger) = (options, draft, ledger);
        var (nodes, tasks, perNode) = (NodesAsked(), Positive("ntasks"), Positive("ntasks-per-node"));
        RefuseUncounted(("nodes", nodes), ("ntasks", tasks), ("ntasks-per-node", perNode));
        Nodes = nodes ?? (tasks is { } all && perNode is { } most ? Share(all, most) : 1);
        Tasks = tasks ?? (Nodes * (perNode ?? 1));
        TasksPerNode = Share(Tasks, Nodes);
        isSpread = commands.CallsSrun && (nodes ?? perNode) is null
            && (options["gres"] ?? options["gpus-per-node"] ?? options["array"]) is null;
        // A file that the script calls may hold the srun. With mpirun, further members would be idle.
        var usesNodes = commands.CallsSrun || !commands.CallsMpi;
        Members = isSpread ? Tasks : usesNodes ? Math.Min(Nodes, Tasks) : 1;
        if (nodes is not null) Shape.Add(options["nodes"]!);
        if (tasks is not null) Shape.Add(options["ntasks"]!);
        if (perNode is not null) Shape.Add(options["ntasks-per-node"]!);
    }

    public long Nodes { get; }

    public long Tasks { get; }

    public long TasksPerNode { get; }

    public long Members { get; }

    public bool IsGang => Members > 1;

    public bool HasWholeNode => draft.Has("resources.wholeNode");

    public long CpusPerTask => Positive("cpus-per-task") ?? 1;

    /// <summary>The cpus of one Lepton task.</summary>
    public long Cpus { get; private set; }

    /// <summary>The GPUs of one Lepton task.</summary>
    public long Gpus { get; private set; }

    /// <summary>The memory of one Lepton task; null: the script names none.</summary>
    public decimal? Bytes { get; private set; }

    /// <summary>How many of Slurm's tasks one Lepton task stands for.</summary>
    public long Merged => isSpread ? 1 : TasksPerNode;

    /// <summary>The options that say how many nodes and tasks there are.</summary>
    private List<Source> Shape { get; } = [];

    /// <summary>How many Lepton tasks share what Slurm gave to one node.</summary>
    private long Sharing => isSpread ? Tasks : 1;

    public void Convert()
    {
        if (IsGang) draft.Set("gang", Members, [.. Shape]);
        else ledger.Carried(Shape);
        var message = IsGang
            ? $"A gang has a member for each {(isSpread ? "task" : "node")}, and the first one runs the script. "
                + "Members may share a machine. srun copies changes of the working folder between them."
            : "The script is one task with the resources of its first node. For MPI across nodes, see gang-rules.md.";
        if (Tasks > 1 || Nodes > 1 || Positive("ntasks-per-node") > 1)
        {
            var seeFirst = $"See {Shape[0].Path}.";
            if (!IsGang && Nodes == 1) message = "The script is one task with the resources of all Slurm tasks.";
            ledger.Changed(Shape[0], message, changesOutcome: !IsGang && Nodes > 1);
            foreach (var option in Shape.Skip(1)) ledger.Changed(option, seeFirst);
        }

        ConvertGpus();
        ConvertCpus();
        ConvertMemory();
        ConvertWholeNode();
    }

    private static long Share(long all, long among) => (all + among - 1) / among;

    private long? Positive(string name) => options[name]?.Count is > 0 and <= 1_000_000 and var count ? count : null;

    /// <summary>With fewer tasks than Slurm starts, a job could succeed with a part of its work.</summary>
    private void RefuseUncounted(params (string Name, long? Count)[] counts)
    {
        foreach (var (name, count) in counts)
        {
            if (count is not null || options[name] is not { } option) continue;
            throw new NotConvertibleException(
                option.Line, $"{option.Path} {Words.Shown(option.Text!)} is no number from 1 to 1,000,000.");
        }

        var byGpus = options["ntasks-per-gpu"] ?? (options["gpus"] is null ? null : options["gpus-per-task"]);
        if (byGpus is null || (options["ntasks"] ?? options["ntasks-per-node"]) is not null) return;
        throw new NotConvertibleException(
            byGpus.Line, $"The number of tasks follows from {byGpus.Path}.", "Name it with --ntasks.");
    }

    private long? NodesAsked()
    {
        if (options["nodes"]?.Text?.Split('-') is not [var least, var most]) return Positive("nodes");
        if (!int.TryParse(least, CultureInfo.InvariantCulture, out var count)) return null;
        if (count is < 1 or > 1_000_000) return null;
        if (least == most) return count;
        ledger.Changed(options["nodes"], $"The spec has the least number, {count}. For a range, see job-elastic.md.");
        return count;
    }

    private void ConvertGpus()
    {
        var gres = options["gres"]?.Text?.Split(',') ?? [];
        var ofGres = gres.FirstOrDefault(part => part == "gpu" || part.StartsWith("gpu:", StringComparison.Ordinal));
        (string Name, string? Text, long Times, long Among)[] ways =
        [
            ("gpus-per-task", options["gpus-per-task"]?.Text, Merged, 1),
            ("gpus-per-node", options["gpus-per-node"]?.Text, 1, 1),
            ("gres", ofGres == "gpu" ? "1" : ofGres?["gpu:".Length..], 1, 1),
            ("gpus", options["gpus"]?.Text, 1, IsGang ? Members : Nodes),
        ];
        Source? taken = null;
        foreach (var (name, text, times, among) in ways)
        {
            if (SlurmValues.Gpus(text) is not var (model, count)) continue;
            if (taken is not null)
            {
                ledger.Dropped(options[name], $"The GPUs are taken from {taken.Path}.", changesOutcome: false);
                continue;
            }

            taken = options[name];
            Gpus = Share(count * times, among);
            if (model is null) draft.Set("resources.gpus", Gpus, taken);
            else draft.Set("resources.accelerators", $"{model}:{Gpus}", taken);
            var share = IsGang && count % among != 0
                ? $"Members share no GPU. Each gets {Gpus}, so the gang needs {Gpus * Members}."
                : $"Each task gets {Gpus} of these {count} GPUs.";
            if (among > 1) ledger.Changed(taken, share, changesOutcome: !IsGang);
            if (name == "gres" && gres.Length > 1) ledger.Dropped(taken, "Only its first GPU entry is in the spec.");
        }
    }

    private void ConvertCpus()
    {
        var perGpu = Positive("cpus-per-task") is null && Gpus > 0 ? Positive("cpus-per-gpu") : null;
        Cpus = perGpu * Gpus ?? CpusPerTask * Merged;
        var from = perGpu is not null ? options["cpus-per-gpu"]
            : Positive("cpus-per-task") is not null ? options["cpus-per-task"] : null;
        if (from is not null || Cpus > 1) draft.Set("resources.cpus", Cpus, from);
    }

    private void ConvertWholeNode()
    {
        var exclusive = options["exclusive"] is { } flag && !flag.Is("user", "mcs", "topo") ? flag : null;
        var allMemory = options["mem"] is { } memory && memory.Is("0") ? memory : null;
        if ((exclusive ?? allMemory) is null) return;
        if (Sharing == 1)
        {
            draft.Set("resources.wholeNode", Rules.Flag.Write(true), exclusive, allMemory);
            if (Gpus == 0) ConvertUnnamedGpus((exclusive ?? allMemory)!);
            return;
        }

        const string Advice = "Several members share each node. `resources.wholeNode` gives each one a node.";
        ledger.Dropped(exclusive, Advice);
        ledger.Dropped(allMemory, Advice);
    }

    /// <summary>Under Slurm the partition decides what a whole node has. Lepton takes the smallest node.</summary>
    private void ConvertUnnamedGpus(Source option)
    {
        var usesGpus = options.Script.Find(GpuWord()).Any() || GpuWord().IsMatch(options["partition"]?.Text ?? "");
        if (usesGpus) draft.Set("resources.gpus", 1);
        var node = usesGpus ? "that has a GPU" : "of the fleet, which may have none";
        ledger.Changed(
            option, $"The script asks for no GPUs, so a task gets the smallest node {node}. Set `resources.gpus`.",
            changesOutcome: true);
    }

    private void ConvertMemory()
    {
        (string Name, long Times, long Among)[] ways =
            [("mem", 1, Sharing), ("mem-per-cpu", Cpus, 1), ("mem-per-gpu", Gpus, 1)];
        foreach (var (name, times, among) in ways)
        {
            if (times == 0 || SlurmValues.Bytes(options[name]?.Text) is not { } bytes) continue;
            Bytes = bytes * Math.Min(times, 1_000_000) / among;
            new CommonFields(draft, ledger).Memory(Bytes.Value, options[name]);
            if (among > 1) ledger.Changed(options[name], $"The {among} tasks of a node get equal parts of it.");
            return;
        }
    }

    [GeneratedRegex("gpu|cuda|nccl|nvidia|torchrun|deepspeed", RegexOptions.IgnoreCase)]
    private static partial Regex GpuWord();
}
