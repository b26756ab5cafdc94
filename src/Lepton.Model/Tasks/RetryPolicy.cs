using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>When an ended attempt is followed by another one. <see cref="Max"/> counts retries, not attempts.</summary>
[GenerateSerializer, Immutable, Alias("RetryPolicy")]
public sealed record RetryPolicy(
    [property: Id(0)] int Max,
    [property: Id(1)] TimeSpan Backoff,
    [property: Id(2)] ImmutableArray<AttemptEndCause> On)
{
    /// <summary>What holds where a spec says nothing: faults of the machines are retried, faults of the program are not.</summary>
    public static readonly RetryPolicy Default = new(
        3,
        TimeSpan.FromSeconds(1),
        [AttemptEndCause.NodeLost, AttemptEndCause.LeaseExpired, AttemptEndCause.DeviceFault])
    {
        IsImplicit = true,
        IsShared = true,
        RetriesStalls = true,
    };

    /// <summary>The spec has no <c>retry</c>. Policies that 0.2.0 has stored count as written.</summary>
    [Id(440)] internal bool IsImplicit { get; init; }

    /// <summary>The members of a gang count the failures of their program together.</summary>
    [Id(441)] internal bool IsShared { get; init; }

    /// <summary>Stalls are not listed in <see cref="On"/>.</summary>
    [Id(442)] internal bool RetriesStalls { get; init; }

    /// <summary>Whether progress renews the retries. A changed copy of the default holds as written.</summary>
    internal bool Renews =>
        IsImplicit && (Max, Backoff) == (Default.Max, Default.Backoff) && On.OrEmpty().SequenceEqual(Default.On);

    internal bool Covers(AttemptEndCause cause) =>
        (RetriesStalls && cause == AttemptEndCause.Stalled) || On.OrEmpty().Contains(cause);
}
