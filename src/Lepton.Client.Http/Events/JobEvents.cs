using System.Runtime.CompilerServices;
using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>Joins the pages of each region's job events into one stream.</summary>
public static class JobEvents
{
    /// <summary>The standard resilience handler of .NET ends a request after 10 s.</summary>
    private const int WaitSeconds = 7;

    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(5), factor: 2);
    private static readonly TimeSpan s_askAgain = TimeSpan.FromSeconds(30);

    /// <summary>Implements <see cref="ILeptonJobs.WatchJobsAsync"/> by the pages of a client.</summary>
    public static IAsyncEnumerable<JobEvent> Watch(
        ILeptonJobs lepton, JobEventFilter filter, TimeProvider time, CancellationToken cancel = default)
    {
        var after = string.IsNullOrEmpty(filter.After) ? null : JobEventCursor.Parse(filter.After);
        return filter.Job is { } job ? OfJob(lepton, job, after, time, cancel) : OfAll(lepton, after, time, cancel);
    }

    private static async IAsyncEnumerable<JobEvent> OfJob(
        ILeptonJobs lepton,
        string job,
        JobEventCursor? after,
        TimeProvider time,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        var place = after?.Places.FirstOrDefault(
            one => after.Places.Count == 1 || job.StartsWith($"{one.Key}.", StringComparison.Ordinal));
        var query = new JobEventQuery
        {
            Job = job, Region = place?.Key, Cursor = place?.Value, WaitSeconds = WaitSeconds,
        };
        while (true)
        {
            var page = await Read(lepton, query, time, cancel).ConfigureAwait(false);
            foreach (var one in page.Items)
            {
                // A prefix of an id may come to match a second job.
                query = query with { Job = one.Job ?? query.Job };
                yield return one with { Cursor = $"{JobEventCursor.From(one.At).With(page.Region, one.Cursor)}" };
            }

            query = query with { Region = page.Region, Cursor = page.Cursor };
        }
    }

    private static async IAsyncEnumerable<JobEvent> OfAll(
        ILeptonJobs lepton, JobEventCursor? after, TimeProvider time, [EnumeratorCancellation] CancellationToken cancel)
    {
        var first = await Read(lepton, new JobEventQuery(), time, cancel).ConfigureAwait(false);
        var cursor = after ?? JobEventCursor.From(first.At).With(first.Region, first.Cursor);
        var regions = first.Regions.Union(cursor.Places.Keys).ToHashSet();
        var (reads, lacking) = (new Dictionary<string, Task<JobEventPage>>(), new HashSet<string>());
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        try
        {
            while (true)
            {
                foreach (var idle in regions.Where(one => !reads.ContainsKey(one))) reads[idle] = Next(idle);
                await Task.WhenAny(reads.Values).ConfigureAwait(false);
                var region = reads.Where(read => read.Value.IsCompleted).MinBy(read => PlaceIn(read.Key)).Key;
                reads.Remove(region, out var done);
                if (done!.Exception?.InnerException is LeptonException { Code: ProblemCodes.NotFound } missing)
                {
                    // The region has left the fleet.
                    if (!lacking.Add(region)) continue;
                    if (cursor.Places.Count > 1) cursor = cursor with { Places = cursor.Places.Remove(region) };
                    yield return Gap(cursor, region, time.GetUtcNow(), missing);
                    continue;
                }

                var page = await done.ConfigureAwait(false);
                lacking.Remove(region);
                regions.RemoveWhere(lacking.Contains);
                regions.UnionWith(page.Regions);
                foreach (var one in page.Items) yield return one with { Cursor = $"{cursor.With(region, one.Cursor)}" };
                cursor = cursor.With(region, page.Cursor);
            }
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
        }

        // The region that is furthest behind goes first, so that a busy one starves no other.
        long PlaceIn(string region) => long.TryParse(cursor.Places.GetValueOrDefault(region), out var at) ? at : 0;

        async Task<JobEventPage> Next(string region)
        {
            var (place, stop) = (cursor.Places.GetValueOrDefault(region), over.Token);
            if (lacking.Contains(region)) await Task.Delay(s_askAgain, time, stop).ConfigureAwait(false);
            var query = new JobEventQuery
            {
                Region = region,
                Cursor = place,
                Since = place is null ? cursor.Since : null,
                WaitSeconds = place is null ? 0 : WaitSeconds,
            };
            return await Read(lepton, query, time, stop).ConfigureAwait(false);
        }
    }

    private static JobEvent Gap(JobEventCursor cursor, string region, DateTimeOffset at, LeptonException why) => new()
    {
        Cursor = $"{cursor}",
        Kind = JobEventKind.Gap,
        At = at,
        Region = region,
        Message = $"The events of {region} cannot be read: {why.Message}",
    };

    /// <summary>Repeats a read until it is answered or refused.</summary>
    private static async Task<JobEventPage> Read(
        ILeptonJobs lepton, JobEventQuery query, TimeProvider time, CancellationToken cancel)
    {
        using var quiet = ClientTrace.Quiet();
        for (var failures = 0; ; failures++)
        {
            cancel.ThrowIfCancellationRequested();
            try
            {
                return await lepton.ReadJobEventsAsync(query, cancel).ConfigureAwait(false);
            }
            catch (Exception failure) when (MayPass(failure) && !cancel.IsCancellationRequested)
            {
                await Task.Delay(s_backoff.Pause(Math.Min(failures, 10)), time, cancel).ConfigureAwait(false);
            }
        }
    }

    /// <summary>A proxy answers for a server that is away, and the app's handlers throw types of their own.</summary>
    private static bool MayPass(Exception failure) => failure is LeptonException known
        ? ProblemCodes.IsTransient(known.Code) || known.Code is ProblemCodes.UnexpectedAnswer or ProblemCodes.Internal
        : failure is not (NotSupportedException or InvalidOperationException or ArgumentException);
}
