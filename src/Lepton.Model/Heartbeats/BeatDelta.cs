using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// A heartbeat as its difference from the one before on the same connection. A silo that lacks that one replies
/// <see cref="WantFull"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("BeatDelta")]
internal sealed record BeatDelta([property: Id(0)] long Sequence, [property: Id(1)] TimeSpan? LeaseLeft) : Message
{
    /// <summary>The attempts that are new or have changed.</summary>
    [Id(2)] public AgentAttempt[]? Changed { get; init; }

    [Id(3)] public AttemptId[]? Gone { get; init; }

    /// <summary>The device metrics; null: those of the heartbeat before stand.</summary>
    [Id(4)] public DeviceLoad[]? Loads { get; init; }

    /// <summary>Returns the whole heartbeat, or null if this delta does not follow that one.</summary>
    public AgentBeat? ApplyTo(AgentBeat? before) => before?.Sequence != Sequence - 1 ? null : before with
    {
        Sequence = Sequence,
        LeaseLeft = LeaseLeft,
        Attempts = Changed is null && Gone is null ? before.Attempts : Merged(before.Attempts),
        Loads = Loads is null ? before.Loads : [.. Loads],
    };

    private ImmutableArray<AgentAttempt> Merged(ImmutableArray<AgentAttempt> before)
    {
        var gone = (Gone ?? []).ToHashSet();
        var merged = new OrderedDictionary<AttemptId, AgentAttempt>(before.Length);
        foreach (var held in before.Where(held => !gone.Contains(held.Attempt)).Concat(Changed ?? []))
        {
            merged[held.Attempt] = held;
        }

        return [.. merged.Values];
    }
}
