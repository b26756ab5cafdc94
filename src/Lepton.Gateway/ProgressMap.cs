using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Client.Cluster;

/// <summary>Maps progress to the API.</summary>
internal static class ProgressMap
{
    private const int JobsAtATime = 500;

    /// <summary>Jobs are also listed while their region is starting or busy, without their progress.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(1);

    public static WorkProgress? Of(ProgressView? view) => view is null ? null : new()
    {
        Step = view.Steps?.Step,
        TotalSteps = view.Steps?.Total,
        StepsPerSecond = view.Steps?.StepsPerSecond,
        StartupSeconds = view.Steps?.Startup?.TotalSeconds,
        LastStepAt = view.Steps?.At,
        EstimatedEnd = view.End,
        StalledSince = view.StalledSince,
        CheckpointTransfer = view.Transfer is not { } transfer ? null : new()
        {
            Direction = transfer.Kind == TransferKind.CheckpointUpload ? "Upload" : "Download",
            Bytes = transfer.Bytes,
            TotalBytes = transfer.TotalBytes,
            BytesPerSecond = transfer.BytesPerSecond > 0 ? Math.Round(transfer.BytesPerSecond) : null,
        },
    };

    /// <summary>The last report of an attempt that has ended.</summary>
    public static WorkProgress? Of(AttemptEnd? end, TaskTemplate template) => end?.Progress is { } last
        ? Of(new ProgressView(last with { Total = last.Total ?? template.Speed?.Steps }, null))
        : null;

    public static async Task<WorkProgress?> ProgressOf(
        this MachineAsker asker, JobDescription job, CancellationToken cancel) => job.EndedAt is not null
        ? null
        : await asker.ItemsOf(job.Job, from g in job.Spec.Groups where g.Template.Map is not null select g.Name, cancel)
            ?? (await asker.ProgressOf([job.Job], cancel)).GetValueOrDefault(job.Job);

    /// <summary>The progress of the first of these maps that has begun and is not over; null: there is none.</summary>
    public static async Task<WorkProgress?> ItemsOf(
        this MachineAsker asker, JobId job, IEnumerable<string> maps, CancellationToken cancel)
    {
        foreach (var step in maps)
        {
            var ask = new ReadMap(step, IsOrdered: false, int.MaxValue) { WantsLines = false };
            var answer = asker.Try<MapRanges>(Address.Of(job), ask, cancel);
            await ((Task)answer).WaitAsync(s_timeout, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!answer.IsCompletedSuccessfully || await answer is not { } map) return null;
            if (map.IsOver || map.Counts is { Succeeded: 0, Failed: 0, Leased: 0 }) continue;
            return new()
            {
                Unit = "item",
                Step = map.Counts.Succeeded + map.Counts.Failed,
                TotalSteps = map.Counts.Total,
                StepsPerSecond = map.ItemsPerSecond,
                EstimatedEnd = map.EstimatedEnd,
            };
        }

        return null;
    }

    /// <param name="jobs">Jobs that one region holds for one owner.</param>
    public static async Task<Dictionary<JobId, WorkProgress?>> ProgressOf(
        this MachineAsker asker, IEnumerable<JobId> jobs, CancellationToken cancel)
    {
        var found = new Dictionary<JobId, WorkProgress?>();
        try
        {
            foreach (var some in jobs.Chunk(JobsAtATime))
            {
                var ask = new AskOverlay([.. some.Select(job => new TaskId(job, 0))]) { OfJobs = true };
                var answer = asker.Try<Overlays>(Address.Of(some[0].Owner), ask, cancel);
                var views = (await answer.WaitAsync(s_timeout, cancel))?.Jobs.OrEmpty() ?? [];
                foreach (var (job, view) in some.Zip(views)) found[job] = Of(view);
            }
        }
        catch (TimeoutException)
        {
            // The other jobs are shown without progress.
        }

        return found;
    }
}
