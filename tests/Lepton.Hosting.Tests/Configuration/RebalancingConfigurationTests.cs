using Lepton.Model;

namespace Lepton.Hosting.Tests;

/// <summary>What a region's file says about moves of running work, and about who votes for their coordinator.</summary>
public sealed class RebalancingConfigurationTests
{
    private static readonly RegionId East = new("us-east");
    private static readonly RegionId West = new("eu-west");
    private static readonly RegionId Witness = new("witness");

    [Fact]
    public void Proposes_unless_the_file_says_otherwise()
    {
        var usual = Read("").ToSettings().Rebalancing;
        Assert.Equal((RebalancingMode.Propose, 2d, 100), (usual.Mode, usual.Margin, usual.MovesPerHour));

        var own = Read(
            """
            rebalancing:
              mode: automatic
              every: 90s
              margin: 1.5
              movesPerHour: 7
              minimumRun: 1h
              within: off
              lambda: 2h
              targetUtilisation: 0.7
            """).ToSettings().Rebalancing;
        Assert.Equal((RebalancingMode.Propose, RebalancingMode.Off), (usual.Within, own.Within));
        Assert.Equal((RebalancingMode.Automatic, 1.5, 7), (own.Mode, own.Margin, own.MovesPerHour));
        Assert.Equal((TimeSpan.FromSeconds(90), TimeSpan.FromHours(1)), (own.Every, own.MinimumRun));
        Assert.Equal(usual.NearlyDone, own.NearlyDone);
        Assert.Equal((new UtilisationGoal(60, 0.85), new UtilisationGoal(7200, 0.7)), (usual.Goal, own.Goal));
    }

    [Theory]
    [InlineData("mode: always", "rebalancing.mode is 'always'. Expected one of off, propose, automatic")]
    [InlineData("within: always", "rebalancing.within is 'always'. Expected one of off, propose, automatic")]
    [InlineData("margin: 0.5", "rebalancing.margin is '0.5'")]
    [InlineData("every: 1s", "rebalancing.every is '1s'")]
    [InlineData("targetUtilisation: 85", "rebalancing.targetUtilisation is '85'. Expected 0 to 1")]
    [InlineData("moves: 3", "moves")]
    public void Refuses_what_it_cannot_mean(string line, string named)
    {
        var refused = Assert.Throws<InvalidDataException>(() => Read($"rebalancing:\n  {line}"));
        Assert.Contains(named, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_witness_votes_and_has_no_work()
    {
        var region = Read(
            "  - { region: witness, gateway: '127.0.0.1:30003', http: 'http://127.0.0.1:5003/', seatOnly: true }");
        var settings = region.ToSettings();
        Assert.Equal([East, West], settings.Fleet);
        Assert.Equal([West, East, Witness], settings.Voters.Order());
        Assert.False(region.IsSeatOnly);
        Assert.DoesNotContain(region.ToDirectory().Regions, r => r.Region == Witness);
        Assert.Equal(5003, region.ToDirectory().Of(Witness).Http.Port);
        Assert.True((region with { Region = "witness" }).IsSeatOnly);
        var error = Assert.Single(RegionConfigurationValidator.Errors(region with
        {
            Region = "witness", Planning = new RegionPlanning { StandbyNodes = 1 },
        }));
        Assert.Contains("a witness has no work", error.ToString(), StringComparison.Ordinal);
    }

    /// <param name="more">Lines behind those of a fleet of two.</param>
    private static RegionConfiguration Read(string more) => RegionConfigurationFile.Parse(
        $$"""
        region: us-east
        siloPort: 11111
        dataFolder: data/us-east
        fleet:
          - { region: us-east, gateway: '127.0.0.1:30001', http: 'http://127.0.0.1:5001/' }
          - { region: eu-west, gateway: '127.0.0.1:30002', http: 'http://127.0.0.1:5002/' }
        {{more}}
        """,
        "us-east.yaml");
}
