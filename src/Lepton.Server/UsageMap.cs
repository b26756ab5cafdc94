using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Sets what tasks have used beside what they asked, and proposes a request.</summary>
internal static class UsageMap
{
    /// <summary>Samples miss short peaks, so a proposal leaves this much room.</summary>
    private const double Headroom = 1.25;

    private const long MiB = 1 << 20, GiB = 1 << 30;

    /// <summary>Null: nothing was measured.</summary>
    public static GroupUsage? Of(Demand asked, PeakUsage? peak) => peak is null ? null : new()
    {
        Asked = WireMap.Of(asked.Capacity),
        AskedGpuMemoryBytes = asked.DeviceAsks() is [{ MemoryBytes: > 0 and var bytes }, ..] ? bytes : null,
        MilliCpu = peak.MilliCpu,
        MemoryBytes = peak.MemoryBytes,
        GpuMemoryBytes = peak.GpuMemoryBytes,
        RanOutOfMemory = peak.RanOutOfMemory ? true : null,
        Proposed = Proposed(asked.Capacity, peak) is var better && better != asked.Capacity ? WireMap.Of(better) : null,
    };

    /// <summary>A request stays unless it is too small, or more than twice what is needed.</summary>
    private static Capacity Proposed(Capacity asked, PeakUsage peak)
    {
        var (cpus, memory) = (asked.MilliCpu, asked.MemoryBytes);
        if (peak.MilliCpu is { } busy && RoundUp(busy * Headroom, 1000) is var cores
            && (busy > cpus * Headroom || cores * 2 <= cpus))
        {
            cpus = cores;
        }

        // A task that ran out of memory needs more than it had, whatever the last sample saw.
        var used = peak.MemoryBytes;
        if (peak.RanOutOfMemory) used = Math.Max(used ?? 0, (long)(memory * 2 / Headroom));
        if (used is { } most && RoundUp(most * Headroom, most < 4 * GiB ? 512 * MiB : GiB) is var bytes
            && (most > memory * 0.9 || bytes * 2 <= memory))
        {
            memory = bytes;
        }

        return new Capacity(cpus, memory);
    }

    private static long RoundUp(double amount, long unit) => Math.Max(1, (long)Math.Ceiling(amount / unit)) * unit;
}
