using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>One failure of a gang, described by the member that failed first.</summary>
public sealed record JobIncident
{
    /// <summary>Counts the incidents of the job, from 1.</summary>
    public required int Number { get; init; }

    public required DateTimeOffset At { get; init; }

    public required string Task { get; init; }

    public required int Attempt { get; init; }

    public required int Rank { get; init; }

    /// <summary>The role of that rank. Absent if the gang has none.</summary>
    public string? Role { get; init; }

    public string? Node { get; init; }

    /// <summary>How its attempt ended, such as ExitNonZero, Stalled or LeaseExpired.</summary>
    public required string Cause { get; init; }

    public required string Message { get; init; }

    /// <summary>The last 10 lines of its log. Empty if its node was lost.</summary>
    public required ImmutableArray<string> LastLines { get; init; }

    /// <summary>The ranks that failed afterwards or were stopped.</summary>
    public required ImmutableArray<int> Followers { get; init; }

    /// <summary>False if the gang has failed permanently.</summary>
    public required bool Restarted { get; init; }

    public required bool UsedRetry { get; init; }
}
