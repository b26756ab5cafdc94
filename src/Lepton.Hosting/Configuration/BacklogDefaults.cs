using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Derives the limits on unfinished jobs that a region file leaves out from the silo's memory.</summary>
internal static class BacklogDefaults
{
    /// <summary>While a region starts, a job is in memory as a row, in its queue, and as a grain.</summary>
    private const long MemoryOfJob = 10 << 10;

    /// <summary>A spec is kept as text and parsed, at two bytes a character, and is copied on its way.</summary>
    private const long MemoryOfByte = 24;

    private const long MostJobs = 1_000_000;

    public static BacklogLimits Of(RegionLimits said, long memoryBytes)
    {
        var jobs = said.Jobs ?? Math.Min(MostJobs, memoryBytes / MemoryOfJob);
        var bytes = said.JobBytes ?? memoryBytes / MemoryOfByte;
        return new BacklogLimits(jobs, bytes, said.TeamJobs ?? OfTeam(jobs), said.TeamJobBytes ?? OfTeam(bytes));
    }

    /// <summary>One team leaves a quarter to the others.</summary>
    private static long OfTeam(long all) => all - (all / 4);
}
