using Lepton.Client;

namespace Lepton.EndToEnd.Tests.Data;

/// <summary>A web server lies in us-east, which asks a micro for each byte. Tasks in eu-west read from it.</summary>
[LongTier]
public sealed class EgressTests
{
    private const string East = "us-east", West = "eu-west";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_input_from_another_region_is_charged_once_in_both_sources()
    {
        using var web = new TinyWebServer();
        await using var fleet = new SiloFleet(East, West);
        var trusted = (Name: "SSL_CERT_FILE", Value: Path.Combine(fleet.Home, "web.pem"));
        await File.WriteAllTextAsync(trusted.Value, web.CertificatePem, Cancel);
        foreach (var (region, other, usd) in new[] { (East, West, 1000), (West, East, 1) })
        {
            string[] lines =
            [
                $"stores: [{{prefix: '{web.Address}/open/', region: {East}}}]",
                $"links: [{{to: {other}, roundTripMs: 1, megabitPerSecond: 1000, egressUsdPerGb: {usd}}}]",
            ];
            await File.AppendAllLinesAsync(fleet.FileOf(region), lines, Cancel);
            fleet.StartSilo(region, trusted);
        }

        fleet.StartAgent(West, "n01", [], trusted);
        await fleet.Eventually("both regions", East, async c =>
            (await c.ListRegionsAsync()).Items.Sum(region => region.ReadyNodes) == 1);
        var (lepton, began) = (fleet.Client(East), DateTimeOffset.UtcNow);
        var spec = $$"""
            apiVersion: lepton.dev/v1
            kind: TaskArray
            name: reads
            array: {count: 3}
            inputs: {a: '{{web.Address}}/open/a'}
            run: cat ${inputs.a}
            """;
        var job = (await lepton.SubmitAsync(spec, new SubmitOptions(), Cancel)).Job;
        await fleet.Eventually("the end", East, async c => (await c.GetJobAsync(job)).State == "Succeeded");

        var once = TinyWebServer.Text.Length / 1e6m;
        var egress = new CostFilter { From = began, By = ["kind", "region"], Filter = "kind:egress" };
        var item = Assert.Single((await lepton.GetCostAsync(egress, Cancel)).Items);
        Assert.Equal((once, West), (item.Usd, item.Key["region"]));
        await fleet.Eventually("the ledger", East, async c =>
            (await c.GetCostAsync(egress with { Source = "ledger" })).Usd == once);
        var table = await CommandLine.RunHere(fleet.Server(East), "cost", "--by", "kind");
        Assert.Matches(@"\negress +<\$0.01", table.Output);
        using var http = HttpLepton.NewHttpClient(fleet.Server(East));
        var csv = await http.GetStringAsync(new Uri("api/v1/cost?by=kind&format=csv", UriKind.Relative), Cancel);
        Assert.Contains(FormattableString.Invariant($"\negress,{once}"), csv, StringComparison.Ordinal);
    }
}
