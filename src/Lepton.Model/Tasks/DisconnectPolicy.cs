using Orleans;

namespace Lepton.Model;

/// <summary>What becomes of a running attempt whose lease ends because its region, or its owner, is silent.</summary>
[GenerateSerializer, Alias("DisconnectAction")]
public enum DisconnectAction
{
    /// <summary>The attempt is frozen, and goes on if it still counts when the region answers.</summary>
    Pause,

    /// <summary>The attempt goes on computing, even while its replacement does.</summary>
    Run,

    /// <summary>The attempt is ended.</summary>
    Stop,
}

/// <summary>What an attempt does without a lease, and for how long before it is ended.</summary>
[GenerateSerializer, Immutable, Alias("DisconnectPolicy")]
public sealed record DisconnectPolicy([property: Id(0)] DisconnectAction Then, [property: Id(1)] TimeSpan For)
{
    /// <summary>The policy of tasks whose job and queue name none.</summary>
    public static readonly DisconnectPolicy Default = new(DisconnectAction.Pause, TimeSpan.FromHours(24));

    /// <summary>The limits of <see cref="For"/> in job specs and region files.</summary>
    internal static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1), Longest = TimeSpan.FromDays(30);
}
