using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Jobs;

/// <summary>Adds the stored ranges to a job's answer about a map, and lets a reader wait for the next one.</summary>
internal sealed class RangeReader(IRegionStore store, TimeProvider clock, Func<Message, Task<Reply>> machine)
{
    private const int RangesAtMost = 1_000;

    /// <summary>A call between machines counts as unanswered after twice this time.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(2);

    private TaskCompletionSource _written = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The job's row has changed.</summary>
    public void Wake() =>
        Interlocked.Exchange(ref _written, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    public async Task<Reply> Read(JobRow job, ReadMap ask)
    {
        using var limit = new CancellationTokenSource(s_longestWait, clock);
        while (true)
        {
            // The machine is asked first, so a map that it calls over has all its rows in the store.
            var written = _written.Task;
            var reply = await machine(ask);
            if (reply is not MapRanges known) return reply;
            var most = Math.Clamp(ask.Limit, 1, RangesAtMost);
            var step = job.Spec.Groups.First(group => group.Name == ask.Step).First;
            var ranges = await Stored(job.Job, step, ask with { Limit = most }, known.Accepted);
            if (!ranges.IsEmpty || known.IsOver || !ask.Waits || limit.IsCancellationRequested)
            {
                return known with { Ranges = ranges, IsOver = known.IsOver && ranges.Length < most };
            }

            await written.WaitAsync(limit.Token).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    private async Task<ImmutableArray<RangeResults>> Stored(JobId job, int step, ReadMap ask, int accepted)
    {
        var ranges = ImmutableArray.CreateBuilder<RangeResults>();
        for (var at = ask.From; ranges.Count < ask.Limit;)
        {
            var number = ask.IsOrdered ? (await Row(byItem: true, at))?.Twin : at;
            var row = number is null ? null : await Row(byItem: false, number.Value);
            if (row?.NextAfter(at, ask.IsOrdered, accepted) is not { } next) break;
            ranges.Add(row.Results);
            at = next;
        }

        return ranges.ToImmutable();

        async Task<RangeRow?> Row(bool byItem, int at) =>
            (await store.Read(RangeRow.KeyOf(job, step, byItem, at), CancellationToken.None))?.Value.Row as RangeRow;
    }
}
