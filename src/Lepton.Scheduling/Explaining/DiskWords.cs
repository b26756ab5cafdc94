using Lepton.Model;

namespace Lepton.Scheduling.Explaining;

/// <summary>Explains why a task does not start in a region whose disk is nearly full.</summary>
internal static class DiskWords
{
    public static Verdict Held(RegionId region, DiskHold hold, TenantId team)
    {
        var (stored, lacks) = (hold.Find(team)?.StoredBytes ?? 0, hold.Lacks(team));
        var (disk, more) = (hold.Disk, Readable.Size(lacks));
        var whose = stored == 0
            ? "all teams"
            : $"{(hold.HoldsAll ? "all teams; " : "")}team {team}{(hold.HoldsAll ? "" : ", which")} stores "
                + $"{Readable.Size(stored)} there";
        var evidence = $"the disk of {region} has {Readable.Size(disk.FreeBytes)} free of "
            + $"{Readable.Size(disk.TotalBytes)}, so it holds new work of {whose}";
        var ask = $"ask an operator to free {more} on the disk of {region}, or to enlarge it";
        return stored < lacks
            ? new(PendingReason.DiskFull, evidence, ask)
            : new(
                PendingReason.DiskFull,
                evidence,
                $"free {more}: find large jobs with lepton storage --region {region}, then lepton delete JOB",
                ask);
    }
}
