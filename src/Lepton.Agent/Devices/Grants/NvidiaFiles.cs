using Lepton.Agent.Devices.Isolation;

namespace Lepton.Agent.Devices.Grants;

/// <summary>Finds the device files of NVIDIA's driver that a container with GPUs uses.</summary>
internal static class NvidiaFiles
{
    /// <summary>NVLink between nodes needs an IMEX channel, and the first is that of all users.</summary>
    private static readonly string[] s_control =
        ["nvidiactl", "nvidia-modeset", "nvidia-uvm", "nvidia-uvm-tools", "channel0"];

    /// <summary>The control devices below <paramref name="dev"/>, and the files that the rules grant.</summary>
    public static IEnumerable<string> In(string dev, List<DeviceRule> rules, Func<string, DeviceNumber?> numberOf) =>
        from folder in new[] { dev, Path.Combine(dev, "nvidia-caps"), Path.Combine(dev, "nvidia-caps-imex-channels") }
        where Directory.Exists(folder)
        from file in Directory.GetFiles(folder, folder == dev ? "nvidia*" : "*").Order(StringComparer.Ordinal)
        where s_control.Contains(Path.GetFileName(file))
            || rules.Exists(rule => rule.Allows && numberOf(file) == new DeviceNumber(rule.Major, rule.FirstMinor))
        select file;
}
