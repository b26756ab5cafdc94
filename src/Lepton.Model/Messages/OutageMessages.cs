using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// A silo to its region: I am about to stop. Replies <see cref="OutageAnnounced"/> once nodes and other regions hold
/// their long leases, or have had their time to fetch them.
/// </summary>
/// <param name="Lease">How long running work may go on without the region.</param>
/// <param name="GoneWithin">How long the silo may still answer heartbeats after the reply.</param>
[GenerateSerializer, Immutable, Alias("AnnounceOutage")]
internal sealed record AnnounceOutage([property: Id(0)] TimeSpan Lease, [property: Id(1)] TimeSpan GoneWithin)
    : Message;

/// <param name="Until">When the long leases end; null: no task runs, so none was needed.</param>
/// <param name="Unleased">Busy nodes that keep the short lease: they were silent, or their agent is leaving.</param>
/// <param name="UnleasedRegions">Regions that share tasks with this one, and agreed on no long lease.</param>
[GenerateSerializer, Immutable, Alias("OutageAnnounced")]
internal sealed record OutageAnnounced(
    [property: Id(0)] DateTimeOffset? Until,
    [property: Id(1)] ImmutableArray<NodeId> Unleased,
    [property: Id(2)] ImmutableArray<RegionId> UnleasedRegions) : Reply;

/// <summary>
/// A region to a node: hand your agent a lease for the outage. Replies <see cref="Ack"/> once a heartbeat was answered
/// so, or <see cref="Refused"/> if the agent cannot take one.
/// </summary>
/// <param name="Owners">The regions whose tasks may run on: the own one, and those that have promised to wait.</param>
[GenerateSerializer, Immutable, Alias("ExtendLease")]
internal sealed record ExtendLease(
    [property: Id(0)] NodeId Node,
    [property: Id(1)] AnnouncedOutage Outage,
    [property: Id(2)] ImmutableArray<RegionId> Owners) : Message;

/// <summary>
/// A region to a silent node: most nodes are silent, so do not give your agent up yet. Replies <see cref="Ack"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("AwaitAgent")]
internal sealed record AwaitAgent([property: Id(0)] DateTimeOffset Until) : Message;

/// <summary>
/// A guest record to its node: the owner is silent, so pause this attempt until the owner confirms it. Replies
/// <see cref="Ack"/> once that is durable, or <see cref="Refused"/> (NotFound).
/// </summary>
[GenerateSerializer, Immutable, Alias("PauseGuest")]
internal sealed record PauseGuest([property: Id(0)] AttemptId Attempt) : Message;
