namespace Lepton.Identity.Tests;

/// <summary>Bridges, and the nodes that they admit.</summary>
public sealed class ClusterRegistrarTests : RegionsInVirtualTime
{
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1);

    [Theory]
    [InlineData("gpu-07", "lab--gpu-07")]
    [InlineData("ip-10-0-0-1.ec2.internal", "lab--ip-10-0-0-1-ec2-internal-")]
    public void A_node_keeps_as_much_of_its_name_as_it_can(string node, string start) =>
        Assert.StartsWith(start, ClusterNames.NodeOf("lab", node), StringComparison.Ordinal);

    [Fact]
    public void Names_that_had_to_change_stay_apart_and_under_their_prefix()
    {
        string[] nodes = ["a.b", "a-b", "a--b", new string('a', 252) + "1", new string('a', 252) + "2"];

        var names = nodes.Select(node => ClusterNames.NodeOf("lab", node)).Distinct().ToList();

        Assert.Equal(nodes.Length, names.Count);
        Assert.All(names, name => Assert.Equal("lab", ClusterNames.ClusterOf(name)));
    }

    [Fact]
    public async Task A_bridge_renews_after_its_end_and_is_removed_with_its_nodes_and_invitations()
    {
        var registrar = new Registrar(await Open("us-east"), Time);
        var bridge = Join(registrar, registrar.Invite(MachineRole.Bridge, "lab", s_hour).Invitation);
        var node = Join(registrar, registrar.Clusters.Admit("lab", "lab--n1", null)!);
        Time.Advance(TimeSpan.FromDays(400));
        bridge = Renew(registrar, bridge);
        Assert.Equal(new MachineName(MachineRole.Bridge, "us-east", "lab"), registrar.Judge(bridge.Certificate, false));
        var open = registrar.Clusters.Admit("lab", "lab--n2", null)!;

        registrar.Clusters.Remove("lab");

        Assert.Empty(registrar.Clusters.Joined);
        var removed = Assert.Throws<IdentityRefusedException>(() => Renew(registrar, bridge));
        Assert.Equal("Let it back in: `lepton cluster invite lab`.", removed.Hint);
        Assert.Throws<IdentityRefusedException>(() => Renew(registrar, node));
        Assert.Throws<IdentityRefusedException>(() => Join(registrar, open));
    }

    [Fact]
    public async Task The_invitation_of_a_bridge_is_for_it_alone_and_the_last_release_can_read_it()
    {
        var region = await Open("us-east");
        var registrar = new Registrar(region, Time);
        var invitation = registrar.Invite(MachineRole.Bridge, "lab", s_hour).Invitation;

        Assert.Equal(invitation, Invitation.Parse($"{invitation}"));
        Assert.Throws<IdentityRefusedException>(() => Join(registrar, invitation with { Role = MachineRole.Node }));
        Assert.Throws<IdentityRefusedException>(() => Join(registrar, invitation with { Name = "other" }));
        Assert.Throws<IdentityRefusedException>(() => registrar.Invite(MachineRole.Bridge, "a--b", s_hour));
        var register = await File.ReadAllTextAsync(Path.Combine(region.Options.Folder, "machines.json"));
        Assert.DoesNotContain(nameof(MachineRole.Bridge), register, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_other_machine_comes_under_the_prefix_of_a_cluster()
    {
        var registrar = new Registrar(await Open("us-east"), Time);
        Join(registrar, AnyNode("old--n1"));
        Join(registrar, registrar.Invite(MachineRole.Bridge, "lab", s_hour).Invitation);

        Assert.Throws<IdentityRefusedException>(() => Join(registrar, AnyNode("lab--n1")));
        Assert.Throws<IdentityRefusedException>(
            () => Join(registrar, registrar.Invite(MachineRole.Bridge, "old", s_hour).Invitation));

        Invitation AnyNode(string name) =>
            registrar.Invite(MachineRole.Node, null, s_hour).Invitation with { Name = name };
    }

    [Fact]
    public async Task Only_the_newest_admission_of_a_node_is_open()
    {
        var registrar = new Registrar(await Open("us-east"), Time);
        var first = registrar.Clusters.Admit("lab", "lab--n1", null)!;
        var second = registrar.Clusters.Admit("lab", "lab--n1", "an unknown key")!;

        Assert.Throws<IdentityRefusedException>(() => Join(registrar, first));
        Assert.Null(
            registrar.Clusters.Admit("lab", "lab--n1", Fingerprints.OfKey(Join(registrar, second).Certificate)));
    }

    [Fact]
    public async Task A_token_lets_in_the_bridge_of_its_cluster_again_and_again_and_nobody_else()
    {
        var options =
            (await Open("us-east")).Options with { ClusterTokens = new Dictionary<string, string> { ["lab"] = "t" } };
        using var region = await RegionIdentity.Open(options, Time, _ => { }, CancellationToken.None);
        var registrar = new Registrar(region, Time);
        var token = new Invitation(options.Address, "us-east", MachineRole.Bridge, "lab", "t", "");

        Assert.Throws<IdentityRefusedException>(() => Join(registrar, token with { Secret = "u" }));
        Assert.Throws<IdentityRefusedException>(() => Join(registrar, token with { Name = "other" }));
        Assert.Throws<IdentityRefusedException>(() => Join(registrar, token with { Role = MachineRole.Node }));
        var first = Join(registrar, token);
        registrar.Judge(Join(registrar, token).Certificate, false);
        Assert.Throws<IdentityRefusedException>(() => registrar.Judge(first.Certificate, false));
        Assert.Throws<IdentityRefusedException>(() => registrar.Clusters.RequireRemovable("lab"));
    }

    private static Papers Join(Registrar registrar, Invitation invitation)
    {
        using var key = new OwnKey();
        var signed =
            registrar.Join(new JoinRequest(invitation.Secret, invitation.Role, invitation.Name!, key.Request()));
        return Papers.Of(new PapersText(signed.Certificate, key.Export(), signed.Roots));
    }
}
