using Lepton.Contracts;

namespace Lepton.Hosting;

/// <summary>The indexes that find a few jobs among all that have ever ended.</summary>
internal static class JobIndexes
{
    /// <summary>
    /// Adds them to the table <c>{0}</c>, in SQLite or PostgreSQL. SQL cannot read the submit time of a job that has
    /// ended, so its end time stands in, which is never earlier.
    /// </summary>
    public const string Add =
        """
        ALTER TABLE {0} ADD COLUMN submitted bigint NOT NULL DEFAULT 0;
        UPDATE {0} SET submitted = time WHERE kind = 'job';
        CREATE INDEX jobs_by_submit ON {0}(submitted DESC, key) WHERE kind = 'job';
        CREATE INDEX jobs_by_name ON {0}(name, time DESC, key, live, phase, tenant) WHERE kind = 'job';
        CREATE INDEX jobs_by_team ON {0}(tenant, phase, time DESC, key, live, queue) WHERE kind = 'job';
        CREATE INDEX jobs_by_phase ON {0}(phase, time DESC, key, live, queue) WHERE kind = 'job';
        """;

    /// <summary>Null: none of them helps this list.</summary>
    public static string? For(RowList list) => list switch
    {
        { Prefix: not "job/" } => null,
        { BySubmit: true } => "jobs_by_submit",
        { Name: not null } => "jobs_by_name",
        { Phases.Count: 0 } => null,
        _ => list.Tenant is null ? "jobs_by_phase" : "jobs_by_team",
    };
}
