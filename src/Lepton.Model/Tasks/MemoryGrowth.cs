using Orleans;

namespace Lepton.Model;

/// <summary>How much more memory an attempt gets after one that ran out of it.</summary>
/// <param name="MaxBytes">The most that an attempt may ask; null: only the number of retries limits it.</param>
[GenerateSerializer, Immutable, Alias("MemoryGrowth")]
public sealed record MemoryGrowth([property: Id(0)] double Factor, [property: Id(1)] long? MaxBytes)
{
    private const long MiB = 1 << 20;

    /// <summary>The next request in whole MiB; null: this one is the most.</summary>
    internal long? After(long bytes)
    {
        var next = Math.Min((long)Math.Min(Math.Ceiling(bytes * Factor / MiB), 1 << 30) * MiB, MaxBytes ?? 1L << 50);
        return next > bytes ? next : null;
    }
}
