using System.Globalization;
using Lepton.Local.Regions;
using Lepton.Model;

namespace Lepton.Local.Agents;

/// <summary>The memory and devices of a local node, in the words of the agent's options.</summary>
/// <remarks>The first node of the first region stands for the machine: no other has its memory or its GPUs.</remarks>
internal sealed record NodeOffer(string Memory, string Devices)
{
    public const string RealDevices = "auto";
    public const string NoDevices = "none";

    public static NodeId MachineNode(LocalOptions options) => RegionPlan.For(options)[0].Agents[0].Node;

    public static NodeOffer Of(LocalOptions options, NodeId node, long machineBytes)
    {
        var isMachine = node == MachineNode(options);
        var bytes = options.MemoryBytes ?? (isMachine ? machineBytes : null);
        var memory = bytes is { } size
            ? string.Create(CultureInfo.InvariantCulture, $"{size >> 20}MiB")
            : AgentProcess.OfferedMemory;
        return new NodeOffer(memory, options.Devices == RealDevices && !isMachine ? NoDevices : options.Devices);
    }
}
