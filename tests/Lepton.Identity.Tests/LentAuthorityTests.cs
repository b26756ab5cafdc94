namespace Lepton.Identity.Tests;

/// <summary>The organisation's authority at the buddies of a region that holds it.</summary>
public sealed class LentAuthorityTests : RegionsInVirtualTime
{
    private static readonly JobHolder s_atHome = new("us-east", "us-east", ["eu-west"]);
    private static readonly JobHolder s_takenOver = s_atHome with { Holder = "eu-west" };

    [Fact]
    public async Task A_buddy_renews_at_once_and_changes_the_fleet_only_while_it_holds_the_jobs()
    {
        var (east, west, south) = await Fleet();
        Ask(west, east, s_atHome);
        var buddy = Registrar(west, s_atHome);

        var papers = Renew(buddy, south.Papers.Now);
        Assert.Contains("Now us-east holds them", Refusal(() => Invite(buddy)), StringComparison.Ordinal);
        Assert.Contains("as a buddy of", Refusal(() => buddy.RemoveRegion("us-east")), StringComparison.Ordinal);

        buddy.TakeHolders([s_takenOver]);
        Assert.True(buddy.RemoveRegion("us-east"));
        for (var day = 0; day < 100; day++)
        {
            Time.Advance(TimeSpan.FromDays(1));
            if (west.IsDue()) Assert.True(west.TryRenewSelf());
            if (Time.GetUtcNow() >= papers.RenewAt) papers = Renew(buddy, papers);
            Assert.Equal("ap-south", buddy.Judge(papers.Certificate, toRenew: false).Region);
        }

        await Join(west, "eu-north", buddy);
        Assert.Equal(["ap-south", "eu-north", "eu-west"], west.Fleet.Now.Regions.Select(entry => entry.Region));
    }

    [Fact]
    public async Task An_invitation_of_a_stand_in_lets_nobody_in_once_the_jobs_are_home()
    {
        var (east, west, _) = await Fleet();
        Ask(west, east, s_atHome);
        var buddy = Registrar(west, s_takenOver);
        var invitation = Invite(buddy);
        buddy.TakeHolders([s_atHome]);

        using var key = new OwnKey();
        var request = new JoinRequest(invitation.Secret, invitation.Role, "eu-north", key.Request());

        Refusal(() => buddy.Join(request with { Entry = EntryOf("eu-north") }));
        Assert.Null(west.Fleet.Now.Find("eu-north"));
    }

    [Fact]
    public async Task Nobody_but_a_buddy_gets_the_key_or_opens_it()
    {
        var (east, west, south) = await Fleet();
        using var asker = new Borrower(west);
        using var other = new Borrower(south);
        LoanOffer Offer(MachineName to, JobHolder jobs) => Lender.Offer(east, to, asker.Request(), [jobs]);

        Assert.Null(Offer(south.Options.Name, s_atHome).Key);
        Assert.Null(Offer(south.Options.Name, new("eu-west", "eu-west", ["ap-south"])).Key);
        Assert.Null(Offer(new(MachineRole.Region, "stranger"), s_atHome with { Buddies = ["stranger"] }).Key);
        Refusal(() => Offer(new(MachineRole.Witness, "eu-west"), s_atHome));
        Refusal(() => Offer(new(MachineRole.Node, "eu-west", "n01"), s_atHome));
        Assert.Throws<InvalidDataException>(() => other.Take("us-east", Offer(west.Options.Name, s_atHome)));
        Assert.Throws<InvalidDataException>(() => Lender.Offer(east, west.Options.Name, new([1], []), [s_atHome]));
        Assert.Null(south.Organisation);
    }

    [Fact]
    public async Task A_copy_is_deleted_only_on_the_word_of_its_owner_and_other_silos_follow()
    {
        var (east, west, south) = await Fleet();
        var otherSilo = await Open("eu-west");
        Ask(west, east, s_atHome);
        otherSilo.FindImported();
        Assert.NotNull(otherSilo.Organisation);

        Ask(west, south, s_atHome with { Buddies = [] });
        Ask(west, east);
        Ask(west, east, s_takenOver with { Buddies = [] });
        Assert.NotNull((await Open("eu-west")).Organisation);

        Ask(west, east, s_atHome with { Buddies = ["ap-south"] });
        otherSilo.FindImported();
        Assert.Null(otherSilo.Organisation);
        Assert.Null((await Open("eu-west")).Organisation);
    }

    [Fact]
    public async Task A_region_that_is_built_anew_gets_its_authority_back()
    {
        var (east, west, _) = await Fleet();
        Ask(west, east, s_atHome);
        Directory.Delete(east.Options.Folder, recursive: true);

        var anew = await Join(west, "us-east", Registrar(west, s_takenOver));
        Ask(anew, west, s_takenOver);

        Assert.True(west.Removals.Holds(east.Papers.Now.Certificate));
        Assert.True(anew.TryRenewSelf());
        Assert.False(west.Removals.Holds(anew.Papers.Now.Certificate));
        Assert.True(Registrar(await Open("us-east")).RemoveRegion("ap-south"));
    }

    [Fact]
    public async Task A_stand_in_lends_to_its_own_buddies_until_the_owner_is_back()
    {
        var (east, west, south) = await Fleet();
        var ofWest = new JobHolder("eu-west", "eu-west", ["ap-south"]);
        Ask(west, east, s_atHome);
        Ask(south, west, s_atHome, ofWest);
        Assert.Null(south.Organisation);

        Ask(south, west, s_takenOver, ofWest);
        Refusal(() => Invite(Registrar(south, s_takenOver, ofWest)));
        Invite(Registrar(south, s_takenOver, ofWest with { Holder = "ap-south" }));

        Ask(south, east, s_atHome, ofWest);
        Assert.Null(south.Organisation);
    }

    [Fact]
    [IntegrationTier]
    public async Task An_import_lifts_the_restriction_for_good()
    {
        var (east, west, _) = await Fleet();
        Ask(west, east, s_atHome);

        Import(west, Export(west));
        Ask(west, east, s_atHome with { Buddies = [] });

        Assert.True(Registrar(west, s_atHome).RemoveRegion("ap-south"));
    }

    private static void Ask(RegionIdentity asker, RegionIdentity lender, params JobHolder[] holders)
    {
        using var borrower = new Borrower(asker);
        var offer = Lender.Offer(lender, asker.Options.Name, borrower.Request(), holders);
        borrower.Take(lender.Options.Name.Region, offer);
    }

    private static Invitation Invite(Registrar registrar) =>
        registrar.Invite(MachineRole.Region, "eu-north", TimeSpan.FromHours(1)).Invitation;

    private static string Refusal(Action act) => Assert.Throws<IdentityRefusedException>(act).Message;

    private Registrar Registrar(RegionIdentity region, params JobHolder[] holders)
    {
        var registrar = new Registrar(region, Time);
        registrar.TakeHolders(holders);
        return registrar;
    }

    private async Task<(RegionIdentity East, RegionIdentity West, RegionIdentity South)> Fleet()
    {
        var east = await Open("us-east");
        var (west, south) = (await Join(east, "eu-west"), await Join(east, "ap-south"));
        west.Fleet.Take(east.Fleet.Signed!);
        return (east, west, south);
    }
}
