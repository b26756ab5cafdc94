using Lepton.Cli.Doctor;
using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Doctor;

public sealed class FleetChecksTests
{
    [Theory]
    [InlineData(0, null)]
    [InlineData(9, null)]
    [InlineData(-3, Finding.IsWarning)]
    [InlineData(15, Finding.IsFailure)]
    public void A_call_of_nine_seconds_is_no_clock_offset(int readAfter, string? level)
    {
        var region = FakeLepton.ARegion("us-east") with { AsOf = FakeLepton.Noon.AddSeconds(readAfter) };

        Assert.Equal(level, FleetChecks.Skew(region, FakeLepton.Noon, FakeLepton.Noon.AddSeconds(9))?.Level);
    }

    [Fact]
    public async Task An_evacuated_region_is_not_shown_as_one_that_lacks_nodes()
    {
        await using var server = await ApiServer.Start();
        var region = FakeLepton.ARegion("us-east", RegionDetail.NoNodes) with { IsEvacuated = true };
        server.Lepton.Regions.Add(region);

        Assert.Matches("us-east.* Evacuated", (await CliRun.Of(server, "regions")).Out);
        Assert.Contains("evacuate us-east --undo", FleetChecks.State(region).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_region_in_quarantine_is_not_shown_as_ready()
    {
        await using var server = await ApiServer.Start();
        var region = FakeLepton.ARegion("us-east") with { QuarantinedUntil = FakeLepton.Noon, Message = "It fails." };
        server.Lepton.Regions.Add(region);

        Assert.Matches("us-east.* Quarantined", (await CliRun.Of(server, "regions")).Out);
        Assert.Matches("warn +region +us-east is in quarantine: It fails", (await CliRun.Of(server, "doctor")).Out);
    }

    [Fact]
    public async Task Warns_of_a_region_that_does_not_check_its_database()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Regions.Add(FakeLepton.ARegion("us-east"));
        server.Lepton.Regions.Add(FakeLepton.ARegion("eu-west") with { DatabaseUnverified = true });

        var said = (await CliRun.Of(server, "doctor")).Out;

        Assert.Contains("eu-west does not check the certificate", said, StringComparison.Ordinal);
        Assert.DoesNotContain("us-east does not check", said, StringComparison.Ordinal);
    }

    [Fact]
    public void Names_what_a_buddy_lacks_and_nothing_for_one_that_is_silent()
    {
        RegionDetail[] regions =
        [
            FakeLepton.ARegion("us-east") with { Buddies = ["eu-west", "ap-south"], Webhooks = ["chat", "mail"] },
            FakeLepton.ARegion("eu-west") with { Webhooks = ["mail"] },
            FakeLepton.ARegion("ap-south", RegionDetail.Unreachable),
        ];
        QueueDetail[] queues = [Queue("us-east", "default"), Queue("us-east", "nlp"), Queue("eu-west", "default")];

        var finding = Assert.Single(BuddyChecks.Settings(regions, queues));

        Assert.Equal("eu-west, a buddy of us-east, lacks queue nlp, webhook chat", finding.Message);
    }

    [Fact]
    public void A_quota_without_a_guarantee_is_one_warning_for_all_regions()
    {
        QueueDetail[] queues = [Queue("us-east", "nlp"), Queue("eu-west", "nlp")];

        var finding = Assert.Single(QueueChecks.All([.. queues.Select(queue => queue with { Warning = "why" })]));

        Assert.Equal("us-east, eu-west: why", finding.Message);
        Assert.Empty(QueueChecks.All(queues));
    }

    [Fact]
    public void Names_the_share_that_a_lost_region_holds()
    {
        QueueAmount share = new() { Kind = "gpu", Held = 0, Borrowed = 0, Quota = 2000, FleetQuota = 7000 };
        Page<QueueDetail> page =
            new() { Items = [Queue("us-east", "nlp") with { Amounts = [share] }], Total = 1, Truncated = false };

        var found = QueueChecks.LostShares(page with { Missing = [new() { Region = "eu-west", Why = "silent" }] });

        Assert.Equal(
            "queue nlp cannot use 5 of its fleet quota of 7 gpu: that share is in eu-west",
            Assert.Single(found).Message);
        Assert.Empty(QueueChecks.LostShares(page));
    }

    [Fact]
    public void Warns_of_missing_queues_and_limits_only_where_teams_share_the_fleet()
    {
        ApiKeyDetail[] keys = [Key("nlp"), Key("vision")];
        var (shared, own) = (Queue("us-east", "default"), Queue("us-east", "nlp") with { Teams = ["nlp"] });

        Assert.Collection(
            QueueChecks.Unlimited([shared, shared with { Region = "eu-west" }], [keys[0]], ["vision"]),
            found => Assert.StartsWith("2 teams share one queue", found.Message, StringComparison.Ordinal),
            found => Assert.Contains("default may submit priority 100", found.Message, StringComparison.Ordinal));
        Assert.Empty(QueueChecks.Unlimited([shared], [keys[0], keys[1] with { State = "Revoked" }], ["nlp"]));
        Assert.Empty(QueueChecks.Unlimited([shared with { MaxPriority = 50 }, own], keys, []));

        static ApiKeyDetail Key(string team) => new()
        {
            Id = team, Name = team, Kind = "Key", State = "Active", Role = AccessRoles.Submitter, Team = team,
            CreatedAt = FakeLepton.Noon, CreatedBy = "admin", ExpiresAt = FakeLepton.Noon.AddDays(90),
        };
    }

    private static QueueDetail Queue(string region, string name) =>
        new() { Region = region, Name = name, Weight = 1, Share = 0, Waiting = 0, Amounts = [] };
}
