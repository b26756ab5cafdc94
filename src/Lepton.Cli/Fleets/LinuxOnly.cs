namespace Lepton.Cli.Fleets;

/// <summary>Stops the commands that run a region or an agent, or work on their files, on other systems.</summary>
internal static class LinuxOnly
{
    /// <exception cref="UsageException">This system is not Linux.</exception>
    public static void Require()
    {
        if (OperatingSystem.IsLinux()) return;
        throw new UsageException("Regions and agents need Linux. From here, use a fleet with `lepton login`.");
    }
}
