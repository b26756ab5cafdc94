using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Queries;

/// <summary>The jobs that a list must look at, as far as the store's indexes can narrow them.</summary>
internal static class JobRows
{
    /// <summary>Jobs are kept for good, so a list counts no more than these, and reads no more at once.</summary>
    public const int Many = 10_000;

    /// <summary>Keys that are held for jobs of other regions have the same prefix, but another phase.</summary>
    public static readonly RowList All = new("job/", Enum.GetNames<JobPhase>(), null, false, Many, null);

    public static readonly RowList Ended = All with { Phases = Names(HasEnded) };

    public static RowList Of(JobQuery query) => All with
    {
        Prefix = $"job/{query.IdPrefix}",

        // An empty list would stand for all phases.
        Phases = Names(phase => Allows(query, phase)) is [_, ..] allowed ? allowed : [""],
        Name = query.Name,
        LiveOnly = query.LiveOnly,
        Tenant = query.Team?.Value,
        Queue = query.Queue,
        MostCounted = WantsEnded(query) && query.Apart is null ? Many + 1 : long.MaxValue,
    };

    public static RowList Of(TaskQuery query) =>
        All with { Name = query.JobName, Tenant = query.Team?.Value, Queue = query.Queue };

    public static bool WantsEnded(JobQuery query) =>
        Enum.GetValues<JobPhase>().Any(phase => HasEnded(phase) && Allows(query, phase));

    /// <summary>Whether one page holds them all.</summary>
    public static async Task<bool> AreFew(IRegionStore store, RowList jobs)
    {
        var count = jobs with { Limit = 1, MostCounted = jobs.Limit + 1, BySubmit = false };
        return (await store.List(count, CancellationToken.None)).Total <= jobs.Limit;
    }

    private static bool Allows(JobQuery query, JobPhase phase) =>
        !(query.LiveOnly && HasEnded(phase))
        && (query.Phases.IsDefaultOrEmpty || query.Phases.Contains(phase))
        && query.Terms.OrEmpty().All(term => term.Key != "state" || term.Allows(phase.ToString()));

    private static bool HasEnded(JobPhase phase) => phase is not (JobPhase.Active or JobPhase.Cancelling);

    private static string[] Names(Func<JobPhase, bool> wanted) =>
        [.. Enum.GetValues<JobPhase>().Where(wanted).Select(phase => phase.ToString())];
}
