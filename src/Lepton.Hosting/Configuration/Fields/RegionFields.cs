using static Lepton.Hosting.SettingScope;
using static Lepton.Hosting.SettingType;

namespace Lepton.Hosting;

/// <summary>Declares the top level of the region file, and whom each section belongs to.</summary>
internal static class RegionFields
{
    private static readonly SettingTable<FleetMember> s_member =
        new SettingTable<FleetMember>(() => new("", "127.0.0.1:30001", "http://127.0.0.1:8080/"))
        .Required(m => m.Region, Identifier, "The region's name.", "us-east")
        .Field(m => m.Https, Text, "Its address for [other machines](../operate/machines.md).",
            "https://10.0.0.1:8443/")
        .Required(m => m.Gateway, Text, "Its Orleans gateway, for programs on the same machine.",
            "127.0.0.1:30001", unless: "https")
        .Required(m => m.Http, Text, "Its REST API, for programs on the same machine.",
            "http://127.0.0.1:8080/", unless: "https")
        .Field(m => m.Residency, Texts(Identifier).Count(0, 20, "labels"),
            "Labels that jobs may name under [`placement.residency`](job-placement.md#residency).", "eu")
        .Field(m => m.SeatOnly, Flag, "Marks a [witness](../concepts/rebalancing.md#a-witness).");

    public static SettingTable<RegionConfiguration> File { get; } = new SettingTable<RegionConfiguration>(
            () => new() { Region = "", SiloPort = 11111, DataFolder = "", Fleet = [] })
        .Required(c => c.Fleet, Entries(s_member), "The [regions](region-file.md#the-fleet), this one among them.",
            "[...]")
        .Required(c => c.Region, Identifier, "The name of this region.", "us-east")
        .Field(c => c.SiloPort, Whole(1, 65_535),
            "The [port](../operate/operations.md#ports) on which the region's silos reach each other. "
            + "It is required unless `fleet` has `https` addresses.")
        .Required(
            c => c.DataFolder,
            Text.Where<string>(folder => !string.IsNullOrWhiteSpace(folder), "a folder").Where<string>(
                folder => !folder.StartsWith('~'), "the folder written out: only shells know what ~ is")
                with { Range = "a folder, without ~ or variables" },
            "The folder of the database, artifacts and logs, relative to the file.", "data/us-east")
        .Field(c => c.Https, Section(SiloFields.Https), "How other machines reach the silo.")
        .Field(c => c.PrivateAddress, Text,
            "The address of this machine in the region's private network. "
            + "[.NET programs](dotnet-client.md#from-another-machine) there reach the Orleans gateway at it, by TLS. "
            + "It needs `https` and `signIn`, and equals `cluster.address` if there is one.",
            "10.0.0.11", "the gateway serves its own machine only")
        .Field(c => c.Store, Section(SiloFields.Store), "The database of the region's state.",
            unset: "SQLite in `dataFolder`")
        .Field(c => c.Cluster, Section(SiloFields.Cluster),
            "The region has [several silos](../operate/several-silos.md). It needs `store.postgres`, and may be `{}`.",
            unset: "one silo")
        .Field(c => c.Times, Section(SiloFields.Times), "Leases and heartbeats. Keep them the same in all regions.")
        .Field(c => c.Limits, Section(SiloFields.Limits), "What the region accepts at most.")
        .Field(c => c.Retention, Section(SiloFields.Retention),
            "Rules that [delete ended jobs](../operate/storage.md). Without them, jobs stay with their files and logs. "
            + "While another region is unreachable, only checkpoints that have been replaced expire.")
        .Field(c => c.Log, OneOf(RegionConfigurationValidator.LogLevels), "The lowest level of the silo's own log.")
        .Field(c => c.Artifacts, Section(DataFields.Store),
            "A [bucket for large artifacts and checkpoints](../guides/data-outputs.md). It takes `prefix`, "
            + "`endpoint`, `s3Region`, `accessKey` and `secretKey`.", unset: "`dataFolder`")
        .Field(c => c.Services, Section(SiloFields.Services),
            "The [hosts of services](../guides/service-calls.md#pages-in-a-browser).")
        .Field(c => c.PoolsInFile, Entries(PoolFields.Pool),
            "The [machines that the region rents](region-file.md#pools) while work waits for them.", name: "pools")
        .Field(c => c.Queues, Entries(QueueFields.Queue).Count(0, 10_000, "queues and cohorts"),
            "[Queues and quotas](../concepts/scheduling.md#queues-and-quotas).",
            unset: "one queue, `default`, without limits", scope: Fleet)
        .Field(c => c.Budgets, Entries(QueueFields.Budget),
            "What teams [may spend in a month](../operate/cost.md#a-budget-for-a-team).", scope: Fleet)
        .Field(c => c.SignIn, Section(AccessFields.SignIn), "How people and programs [sign in](../operate/sign-in.md).",
            unset: "no authentication", scope: Fleet)
        .Field(c => c.Webhooks, Entries(AccessFields.Webhook),
            "URLs that are [called when a job stalls or ends](../guides/webhooks.md).", scope: Fleet)
        .Field(c => c.Stores, Entries(DataFields.Store),
            "The [buckets and web servers](region-file.md#stores) that jobs may name.", scope: Fleet)
        .Field(c => c.Rebalancing, Section(PlanningFields.Rebalancing),
            "When running work [moves to another region or node](../concepts/rebalancing.md).", scope: Fleet)
        .Field(c => c.Planning, Section(PlanningFields.Planning),
            "Standby nodes, reservations, and how other regions are chosen.", scope: Fleet)
        .Field(c => c.Prices, Entries(PlanningFields.Price), "What cores and devices [cost](../operate/cost.md).",
            unset: "built in for us-east, eu-west and ap-south; none for others", scope: Fleet)
        .Field(c => c.Links, Entries(DataFields.Link), "The network link to each other region.",
            unset: "built in among us-east, eu-west and ap-south", scope: Fleet)
        .Field(c => c.Buddies, Texts(),
            "Regions that keep a [copy of this region's jobs](../concepts/buddies.md), best first.", "eu-west",
            scope: Fleet);
}
