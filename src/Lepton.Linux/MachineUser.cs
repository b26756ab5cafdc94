namespace Lepton.Linux;

/// <summary>Names a Unix user so that two programs can tell whether they mean the same one of one machine.</summary>
internal static class MachineUser
{
    private static readonly string s_boot = File.ReadAllText("/proc/sys/kernel/random/boot_id")[..8];

    public static string NameOf(uint user) => FormattableString.Invariant($"{user}@{s_boot}");
}
