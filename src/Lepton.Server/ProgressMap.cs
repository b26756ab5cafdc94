using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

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
        UploadWaits = view.Transfer?.Refusal,
        CheckpointTransfer = view.Transfer is not { Refusal: null } transfer ? null : new()
        {
            Direction = transfer.Kind == TransferKind.CheckpointUpload ? "Upload" : "Download",
            Bytes = transfer.Bytes,
            TotalBytes = transfer.TotalBytes,
            BytesPerSecond = transfer.BytesPerSecond > 0 ? Math.Round(transfer.BytesPerSecond) : null,
        },
    };

    public static StartRange? Of(StartEstimate? start) =>
        start is null ? null : new(start.Earliest, start.Expected, start.Latest) { ExpectedEnd = start.End };

    /// <summary>The last report of an attempt that has ended.</summary>
    public static WorkProgress? Of(AttemptEnd? end, TaskTemplate template) => end?.Progress is { } last
        ? Of(new ProgressView(last with { Total = last.Total ?? template.Speed?.Steps }, null))
        : null;

    public static async Task<LiveJob?> LiveOf(this MachineAsker asker, JobDescription job, CancellationToken cancel)
    {
        if (job.EndedAt is not null) return null;
        var maps = job.Spec.Groups.Where(group => group.Template.Map is not null).Select(group => group.Name);
        var items = asker.ItemsOf(job.Job, maps, cancel);
        return (await asker.LiveOf([job.Job], cancel)).GetValueOrDefault(job.Job).WithItems(await items);
    }

    /// <summary>The items of a map go before the steps of its workers.</summary>
    public static LiveJob? WithItems(this LiveJob? live, WorkProgress? items) =>
        items is null ? live : (live ?? new(items)) with { Progress = items };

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

    /// <summary>Adds what only the region knows of a job: its progress, and where it runs.</summary>
    public static T With<T>(this T job, LiveJob? live)
        where T : JobSummary => live is null ? job : job with
    {
        Progress = live.Progress,
        Waiting = live.IsWaiting && job.State == nameof(JobPhase.Active) ? true : null,
        Start = Of(live.Start),
        Regions = live.Placement is { } placed ? [.. placed.Regions.Select(region => region.Value)] : null,
        Devices = DeviceMap.Of(live.Placement) ?? job.Devices,
    };

    /// <param name="jobs">Jobs that one region holds for one owner.</param>
    public static async Task<Dictionary<JobId, LiveJob>> LiveOf(
        this MachineAsker asker, IEnumerable<JobId> jobs, CancellationToken cancel)
    {
        var found = new Dictionary<JobId, LiveJob>();
        try
        {
            foreach (var some in jobs.Chunk(JobsAtATime))
            {
                var ask = new AskOverlay([.. some.Select(job => new TaskId(job, 0))]) { OfJobs = true };
                var answer = asker.Try<Overlays>(Address.Of(some[0].Owner), ask, cancel);
                if (await answer.WaitAsync(s_timeout, cancel) is not { } live) continue;
                foreach (var (index, view) in live.Jobs.OrEmpty().Index())
                {
                    var placed = live.Placements.IsDefault ? null : live.Placements[index];
                    found[some[index]] = new(Of(view), placed, !live.Placements.IsDefault && placed is null)
                    {
                        Start = live.Starts.IsDefault ? null : live.Starts[index],
                        Deadline = live.Deadline,
                    };
                }
            }
        }
        catch (TimeoutException)
        {
            // The other jobs are shown without progress.
        }

        return found;
    }
}

/// <summary>What a region says of a job that has not ended.</summary>
internal sealed record LiveJob(WorkProgress? Progress, JobPlacement? Placement = null, bool IsWaiting = false)
{
    public StartEstimate? Start { get; init; }

    /// <summary>A region tells it only when it is asked about one job.</summary>
    public DeadlineView? Deadline { get; init; }
}
