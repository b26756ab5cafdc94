using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Gateway;
using Lepton.Model;

namespace Lepton.Client.Cluster;

/// <summary>Lists jobs.</summary>
internal sealed class JobListTopic(
    Caller caller, RegionDirectory directory, PeerAsker peers, OwnGrains ownGrains, LastKnown lastKnown)
{
    /// <summary>Lists the jobs of the region that the filter names, or of all regions.</summary>
    public Task<Page<JobSummary>> ListJobsAsync(JobFilter filter, CancellationToken cancel)
    {
        Task<Page<JobSummary>> Of(RegionId region, int limit, string? cursor, CancellationToken c) =>
            lastKnown.OrLast(
                region,
                cursor,
                () => JobsOf(region, filter with { Limit = limit, Cursor = cursor }, c),
                last => last.Find(filter));
        if (filter.Owner is { } owner) return Of(directory.RegionNamed(owner), filter.Limit, filter.Cursor, cancel);
        var list = FilterText.Sort(filter.Sort, JobQuery.SortKeys) is { } sort
            ? new MergedList<JobSummary>(
                Of, (one, other) => sort.Compare(WireMap.PlaceOf(one, sort), WireMap.PlaceOf(other, sort)))
            : new MergedList<JobSummary>(Of, job => job.EndedAt ?? job.SubmittedAt);
        return list.Read(directory.RegionIds(), filter.Limit, filter.Cursor, cancel);
    }

    private async Task<Page<JobSummary>> JobsOf(RegionId owner, JobFilter filter, CancellationToken cancel)
    {
        if (owner != directory.Self)
        {
            return await peers.Ask(
                owner, (peer, c) => peer.ListJobsAsync(filter with { Owner = owner.Value }, c), cancel);
        }

        var query = new JobQuery
        {
            Name = filter.Name,
            LiveOnly = filter.LiveOnly,
            Phases = [.. filter.States.Select(s => Enum.Parse<JobPhase>(s, ignoreCase: true))],
            Labels = filter.Labels,
            Queue = filter.Queue,
            Team = caller.ShownTeam(),
            IdPrefix = filter.IdPrefix,
            Terms = FilterText.Terms(filter.Filter, JobQuery.TermKeys),
            Sort = FilterText.Sort(filter.Sort, JobQuery.SortKeys),
            Limit = filter.Limit,
            Cursor = filter.Cursor,
        };
        var page = await ownGrains.Read(g => g.GetGrain<IQueryGrain>(0).Jobs(query), filter.Cursor);
        return new Page<JobSummary>
        {
            Items = [.. page.Items.Select(WireMap.Of)],
            NextCursor = page.NextCursor,
            Total = page.Total,
            Truncated = page.Items.Length < page.Total,
        };
    }
}
