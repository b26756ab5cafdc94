using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Lepton.Client.Wire;

/// <summary>The states of a service, and of a service in one region.</summary>
public static class ServiceStates
{
    /// <summary>As many replicas as are wanted run the current revision and take requests.</summary>
    public const string Ready = nameof(Ready);

    /// <summary>Replicas are being placed or started, or the first revision is not steady yet.</summary>
    public const string Starting = nameof(Starting);

    public const string Updating = nameof(Updating);

    /// <summary>The current revision gets a share of the requests, and waits for its promotion.</summary>
    public const string Canary = nameof(Canary);

    /// <summary>A person has stopped it. It keeps its revisions, and requests get 503.</summary>
    public const string Stopped = nameof(Stopped);

    /// <summary>Replicas have failed, and none has become steady since.</summary>
    public const string Failing = nameof(Failing);

    /// <summary>It has scaled to zero. The next request starts a replica.</summary>
    public const string Idle = nameof(Idle);

    /// <summary>No replica may start, because a budget is used up or the region is evacuated.</summary>
    public const string Held = nameof(Held);

    /// <summary>Of a region: it does not answer.</summary>
    public const string Unreachable = nameof(Unreachable);

    /// <summary>Of a region: it runs no replicas, and passes requests on.</summary>
    public const string Forwarding = nameof(Forwarding);

    public const string Removed = nameof(Removed);
}

/// <summary>A service in all regions.</summary>
public sealed record ServiceDetail
{
    public required string Name { get; init; }

    public required string Team { get; init; }

    /// <summary>One of <see cref="ServiceStates"/>. Regions that do not answer are left out of it.</summary>
    public required string State { get; init; }

    /// <summary>Where programs call it: in the region that was asked, or else in one that may serve it.</summary>
    public required string Address { get; init; }

    /// <summary>Its own host, for browsers. Absent: the region has no domain for services.</summary>
    public string? PageAddress { get; init; }

    /// <summary>The models that its spec names. Absent: it names none.</summary>
    public ImmutableArray<string>? Models { get; init; }

    /// <summary>The base URL for OpenAI's clients, in the region of its address. Absent: it has no models.</summary>
    public string? ModelAddress { get; init; }

    /// <summary>
    /// The number of the current revision. Absent: it is removed, or outside this region's residency.
    /// </summary>
    public int? Revision { get; init; }

    /// <summary>The revision that a rollback goes to unless it names another. Absent: there is none.</summary>
    public int? PreviousRevision { get; init; }

    /// <summary>Present while the current revision is a canary beside the previous one.</summary>
    public ServiceCanary? Canary { get; init; }

    /// <summary><c>team</c>, <c>owner</c> or <c>anybody</c>.</summary>
    public required string Access { get; init; }

    /// <summary>The person or key that made it. Its replicas have this as their user.</summary>
    public required string Owner { get; init; }

    /// <summary>The least number of replicas in each of its regions.</summary>
    public required int Min { get; init; }

    public required int Max { get; init; }

    /// <summary>The most replicas of all regions together; null: there is no such limit.</summary>
    public int? FleetMax { get; init; }

    /// <summary>The open requests of one replica that scaling aims at.</summary>
    public required int Target { get; init; }

    /// <summary>The replicas that take requests, in all regions that answer.</summary>
    public required int Ready { get; init; }

    public required int Desired { get; init; }

    public required ServiceTraffic Traffic { get; init; }

    /// <summary>The price of its placed replicas. Absent: one of them has no price.</summary>
    public decimal? UsdPerHour { get; init; }

    /// <summary>That price, spread over the present rate. Absent: there is no price, or no request.</summary>
    public decimal? UsdPerThousandRequests { get; init; }

    public string? Residency { get; init; }

    public required DateTimeOffset ChangedAt { get; init; }

    public required string ChangedBy { get; init; }

    /// <summary>Its regions in the order in which they update, and then those that only forward.</summary>
    public required ImmutableArray<ServiceRegion> Regions { get; init; }

    /// <summary>The last ten, newest first. Absent in lists.</summary>
    public ImmutableArray<ServiceRevisionDetail>? Revisions { get; init; }

    /// <summary>What a change has done, and remarks on its spec.</summary>
    public ImmutableArray<string>? Notes { get; init; }
}

/// <summary>A canary's rules, and its requests beside those of the stable revision in the same time.</summary>
public sealed record ServiceCanary
{
    public required int Percent { get; init; }

    /// <summary>Absent: a person promotes it.</summary>
    public double? PromoteAfterSeconds { get; init; }

    /// <summary>An automatic promotion waits for this many requests in one region.</summary>
    public required int MinRequests { get; init; }

    public required long Requests { get; init; }

    public required long Errors { get; init; }

    public required long StableRequests { get; init; }

    public required long StableErrors { get; init; }
}

/// <summary>The requests that have ended in the last minute.</summary>
public sealed record ServiceTraffic
{
    public required long Requests { get; init; }

    public required double RequestsPerSecond { get; init; }

    /// <summary>Those with a status of 500 or more, or whose answer broke off.</summary>
    public required long Errors { get; init; }

    /// <summary>Those that were answered with 429.</summary>
    public required long Refused { get; init; }

    /// <summary>The median time until an answer began, up to a fifth too high. Absent: none did.</summary>
    public double? LatencyP50Ms { get; init; }

    public double? LatencyP99Ms { get; init; }
}

/// <summary>A service in one region.</summary>
public sealed record ServiceRegion
{
    public required string Region { get; init; }

    /// <summary>One of <see cref="ServiceStates"/>.</summary>
    public required string State { get; init; }

    /// <summary>Absent: the region has left the fleet.</summary>
    public string? Address { get; init; }

    /// <summary>The revision that new replicas run here.</summary>
    public int? Revision { get; init; }

    public int Ready { get; init; }

    public int Desired { get; init; }

    /// <summary>The requests that are open at its replicas, or wait for one.</summary>
    public int OpenRequests { get; init; }

    /// <summary>The requests that have arrived here. Absent: the region does not answer.</summary>
    public ServiceTraffic? Traffic { get; init; }

    public decimal? UsdPerHour { get; init; }

    /// <summary>What the region waits for, or why it does not answer.</summary>
    public string? Waits { get; init; }

    /// <summary>Absent in lists.</summary>
    public ImmutableArray<ServiceReplica>? Replicas { get; init; }

    /// <summary>The last replica that has failed here. Absent in lists.</summary>
    public ServiceFailure? LastFailure { get; init; }
}

/// <summary>One replica. Its job has logs, metrics and an explanation like any other.</summary>
public sealed record ServiceReplica
{
    public required string Job { get; init; }

    /// <summary>
    /// <c>Pending</c>, <c>Starting</c>, <c>Ready</c>, <c>NotReady</c>, <c>Ejected</c> or <c>Draining</c>.
    /// </summary>
    public required string State { get; init; }

    /// <summary>Absent: its revision is no longer kept.</summary>
    public int? Revision { get; init; }

    public string? Node { get; init; }

    public required int OpenRequests { get; init; }

    public required DateTimeOffset CreatedAt { get; init; }
}

/// <summary>A replica that has ended without being asked to.</summary>
public sealed record ServiceFailure
{
    public required string Job { get; init; }

    public required string Message { get; init; }

    public required DateTimeOffset At { get; init; }
}

/// <summary>What the replicas of a service run, or ran.</summary>
public sealed record ServiceRevisionDetail
{
    public required int Number { get; init; }

    public required DateTimeOffset CreatedAt { get; init; }

    public required string CreatedBy { get; init; }

    /// <summary>It was made by a restart.</summary>
    public bool IsRestart { get; init; }

    /// <summary>Why it was rolled back automatically.</summary>
    public string? Failure { get; init; }

    /// <summary>The fields of its spec that a change of restarts replicas for, in YAML.</summary>
    public required string Spec { get; init; }
}

/// <summary>
/// New bounds for the replicas in each region. A bound that is left out moves only as far as it must.
/// </summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record ServiceScale
{
    public int? Min { get; init; }

    public int? Max { get; init; }
}
