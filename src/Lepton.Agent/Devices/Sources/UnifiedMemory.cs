using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Agent.Devices.Sources;

/// <summary>Divides the memory of a machine whose GPU has none of its own, such as the GB10 of a DGX Spark.</summary>
/// <param name="MachineBytes">All memory of the machine.</param>
/// <param name="GivenBytes">The agent's <c>--memory</c>; null: it has none.</param>
internal sealed record UnifiedMemory(long MachineBytes, long? GivenBytes)
{
    /// <summary>What the node offers as host memory. The GPU gets the rest.</summary>
    public long HostBytes => GivenBytes ?? MachineBytes / 4;

    /// <summary>The driver reports no total for such a GPU, but it does report the use of each process.</summary>
    public static bool IsOf(Device device) =>
        device is { MemoryBytes: 0, Emulated: false } && device.Model.Contains("GB10", StringComparison.Ordinal);

    public ImmutableArray<Device> In(ImmutableArray<Device> listed) =>
    [
        .. listed.Select(gpu => IsOf(gpu) ? gpu with { MemoryBytes = Math.Max(0, MachineBytes - HostBytes) } : gpu),
    ];
}
