using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Agent.Devices;

/// <summary>The driver's whole GPUs in the order of their PCI addresses, also those that are not offered.</summary>
/// <param name="IsComplete">CUDA counts just these: no other GPU is in MIG mode, unreadable or lost.</param>
internal sealed record BusOrder(ImmutableArray<string> Uuids, bool IsComplete)
{
    public static readonly BusOrder Unknown = new([], false);

    public static BusOrder Of(ImmutableArray<Device> listed, bool areAllReadable)
    {
        var gpus = listed.Where(gpu => gpu is { Emulated: false, IsInstance: false, MigMode: false, BusId.Length: > 0 })
            .OrderBy(gpu => gpu.BusId, StringComparer.OrdinalIgnoreCase).Select(gpu => gpu.Uuid).ToImmutableArray();
        return new(gpus, areAllReadable && gpus.Length == listed.Length);
    }
}
