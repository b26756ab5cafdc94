namespace Lepton.Hosting.Tests;

/// <summary>Fleet quotas, limits on the backlog, and settings that other services would misread.</summary>
public sealed class ProductionSettingsTests
{
    private const string Cluster = "store: {postgres: Host=db}\ncluster: ";

    private static readonly string[] s_regions = ["us-east", "eu-west", "ap-south"];

    [Theory]
    [InlineData("fleet: 12, shares: {us-east: 2, eu-west: 1}", 8, 4, 0)]
    [InlineData("fleet: 12", 4, 4, 4)]
    [InlineData("fleet: 1", 0, 0, 1)]
    [InlineData("fleet: 8", 2, 3, 3)]
    public void Each_region_computes_its_share_of_a_fleet_quota_alone(string quota, int east, int west, int south)
    {
        var queues = $"queues: [{{name: default, quotas: [{{kind: gpu, {quota}}}]}}]";

        var shares = s_regions.Select(region => Read(queues, region).ToSettings().Queues[0].Quotas[0].Nominal / 1000);

        Assert.Equal([east, west, south], shares);
    }

    [Fact]
    public void A_silo_of_the_advised_size_takes_100_000_ordinary_jobs_of_one_team()
    {
        // In a container of 2 GiB, .NET may use three quarters.
        var limits = BacklogDefaults.Of(new RegionLimits(), 1536L << 20);

        Assert.InRange(limits.TeamJobs, 100_000, limits.Jobs - 1);
        Assert.InRange(limits.TeamBytes, 100_000 * 500, limits.Bytes - 1);
    }

    [Theory]
    [InlineData("queues: [{name: default, quotas: [{kind: gpu, fleet: 8, nominal: 2}]}]", "does not go with fleet")]
    [InlineData("queues: [{name: default, quotas: [{kind: gpu, nominal: 8, shares: {a: 1}}]}]", "fleet as well")]
    [InlineData("limits: {teamJobs: 0}", "limits.teamJobs")]
    [InlineData("store: {postgres: \"host=db dbname=lepton\"}", "not blanks")]
    [InlineData("store: {postgres: \"postgresql://db/lepton?sslmode=require\"}", "instead of an address")]
    [InlineData(Cluster + "{redis: \"rediss://redis:6380\"}", "instead of a URL")]
    [InlineData(Cluster + "{azureTables: \"http://tables.example\"}", "managed identity")]
    [InlineData(Cluster + "{azureTables: \"https://tables.example?sig=a\"}", "SharedAccessSignature")]
    [InlineData(Cluster + "{address: \"env:NO_SUCH_VARIABLE\"}", "cluster.address is 'env:NO_SUCH_VARIABLE'")]
    [InlineData("store: {managedIdentity: true}", "store.postgres as well")]
    [InlineData("store: {managedIdentity: true, postgres: Host=db;Username=a;SslMode=Require}", "VerifyFull")]
    [InlineData("store: {managedIdentity: true, postgres: Host=localhost}", "a Username")]
    [InlineData("store: {managedIdentity: true, postgres: Host=localhost;Username=a;Password=b}", "no Password")]
    public void Refuses_with_the_cause(string section, string cause) =>
        Assert.Contains(cause, Assert.ThrowsAny<Exception>(() => Read(section)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("https://accounts.google.com")]
    [InlineData("https://login.microsoftonline.com/common/v2.0")]
    public void A_public_issuer_grants_nothing_to_everybody(string url)
    {
        string With(string grant) => $"signIn: {{issuer: {{url: \"{url}\", clientId: lepton, grants: [{grant}]}}}}";

        var refused = Assert.ThrowsAny<Exception>(() => Read(With("{role: viewer}")));

        Assert.Contains("anybody can get a token", refused.Message, StringComparison.Ordinal);
        Assert.NotNull(Read(With("{group: lab.example, role: viewer}")).SignIn);
    }

    private static RegionConfiguration Read(string section, string region = "us-east") => RegionConfigurationFile.Parse(
        $$"""
        region: {{region}}
        siloPort: 11111
        dataFolder: data
        fleet:
          - {region: us-east, gateway: "127.0.0.1:30001", http: "http://127.0.0.1:8080/"}
          - {region: eu-west, gateway: "127.0.0.1:30002", http: "http://127.0.0.1:8081/"}
          - {region: ap-south, gateway: "127.0.0.1:30003", http: "http://127.0.0.1:8082/"}
        {{section}}
        """,
        "region.yaml");
}
