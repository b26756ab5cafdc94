using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Queries;

/// <summary>
/// Pages of jobs. What the store has an index for it filters itself; for labels, words and other orders each job is read.
/// </summary>
internal sealed class JobPageReader(IRegionStore store, JobQuery query)
{
    private const int RowsAtATime = 500;

    public async Task<JobPage> Read()
    {
        if (query.Sort is { } sort) return await ReadSorted(sort);
        if (!query.Labels.IsEmpty || !query.Terms.IsDefaultOrEmpty) return await ReadMatching();
        var page = await List(query.Cursor, query.Limit);
        return new JobPage([.. page.Records.Select(r => Item((JobRow)r.Value.Row))], page.Next, page.Total)
        {
            TotalIsMinimum = page.Total == JobRows.Of(query).MostCounted,
        };
    }

    /// <summary>Counts all that match. The first page is found on the way, a later one by a second walk.</summary>
    private async Task<JobPage> ReadMatching()
    {
        var (first, total) = await Walk(null, isWhole: true);
        if (query.Cursor is null)
        {
            return first with { Total = total, NextCursor = total > first.Items.Length ? first.NextCursor : null };
        }

        var (page, _) = await Walk(query.Cursor, isWhole: false);
        return page with { Total = total };
    }

    /// <param name="after">The place that it begins behind; null: the newest job.</param>
    /// <param name="isWhole">Goes on behind the page, to count.</param>
    private async Task<(JobPage Page, long Matching)> Walk(string? after, bool isWhole)
    {
        var items = ImmutableArray.CreateBuilder<JobItem>();
        var matching = 0L;
        string? next = null;
        while (true)
        {
            var page = await List(after, RowsAtATime, withoutTotal: true);
            for (var i = 0; i < page.Records.Count; i++)
            {
                if (!Matches(page.Records[i])) continue;
                matching++;
                if (items.Count == query.Limit) continue;
                items.Add(Item((JobRow)page.Records[i].Value.Row));
                if (items.Count < query.Limit) continue;
                // The store names the place behind the last job of a page: of one that ends here.
                next = (await List(after, i + 1, withoutTotal: true)).Next;
                if (!isWhole) return (new JobPage(items.ToImmutable(), next, 0), matching);
            }

            if ((after = page.Next) is null) return (new JobPage(items.ToImmutable(), next, 0), matching);
        }
    }

    private async Task<JobPage> ReadSorted(ListSort sort)
    {
        var sorted = new SortedPage<JobItem>(sort, query.Limit, query.Cursor, job => new SortPlace(job.By(sort), job.Job.ToString()));
        for (string? after = null; ;)
        {
            var page = await List(after, RowsAtATime, withoutTotal: true);
            foreach (var record in page.Records.Where(Matches)) sorted.Meet(Item((JobRow)record.Value.Row));
            if ((after = page.Next) is null) break;
        }

        var (items, next) = sorted.Take();
        return new JobPage([.. items], next, sorted.Total);
    }

    private ValueTask<RowPage> List(string? after, int limit, bool withoutTotal = false) => store.List(
        JobRows.Of(query) with { Limit = limit, After = after, WithoutTotal = withoutTotal }, CancellationToken.None);

    private bool Matches(StoredRecord record) => record.Value.Row is JobRow job && JobFacts.Of(job).Matches(query);

    private static JobItem Item(JobRow row) => JobFacts.Of(row).Item;
}
