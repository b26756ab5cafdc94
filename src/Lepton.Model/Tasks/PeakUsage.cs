using Orleans;

namespace Lepton.Model;

/// <summary>The most that an attempt, or any attempt of several, has used. Null: it was not measured.</summary>
/// <param name="MilliCpu">The average over an attempt's run.</param>
/// <param name="GpuMemoryBytes">On all its devices together.</param>
[GenerateSerializer, Immutable, Alias("PeakUsage")]
public sealed record PeakUsage(
    [property: Id(0)] long? MilliCpu,
    [property: Id(1)] long? MemoryBytes,
    [property: Id(2)] long? GpuMemoryBytes)
{
    /// <summary>An attempt was ended for its memory, so the peak is only a lower bound.</summary>
    [Id(3)] public bool RanOutOfMemory { get; init; }

    internal static PeakUsage? Max(PeakUsage? one, PeakUsage? other) => one is null || other is null
        ? one ?? other
        : new(
            Max(one.MilliCpu, other.MilliCpu),
            Max(one.MemoryBytes, other.MemoryBytes),
            Max(one.GpuMemoryBytes, other.GpuMemoryBytes))
        {
            RanOutOfMemory = one.RanOutOfMemory || other.RanOutOfMemory,
        };

    private static long? Max(long? one, long? other) => one is null || other > one ? other : one;
}
