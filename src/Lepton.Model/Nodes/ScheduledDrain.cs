using Orleans;

namespace Lepton.Model;

/// <summary>A drain that begins at a set time.</summary>
/// <param name="Deadline">How long it then spares tasks that are not preemptible; null: it spares none.</param>
[GenerateSerializer, Immutable, Alias("ScheduledDrain")]
internal sealed record ScheduledDrain(
    [property: Id(0)] DateTimeOffset At,
    [property: Id(1)] TimeSpan? Deadline,
    [property: Id(2)] string? Reason);
