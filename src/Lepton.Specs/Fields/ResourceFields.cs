namespace Lepton.Specs;

/// <summary>The table of <c>resources</c>.</summary>
internal static class ResourceFields
{
    private static readonly EnumShape<IsolationAsk> Isolation = new(
        ("visibility", IsolationAsk.Visibility), ("memoryWatch", IsolationAsk.MemoryWatch), ("mig", IsolationAsk.Mig),
        ("mps", IsolationAsk.Mps), ("cgroup", IsolationAsk.Cgroup), ("container", IsolationAsk.Container));

    public static readonly ObjectShape<ResourcesDocument> Shape = new ObjectShape<ResourcesDocument>(() => new())
    {
        Check = OneWord,
        Aliases = new Dictionary<string, string> { ["nvidia.com/gpu"] = "gpus" },
    }
        .Field("accelerators", new AcceleratorsShape(), d => d.Accelerators, (d, v) => d with { Accelerators = v },
            "Devices by model and number: `H100:8`, `H100:4..8`, or `any_of` or `ordered` with a list of these. `GPU`, "
            + "`TPU` and `FPGA` stand for any model.")
        .Field("gpus", new GpusShape(), d => d.HasNoGpus ? new AcceleratorsDocument() : null,
            (d, v) => v.Choices.Count == 0 ? d with { HasNoGpus = true } : d with { Accelerators = v },
            "A number of GPUs of any model, as `accelerators: GPU:1`. With 0, a step inherits no devices from its job. "
            + "`nvidia.com/gpu` means the same.", inherit: Inheritance.Never)
        .Field("gpuMemory", Rules.CardMemory, d => d.GpuMemoryBytes, (d, v) => d with { GpuMemoryBytes = v },
            "The minimum memory of each device, as it is sold. With a `fraction` below 1, the memory that the task "
            + "gets. Default: any, or that fraction of the memory.")
        .Field("fraction", new DecimalShape("a share of one GPU", 0.001m, 1),
            d => d.Fraction, (d, v) => d with { Fraction = v }, "A part of one device. Default: the whole device.")
        .Field("mig", Rules.MigProfile, d => d.Mig, (d, v) => d with { Mig = v },
            "A MIG profile such as `3g.40gb`. The task gets instances of it that exist already.")
        .Field("cpus", Rules.Cpus, d => d.MilliCpu, (d, v) => d with { MilliCpu = v },
            "The cores that are reserved, from 0.001: `0.5`, `32`, `32+` or `500m`. Default 1, or the share of its "
            + "GPUs.")
        .Field("memory", Rules.Memory, d => d.MemoryBytes, (d, v) => d with { MemoryBytes = v },
            "The memory that is reserved. Default 512MiB, or the share of its GPUs.")
        .Field("wholeNode", Rules.Flag, d => d.WholeNode, (d, v) => d with { WholeNode = v },
            "Each task has a node to itself, with all its cores, memory and devices. Default false.")
        .Field("computeCapability", Rules.Capability, d => d.ComputeCapability, (d, v) => d with { ComputeCapability = v },
            "The minimum CUDA compute capability, such as `>=9.0`.")
        .Field("interconnect", new EnumShape<Interconnect>(("any", Interconnect.Any), ("pcie", Interconnect.Pcie), ("nvlink", Interconnect.Nvlink)),
            d => d.Interconnect, (d, v) => d with { Interconnect = v },
            "`nvlink`: all devices of the task are linked with each other. Default `any`.")
        .Field(
            "isolation", new ListShape<IsolationAsk>(Isolation, 1, 6, "isolation mechanisms") { Unique = true },
            d => d.Isolation, (d, v) => d with { Isolation = v },
            "What the node must enforce. A task with `run.image` asks for `container` by itself.");

    private static void OneWord(SpecNode node, Scope scope)
    {
        var given = ((string[])["accelerators", "gpus", "nvidia.com/gpu"]).Select(node.Find).OfType<SpecField>();
        if (given.ToList() is [var first, var second, ..])
            scope.Add(second.Mark, $"{first.Name} and {second.Name} say the same thing.", $"Keep {first.Name}.");
    }
}
