using Lepton.Server.Watching;

namespace Lepton.Server.Tests.Watching;

public sealed class WatchHubTests
{
    [Fact]
    public void Who_begins_to_watch_after_a_region_has_joined_sees_it_too()
    {
        var (fleet, fed) = (new List<string> { "us-east" }, new List<string>());
        var hub = new WatchHub(Feed, () => [.. fleet], TimeProvider.System);
        var before = hub.Board(null);
        Assert.Same(before, hub.Board(null));

        fleet.Add("eu-west");

        Assert.NotSame(before, hub.Board(null));
        Assert.Equal(["us-east", "us-east", "eu-west"], fed);

        RegionFeed Feed(string region)
        {
            fed.Add(region);
            return static (_, _) => Task.CompletedTask;
        }
    }
}
