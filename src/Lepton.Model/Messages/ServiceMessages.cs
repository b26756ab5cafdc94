using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// To a service: take this definition. Replies <see cref="Ack"/> once durable, or <see cref="Stale"/> if the service
/// has changed since <paramref name="BasedOn"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("DefineService")]
internal sealed record DefineService(
    [property: Id(0)] ServiceDefinition Definition,
    [property: Id(1)] ServiceVersion BasedOn) : Message;

/// <summary>To a service. Replies <see cref="ServiceDescription"/>, or <see cref="Refused"/> (NotFound).</summary>
[GenerateSerializer, Immutable, Alias("DescribeService")]
internal sealed record DescribeService : Message;

/// <summary>What a region tells others of a service.</summary>
/// <param name="Version">The version of its definition; default: it has none.</param>
[GenerateSerializer, Immutable, Alias("ServiceStatus")]
internal sealed record ServiceStatus([property: Id(0)] RegionId Region, [property: Id(1)] ServiceVersion Version)
{
    [Id(2)] public ServiceVersion Revision { get; init; }

    /// <summary>All replicas run <see cref="Revision"/>, and one of them has been steady.</summary>
    [Id(3)] public bool IsSettled { get; init; }

    [Id(4)] public int Desired { get; init; }

    [Id(5)] public int Ready { get; init; }

    /// <summary>Requests that are open at its replicas, or wait for one.</summary>
    [Id(6)] public int Open { get; init; }

    /// <summary>What the region waits for, in a sentence; null: nothing.</summary>
    [Id(7)] public string? Waits { get; init; }

    /// <summary>The requests that arrived here and ended in the last <see cref="Window"/>.</summary>
    [Id(8)] public RequestCounts Counts { get; init; } = RequestCounts.None;

    [Id(9)] public TimeSpan Window { get; init; }

    /// <summary>The hourly price of its placed replicas; null: one of them has no price.</summary>
    [Id(10)] public long? UsdMicrosPerHour { get; init; }

    [Id(11)] public int Failures { get; init; }

    /// <summary>The region is evacuated, and passes requests on.</summary>
    [Id(260)] public bool IsEvacuated { get; init; }

    /// <summary>A budget keeps a replica from starting.</summary>
    [Id(261)] public bool IsHeldByBudget { get; init; }

    /// <summary>See <see cref="ServiceRow.Settled"/>.</summary>
    [Id(560)] public ServiceVersion Settled { get; init; }

    /// <summary>The requests of <see cref="Revision"/> during its update.</summary>
    [Id(561)] public ErrorRate Candidate { get; init; }

    /// <summary>The requests of older revisions, with which those are compared.</summary>
    [Id(562)] public ErrorRate Baseline { get; init; }

    /// <summary>The replicas that the region could place, while a further one finds no place; else null.</summary>
    [Id(840)] public int? Capacity { get; init; }

    /// <summary>The demand for which it asks other regions to run replicas.</summary>
    [Id(841)] public ImmutableArray<OverflowDemand> Overflow { get; init; }

    /// <summary>The share of other regions' overflow that it can serve.</summary>
    [Id(842)] public double? Admits { get; init; }

    /// <summary>It was away at the submit, and has not found that it could run a replica.</summary>
    [Id(843)] public bool IsUnfit { get; init; }

    /// <summary>What callers have used of their rate limits at the region's silos.</summary>
    [Id(844)] public ImmutableArray<CallerUse> Uses { get; init; }
}

/// <param name="Age">How long ago the region said this.</param>
[GenerateSerializer, Immutable, Alias("ServicePeer")]
internal sealed record ServicePeer(
    [property: Id(0)] ServiceStatus Status,
    [property: Id(1)] TimeSpan Age,
    [property: Id(2)] TimeSpan? RoundTrip);

/// <param name="Definition">Null: the asker has it.</param>
[GenerateSerializer, Immutable, Alias("ServiceDescription")]
internal sealed record ServiceDescription(
    [property: Id(0)] ServiceDefinition? Definition,
    [property: Id(1)] ServiceStatus Status,
    [property: Id(2)] ImmutableArray<Replica> Replicas,
    [property: Id(3)] ImmutableArray<ServicePeer> Peers) : Reply
{
    [Id(4)] public ReplicaEnded? LastFailure { get; init; }

    /// <summary>The open requests of each replica that has any.</summary>
    [Id(5)] public ImmutableArray<ReplicaLoad> Loads { get; init; } = [];

    /// <summary>The replicas to which a proxy sends no requests, because they fail too many.</summary>
    [Id(560)] public ImmutableArray<JobId> Ejected { get; init; }
}

/// <summary>One region's service to another's. Replies <see cref="ServiceCompared"/>.</summary>
/// <param name="Definition">It is sent only to a region that is known to have an older one.</param>
[GenerateSerializer, Immutable, Alias("CompareService")]
internal sealed record CompareService(
    [property: Id(0)] ServiceStatus Status,
    [property: Id(1)] ServiceDefinition? Definition) : Message;

/// <param name="Definition">Null: the asker's is not older.</param>
[GenerateSerializer, Immutable, Alias("ServiceCompared")]
internal sealed record ServiceCompared(
    [property: Id(0)] ServiceStatus Status,
    [property: Id(1)] ServiceDefinition? Definition) : Reply;

[GenerateSerializer, Immutable, Alias("ReplicaLoad")]
internal readonly record struct ReplicaLoad([property: Id(0)] JobId Replica, [property: Id(1)] int Open);

/// <summary>What a proxy has seen of a replica since its last report.</summary>
/// <param name="Ejections">How often in a row it was ejected; 0: it is not ejected now.</param>
[GenerateSerializer, Immutable, Alias("ReplicaOutcomes")]
internal readonly record struct ReplicaOutcomes(
    [property: Id(0)] JobId Replica,
    [property: Id(1)] ServiceVersion Revision,
    [property: Id(2)] ErrorRate Rate,
    [property: Id(3)] int Ejections)
{
    /// <summary>The requests that were answered with 4xx, and may tell of the revision.</summary>
    [Id(840)] public int Rejected { get; init; }

    /// <summary>The requests that were answered with 4xx, and tell only of their caller.</summary>
    [Id(841)] public int Ignored { get; init; }
}

[GenerateSerializer, Immutable, Alias("OverflowDemand")]
internal readonly record struct OverflowDemand([property: Id(0)] RegionId To, [property: Id(1)] double Requests);

/// <param name="Caller">The hash of the caller's name.</param>
[GenerateSerializer, Immutable, Alias("CallerUse")]
internal readonly record struct CallerUse(
    [property: Id(0)] long Caller, [property: Id(1)] double Requests, [property: Id(2)] double Tokens);

/// <summary>A service to its own host: call this webhook. Replies as <see cref="CallWebhook"/> does.</summary>
/// <param name="Text">It holds nothing that a replica has printed, which <paramref name="Cause"/> may.</param>
[GenerateSerializer, Immutable, Alias("CallServiceWebhook")]
internal sealed record CallServiceWebhook(
    [property: Id(0)] string Name,
    [property: Id(1)] ServiceId Service,
    [property: Id(2)] RegionId Region,
    [property: Id(3)] string Type,
    [property: Id(4)] int Revision,
    [property: Id(5)] string Text,
    [property: Id(6)] string? Cause,
    [property: Id(7)] DateTimeOffset At) : Message;

/// <summary>The proxy of a silo to a service, each second. Replies as <see cref="DescribeService"/> does.</summary>
/// <param name="Door">Names the process that reports.</param>
/// <param name="Demand">The requests that this region should have replicas for.</param>
[GenerateSerializer, Immutable, Alias("ReportLoad")]
internal sealed record ReportLoad(
    [property: Id(0)] string Door,
    [property: Id(1)] long Sequence,
    [property: Id(2)] double Demand) : Message
{
    [Id(3)] public int Waiting { get; init; }

    [Id(4)] public ImmutableArray<ReplicaLoad> Loads { get; init; } = [];

    /// <summary>The requests that have ended since the report before.</summary>
    [Id(5)] public RequestCounts Counts { get; init; } = RequestCounts.None;

    /// <summary>The version of the definition that the proxy has.</summary>
    [Id(6)] public ServiceVersion Known { get; init; }

    [Id(560)] public ImmutableArray<ReplicaOutcomes> Outcomes { get; init; }

    [Id(840)] public ImmutableArray<CallerUse> Uses { get; init; }

    /// <summary>A caller is using up its rate limit quickly, so the other regions should hear of it now.</summary>
    [Id(841)] public bool HasBurst { get; init; }
}

/// <summary>A node to a service, whenever this changes. Replies <see cref="Ack"/>.</summary>
/// <param name="Order">Grows with each news of a node, also across its activations.</param>
[GenerateSerializer, Immutable, Alias("ReplicaNews")]
internal sealed record ReplicaNews(
    [property: Id(0)] AttemptId Attempt,
    [property: Id(1)] NodeId Node,
    [property: Id(2)] long Order) : Message
{
    [Id(3)] public bool IsReady { get; init; }

    /// <summary>The node is being drained or the quota is reclaimed, so the replica needs a successor.</summary>
    [Id(4)] public bool MustLeave { get; init; }

    [Id(5)] public bool IsOver { get; init; }

    /// <summary>Rows of 0.3.0 have it. The region now tells the price.</summary>
    [Id(6)] public long? UsdMicrosPerHour { get; init; }

    /// <summary>What the probe sees while the replica is not ready.</summary>
    [Id(560)] public string? Probe { get; init; }
}

/// <summary>The job of a replica to its service, at its end. Replies <see cref="Ack"/>.</summary>
[GenerateSerializer, Immutable, Alias("ReplicaEnded")]
internal sealed record ReplicaEnded(
    [property: Id(0)] JobId Job,
    [property: Id(1)] JobPhase Phase,
    [property: Id(2)] string Why,
    [property: Id(3)] DateTimeOffset At) : Message;

/// <summary>To the own region: how are the others? Replies <see cref="PeersKnown"/>.</summary>
[GenerateSerializer, Immutable, Alias("AskPeers")]
internal sealed record AskPeers : Message
{
    /// <summary>Replicas that serve steadily although earlier ones have failed.</summary>
    [Id(400)] public ImmutableArray<JobId> Recovered { get; init; }

    /// <summary>The replicas without a node, about which a service asks too.</summary>
    [Id(0)] public ImmutableArray<JobId> Replicas { get; init; }

    /// <summary>The replicas whose price a service asks for.</summary>
    [Id(840)] public ImmutableArray<JobId> Placed { get; init; }
}

/// <summary>Why a replica has no node.</summary>
/// <param name="ExpectsCapacity">A pool provides a machine for it.</param>
[GenerateSerializer, Immutable, Alias("PendingReplica")]
internal sealed record PendingReplica(
    [property: Id(0)] JobId Job,
    [property: Id(1)] PendingReason? Reason,
    [property: Id(2)] string? Evidence,
    [property: Id(3)] bool ExpectsCapacity)
{
    /// <summary>Set if it needs borrowed quota: the time in which it would have to give that back.</summary>
    [Id(840)] public TimeSpan? ReclaimBound { get; init; }
}

[GenerateSerializer, Immutable, Alias("PeersKnown")]
internal sealed record PeersKnown([property: Id(0)] ImmutableArray<PeerView> Peers) : Reply
{
    /// <summary>The region that answers is evacuated.</summary>
    [Id(1)] public bool IsEvacuated { get; init; }

    [Id(2)] public ImmutableArray<PendingReplica> Replicas { get; init; }

    /// <summary>The price of <see cref="AskPeers.Placed"/>; null: one of them has none.</summary>
    [Id(840)] public long? UsdMicrosPerHour { get; init; }
}

/// <summary>A region to a node: cut the grace of an attempt that is being stopped. Replies <see cref="Ack"/>.</summary>
[GenerateSerializer, Immutable, Alias("CutGrace")]
internal sealed record CutGrace([property: Id(0)] AttemptId Attempt, [property: Id(1)] TimeSpan Grace) : Message;
