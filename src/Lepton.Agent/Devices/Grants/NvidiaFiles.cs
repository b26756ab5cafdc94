using Lepton.Agent.Devices.Isolation;

namespace Lepton.Agent.Devices.Grants;

/// <summary>Finds the device files of NVIDIA's driver that a container with GPUs uses.</summary>
internal static class NvidiaFiles
{
    private static readonly string[] s_control = ["nvidiactl", "nvidia-modeset", "nvidia-uvm", "nvidia-uvm-tools"];

    /// <summary>The control devices below <paramref name="dev"/>, and the files that the rules grant.</summary>
    public static IEnumerable<string> In(string dev, List<DeviceRule> rules, Func<string, DeviceNumber?> numberOf) =>
        from folder in new[] { dev, Path.Combine(dev, "nvidia-caps") }
        where Directory.Exists(folder)
        from file in Directory.GetFiles(folder, "nvidia*").Order(StringComparer.Ordinal)
        where s_control.Contains(Path.GetFileName(file))
            || rules.Exists(rule => rule.Allows && numberOf(file) == new DeviceNumber(rule.Major, rule.FirstMinor))
        select file;
}
