using Lepton.Client.Wire;
using Lepton.Model;
using static Lepton.Server.Tests.Cluster.FakeFleet;

namespace Lepton.Server.Tests.Cluster;

/// <summary>The buddy jobs of eu-west have their copy in us-east, which is the region that is asked.</summary>
public sealed class TakeoverTests : IRegionMembers
{
    private static readonly Holding s_holding = new(West, new Epoch(2), West, East, 7) { Buddies = [East, South] };

    private readonly FakeFleet _fleet = new();
    private readonly Dictionary<RegionId, MirrorView> _mirrors = new()
    {
        [West] = new(s_holding, true) { IsServing = true },
        [East] = new(s_holding, true) { HeardAt = Noon.AddMinutes(-5) },
        [South] = new(s_holding, false),
    };

    private readonly HashSet<RegionId> _restarted = [];
    private readonly List<string> _done = [];
    private Func<bool> _hasAuthority = () => true;

    public TakeoverTests()
    {
        var voters = new VoterList(new Epoch(1), 1, [East, West, South]);
        foreach (var region in voters.Regions)
        {
            _fleet.Answer(
                Address.Seat(region),
                _ => new SeatWord(voters.Term, East, default, voters, default, true, !_restarted.Contains(region))
                {
                    Held = [s_holding],
                });
            _fleet.Answer(BuddyRoutes.Mirror(region, West), m => m is ForceHolding ? Force(region) : _mirrors[region]);
        }
    }

    [Fact]
    public async Task Refuses_while_the_holder_serves()
    {
        Assert.Contains("holds and serves", await Refusal(null), StringComparison.Ordinal);
        Assert.Contains("holds and serves", await Refusal("us-east"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Leaves_it_to_a_majority_unless_a_seat_may_not_vote()
    {
        _fleet.Silent.Add(West);
        Assert.Contains("by itself, as a majority", await Refusal(null), StringComparison.Ordinal);
        _restarted.Add(South);
        var outlook = await Ask(force: false);
        Assert.Equal((false, "us-east"), (outlook.ComesByItself, outlook.To));
        Assert.DoesNotContain("unless", outlook.Losses[0], StringComparison.Ordinal);
        Assert.Empty(_done);
    }

    [Fact]
    public async Task Removes_the_lost_holder_before_it_forces()
    {
        _fleet.Silent.UnionWith([West, South]);
        var takeover = await Ask(force: true);
        Assert.Equal(["remove eu-west", "force us-east"], _done);
        Assert.Equal(("us-east", HoldingDetail.Alone), (takeover.Holding.Holder, takeover.Holding.State));
        Assert.Contains(
            "is whole, unless the silent regions continued without it after 2026-11-23 11:55:00Z",
            takeover.Losses[0],
            StringComparison.Ordinal);
        Assert.Contains("plain jobs of eu-west", takeover.Losses[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Says_where_it_cannot_remove_the_lost_holder()
    {
        _fleet.Silent.UnionWith([West, South]);
        _hasAuthority = () => false;
        var takeover = await Ask(force: true);
        Assert.Equal(["force us-east"], _done);
        Assert.Empty(takeover.Removed);
        Assert.StartsWith("eu-west cannot be removed", takeover.Warnings[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Removes_it_afterwards_where_only_the_holder_may()
    {
        _fleet.Silent.UnionWith([West, South]);
        _hasAuthority = () => _done.Count > 0;
        Assert.Equal("eu-west", Assert.Single((await Ask(force: true)).Removed));
        Assert.Equal(["force us-east", "remove eu-west"], _done);
    }

    [Fact]
    public async Task A_holder_without_buddy_and_majority_takes_its_own_jobs_and_removes_the_buddy()
    {
        var stuck = s_holding with { Epoch = new Epoch(3), Holder = East, Buddy = South };
        _mirrors[East] = new(stuck, true);
        _fleet.Silent.UnionWith([West, South]);
        await Ask(force: true);
        Assert.Equal(["remove ap-south", "force us-east"], _done);
    }

    [Fact]
    public async Task Chooses_the_copy_that_was_heard_last_and_says_since_when_it_is_behind()
    {
        var alone = s_holding.Next() with { Buddy = null };
        _mirrors[South] = new(alone, false) { HeardAt = Noon.AddMinutes(-1) };
        _fleet.Silent.Add(West);
        var outlook = await Ask(force: false);
        Assert.Equal((false, "ap-south"), (outlook.ComesByItself, outlook.To));
        Assert.Contains("since 2026-11-23 11:59:00Z are lost", outlook.Losses[0], StringComparison.Ordinal);
        Assert.Contains("11:55:00Z are lost", (await Ask(false, "us-east")).Losses[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gives_all_jobs_up_only_to_a_region_that_is_named()
    {
        _fleet.Silent.Add(West);
        _mirrors[East] = new(s_holding, false);
        Assert.Contains("No takeover will come", await Refusal(null), StringComparison.Ordinal);
        Assert.Contains("has no copy", (await Ask(true, "ap-south")).Losses[0], StringComparison.Ordinal);
    }

    InvitationDetail IRegionMembers.Invite(string kind, string? name, TimeSpan life) =>
        throw new NotSupportedException();

    bool IRegionMembers.Remove(string node) => throw new NotSupportedException();

    bool IRegionMembers.RemoveRegion(string region)
    {
        _done.Add($"remove {region}");
        return true;
    }

    void IRegionMembers.RequireRemovable(string region)
    {
        if (!_hasAuthority()) throw LeptonException.Of(ProblemCodes.Conflict, "It does not hold the authority.");
    }

    private MirrorView Force(RegionId region)
    {
        _done.Add($"force {region}");
        var forced = s_holding with { Epoch = new Epoch(1002), Holder = region, Buddy = null };
        return new(forced, true) { IsServing = true };
    }

    private Task<Takeover> Ask(bool force, string? to = null) =>
        _fleet.Client(members: this).TakeOverRegionAsync("eu-west", force, to);

    private async Task<string> Refusal(string? to)
    {
        var refused = await Assert.ThrowsAsync<LeptonException>(() => Ask(force: true, to));
        Assert.Equal(ProblemCodes.Conflict, refused.Code);
        Assert.Empty(_done);
        return refused.Message;
    }
}
