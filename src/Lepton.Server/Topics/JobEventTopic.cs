using System.Globalization;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Watching;

namespace Lepton.Server;

/// <summary>Reads the events of jobs: past ones from a region's journal, and new ones from its stream.</summary>
internal sealed class JobEventTopic(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    MachineAsker asker,
    IdResolver ids,
    PeerAsker peers,
    OwnGrains ownGrains,
    JobFinder finder,
    Lazy<JournalFeed> feed)
{
    /// <summary>While the stream is silent, the journal is read this often.</summary>
    private static readonly TimeSpan s_pollEvery = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan s_peerNeeds = TimeSpan.FromSeconds(10);

    private string Self => directory.Self.Value;

    public async Task<JobEventPage> ReadAsync(JobEventQuery query, CancellationToken cancel)
    {
        if (query.WaitSeconds is < 0 or > JobEventQuery.LongestWaitSeconds)
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"wait is {query.WaitSeconds}; allowed are 0 to {JobEventQuery.LongestWaitSeconds}.");
        }

        var (began, after, wait) = (time.GetUtcNow(), Parse(query.Cursor), TimeSpan.FromSeconds(query.WaitSeconds));
        var job = query.Job is { } id ? await finder.Describe(await ids.Job(id, cancel), cancel) : null;
        var region = job is not null ? await asker.HolderOf(job.Job)
            : query.Region is { } name ? directory.RegionNamed(name)
            : directory.Self;
        if (region != directory.Self)
        {
            var passed = query with { Job = job?.Job.ToString() };
            var told = await peers.Ask(region, (p, c) => p.ReadJobEventsAsync(passed, c), cancel, wait + s_peerNeeds);
            return told with { Items = [.. told.Items.Select(ShownHere)] };
        }

        var wanted = new JournalQuery
        {
            After = after,
            Since = job?.SubmittedAt ?? (query.Since > began ? began : query.Since),
            Job = job?.Job,
            Team = caller.ShownTeam()?.Value,
        };
        var page = await (job is null ? Wait(wanted, wait, cancel) : OfJob(job, wanted, query.Region, wait, cancel));
        return new JobEventPage
        {
            Region = region.Value,
            Items = [.. page.Entries.Select(entry => ShownHere(caller.Shows(Of(entry), ForeignTasks.Hide)))],
            Cursor = Text(page.Last),
            Regions = [.. directory.RegionIds().Select(one => one.Value)],
            At = began,
        };
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static long? Parse(string? cursor) => string.IsNullOrEmpty(cursor) ? null
        : long.TryParse(cursor, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number < DateTimeOffset.MaxValue.UtcTicks ? number
        : throw OwnGrains.BadCursor(cursor, new ArgumentException("It has another form.", nameof(cursor)));

    /// <summary>A watch of one job gets its end even if the journal does not have it.</summary>
    /// <param name="from">The region that the cursor belongs to.</param>
    private async Task<JournalPage> OfJob(
        JobDescription job, JournalQuery query, string? from, TimeSpan wait, CancellationToken cancel)
    {
        var hasMoved = query.After is null ? job.Job.Owner != directory.Self : from is not null && from != Self;
        var page = await Wait(hasMoved ? new JournalQuery() : query, hasMoved ? TimeSpan.Zero : wait, cancel);
        if (hasMoved)
        {
            var gap = JournalEntry.Gap(time.GetUtcNow(), $"{Self} has taken the job over from another region.");
            page = page with { Entries = [gap with { Number = page.Last }] };
        }

        // A buddy job may have ended in another region at any time.
        var lastGap = page.Entries.LastOrDefault(entry => entry.Kind == JournalKind.Gap);
        var lostBefore = job.Job.IsBuddy() ? DateTimeOffset.MaxValue : page.BeginsAt;
        if (lastGap is null || lostBefore is null || page.Entries.Any(IsEnd)) return page;
        job = await finder.Describe(job.Job, cancel);
        if (job.EndedAt is not { } at || at >= lostBefore) return page;
        var end = JournalEntry.End(job.Job, job.Spec, job.Phase, at, job.Message) with
        {
            Number = page.Last, LateBy = job.LateBy,
        };

        // A watch that stops between the two must get both again.
        return page with { Entries = [.. page.Entries.Remove(lastGap), lastGap with { Number = 1 }, end] };

        static bool IsEnd(JournalEntry entry) =>
            entry.Kind is JournalKind.Succeeded or JournalKind.Failed or JournalKind.Cancelled;
    }

    private async Task<JournalPage> Wait(JournalQuery query, TimeSpan wait, CancellationToken cancel)
    {
        var began = time.GetTimestamp();
        var next = wait > TimeSpan.Zero ? feed.Value.Next() : null;
        var page = await Read(query, cancel);
        while (next is not null && page.Entries.IsEmpty && wait - time.GetElapsedTime(began) is { Ticks: > 0 } left)
        {
            query = query with { After = page.Last };
            if (!page.HasMore)
            {
                await ((Task)next.WaitAsync(left < s_pollEvery ? left : s_pollEvery, time, cancel))
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            var streamed = next.IsCompleted ? await next : null;
            next = feed.Value.Next();
            if (streamed is not null && streamed.After == page.Last)
            {
                page = new([.. streamed.Entries.Where(query.Takes)], streamed.Last, false);
                continue;
            }

            var wasAtEnd = !page.HasMore;
            page = await Read(query, cancel);
            if (wasAtEnd && streamed is null && page.Last != query.After) feed.Value.Missed(page.Last);
        }

        return page;
    }

    private Task<JournalPage> Read(JournalQuery query, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        return ownGrains.Read(grains => grains.GetGrain<IJournalGrain>(0).Read(query)).WaitAsync(cancel);
    }

    private JobEvent ShownHere(JobEvent one) => one with { Message = one.Residency.Shown(directory.Self, one.Message) };

    private JobEvent Of(JournalEntry entry) => new()
    {
        Cursor = Text(entry.Number),
        Kind = Enum.Parse<JobEventKind>(entry.Kind.ToString()),
        At = entry.At,
        Region = Self,
        Job = entry.Job?.ToString(),
        Name = entry.Name,
        Team = entry.Team,
        Task = entry is { Job: { } job, Index: { } index } ? new TaskId(job, index).ToString() : null,
        Attempt = entry.Attempt,
        Node = entry.Node?.ToString(),
        Cause = entry.Cause?.ToString(),
        ExitCode = entry.ExitCode,
        Message = entry.Message,
        LateSeconds = entry.LateBy?.TotalSeconds,
        Residency = entry.Residency.Names(),
    };
}
