using System.Net;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>What a region's silo is told in its file: who it is, where it listens and keeps its data, who the others are, times, limits, prices, links.</summary>
public sealed record RegionConfiguration
{
    /// <summary>Name of this region, one of <see cref="Fleet"/>; its entry there says where this silo's gateway and API listen.</summary>
    public required string Region { get; init; }

    /// <summary>Port among the silos of the region. 1 to 65,535.</summary>
    public required int SiloPort { get; init; }

    /// <summary>Folder for rows, artifacts and logs; made when absent. In a file: relative to the file.</summary>
    public required string DataFolder { get; init; }

    /// <summary>All regions, this one among them.</summary>
    public required IReadOnlyList<FleetMember> Fleet { get; init; }

    /// <summary>How other machines reach this silo; counts where its entry in <see cref="Fleet"/> has an https address.</summary>
    public RegionHttps Https { get; init; } = new();

    /// <summary>
    /// Address of this machine in the region's private network: programs there reach the Orleans gateway at it, by TLS.
    /// Null = the gateway serves its own machine only.
    /// </summary>
    public string? PrivateAddress { get; init; }

    /// <summary>Where the rows are; left out = SQLite in <see cref="DataFolder"/>.</summary>
    public RegionStore Store { get; init; } = new();

    /// <summary>How several silos of the region find each other; null = there is one.</summary>
    public RegionSilos? Cluster { get; init; }

    /// <summary>Times; left out = defaults.</summary>
    public RegionTimes Times { get; init; } = new();

    /// <summary>Limits; left out = defaults.</summary>
    public RegionLimits Limits { get; init; } = new();

    /// <summary>Room for what cannot start, and for what lost its place; left out = defaults.</summary>
    public RegionPlanning Planning { get; init; } = new();

    /// <summary>Moves of running work to other regions; left out = defaults.</summary>
    public RegionRebalancing Rebalancing { get; init; } = new();

    /// <summary>How long what is over is kept; left out = defaults.</summary>
    public RetentionOptions Retention { get; init; } = new();

    /// <summary>
    /// The regions that may keep a copy of this one's jobs and take them over, best first; left out = none.
    /// </summary>
    public IReadOnlyList<string>? Buddies { get; init; }

    /// <summary>The addresses that jobs may have called at their end; left out = none.</summary>
    public IReadOnlyList<WebhookEntry>? Webhooks { get; init; }

    /// <summary>The buckets and web servers that jobs may name; left out = none.</summary>
    public IReadOnlyList<StoreEntry>? Stores { get; init; }

    /// <summary>The bucket for large artifacts and checkpoints; left out = <see cref="DataFolder"/>.</summary>
    public StoreEntry? Artifacts { get; init; }

    /// <summary>Null: services have hosts of their own only below <c>localhost</c>.</summary>
    public RegionServices? Services { get; init; }

    /// <summary>How people and programs sign in; left out = nobody does, and the silo serves its own machine only.</summary>
    public RegionSignIn? SignIn { get; init; }

    /// <summary>Least of the silo's own log lines that are shown: error (default), warning, information, debug.</summary>
    public string Log { get; init; } = "error";

    /// <summary>Prices per hour by item (<c>cpu</c> or a device model); left out = <see cref="RegionDefaults"/>.</summary>
    public IReadOnlyList<PriceEntry>? Prices { get; init; }

    /// <summary>Links to other regions; left out = <see cref="RegionDefaults"/>.</summary>
    public IReadOnlyList<LinkEntry>? Links { get; init; }

    /// <summary>Queues and cohorts; left out = one queue, <c>default</c>, without limits.</summary>
    public IReadOnlyList<QueueEntry>? Queues { get; init; }

    /// <summary>What teams may spend in a month; left out = any amount.</summary>
    public IReadOnlyList<BudgetEntry>? Budgets { get; init; }

    /// <summary>The machines that the region rents while work waits for them; left out = none.</summary>
    public IReadOnlyList<PoolEntry>? Pools { get; init; }

    /// <summary>The provider of each pool. In a file it stands in its pool.</summary>
    public IReadOnlyList<ProviderEntry> Providers { get; init; } = [];

    /// <summary>The pools as a file writes them, each with its provider.</summary>
    internal IReadOnlyList<PoolEntry>? PoolsInFile
    {
        get => Pools?.Select(pool => pool with { Provider = PoolSection.ProviderOf(this, pool.Name) }).ToList();
        init => (Pools, Providers) = PoolSection.Separate(value ?? [], Providers);
    }

    /// <summary>The folder of the region's file, in which the commands of providers run.</summary>
    internal string FileFolder { get; init; } = ".";

    /// <summary>
    /// The region goes on although its store began empty and others remember it. Said for one start, never in a file.
    /// </summary>
    public bool BeginAnew { get; init; }

    /// <summary>How the region gets its certificate. Said for one start, never in a file; one that was used changes nothing.</summary>
    public Invitation? Invitation { get; init; }

    /// <summary>It is the organisation's first region and makes its authority. Said for one start, never in a file.</summary>
    public bool IsFirst { get; init; }

    /// <summary>The tokens by which bridges join, by the names of their clusters. They are never in a file.</summary>
    internal IReadOnlyDictionary<string, string> ClusterTokens { get; init; } =
        System.Collections.Immutable.ImmutableDictionary<string, string>.Empty;

    public RegionId Id => new(Region);

    /// <summary>The region's rows.</summary>
    public string StateFile => Folder.Store;

    /// <summary>Where the rows are, for people: a file, or a database without its password.</summary>
    public string StorePlace => ToPostgres() is { } postgres ? PostgresText.NameOf(postgres) : StateFile;

    /// <summary>What lies where in <see cref="DataFolder"/>.</summary>
    public RegionFolder Folder => new(DataFolder);

    /// <summary>It votes for the coordinator and does nothing else.</summary>
    public bool IsSeatOnly => Self.SeatOnly;

    /// <summary>Base address of this silo's REST API and data endpoints, for programs of its own machine.</summary>
    public Uri Http => new(Self.Http);

    /// <summary>Where people and other machines reach it; null: nobody does.</summary>
    public Uri? Public => Self.Https is { } address ? new Uri(address) : null;

    public IPEndPoint Gateway => HostPort.Loopback(Self.Gateway);

    /// <summary>Where programs on other machines reach the Orleans gateway; null: they do not.</summary>
    public IPEndPoint? PrivateGateway =>
        PrivateAddress is null ? null : new(IPAddress.Parse(PrivateAddress), Gateway.Port);

    /// <summary>What listens: name and port.</summary>
    public IReadOnlyList<(string What, int Port)> Ports =>
        [("API", Http.Port), ("silo", SiloPort), ("gateway", Gateway.Port), .. HttpsPorts];

    private (string, int)[] HttpsPorts => Public is { } address ? [("HTTPS", Https.At(address).Port)] : [];

    private FleetMember Self => Fleet.First(f => f.Region == Region);

    /// <summary>Addresses of all regions.</summary>
    public RegionDirectory ToDirectory() => new(Id, [.. Fleet.Where(f => !f.SeatOnly).Select(Endpoint)])
    {
        Witnesses = [.. Fleet.Where(f => f.SeatOnly).Select(Endpoint)],
    };

    public SqliteStoreOptions ToStore() => new() { Path = StateFile, QueueLimit = Limits.StoreQueue, MaxSizeBytes = Limits.StoreBytes };

    /// <summary>Null = <see cref="ToStore"/>.</summary>
    public PostgresStoreOptions? ToPostgres() => Store.Postgres is not { } text ? null : new()
    {
        ConnectionString = text.Reveal(), Region = Region, QueueLimit = Limits.StoreQueue, IsAlone = Cluster is null,
        UsesManagedIdentity = Store.ManagedIdentity,
    };

    public ArtifactOptions ToArtifacts() => new()
    {
        Root = Folder.ArtifactRoot, MaxArtifactBytes = Limits.ArtifactBytes, IsShared = Cluster is not null,
        LinkLimits = (Links ?? []).Where(link => link.MaxMegabitPerSecond is not null)
            .ToDictionary(link => link.To, link => link.MaxMegabitPerSecond!.Value),
    };

    public LogOptions ToLogs() => new()
    {
        Root = Folder.LogRoot,
        MaxBytesPerAttempt = Limits.LogBytesPerAttempt,
        SegmentBytes = Math.Min(1L << 20, Limits.LogBytesPerAttempt / 8),
    };

    /// <summary>What the machines of the region know of it.</summary>
    public RegionSettings ToSettings()
    {
        var fleet = Fleet.Where(f => !f.SeatOnly).Select(f => new RegionId(f.Region)).ToList();
        return new RegionSettings
        {
            Region = Id,
            Fleet = [.. fleet],
            Witnesses = [.. Fleet.Where(f => f.SeatOnly).Select(f => new RegionId(f.Region))],
            BeginAnew = BeginAnew,
            NodeLease = Times.NodeLease,
            HeartbeatEvery = Times.HeartbeatEvery,
            LeaseMargin = Times.LeaseMargin,
            DelegationLease = Times.DelegationLease,
            RegionBeatEvery = Times.RegionBeatEvery,
            OutageLease = Times.OutageLease,
            InboxLimit = Limits.Inbox,
            Backlog = BacklogDefaults.Of(Limits, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes),
            Buddies = Buddies is null ? default : [.. Buddies.Select(buddy => new RegionId(buddy))],
            Webhooks = [.. (Webhooks ?? []).Select(webhook => webhook.ToSettings())],
            Stores = [.. (Stores ?? []).Select(store => store.ToSettings(Region))],
            JobRetention = Retention.Bookkeeping,
            KeepsJobs = Retention.KeepsJobs,
            AssignmentsPerPass = Limits.AssignmentsPerPass,
            StandbyNodes = Planning.StandbyNodes,
            StandbyPercent = (double)Planning.StandbyPercent,
            RepairPercent = (double)Planning.RepairPercent,
            MinimumRun = Planning.MinimumRun,
            ReserveAfter = Planning.ReserveAfter,
            Reservations = Planning.Reservations,
            LoadWeight = (double)Planning.LoadWeight,
            PriceWeight = (double)Planning.PriceWeight,
            LatencyWeight = (double)Planning.LatencyWeight,
            Rebalancing = Rebalancing.ToSettings(),
            Prices = Prices is null
                ? RegionDefaults.PricesOf(Id)
                : new PriceBook("configured", [.. Prices.OrderBy(p => p.IsInOtherWords).Select(p => new Price(ResourceWords.NameOf(p.Item), Micros(p.UsdPerHour), p.SpotUsdPerHour is { } spot ? Micros(spot) : null))]),
            Links = Links is null
                ? RegionDefaults.LinksFrom(Id, fleet)
                : new LinkTable([.. Links.Select(l => new Link(Id, new RegionId(l.To), l.RoundTripMs, l.MegabitPerSecond, Micros(l.EgressUsdPerGb)))]),
            Queues = [.. (Queues ?? []).Select(q => q.ToSettings(Id, fleet))],
            Budgets = [.. (Budgets ?? []).Select(budget => budget.ToSettings(Id, fleet))],
            Pools = [.. (Pools ?? []).Select(pool => pool.ToSettings())],
            ChargeEvery = TimeSpan.FromSeconds(Math.Min(30, Times.NodeLease.TotalSeconds * 2)),
            UsageHalfLife = Planning.UsageHalfLife ?? TimeSpan.FromDays(7),
        };
    }

    /// <summary>The own one as programs of this machine reach it, the others as this machine does.</summary>
    private RegionEndpoint Endpoint(FleetMember member)
    {
        var id = new RegionId(member.Region);
        return member.Https is { } https && member.Region != Region
            ? new RegionEndpoint(id, new Uri(https).Authority, new Uri(https)) { Residency = [.. member.Residency] }
            : new RegionEndpoint(id, HostPort.Loopback(member.Gateway).ToString(), new Uri(member.Http)) { Residency = [.. member.Residency] };
    }

    /// <summary>Who the region is and where its keys lie; null: it has no https address and needs none.</summary>
    public RegionIdentityOptions? ToIdentity() => Public is not { } address ? null
        : new RegionIdentityOptions(Folder.Identity, new MachineName(IsSeatOnly ? MachineRole.Witness : MachineRole.Region, Region), address, Https.CertificateLife)
        {
            Invitation = Invitation,
            ClusterTokens = ClusterTokens,
            IsFirst = IsFirst || Fleet.Count == 1,
            IsShared = Cluster is not null,
            InFile = this.Entries(),
            HasSignIn = SignIn is { Required: true },
            PublicAddresses = [.. (Https.PublicAddresses ?? []).Append(SignIn?.Issuer?.Address)
                .OfType<string>().Select(address => new Uri(address))],
            AddressOf = region => Fleet.FirstOrDefault(f => f.Region == region)?.Https is { } https ? new Uri(https) : null,
        };

    private static long Micros(decimal usd) => (long)decimal.Round(usd * 1_000_000m);
}

/// <summary>One region as the others reach it.</summary>
/// <param name="Gateway">host:port of its Orleans gateway, for programs of its own machine.</param>
/// <param name="Http">Base address of its REST API and data endpoints, without sign-in, for programs of its own machine.</param>
public sealed record FleetMember(string Region, string Gateway, string Http)
{
    /// <summary>Labels that <c>placement.residency</c> of a job may name, as in <c>eu</c> or <c>gdpr</c>; the same in the file of every region. At most 20.</summary>
    public IReadOnlyList<string> Residency { get; init; } = [];

    /// <summary>Where people and machines elsewhere reach it, <c>https://10.0.0.1:8443/</c>; null: nobody does, all regions are on one machine.</summary>
    public string? Https { get; init; }

    /// <summary>A witness: it votes for the coordinator, and has no nodes, no work and no API.</summary>
    public bool SeatOnly { get; init; }
}

/// <summary>Times of a region; all may be left out.</summary>
public sealed record RegionTimes
{
    /// <summary>Right of an agent to run its attempts unheard. Default 15 s; 1 s to 1 h, at least three heartbeats.</summary>
    public TimeSpan NodeLease { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Pause between heartbeats. Default 1 s; 50 ms to 10 min.</summary>
    public TimeSpan HeartbeatEvery { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Wait beyond the lease before a node is fenced. Default 5 s; 100 ms to 10 min.</summary>
    public TimeSpan LeaseMargin { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Right of a region to run another's work unheard. Default 60 s; 1 s to 1 day, at least three beats.</summary>
    public TimeSpan DelegationLease { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Pause between beats among regions. Default 1 s; 50 ms to 10 min.</summary>
    public TimeSpan RegionBeatEvery { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long running work goes on after an orderly stop of the silo. Default 1 h; 0 to 7 days.</summary>
    public TimeSpan OutageLease { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How long the open calls of services may continue when the silo is asked to stop.</summary>
    public TimeSpan CallDrain { get; init; } = TimeSpan.FromSeconds(30);
}

/// <summary>What a region takes at most; all may be left out.</summary>
public sealed record RegionLimits
{
    /// <summary>Size of the store's file beyond which new work is refused. Default 0 = the disk's; else 1 MiB or more.</summary>
    public long StoreBytes { get; init; }

    /// <summary>Batches that wait for the disk; beyond, callers are told "busy". Default 8,192; 1 to 1,000,000.</summary>
    public int StoreQueue { get; init; } = 8_192;

    /// <summary>Largest artifact. Default 1 TiB; 1 MiB or more.</summary>
    public long ArtifactBytes { get; init; } = 1L << 40;

    /// <summary>
    /// Bytes kept of one attempt's log: of a longer one the beginning and the end. Default 2 GiB; 2 MiB or more.
    /// </summary>
    public long LogBytesPerAttempt { get; init; } = 2L << 30;

    /// <summary>Messages a machine holds unhandled before it answers "busy". Default 10,000; 100 to 1,000,000.</summary>
    public int Inbox { get; init; } = 10_000;

    /// <summary>Assignments of one planning pass. Default 2,000; 1 to 100,000.</summary>
    public int AssignmentsPerPass { get; init; } = 2_000;

    /// <summary>Unfinished jobs of all teams. Null: as many as the silo's memory allows.</summary>
    public int? Jobs { get; init; }

    /// <summary>The size of all unfinished jobs. Null: as much as the silo's memory allows.</summary>
    public long? JobBytes { get; init; }

    /// <summary>Unfinished jobs of one team. Null: three quarters of <see cref="Jobs"/>.</summary>
    public int? TeamJobs { get; init; }

    /// <summary>The size of one team's unfinished jobs. Null: three quarters of <see cref="JobBytes"/>.</summary>
    public long? TeamJobBytes { get; init; }
}

/// <summary>A price in USD per hour; spot left out = not sold as spot.</summary>
public sealed record PriceEntry(string Item, decimal UsdPerHour, decimal? SpotUsdPerHour = null)
{
    /// <summary>Of several that say the same, one that uses the name itself counts before the others.</summary>
    internal bool IsInOtherWords => Item != ResourceWords.NameOf(Item);

    internal bool SaysTheSameAs(PriceEntry other) =>
        string.Equals(ResourceWords.NameOf(Item), ResourceWords.NameOf(other.Item), StringComparison.OrdinalIgnoreCase);
}

/// <summary>The way to another region.</summary>
public sealed record LinkEntry(string To, double RoundTripMs, double MegabitPerSecond, decimal EgressUsdPerGb)
{
    /// <summary>The most that a silo sends there of artifacts and checkpoints; null: no limit.</summary>
    public double? MaxMegabitPerSecond { get; init; }
}
