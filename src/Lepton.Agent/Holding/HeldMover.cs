using System.Threading.Channels;
using Lepton.Agent.Data;
using Lepton.Contracts;

namespace Lepton.Agent.Holding;

/// <summary>Moves held files to the store in the background, and tells their tasks where they lie.</summary>
/// <remarks>Hashes, uploads and reports have a loop each, so that a large file holds up only other uploads.</remarks>
internal sealed class HeldMover(HeldFiles held, IRegionData region)
{
    private const int ReportsAtATime = 8, RefusalsAtMost = 100, JobsPerQuestion = 500;

    private readonly Channel<bool>[] _wakes =
        [.. Enumerable.Range(0, 3).Select(_ => Channel.CreateBounded<bool>(1))];

    public void Start(CancellationToken stop)
    {
        held.HasWork = Wake;
        Func<CancellationToken, Task<bool>>[] steps = [Hash, Upload, Report];
        foreach (var (step, wake) in steps.Zip(_wakes)) BackgroundTask.Supervise(c => Repeat(step, wake, c), stop);
        BackgroundTask.Supervise(WatchDeletions, stop);
    }

    /// <summary>Does once all that can be done now, for a caller that has not started the loops.</summary>
    public async Task Step(CancellationToken cancel)
    {
        await DeleteOrdered(cancel);
        await Hash(cancel);
        await Upload(cancel);
        await Report(cancel);
    }

    private void Wake()
    {
        foreach (var wake in _wakes) wake.Writer.TryWrite(true);
    }

    /// <param name="step">Returns false if it has to be repeated after a pause.</param>
    private async Task Repeat(Func<CancellationToken, Task<bool>> step, Channel<bool> wake, CancellationToken stop)
    {
        while (true)
        {
            if (await step(stop))
            {
                await wake.Reader.ReadAsync(stop);
                continue;
            }

            // New files do not wait out the whole pause for those that were refused.
            await Task.Delay(held.Options.Retry / 5, held.Options.Time, stop);
            using var late = new CancellationTokenSource(held.Options.Retry * 4 / 5, held.Options.Time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, late.Token);
            await ((Task)wake.Reader.ReadAsync(either.Token).AsTask())
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stop.ThrowIfCancellationRequested();
        }
    }

    private async Task<bool> Hash(CancellationToken cancel)
    {
        var isDone = true;
        foreach (var set in held.Sets.Where(set => set.Hashed < set.Files.Count).OrderBy(set => set.Bytes))
        {
            var wasUnknown = set.Files.Any(file => file.File.Sha256.Length == 0);
            set.WhyUnsent = await Try(async () =>
            {
                await HeldUploads.Hash(set, cancel);
                return null;
            });
            if (wasUnknown) set.TrySave(syncs: true);
            isDone &= set.WhyUnsent is null;
            Wake();
        }

        held.NoteTrouble();
        return isDone;
    }

    /// <summary>Gives each set one batch, the smallest first, until all are sent or refused.</summary>
    private async Task<bool> Upload(CancellationToken cancel)
    {
        var (refused, last) = (new HashSet<HeldSet>(), "");
        while (held.Sets.Where(IsDue).OrderBy(set => set.Bytes).ToList() is [_, ..] sets)
        {
            foreach (var set in sets)
            {
                if (!set.IsSaved) set.TrySave(syncs: true);

                // Thousands of larger sets need not all hear that the store is full.
                set.WhyUnsent = refused.Count >= RefusalsAtMost
                    ? last
                    : await Try(() => held.Uploads.SendBatch(set, isWithEnd: false, cancel));
                if (set.WhyUnsent is { } why && refused.Add(set)) last = why;
                _wakes[^1].Writer.TryWrite(true);
            }

            held.NoteTrouble();
        }

        return refused.Count == 0;

        bool IsDue(HeldSet set) => set.Hashed == set.Files.Count && set.Sent < set.Hashed && !refused.Contains(set);
    }

    private async Task<bool> Report(CancellationToken cancel)
    {
        var sets = held.Sets.Where(HasNews).ToList();
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = ReportsAtATime, CancellationToken = cancel };
        await Parallel.ForEachAsync(sets, parallel, async (set, stop) => set.WhyUntold = await Try(async () =>
        {
            set.WasUntold |= set.WhyUntold is not null;
            var state = (set.Hashed, set.Sent);
            var files = await held.Uploads.Describe(set, state.Sent, stop);
            var ask = new HeldAsk(held.Node.Name) { Attempt = set.Place.Attempt, Files = [.. files] };
            if ((await region.AskHeld(ask, stop)).Refusal is { } why) return why;
            if (state.Sent == set.Files.Count && set.WasUntold && await held.Uploads.Lacks(set, stop))
            {
                (set.Sent, set.Told, set.WasUntold) = (0, null, false);
                Wake();
                return null;
            }

            if (state.Sent == set.Files.Count) held.DeleteSent(set);
            set.Told = state;
            return null;
        }));
        held.NoteTrouble();
        return sets.TrueForAll(set => set.WhyUntold is null);
    }

    /// <summary>Progress is told too, so that a machine that is lost takes only the rest with it.</summary>
    /// <remarks>Each report rewrites the lists, so their number grows only with the logarithm of the files.</remarks>
    private static bool HasNews(HeldSet set) => set is { IsReleased: true, Files.Count: > 0 and var count }
        && (set.Told is not var (hashed, sent) || set.Sent == count || set.Sent > sent + (sent / 2)
            || (set.Sent > sent && set.WhyUnsent is not null) || (hashed < count && set.Hashed == count));

    private async Task WatchDeletions(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(held.Options.Retry, held.Options.Time, stop);
            await DeleteOrdered(stop);
        }
    }

    private async Task DeleteOrdered(CancellationToken cancel)
    {
        var ofJob = held.Sets.Where(set => set.IsReleased).ToLookup(set => set.Place.Attempt.Task.Job);
        foreach (var jobs in ofJob.Select(sets => sets.Key).Chunk(JobsPerQuestion))
        {
            await Try(async () =>
            {
                foreach (var job in (await region.AskHeld(new(held.Node.Name) { Jobs = jobs }, cancel)).Deleted ?? [])
                {
                    foreach (var set in ofJob[job.Job]) held.DeleteAsOrdered(set, job.Words);
                }

                return null;
            });
        }
    }

    private static async Task<string?> Try(Func<Task<string?>> step)
    {
        try
        {
            return await step();
        }
        catch (Exception failure) when (HeldUploads.IsFailure(failure))
        {
            return failure.Message;
        }
    }
}
