using Orleans;

namespace Lepton.Model;

/// <summary>What other regions know of a way in which a region's pool rents machines.</summary>
/// <param name="Most">The pool's <c>max</c>.</param>
/// <param name="Owned">The pool's machines that have joined, and count as nodes.</param>
/// <param name="IsOpen">One more could be launched now.</param>
[GenerateSerializer, Immutable, Alias("RentableType")]
internal sealed record RentableType(
    [property: Id(0)] NodeSpec Node,
    [property: Id(1)] int Most,
    [property: Id(2)] int Owned,
    [property: Id(3)] bool IsOpen)
{
    [Id(4)] public long? UsdMicrosPerHour { get; init; }

    /// <summary>Its pool's budget does not allow one more such machine.</summary>
    [Id(5)] public bool IsOverBudget { get; init; }

    /// <summary>The pool's <c>joinWithin</c>.</summary>
    [Id(1900)] public TimeSpan? JoinWithin { get; init; }

    /// <summary>How long the newest machine of the type took to join; null: none has.</summary>
    [Id(1901)] public TimeSpan? JoinsAfter { get; init; }

    [Id(1902)] public TimeSpan? IdleFor { get; init; }

    /// <summary>The machines of this offer that have joined.</summary>
    [Id(1903)] public int? Joined { get; init; }

    /// <summary>See <see cref="SpotRecord.LifeHours"/>. It is rounded, because each change is news to all.</summary>
    [Id(1904)] public double? LifeHours { get; init; }

    /// <summary>See <see cref="SpotRecord.EmptyAt"/>.</summary>
    [Id(1905)] public DateTimeOffset? EmptyAt { get; init; }
}
