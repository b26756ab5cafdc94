namespace Lepton.Model;

/// <summary>What is to be done with a device, in words.</summary>
public static class RepairText
{
    /// <summary>What NVIDIA's documents say concerns its own devices, and the emulated ones that stand for them.</summary>
    private static readonly string[] s_known = ["GPU-", "MIG-", "EMU-"];

    /// <summary>As it is written behind the sentence that says what is wrong; empty: there is nothing to say.</summary>
    public static string Sentence(DeviceRepair repair) => repair switch
    {
        DeviceRepair.Reset => " Reset it.",
        DeviceRepair.Reboot => " Restart its machine.",
        DeviceRepair.Replace => " Replace it.",
        _ => "",
    };

    public static bool IsKnownFor(string uuid) =>
        Array.Exists(s_known, prefix => uuid.StartsWith(prefix, StringComparison.Ordinal));
}
