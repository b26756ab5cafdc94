using System.Collections.Immutable;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Tuning;

/// <summary>Reads the settings, nodes and jobs of a region through the API.</summary>
internal sealed class HistoryReader(CommandContext context, string region)
{
    public const int MostTasks = 100_000;

    private const string Section = "planning.";
    private const int CallsAtATime = 8;

    private readonly ILepton _lepton = context.Lepton;
    private readonly DateTimeOffset _now = context.Now;

    /// <param name="since">Null: all that the region has kept.</param>
    public async Task<History> Read(TimeSpan? since, CancellationToken cancel)
    {
        // The region has no call that reads its settings. A dry run that changes nothing tells them.
        var file = $"region: \"{region}\"\n";
        var scheduling = (await _lepton.ApplySettingsAsync(file, dryRun: true, cancel)).Scheduling!;
        var reset = await _lepton.ApplySettingsAsync(file + "planning: {}\n", dryRun: true, cancel);
        var filter = new NodeFilter { Region = region, Limit = ListLimits.Longest };
        var nodes = All(at => _lepton.ListNodesAsync(filter with { Cursor = at }, cancel));
        return new History
        {
            Region = region,
            Scheduling = scheduling,
            Planning = reset.Changes
                .Where(c => c.From is not null && c.Field.StartsWith(Section, StringComparison.Ordinal))
                .ToImmutableSortedDictionary(c => c.Field[Section.Length..], c => c.From!, StringComparer.Ordinal),
            Nodes = [.. await nodes.ToListAsync(cancel)],
            Jobs = await Jobs(await Listed(_now - since, cancel), cancel),
        };
    }

    /// <summary>A replay of an incomplete list would mislead, so a region that is missing is an error.</summary>
    private static async IAsyncEnumerable<T> All<T>(Func<string?, Task<Page<T>>> read)
    {
        string? cursor = null;
        do
        {
            var page = await read(cursor);
            if (page.Missing is [var missing, ..])
            {
                throw LeptonException.Of(ProblemCodes.RegionUnreachable, $"{missing.Region} is missing: {missing.Why}");
            }

            foreach (var item in page.Items) yield return item;
            cursor = page.NextCursor;
        }
        while (cursor is not null);
    }

    private async Task<List<string>> Listed(DateTimeOffset? from, CancellationToken cancel)
    {
        var filter = new JobFilter { Owner = region, Limit = ListLimits.Longest };
        var (jobs, tasks) = (new HashSet<string>(), 0L);
        await foreach (var job in All(at => _lepton.ListJobsAsync(filter with { Cursor = at }, cancel)))
        {
            // The list is ordered by the end of a job, or else by its submit, newest first.
            if ((job.EndedAt ?? job.SubmittedAt) < from) break;
            if (job.SubmittedAt < from || !jobs.Add(job.Id) || (tasks += job.Tasks) <= MostTasks) continue;
            throw new UsageException(
                FormattableString.Invariant($"{region} has more than {MostTasks:N0} tasks to replay."),
                $"Give a --since shorter than {Words.Span(_now - job.SubmittedAt)}.");
        }

        return [.. jobs.Order(StringComparer.Ordinal)];
    }

    private async Task<ImmutableArray<HistoryJob>> Jobs(List<string> ids, CancellationToken cancel)
    {
        var (jobs, read) = (new HistoryJob?[ids.Count], 0);
        var limits = new ParallelOptions { MaxDegreeOfParallelism = CallsAtATime, CancellationToken = cancel };
        await Parallel.ForAsync(0, ids.Count, limits, async (i, stop) =>
        {
            try
            {
                jobs[i] = await Job(ids[i], stop);
            }
            catch (LeptonException gone) when (gone.Code == ProblemCodes.NotFound)
            {
                // Retention has removed the job since it was listed.
            }

            context.Print.Status.Show($"reading job {Interlocked.Increment(ref read)} of {ids.Count}");
        });
        return [.. jobs.OfType<HistoryJob>()];
    }

    private async Task<HistoryJob> Job(string id, CancellationToken cancel)
    {
        var job = await _lepton.GetJobAsync(id, cancel);
        var filter = new TaskFilter { Job = id, Limit = ListLimits.Longest };
        var tasks = ImmutableArray.CreateBuilder<HistoryTask>();
        var maySave = job.Spec.Contains("checkpoint", StringComparison.Ordinal);
        await foreach (var task in All(at => _lepton.ListTasksAsync(filter with { Cursor = at }, cancel)))
        {
            if (await Ran(task, maySave, cancel) is { } ran) tasks.Add(ran);
        }

        return new HistoryJob
        {
            Id = id,
            Team = job.Team,
            SubmittedAt = job.SubmittedAt,
            EndedAt = job.EndedAt,
            Spec = job.Spec,
            Tasks = tasks.ToImmutable(),
        };
    }

    /// <returns>Null: the task never started in this region.</returns>
    private async Task<HistoryTask?> Ran(TaskSummary task, bool maySave, CancellationToken cancel)
    {
        if (task.Attempt == 0) return null;
        var only = new TaskAttempt
        {
            Number = 1, Region = task.Region ?? "", Node = task.Node, LeasedAt = default,
            StartedAt = task.StartedAt, EndedAt = task.EndedAt,
        };

        // A list lacks earlier attempts, checkpoints, and the progress of tasks that have ended.
        var needsDetail = task.Attempt > 1 || maySave || task.Metrics.Any(metric => metric.Step > 0);
        var detail = needsDetail ? await _lepton.GetTaskAsync(task.Id, cancel) : null;
        var attempts = detail?.Attempts ?? [only];
        var here = attempts
            .Where(a => a.Region == region && a is { StartedAt: not null, End: not ("SetUp" or "SetupFailed") })
            .ToList();
        var held = here.ConvertAll(attempt => new HistoryAttempt(
            attempt.StartedAt!.Value,
            Math.Max(0, ((attempt.EndedAt ?? _now) - attempt.StartedAt.Value).TotalSeconds),
            attempt.Node,
            attempt != here[^1] && attempt.End is "Preempted" or "Migrated" or "Resized"));
        return held.Count == 0 ? null : new HistoryTask
        {
            Group = task.Group,
            Seconds = held.Sum(attempt => attempt.Seconds),
            PreemptedSeconds = held.Where(attempt => attempt.Preempted).Sum(attempt => attempt.Seconds),
            Completed = task is { State: "Succeeded", StoppedEarly: not true },
            KeptCheckpoint = attempts.Any(attempt => (attempt.Checkpoint ?? attempt.RestoredFrom) is not null),
            Progress = (detail ?? task).Progress,
            Attempts = held,
        };
    }
}
