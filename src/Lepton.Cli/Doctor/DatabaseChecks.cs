using Lepton.Client.Wire;

namespace Lepton.Cli.Doctor;

/// <summary>Names the regions that would trust any server in the place of their database.</summary>
internal static class DatabaseChecks
{
    public static IEnumerable<Finding> All(IEnumerable<RegionDetail> regions) =>
        from region in regions
        where region.DatabaseUnverified == true
        select Finding.Warn(
            "database",
            $"{region.Region} does not check the certificate of its PostgreSQL, which is on another machine",
            "Write `SSL Mode=VerifyFull` in store.postgres, and `Root Certificate=FILE` for a private authority.");
}
