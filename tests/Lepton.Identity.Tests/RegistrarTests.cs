using Microsoft.Extensions.Time.Testing;

namespace Lepton.Identity.Tests;

/// <summary>A region's identity in its folder, from the first start on. What goes over the network is tested with the region's host.</summary>
public sealed class RegistrarTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-identity-").FullName;
    private readonly List<string> _said = [];
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);

    [Fact]
    public async Task The_first_region_makes_the_authority_and_lets_machines_in()
    {
        using var region = await Open(first: true);
        var registrar = new Registrar(region, _time);
        var (invitation, until) = registrar.Invite(MachineRole.Node, null, TimeSpan.FromHours(1));
        Assert.Equal(_time.GetUtcNow().AddHours(1), until);
        Assert.Equal(invitation, Invitation.Parse(invitation.ToString()));
        Assert.Equal(Fingerprints.Of(region.Organisation!.Certificate), invitation.Fingerprint);

        var node = Join(registrar, invitation, "n01");
        Assert.Equal("us-east/n01", registrar.Judge(node.Certificate, toRenew: false).ToString());
        Assert.True(new Registrar(region, _time).Judge(node.Certificate, toRenew: false) is not null, "forgotten after a restart");

        Assert.True(registrar.Remove("n01"));
        Assert.False(registrar.Remove("n01"));
        Assert.Contains("was removed", Assert.Throws<IdentityRefusedException>(() => registrar.Judge(node.Certificate, toRenew: false)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_region_does_not_invite_another_machine_in_its_own_place()
    {
        using var region = await Open(first: true);
        var registrar = new Registrar(region, _time);

        var refused = Assert.Throws<IdentityRefusedException>(
            () => registrar.Invite(MachineRole.Region, "us-east", TimeSpan.FromHours(1)));

        Assert.Contains("us-east is this region", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_certificate_that_has_ended_is_good_for_a_new_one()
    {
        using var region = await Open(first: true);
        var registrar = new Registrar(region, _time);
        var old = Join(registrar, registrar.Invite(MachineRole.Node, "n01", TimeSpan.FromHours(1)).Invitation, "n01");
        _time.Advance(TimeSpan.FromDays(400));
        Assert.Contains(
            "expired",
            Assert.Throws<IdentityRefusedException>(() => registrar.Judge(old.Certificate, toRenew: false)).Message,
            StringComparison.Ordinal);
        registrar.Judge(old.Certificate, toRenew: true);

        using var key = new OwnKey();
        var signed = registrar.Renew(old.Certificate, key.Request());
        registrar.Judge(Papers.Of(new PapersText(signed.Certificate, key.Export(), signed.Roots)).Certificate, toRenew: false);

        Assert.True(region.IsDue());
        Assert.True(region.TryRenewSelf());
        Assert.False(region.IsDue());
    }

    [Fact]
    public async Task A_removed_region_is_known_by_a_signed_list_and_may_come_back()
    {
        using var first = await Open(first: true);
        var registrar = new Registrar(first, _time);
        var old = Join(registrar, registrar.Invite(MachineRole.Region, "eu-west", TimeSpan.FromHours(1)).Invitation, "eu-west");
        _time.Advance(TimeSpan.FromDays(1));
        using var key = new OwnKey();
        var answer = registrar.Renew(old.Certificate, key.Request());
        var renewed = Papers.Of(new PapersText(answer.Certificate, key.Export(), answer.Roots));

        // Another region, which hears of it by whatever way.
        var elsewhere = new Removals(Path.Combine(_folder, "elsewhere.json"), first.Papers.Now.Roots);
        var told = new List<MachineName>();
        elsewhere.Removed += told.Add;
        Assert.Null(first.Removals.Signed);

        Assert.True(registrar.RemoveRegion("eu-west"));
        Assert.False(registrar.RemoveRegion("eu-west"));
        Assert.True(elsewhere.Take(first.Removals.Signed!));
        Assert.Equal([new MachineName(MachineRole.Region, "eu-west")], told);
        foreach (var papers in (Papers[])[old, renewed])
        {
            Assert.True(elsewhere.Holds(papers.Certificate), "still trusted elsewhere");
            Assert.Contains("`lepton region invite eu-west`", Assert.Throws<IdentityRefusedException>(() => registrar.Judge(papers.Certificate, toRenew: true)).Hint, StringComparison.Ordinal);
        }

        var back = Join(registrar, registrar.Invite(MachineRole.Region, "eu-west", TimeSpan.FromHours(1)).Invitation, "eu-west");
        registrar.Judge(back.Certificate, toRenew: false);
        Assert.False(elsewhere.Holds(back.Certificate));

        // Invited again without a removal, the machine that had the name is out as well.
        Join(registrar, registrar.Invite(MachineRole.Region, "eu-west", TimeSpan.FromHours(1)).Invitation, "eu-west");
        Assert.True(first.Removals.Holds(back.Certificate));
        Assert.True(new Removals(Path.Combine(_folder, "removed.json"), first.Papers.Now.Roots).Holds(back.Certificate), "forgotten after a restart");
        Assert.Contains("cannot remove itself", Assert.Throws<IdentityRefusedException>(() => registrar.RemoveRegion("us-east")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_the_authority_says_who_was_removed()
    {
        using var first = await Open(first: true);
        using var other = Authority.Make("authority", _time.GetUtcNow());
        var keys = new[] { new RemovedKey("eu-west.region.lepton", "key", _time.GetUtcNow().AddDays(1)) };
        Assert.False(first.Removals.Take(SignedRemovals.By(other, new RemovalList(9, keys))));
        var real = SignedRemovals.By(first.Organisation!, new RemovalList(2, keys));
        Assert.False(first.Removals.Take(real with { List = real.List.Replace("eu-west", "us-west", StringComparison.Ordinal) }));
        Assert.Equal(0, first.Removals.Number);

        // An older list changes nothing, and what has ended by itself is listed no longer.
        Assert.True(first.Removals.Take(real));
        Assert.True(first.Removals.Take(SignedRemovals.By(first.Organisation!, new RemovalList(1, []))));
        Assert.Equal(2, first.Removals.Number);
        Assert.Empty(new RemovalList(2, keys).With([], _time.GetUtcNow().AddDays(2)).Keys);
    }

    [Fact]
    public async Task A_region_without_papers_says_how_it_gets_some()
    {
        var wrong = await Assert.ThrowsAsync<InvalidDataException>(() => Open(first: false));
        Assert.Contains("`lepton region invite us-east`", wrong.Message, StringComparison.Ordinal);
        Assert.Contains("--first", wrong.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(_folder));
    }

    [Fact]
    public async Task A_region_with_an_authority_of_its_own_does_not_pass_over_an_invitation()
    {
        Invitation own;
        using (var region = await Open(first: true)) own = new Registrar(region, _time).Invite(MachineRole.Region, "eu-west", TimeSpan.FromHours(1)).Invitation;
        own = own with { Address = new Uri("https://127.0.0.1:1/") };
        (await Open(first: true, own)).Dispose();
        Assert.Empty(_said);

        var foreign = own with { Region = "ap-south", Fingerprint = Invitation.HashOf("another authority") };
        (await Open(first: true, foreign)).Dispose();       // it may serve people since long

        Assert.Contains("does not join ap-south", Assert.Single(_said), StringComparison.Ordinal);
        Assert.Contains($"move {_folder} away", _said[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keys_that_others_can_read_are_refused()
    {
        (await Open(first: true)).Dispose();
        foreach (var file in Directory.EnumerateFiles(_folder)) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        var papers = Path.Combine(_folder, "papers.json");
        File.SetUnixFileMode(papers, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead);
        var wrong = await Assert.ThrowsAsync<InvalidDataException>(() => Open(first: false));
        Assert.Contains($"chmod 600 {papers}", wrong.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("https://10.0.0.1:8443/")]
    [InlineData("https://10.0.0.1:8443/#node.us-east..short.short")]
    [InlineData("http://10.0.0.1:8443/#node.us-east..x.y")]
    [InlineData("us-east")]
    public void What_is_no_invitation_is_not_taken_for_one(string text) => Assert.Null(Invitation.Parse(text));

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private Task<RegionIdentity> Open(bool first, Invitation? invitation = null) => RegionIdentity.Open(
        new RegionIdentityOptions(_folder, new MachineName(MachineRole.Region, "us-east"), new Uri("https://10.0.0.1:8443/"), TimeSpan.FromDays(30))
        {
            IsFirst = first,
            Invitation = invitation,
            AddressOf = region => region == "eu-west" ? new Uri("https://10.1.0.1:8443/") : null,
        },
        _time,
        _said.Add,
        CancellationToken.None);

    private static Papers Join(Registrar registrar, Invitation invitation, string name)
    {
        using var key = new OwnKey();
        var signed = registrar.Join(new JoinRequest(invitation.Secret, invitation.Role, name, key.Request()));
        return Papers.Of(new PapersText(signed.Certificate, key.Export(), signed.Roots, invitation.Address));
    }
}
