using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Lists jobs.</summary>
internal sealed class JobListTopic(
    Caller caller, RegionDirectory directory, PeerAsker peers, OwnGrains ownGrains, LastKnown lastKnown,
    ListSources sources, MachineAsker asker)
{
    /// <summary>Lists the jobs of the region that the filter names, or of all regions.</summary>
    public async Task<Page<JobSummary>> ListJobsAsync(JobFilter filter, CancellationToken cancel)
    {
        Task<Page<JobSummary>> Of(ListSource source, int limit, string? cursor, CancellationToken c) =>
            lastKnown.OrLast(
            source.Owner,
            cursor,
            () => JobsOf(source, filter with { Limit = limit, Cursor = cursor }, c),
            last => last.Find(filter).RemoveAll(job => !source.Lists(job.Id)));

        var lists = await sources.Of(filter.Owner);
        Comparison<JobSummary> order = FilterText.Sort(filter.Sort, JobQuery.SortKeys) is { } sort
            ? (one, other) => sort.Compare(WireMap.PlaceOf(one, sort), WireMap.PlaceOf(other, sort))
            : (one, other) => (other.EndedAt ?? other.SubmittedAt).CompareTo(one.EndedAt ?? one.SubmittedAt);
        return await ListSources.Read(lists, filter.Owner is not null, order, filter.Limit, filter.Cursor, Of, cancel);
    }

    private async Task<Page<JobSummary>> JobsOf(ListSource source, JobFilter filter, CancellationToken cancel)
    {
        if (source.At != directory.Self)
        {
            return await peers.Ask(
                source.At, (peer, c) => peer.ListJobsAsync(filter with { Owner = source.Filter }, c), cancel);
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
            Apart = source.Apart,
            Terms = filter.Terms(),
            Sort = FilterText.Sort(filter.Sort, JobQuery.SortKeys),
            Limit = filter.Limit,
            Cursor = filter.Cursor,
        };
        var page = await ownGrains.Read(g => g.GetGrain<IQueryGrain>(0).Jobs(query), filter.Cursor);
        var live = page.Items.Where(j => j.EndedAt is null).ToList();
        var items = Task.WhenAll(live.Select(j => asker.ItemsOf(j.Job, j.Maps.OrEmpty(), cancel)));
        var told = await asker.LiveOf(live.Select(j => j.Job), cancel);
        var lives = live.Zip(await items, (j, map) => (j.Job, told.GetValueOrDefault(j.Job).WithItems(map)))
            .ToDictionary();
        return new Page<JobSummary>
        {
            Items = [.. page.Items.Select(j => WireMap.Of(j).With(lives.GetValueOrDefault(j.Job)))],
            NextCursor = page.NextCursor,
            Total = page.Total,
            TotalIsMinimum = page.TotalIsMinimum ? true : null,
            Truncated = page.Items.Length < page.Total,
        };
    }
}
