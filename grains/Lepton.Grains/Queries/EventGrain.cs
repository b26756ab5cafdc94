using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;
using Orleans.Concurrency;

namespace Lepton.Grains.Queries;

/// <summary>Reads events from the store, by its index of time.</summary>
[StatelessWorker]
public sealed class EventGrain(IRegionStore store, RegionSettings settings) : Grain, IEventGrain
{
    private const int LongestPage = 500;
    private const int RowsAtATime = 1000;
    private const int JobsKept = 4096;

    /// <summary>Of a key, up to the end of its time.</summary>
    private static readonly int TimeCharacters = EventRow.Prefix.Length + 19;

    private readonly Dictionary<JobId, Residency?> _residencies = [];

    public async Task<EventPage> List(EventQuery query)
    {
        var limit = Math.Clamp(query.Limit, 1, LongestPage);
        var terms = query.Terms.OrEmpty();
        var items = ImmutableArray.CreateBuilder<EventRow>(limit);
        var total = 0L;
        string? next = null;
        // The count begins with the first event whatever the page: a second walk finds the page.
        for (string? after = null; ;)
        {
            var list = new RowList(EventRow.Prefix, [], null, false, RowsAtATime, after) { WithoutTotal = true };
            var page = await store.List(list, CancellationToken.None);
            var found = page.Records.Select(r => r.Value.Row).OfType<EventRow>().TakeWhile(e => e.At >= query.Since).ToList();
            foreach (var one in found.Where(e => Matches(e, query.Team, terms)))
            {
                total++;
                if (query.Cursor is { } cursor && !IsBehind(one, Checked(cursor))) continue;
                if (items.Count < limit) items.Add(one);
                else next ??= items[^1].Key;
            }

            if ((after = page.Next) is null || found.Count < page.Records.Count) break;
        }

        var residencies = ImmutableArray.CreateBuilder<Residency?>(items.Count);
        foreach (var one in items) residencies.Add(await ResidencyOf(one));
        return new EventPage(items.ToImmutable(), next, total) { Residencies = residencies.MoveToImmutable() };
    }

    /// <summary>An event may quote a program. If its job is gone, only this region shows its text.</summary>
    private async ValueTask<Residency?> ResidencyOf(EventRow one)
    {
        if (one.Job is not { } job || one.Kind is "JobSubmitted" or "JobSucceeded") return null;
        if (_residencies.TryGetValue(job, out var known)) return known;
        var rows = JobSource.Of(job, store, settings.Region, GrainFactory).Store;
        if ((await rows.Read(JobRow.KeyOf(job), CancellationToken.None))?.Value.Row is not JobRow row)
        {
            // The end of a guest is told by its owner.
            return job.Owner == settings.Region || job.IsBuddy() ? new([], [settings.Region]) : null;
        }

        if (_residencies.Count >= JobsKept) _residencies.Clear();
        return _residencies[job] = row.Spec.Residency;
    }

    /// <summary>Newest first, and what happened at the same moment by its key.</summary>
    private static bool IsBehind(EventRow one, string cursor)
    {
        var byTime = string.CompareOrdinal(one.Key, 0, cursor, 0, TimeCharacters);
        return byTime < 0 || (byTime == 0 && string.CompareOrdinal(one.Key, cursor) > 0);
    }

    /// <summary>Keys begin with the time, so the place of an event that is gone is known all the same.</summary>
    private static string Checked(string cursor) => cursor.StartsWith(EventRow.Prefix, StringComparison.Ordinal)
        ? cursor
        : throw new ArgumentException(
            $"'{cursor}' is not a cursor of a list of events. Pass the cursor from the previous page unchanged.",
            nameof(cursor));

    private bool Matches(EventRow one, TenantId? team, ImmutableArray<ListTerm> terms) =>
        (team is not { } only || one.Tenant.Length == 0 || one.Tenant == only.Value) && terms.All(term => Holds(term, one));

    private bool Holds(ListTerm term, EventRow one) => term.Key switch
    {
        ListTerm.Anywhere => term.Allows(one.Text, one.Kind),
        "kind" => term.Allows(one.Kind),
        "level" => term.Allows(one.Level.ToString()),
        "region" => term.Allows(settings.Region.Value),
        "job" => term.Allows(one.Job?.ToString()),
        "task" => term.Allows(one.Task?.ToString()),
        "node" => term.Allows(one.Node?.ToString(), one.Node?.Name),
        "device" => term.Allows(one.Device),
        "team" => term.Allows(one.Tenant),
        _ => false,
    };
}
