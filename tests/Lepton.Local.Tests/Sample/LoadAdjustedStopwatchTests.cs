using Lepton.Local.Sample;

namespace Lepton.Local.Tests.Sample;

public sealed class LoadAdjustedStopwatchTests
{
    [Fact]
    public void A_busy_minute_counts_for_its_share_and_an_idle_one_in_full()
    {
        var load = 6.0;
        var watch = new LoadAdjustedStopwatch(new MinutePerReading(), () => load);
        Assert.Equal(10, watch.Read().TotalSeconds);

        load = 0.1;
        Assert.Equal(70, watch.Read().TotalSeconds);
    }

    private sealed class MinutePerReading : TimeProvider
    {
        private long _seconds;

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => _seconds += 60;
    }
}
