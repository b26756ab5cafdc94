using System.Runtime.CompilerServices;
using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>
/// Reads a task's log on until its end: of one attempt, or, where none is named, of one attempt after the other until the task is over.
/// Outlives a silo that restarts: every page is asked by offset, so a failed read is repeated without loss and without doubling.
/// </summary>
public static class LogFollow
{
    /// <summary>How long reads may fail one after another before the follower gives up.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>A program that only does a little is over by then.</summary>
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1));

    /// <summary>Once a program has printed, the shortest pauses are skipped.</summary>
    private const int SkippedPauses = 2;

    /// <summary>Pages in order; pages without bytes are passed on too where the attempt or the state is new.</summary>
    public static IAsyncEnumerable<LogPage> Follow(
        this ILeptonTasks lepton,
        string id,
        LogRead start,
        TimeProvider time,
        CancellationToken cancel = default) => Follow(lepton, id, start, Patience, time, cancel);

    internal static async IAsyncEnumerable<LogPage> Follow(
        ILeptonTasks lepton,
        string id,
        LogRead start,
        TimeSpan patience,
        TimeProvider time,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        var attempt = start.Attempt;
        var offset = start.Offset;
        var pauses = 0;
        long? copiedSince = null;
        (int Attempt, string State)? seen = null;
        while (true)
        {
            var read = start with { Attempt = attempt, Offset = offset };
            var page = await Polling.Retry(c => lepton.ReadLogAsync(id, read, c), patience, time, cancel);

            // A copy may lack the place that was reached, so a reader waits a while for the original.
            var skips = page.CopyOf is not null && seen is not null && page.Offset != offset;
            if (!skips) copiedSince = null;
            else if (time.GetElapsedTime(copiedSince ??= time.GetTimestamp()) < Patience)
            {
                await Task.Delay(s_backoff.Pause(pauses++), time, cancel);
                continue;
            }

            var isNews = seen != (page.Attempt, page.TaskState) || (skips && page.Complete);
            if (page.Bytes.Length > 0 || isNews) yield return page;
            seen = (page.Attempt, page.TaskState);

            if (page.Attempt > 0)
            {
                attempt ??= page.Attempt;
                offset = skips ? Math.Max(offset, page.Next) : page.Next;
            }

            if (page.Bytes.Length > 0)
            {
                pauses = SkippedPauses;
                if (offset < page.Length) continue;
            }

            switch (Next(page, start.Attempt is not null))
            {
                case Step.End:
                    yield break;
                case Step.NextAttempt:
                    (attempt, offset, pauses) = (attempt + 1, 0, SkippedPauses);
                    break;
                default:
                    await Task.Delay(s_backoff.Pause(pauses++), time, cancel);
                    break;
            }
        }
    }

    private enum Step
    {
        Wait,
        NextAttempt,
        End,
    }

    private static Step Next(LogPage page, bool oneAttempt)
    {
        var over = TaskStates.IsOver(page.TaskState);
        if (page.Attempt == 0) return over ? Step.End : Step.Wait;
        if (!page.Complete || page.Next < page.Length) return Step.Wait;
        if (oneAttempt) return Step.End;
        if (page.NewestAttempt > page.Attempt) return Step.NextAttempt;
        return over ? Step.End : Step.Wait;
    }
}
