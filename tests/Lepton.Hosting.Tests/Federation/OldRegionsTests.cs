using Lepton.Model;
using Microsoft.Extensions.Logging.Abstractions;

namespace Lepton.Hosting.Tests;

public sealed class OldRegionsTests
{
    private static readonly RegionId s_west = new("eu-west");

    private readonly OldRegions _old = new(NullLogger<OldRegions>.Instance);
    private readonly List<Message> _sent = [];

    private RegionSummary _summary = new(s_west, new(1), 1, default, 0, 0, default, default, default, 0, 0, 0);

    [Fact]
    public async Task An_old_region_is_only_asked_for_its_summary_until_it_is_upgraded()
    {
        Assert.Contains("one release at a time", Assert.IsType<Unanswered>(await Ask(AskRegion.Now)).Why);
        Assert.IsType<Unanswered>(await Ask(new AskSeat()));
        Assert.Equal([AskRegion.Now, new AskSummary()], _sent);

        _summary = _summary with { Abilities = JobNeeds.All };
        Assert.IsType<Ack>(await Ask(new AskSeat()));
        Assert.IsType<RegionView>(await Ask(AskRegion.Now));
        Assert.Equal([new AskSummary(), new AskSeat(), AskRegion.Now], _sent[2..]);
    }

    [Fact]
    public void All_that_an_old_region_says_is_refused_until_its_heartbeat_shows_the_upgrade()
    {
        Assert.NotNull(_old.Judge(s_west, new RegionBeat(_summary)));
        Assert.NotNull(_old.Judge(s_west, new AskSeat()));
        Assert.Null(_old.Judge(new("ap-south"), new AskSeat()));

        Assert.Null(_old.Judge(s_west, new RegionBeat(_summary with { Abilities = JobNeeds.All })));
        Assert.Null(_old.Judge(s_west, new AskSeat()));
    }

    private Task<Reply> Ask(Message message) => _old.Ask(Address.Of(s_west), message, (_, sent) =>
    {
        _sent.Add(sent);
        return Task.FromResult<Reply>(sent switch
        {
            AskSummary => new RegionBeatReply(_summary),
            AskRegion => new RegionView(_summary, [], []),
            _ => Ack.Done,
        });
    });
}
