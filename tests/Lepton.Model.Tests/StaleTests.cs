namespace Lepton.Model.Tests;

public sealed class StaleTests
{
    [Fact]
    public void Tells_an_older_activation_by_more_than_words()
    {
        Assert.True(Stale.RegionEpoch(new Epoch(1), new Epoch(2)).IsRegionEpoch);
        Assert.False(new Stale("epoch of device GPU-1", 1, 2).IsRegionEpoch);
        Assert.False(new Stale("order", 1, 2).IsRegionEpoch);
    }
}
