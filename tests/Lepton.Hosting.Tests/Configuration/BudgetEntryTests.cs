using Lepton.Model;

namespace Lepton.Hosting.Tests.Configuration;

public sealed class BudgetEntryTests
{
    private static readonly string[] s_regions = ["ap-south", "eu-west", "us-east"];

    [Theory]
    [InlineData("", 33_333_334)]
    [InlineData(", shares: {ap-south: 2, eu-west: 1}", 66_666_667)]
    public void The_shares_of_a_fleet_add_up_to_its_budget(string shares, long ofFirst)
    {
        var budgets = $"[{{team: nlp, fleetMonthlyUsd: 100{shares}}}]";

        var own = s_regions.Select(region => Assert.Single(Read(region, budgets).Budgets).UsdMicros).ToList();

        Assert.Equal((ofFirst, 100_000_000), (own[0], own.Sum()));
    }

    [Theory]
    [InlineData("[{team: nlp}]", "monthlyUsd")]
    [InlineData("[{team: nlp, monthlyUsd: -1}]", "budgets[0].monthlyUsd is '-1'")]
    [InlineData("[{team: nlp, monthlyUsd: 1, fleetMonthlyUsd: 2}]", "does not go with fleetMonthlyUsd")]
    [InlineData("[{team: nlp, monthlyUsd: 1, onExceed: stop}]", "warn, hold or refuse")]
    [InlineData("[{team: nlp, monthlyUsd: 1}, {team: nlp, monthlyUsd: 2}]", "one budget for each team")]
    public void A_wrong_budget_is_refused(string budgets, string words) => Assert.Contains(
        words, Assert.Throws<InvalidDataException>(() => Read("us-east", budgets)).Message, StringComparison.Ordinal);

    private static RegionSettings Read(string region, string budgets) => RegionConfigurationFile.Parse(
        $$"""
        region: {{region}}
        dataFolder: data
        siloPort: 11111
        fleet:
          - {region: ap-south, gateway: "127.0.0.1:30001", http: "http://127.0.0.1:8081/"}
          - {region: eu-west, gateway: "127.0.0.1:30002", http: "http://127.0.0.1:8082/"}
          - {region: us-east, gateway: "127.0.0.1:30003", http: "http://127.0.0.1:8083/"}
        budgets: {{budgets}}
        """,
        "file").ToSettings();
}
