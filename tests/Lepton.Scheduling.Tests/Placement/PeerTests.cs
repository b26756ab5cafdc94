using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Tests.StateMachines.Regions;

namespace Lepton.Scheduling.Tests.Placement;

/// <summary>Which summaries of another region are news, and so cause a pass.</summary>
public sealed class PeerTests
{
    [Theory]
    [InlineData("team", 100, false)]
    [InlineData("other", 100, true)]
    [InlineData("team", 200, true)]
    public void Lists_that_have_crossed_a_network_are_news_only_if_their_items_differ(
        string taint, double megabit, bool isNews)
    {
        var peer = new Peer(Some.West);
        peer.Hear(Summary(1, "team", 100), default, TimeSpan.Zero);

        Assert.Equal(isNews, peer.Hear(Summary(2, taint, megabit), default, TimeSpan.Zero));
    }

    [Fact]
    public void Counts_of_tasks_and_possible_victims_are_no_news()
    {
        var peers = new PeerBook(new() { Region = Some.East, Fleet = [Some.East, Some.West] });
        var first = Summary(1, "team", 100);
        var counts = first with { Sequence = 2, Pending = 7, Running = 3, GuestsHeld = 1 };
        var victims = counts with { Sequence = 3, Yields = [new("default", 50, "", new(1000, 0), 0)] };
        peers.Hear(first, default);

        Assert.False(peers.Hear(counts, default));
        Assert.False(peers.Hear(victims, default));
    }

    private static RegionSummary Summary(long sequence, string taint, double megabit) =>
        RegionHarness.Summary(Some.West, sequence) with
        {
            TaintSets = [new([]), new([new(taint, "", TaintEffect.NoSchedule)])],
            LinkRates = [new(Some.East, megabit)],
            Labels = ["zone=a"],
            NodeAbilities = [[Ability.Volumes]],
            Load = new([new("default", "gpu", 1000, null)], [], []),
        };
}
