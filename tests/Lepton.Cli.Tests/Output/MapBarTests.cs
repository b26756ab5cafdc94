using Lepton.Cli.Maps;
using Lepton.Client.Wire;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Cli.Tests.Output;

public sealed class MapBarTests
{
    [Fact]
    public void The_time_left_follows_the_rate_since_the_first_results()
    {
        var (bar, time) = (new MapBar(), new FakeTimeProvider());
        var map = new MapProgress { Total = 1000, Succeeded = 0, Failed = 0, Running = 0 };
        Assert.Equal("items not counted", bar.Line(map with { Total = null }, time));
        Assert.Equal("[----------------] 0%  0 of 1,000 items done", bar.Line(map, time));

        time.Advance(TimeSpan.FromHours(1));
        bar.Line(map with { Succeeded = 100 }, time);
        time.Advance(TimeSpan.FromSeconds(40));

        Assert.Equal(
            "[########--------] 50%  498 of 1,000 items, 2 failed, 50s left",
            bar.Line(map with { Succeeded = 498, Failed = 2 }, time));
    }
}
