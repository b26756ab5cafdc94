using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Sums up the goodput of a job's runs: its gangs, and its tasks that belong to no gang.</summary>
/// <remarks>A large group is estimated from a fixed sample, so the cost does not grow with its size.</remarks>
internal sealed class JobTime
{
    private const int RowsRead = 1000;
    private const int MembersRead = 64;
    private const int WarningsShown = 5;

    /// <summary>Steps of the golden ratio keep the sample out of step with the axes of a grid.</summary>
    private const double GoldenRatio = 1.618033988749895;

    private readonly JobRow _job;
    private readonly int? _task;
    private readonly List<(TaskGroup Group, int[][] Runs)> _sample;

    /// <param name="task">Limits the result to the run of this task.</param>
    public JobTime(JobRow job, int? task = null)
    {
        (_job, _task) = (job, task);
        var groups = job.Spec.Groups;
        var rows = job.Spec.TaskCount <= RowsRead ? RowsRead : RowsRead / groups.Length;
        if (task is { } index)
        {
            var own = job.Spec.GroupOf(index);
            var awaited = groups.Where(group => own.DependsOn.OrEmpty().Contains(group.Name));
            _sample = [.. awaited.Select(group => (group, Sample(group, rows))), (own, [Members(own, index)])];
        }
        else
        {
            _sample = [.. groups.Select(group => (group, Sample(group, rows)))];
        }
    }

    /// <summary>The tasks whose rows <see cref="Of"/> needs.</summary>
    public IEnumerable<int> Indexes => _sample.SelectMany(part => part.Runs).SelectMany(run => run);

    /// <param name="rows">By index. A task that was never dispatched has none.</param>
    public GoodputView Of(IReadOnlyDictionary<int, TaskRow> rows, DateTimeOffset now)
    {
        var last = _job.EndedAt ?? now;
        var withdrawn = _job.CancelledIndexes.OrEmpty().ToHashSet();
        var read = _sample.ToDictionary(part => part.Group.Name, part => RowsOf(part.Runs), StringComparer.Ordinal);
        var isOneRun = _job.Spec.Groups is [var only] && RunsOf(only) == 1;
        var (view, longest) = (new GoodputView(TimeSpent.None, 0, 0), 0d);
        foreach (var (group, sample) in _task is null ? _sample : _sample[^1..])
        {
            // The clock of a step starts when the steps that it depends on have ended.
            var ready = group.DependsOn.OrEmpty().SelectMany(name => read[name]).Select(EndOf)
                .Append(_job.SubmittedAt).Max();
            var isDoomed = _job.DoomedGroups.OrEmpty().Any(doomed => doomed.Group == group.Name);
            var own = read[group.Name].FindAll(run => run is [var first, ..] ? first.TakenFrom is null : !isDoomed);
            var time = own.Aggregate(
                TimeSpent.None, (sum, run) => sum.Plus(GangTime.Of(run, ready, isOneRun ? last : EndOf(run))));
            var runs = _task is null ? RunsOf(group) : 1;
            var weight = (double)runs / sample.Length;
            var attempts = own.SelectMany(run => run).SelectMany(row => row.Attempts.OrEmpty()).ToList();
            var saved = attempts.Max(SavedAt);
            var warnings = from run in own
                           from text in CheckpointWarnings.Of(run, @group.Template, now)
                           select isOneRun || _task is not null ? text : $"task {run[0].Task.Index}: {text}";
            view = view with
            {
                Time = view.Time.Plus(time, weight),
                Runs = view.Runs + runs,
                Warnings = [.. view.Warnings.OrEmpty().Concat(warnings).Take(WarningsShown)],
                HasResumed = (isOneRun || _task is not null) && own is [[{ Current: { } newest }, ..] members]
                    ? CheckpointReads.HasResumed(members, newest)
                    : null,
                RunsRead = view.RunsRead + sample.Length,
                CheckpointAt = saved > view.CheckpointAt ? saved : view.CheckpointAt ?? saved,
            };

            var saves = saved is not null || group.Template is not { CheckpointEvery: null, CheckpointPath: null };
            if (!saves || time.Computed * weight <= longest) continue;
            longest = time.Computed * weight;
            var bytes = attempts.SelectMany(attempt => attempt.Checkpoints.OrEmpty()).Max(set => (long?)set.SizeBytes);
            var nodes = own.Max(run => run.DistinctBy(row => row.Current?.Node ?? (object)row.Task).Count());
            nodes = nodes * SizeOf(group) / sample[0].Length;
            var profiles = own.SelectMany(run => run).Select(CheckpointProfile.Of).ToList();
            var advice = CheckpointInterval.Advise(group.Name, time, nodes, bytes, profiles.Max(one => one?.Save));

            // Saves that follow each other faster than they are uploaded protect nothing more.
            var upload = profiles.Max(one => one?.Upload)?.TotalSeconds ?? 0;
            view = view with { Advice = advice with { Interval = Math.Max(advice.Interval, upload) } };
        }

        return view;

        DateTimeOffset EndOf(List<TaskRow> run) => run.Count == 0 ? last : run.Max(row => row.EndedAt ?? last);

        List<List<TaskRow>> RowsOf(int[][] runs) =>
        [
            .. runs.Where(run => rows.ContainsKey(run[0]) || !withdrawn.Contains(run[0]))
                .Select(run => run.Where(rows.ContainsKey).Select(index => rows[index]).ToList()),
        ];
    }

    private static DateTimeOffset? SavedAt(AttemptRecord attempt) => attempt.End is { } end
        ? KeptRun.SavedAt(attempt, end)
        : attempt.Checkpoints.OrEmpty().LastOrDefault()?.SavedAt;

    private static int SizeOf(TaskGroup group) => group.GangOf(group.First).Count;

    private static int RunsOf(TaskGroup group) => group.Count / SizeOf(group);

    /// <summary>Takes one run from each of several equal slices of the group.</summary>
    private static int[][] Sample(TaskGroup group, int rows)
    {
        var (size, runs) = (SizeOf(group), (long)RunsOf(group));
        var slices = (int)Math.Min(runs, Math.Max(1, rows / Math.Min(size, MembersRead)));
        return [.. Enumerable.Range(0, slices).Select(slice =>
        {
            var (first, next) = (runs * slice / slices, runs * (slice + 1) / slices);
            var run = (int)(first + (slice * GoldenRatio % 1 * (next - first)));
            return Members(group, group.First + (run * size));
        })];
    }

    /// <summary>The last member is always read, because in pipeline parallelism it alone reports the loss.</summary>
    private static int[] Members(TaskGroup group, int index)
    {
        var (first, count) = group.GangOf(index);
        return [.. Enumerable.Range(first, Math.Min(count, MembersRead) - 1), first + count - 1];
    }
}
