using Lepton.Hosting;

namespace Lepton.Regions;

/// <summary>Warns of SQLite on a network file system, where its write-ahead log works for one host only.</summary>
internal static class NetworkStore
{
    public static string[] Notes(RegionConfiguration region) =>
        region.ToPostgres() is null && new DriveInfo(region.DataFolder).DriveType == DriveType.Network
            ? [$"'{region.DataFolder}' is on a network file system. Run the silo, backups and restores on this "
                + "machine only, or the database can be damaged. A local disk is safer."]
            : [];
}
