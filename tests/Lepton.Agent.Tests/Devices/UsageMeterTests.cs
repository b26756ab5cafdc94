using Lepton.Agent.Devices.Watching;

namespace Lepton.Agent.Tests.Devices;

public sealed class UsageMeterTests
{
    [Theory]
    [InlineData(100, 3, 0)]
    [InlineData(0, 0, 3)]
    public void An_attempt_is_never_busy_or_idle_for_longer_than_it_held_its_device(long load, int busy, int idle)
    {
        var meter = new UsageMeter(DateTimeOffset.UnixEpoch, parts: 1, emulated: true, before: null);

        meter.Add(TimeSpan.FromSeconds(5), part: 1, powerMilliwatts: null, load);
        var usage = meter.At(DateTimeOffset.UnixEpoch.AddSeconds(3));

        Assert.Equal((3, busy, idle), (usage.DeviceSeconds, usage.BusySeconds!.Value, usage.IdleSeconds!.Value));
    }
}
