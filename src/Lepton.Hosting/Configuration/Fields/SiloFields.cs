using System.Net;
using static Lepton.Hosting.SettingType;

namespace Lepton.Hosting;

/// <summary>Declares the sections on how a silo listens, stores, waits and forgets.</summary>
internal static class SiloFields
{
    private const long MiB = 1 << 20;

    private static readonly SettingType s_kept = Duration("1m", "36500d");

    private static readonly SettingType s_pemFile = Text.Where<string>(
        file => Path.IsPathRooted(file) && File.Exists(file), "the absolute path of a PEM file");

    public static SettingTable<RegionHttps> Https { get; } = new SettingTable<RegionHttps>(() => new())
        .Field(
            h => h.Listen,
            Text.Where<string>(
                text => IPEndPoint.TryParse(text, out var point) && point.Port > 0,
                "an address of this machine and a port, as in 0.0.0.0:8443"),
            "Where the silo listens, for example behind a load balancer.", "0.0.0.0:8443",
            "the port of the `https` address, on all interfaces")
        .Field(h => h.CertificateLife, Duration("1m", "3650d"),
            "How long [certificates](../operate/machines.md#certificates) last.")
        .Field(
            h => h.PublicAddresses,
            Texts(Text.Where<string>(
                text => Uri.TryCreate(text, UriKind.Absolute, out var uri)
                    && uri is { Scheme: "https", PathAndQuery: "/" },
                "https addresses without a path, as in https://lepton.example/")),
            "Further addresses under which people reach the region, through a "
            + "[reverse proxy](../operate/machines.md#behind-a-reverse-proxy).", "https://lepton.example/");

    public static SettingTable<RegionStore> Store { get; } = new SettingTable<RegionStore>(() => new())
        .Field(s => s.Postgres, ConnectionString,
            "The connection string of a PostgreSQL database. See [several silos](../operate/several-silos.md).",
            "env:LEPTON_POSTGRES", "SQLite")
        .Field(s => s.ManagedIdentity, Flag,
            "The silo signs in to PostgreSQL with its [managed identity](../operate/azure.md#managed-identities).");

    public static SettingTable<RegionSilos> Cluster { get; } = new SettingTable<RegionSilos>(() => new())
        .Field(s => s.AzureTables, ConnectionString,
            "The Azure storage account in whose tables the silos find each other: a connection string, or an address "
            + "for the [managed identity](../operate/azure.md#managed-identities).",
            "https://acme.table.core.windows.net", "in PostgreSQL")
        .Field(s => s.Redis, ConnectionString, "A Redis server at which the silos find each other.",
            "redis.internal:6379", "in PostgreSQL")
        .Field(s => s.Address, TextOrVariable, "The address of this silo for the others.")
        .Field(s => s.ProbeTimeout, Duration("1s", "1m"),
            "A silo that misses three probes of this length is declared dead. Raise it if machines stall for seconds; "
            + "a real failure is then detected later.");

    public static SettingTable<RegionTimes> Times { get; } = new SettingTable<RegionTimes>(() => new())
        .Field(t => t.NodeLease, Duration("1s", "1h"),
            "How long an agent may run its tasks without reaching the silo. It is at least three heartbeats.")
        .Field(t => t.HeartbeatEvery, Duration("50ms", "10m"),
            "The interval between heartbeats of an agent. "
            + "[Large regions](../operate/sizing.md#thousands-of-nodes) lengthen it for idle nodes.")
        .Field(t => t.LeaseMargin, Duration("100ms", "10m"),
            "The extra wait before a node is declared lost, to allow for clock drift.")
        .Field(t => t.DelegationLease, Duration("1s", "1d"),
            "How long a region may run tasks of another region without hearing from it. "
            + "It is at least three times `regionBeatEvery`.")
        .Field(t => t.RegionBeatEvery, Duration("50ms", "10m"), "The interval between messages to each other region.")
        .Field(t => t.OutageLease, Duration("0s", "7d"),
            "How long running work continues after a [graceful shutdown](../concepts/outages.md#a-graceful-shutdown), "
            + "and how long the region waits when most of its nodes fall silent.")
        .Field(t => t.CallDrain, Duration("0s", "1h"),
            "How long the open calls of services may continue after "
            + "[SIGTERM](../guides/service-regions.md#one-address-for-callers). "
            + "Give the silo 60 s more than this to stop.");

    public static SettingTable<RegionLimits> Limits { get; } = new SettingTable<RegionLimits>(() => new())
        .Field(l => l.StoreBytes, AnySize.Where<long>(bytes => bytes is 0 or >= MiB, "1MiB or more, or leave it out"),
            "The size of the database above which new work is refused. Only with SQLite.", "100GiB",
            "the disk's capacity")
        .Field(l => l.StoreQueue, Whole(1, 1_000_000),
            "Writes that may wait for the disk. Further callers are told to retry.")
        .Field(l => l.ArtifactBytes, Size(MiB), "The largest artifact.")
        .Field(l => l.LogBytesPerAttempt, Size(2 * MiB),
            "The log size kept for one attempt. Of a longer log, the beginning (an eighth, at most 1 MiB) and the end "
            + "are kept.")
        .Field(l => l.Inbox, Whole(100, 1_000_000), "Messages that may wait for one state machine.")
        .Field(l => l.AssignmentsPerPass, Whole(1, 100_000), "Tasks placed in one scheduling round.")
        .Field(l => l.Jobs, Whole(1), "The number of all [unfinished jobs](../operate/sizing.md#unfinished-jobs).",
            "100000", "depends on the silo's memory")
        .Field(l => l.JobBytes, Size(MiB), "The size of all unfinished jobs.", "1GiB", "depends on the silo's memory")
        .Field(l => l.TeamJobs, Whole(1), "The number of one team's unfinished jobs.", "20000",
            "three quarters of `jobs`")
        .Field(l => l.TeamJobBytes, Size(MiB), "The size of one team's unfinished jobs.", "256MiB",
            "three quarters of `jobBytes`");

    public static SettingTable<RetentionOptions> Retention { get; } = new SettingTable<RetentionOptions>(() => new())
        .Field(r => r.Jobs, s_kept,
            "How long a job is kept after its end. A repeated submit is recognised as long as its job is kept.",
            "90d", "no limit")
        .Field(r => r.Guests, s_kept, "How long the record of work for another region is kept.", "90d",
            "as long as its job")
        .Field(r => r.Logs, s_kept, "How long a log is kept after its end.", "90d", "as long as its job")
        .Field(r => r.Artifacts, s_kept,
            "How long a copy from another region, or an artifact that no job refers to, is kept after its last use.")
        .Field(r => r.Audit, s_kept, "How long [calls](../operate/sign-in.md#who-did-what) are kept.")
        .Field(r => r.MaxAuditEntries, Whole(1_000), "How many calls are kept.", name: "auditEntries")
        .Field(r => r.MaxLogBytes, Size(MiB),
            "The size of all logs above which the oldest are removed, beginning with those above 8 MiB.",
            "20GiB", "no limit", name: "logBytes")
        .Field(r => r.MaxArtifactBytes, Size(MiB),
            "The size of all artifacts above which the oldest ended jobs lose their working files, and then their "
            + "other files. "
            + "Files that an active or [kept](cli.md#keep) job refers to are never removed.",
            "2TiB", "no limit", name: "artifactBytes")
        .Field(r => r.SweepEvery, Duration("1s", "1d"), "The interval between clean-ups.");

    public static SettingTable<RegionServices> Services { get; } =
        new SettingTable<RegionServices>(() => new() { Domain = "" })
        .Required(
            s => s.Domain,
            (Text with { Read = (map, name) => map.Text(name)?.ToLowerInvariant() }).Where<string>(
                domain => Uri.CheckHostName(domain) == UriHostNameType.Dns && domain.Trim('.') == domain,
                "a domain, as in example.net"),
            "The hosts are `NAME--TEAM` below this domain. It must differ from the dashboard's.", "example.net")
        .Field(s => s.Certificate, s_pemFile, "A certificate for `*.DOMAIN`.", "/etc/lepton/services.pem",
            "a proxy in front of the region has it")
        .Field(s => s.Key, s_pemFile, "The certificate's key.", "/etc/lepton/services.key",
            "in the file of the certificate");
}
