namespace Lepton.Hosting.Tests;

/// <summary>The free space at which a region holds work suits small and large disks.</summary>
public sealed class DiskMarksTests
{
    [Theory]
    [InlineData(200, 40, false)]
    [InlineData(200, 29, true)]
    [InlineData(256 << 10, 20 << 10, false)]
    [InlineData(2 << 20, 20 << 10, false)]
    [InlineData(256 << 10, 2 << 10, true)]
    [InlineData(20 << 20, 200 << 10, false)]
    [InlineData(20 << 20, 90 << 10, true)]
    public void Work_is_held_only_on_a_nearly_full_disk_and_before_outputs_are_refused(
        long totalMiB, long freeMiB, bool holds)
    {
        var disk = DiskMarks.Of(freeMiB << 20, totalMiB << 20);

        Assert.Equal((holds, holds), (disk.FreeBytes < disk.HoldBelow, disk.IsLow));
        Assert.InRange(disk.HoldAllBelow, (2 * DiskReserve.ReserveOf(disk.TotalBytes)) + 1, disk.HoldBelow - 1);
    }
}
