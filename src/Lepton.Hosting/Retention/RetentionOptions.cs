namespace Lepton.Hosting;

/// <summary>How long a region keeps what is over, and how much of it.</summary>
public sealed class RetentionOptions
{
    /// <summary>An age from this one on means that nothing expires.</summary>
    internal static readonly TimeSpan Forever = TimeSpan.FromDays(36_500);

    /// <summary>Ended jobs with their tasks: after their end. Default: no limit; 1 min or more.</summary>
    public TimeSpan Jobs { get; set; } = Forever;

    /// <summary>Records of work done for other regions: after its end. Default: no limit; 1 min or more.</summary>
    public TimeSpan Guests { get; set; } = Forever;

    /// <summary>Logs: after their last byte, never those of active jobs. Default: no limit; 1 min or more.</summary>
    public TimeSpan Logs { get; set; } = Forever;

    /// <summary>Size of all logs in bytes; beyond, the oldest go first. Default: no limit; 1 MiB or more.</summary>
    public long MaxLogBytes { get; set; } = long.MaxValue;

    /// <summary>Copies, and artifacts that no job names: after their last use. Default 7 days; 1 min or more.</summary>
    public TimeSpan Artifacts { get; set; } = TimeSpan.FromDays(7);

    /// <summary>
    /// Size of all artifacts in bytes; beyond, what can be made again goes first, then the working files of ended jobs,
    /// then their other files. What live or kept jobs name stays. Default: no limit; 1 MiB or more.
    /// </summary>
    public long MaxArtifactBytes { get; set; } = long.MaxValue;

    /// <summary>An artifact used within this time is never removed: its row may be on its way. Default 1 h; 0 to 1 day.</summary>
    public TimeSpan FreshArtifacts { get; set; } = TimeSpan.FromHours(1);

    /// <summary>Who did what: after it was done. Default 90 days; 1 min or more.</summary>
    public TimeSpan Audit { get; set; } = TimeSpan.FromDays(90);

    /// <summary>Entries of the audit log; beyond, the oldest go first. Default 200,000; 1,000 or more.</summary>
    public int MaxAuditEntries { get; set; } = 200_000;

    /// <summary>Events that are kept, the newest. Default 100,000; 1,000 or more.</summary>
    public int MostEvents { get; set; } = 100_000;

    /// <summary>Pause between two sweeps. Default 10 min; 1 s to 1 day.</summary>
    public TimeSpan SweepEvery { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>Rows removed in one write. Default 500; 1 to 10,000.</summary>
    public int RowsPerBatch { get; set; } = 500;

    /// <summary>For each so many rows or files that a sweep has read, the next full one is one pause later.</summary>
    internal int ReadPerPause { get; set; } = 10_000;

    internal bool KeepsJobs => Jobs >= Forever;

    /// <summary>How long events, replicas, copy jobs and the secrets of ended jobs stay.</summary>
    internal TimeSpan Bookkeeping => KeepsJobs ? TimeSpan.FromDays(7) : Jobs;

    /// <summary>What is older than this time has reached the age.</summary>
    internal static DateTimeOffset Before(DateTimeOffset now, TimeSpan age) =>
        age >= Forever ? DeletedFileRelease.LastUse.AddDays(1) : now - age;

    /// <summary>Every error in these options; empty = fine.</summary>
    public IReadOnlyList<string> Errors()
    {
        var errors = new OptionErrors("Retention");
        foreach (var (name, value) in new[] { (nameof(Jobs), Jobs), (nameof(Guests), Guests), (nameof(Logs), Logs), (nameof(Artifacts), Artifacts), (nameof(Audit), Audit) })
        {
            errors.Check(value >= TimeSpan.FromMinutes(1), name, value, "1 minute or more");
        }

        errors.Check(MaxLogBytes >= 1 << 20, nameof(MaxLogBytes), MaxLogBytes, "1,048,576 bytes or more");
        errors.Check(MaxAuditEntries >= 1_000, nameof(MaxAuditEntries), MaxAuditEntries, "1,000 entries or more");
        errors.Check(MaxArtifactBytes >= 1 << 20, nameof(MaxArtifactBytes), MaxArtifactBytes, "1,048,576 bytes or more");
        errors.Check(MostEvents >= 1000, nameof(MostEvents), MostEvents, "1,000 or more");
        errors.Range(FreshArtifacts, TimeSpan.Zero, TimeSpan.FromDays(1), nameof(FreshArtifacts));
        errors.Range(SweepEvery, TimeSpan.FromSeconds(1), TimeSpan.FromDays(1), nameof(SweepEvery));
        errors.Check(RowsPerBatch is >= 1 and <= 10_000, nameof(RowsPerBatch), RowsPerBatch, "1 to 10,000 rows");
        return errors.All;
    }
}
