using Orleans;

namespace Lepton.Model;

/// <summary>A task holds back the end of an attempt that has failed at its start, and asks its region why.</summary>
/// <remarks>The reply is <see cref="RegionAtFault"/> or <see cref="Ack"/>, and <see cref="Busy"/> until then.</remarks>
[GenerateSerializer, Immutable, Alias("JudgeStart")]
internal sealed record JudgeStart(
    [property: Id(0)] AttemptId Attempt, [property: Id(1)] NodeId Node, [property: Id(2)] TimeSpan Ran) : Message;

[GenerateSerializer, Immutable, Alias("RegionAtFault")]
internal sealed record RegionAtFault : Reply;

/// <summary>Work has failed at its start on this node, and has succeeded in another region.</summary>
/// <param name="JudgedAt">It grows with each strike that a region reports.</param>
[GenerateSerializer, Immutable, Alias("RegionStrike")]
internal sealed record RegionStrike(
    [property: Id(0)] NodeId Node,
    [property: Id(1)] TenantId Team,
    [property: Id(2)] int Points,
    [property: Id(3)] DateTimeOffset FailedAt,
    [property: Id(4)] DateTimeOffset JudgedAt);

/// <summary>A region in which starts keep failing gets no work that could run elsewhere.</summary>
/// <param name="Team">The one team whose work has failed there; null: several teams, so it concerns all.</param>
/// <param name="Until">When it takes work again; null: it does so already, but nothing has succeeded yet.</param>
[GenerateSerializer, Immutable, Alias("RegionQuarantine")]
internal sealed record RegionQuarantine([property: Id(0)] TenantId? Team, [property: Id(1)] DateTimeOffset? Until)
{
    public bool Concerns(TenantId team) => Team is null || Team == team;

    public bool Excludes(TenantId team) => Until is not null && Concerns(team);

    /// <summary>A description for people. It names no team.</summary>
    public string Describe() => $"Work of {(Team is null ? "several teams" : "one team")} keeps failing at its start "
        + $"here, and succeeds elsewhere. Until {Until?.UtcDateTime:u}, the region gets no work"
        + $"{(Team is null ? "" : " of that team")} that can run in another.";
}
