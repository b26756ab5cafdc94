using Orleans;

namespace Lepton.Model;

/// <summary>What a due time does while an earlier job of its schedule has not ended.</summary>
[GenerateSerializer, Alias("OverlapPolicy")]
internal enum OverlapPolicy
{
    Skip,
    Wait,
    Replace,
    Allow,
}

/// <summary>Which due times still get a job after <see cref="ScheduleRule.MissedAfter"/>.</summary>
[GenerateSerializer, Alias("MissedPolicy")]
internal enum MissedPolicy
{
    Latest,
    All,
    Skip,
}

/// <summary>When a schedule submits its job.</summary>
[GenerateSerializer, Immutable, Alias("ScheduleRule")]
internal sealed record ScheduleRule(
    [property: Id(0)] string Cron,
    [property: Id(1)] string TimeZone,
    [property: Id(2)] OverlapPolicy Overlap,
    [property: Id(3)] MissedPolicy Missed)
{
    public const string Utc = "UTC";

    /// <summary>A due time that is less late is not missed. A restart or a takeover fits into this time.</summary>
    [Id(4)] public TimeSpan MissedAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The user whose API key has submitted the spec. Empty if the caller had no such key; null if 0.6.0 has stored it.
    /// </summary>
    [Id(2000)] public string? KeyName { get; init; }
}
