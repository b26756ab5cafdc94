using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Grains.Placement;
using Lepton.Model;
using Microsoft.Extensions.Hosting;

namespace Lepton.Grains;

/// <summary>What a silo's host does for the grains. A service is null if the host has none.</summary>
/// <remarks>Grains get it with <see cref="GrainSetup"/>: their public constructors cannot name these types.</remarks>
internal sealed record HostServices(
    IHostApplicationLifetime? Lifetime = null,
    CongestionControl? Congestion = null,
    HomeDirectory? Directory = null,
    IStoreProbe? StoreProbe = null,
    DatabaseLink? Database = null,
    IArtifactStore? Artifacts = null,
    IResultFiles? ResultFiles = null,
    IOutputPublisher? Publisher = null,
    IBuddyFiles? BuddyFiles = null,
    IBuddyLogs? BuddyLogs = null,
    IWebhookCaller? Webhooks = null,
    IPoolHost? Pools = null,
    ScheduledSubmitter? SubmitScheduled = null,
    JoinedClusters? JoinedClusters = null,
    Func<RegionCertificate>? Certificate = null,
    Func<ImmutableArray<StoreReport>>? Buckets = null,
    IDeletionHost? Deletions = null,
    SiloAccess? Access = null,
    IStoredFiles? StoredFiles = null);

/// <summary>What agents must know of a silo to choose the users of tasks.</summary>
/// <param name="User">See <see cref="LeaseReply.SiloUser"/>.</param>
internal sealed record SiloAccess(bool HasSignIn, string User);
