using Lepton.Model;

namespace Lepton.Server.Tests;

public sealed class UsageMapTests
{
    private const long GiB = 1L << 30;

    [Theory]
    [InlineData(8, 64, 1.5, 9.0, false, "2 12")]
    [InlineData(1, 1, 3.6, 3.0, false, "5 4")]
    [InlineData(4, 16, 3.0, 11.0, false, null)]
    [InlineData(4, 16, 3.0, 2.0, true, "4 32")]
    public void A_request_is_proposed_where_it_is_too_small_or_twice_too_large(
        int cpus, int gib, double busy, double used, bool ranOut, string? proposed)
    {
        var peak = new PeakUsage((long)(busy * 1000), (long)(used * GiB), null) { RanOutOfMemory = ranOut };

        var better = UsageMap.Of(new Demand(new Capacity(cpus * 1000, gib * GiB)), peak)!.Proposed;

        Assert.Equal(proposed, better is null ? null : $"{better.MilliCpu / 1000} {better.MemoryBytes / GiB}");
    }
}
