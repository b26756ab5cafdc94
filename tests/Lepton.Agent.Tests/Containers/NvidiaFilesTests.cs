using Lepton.Agent.Devices.Grants;
using Lepton.Agent.Devices.Isolation;

namespace Lepton.Agent.Tests.Containers;

public sealed class NvidiaFilesTests
{
    [Fact]
    public void A_container_gets_the_control_devices_and_its_own_gpu()
    {
        var dev = Directory.CreateTempSubdirectory("lepton-dev-").FullName;
        foreach (var name in (string[])["nvidia0", "nvidia3", "nvidiactl"]) File.Create($"{dev}/{name}").Close();
        List<DeviceRule> rules = [new(true, 195, 3, 3), new(false, 195, 0, 253)];

        var files = NvidiaFiles.In(dev, rules, file => new DeviceNumber(195, file[^1] - '0')).ToList();

        Directory.Delete(dev, recursive: true);
        Assert.Equal([$"{dev}/nvidia3", $"{dev}/nvidiactl"], files);
    }
}
