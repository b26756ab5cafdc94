using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Running;

/// <summary><c>--rehearse</c>: stops a job after its first save, and reports whether it resumes.</summary>
/// <remarks>If the program then saves a new kind of file, the stop came too early, and is repeated.</remarks>
internal sealed class Rehearsal(CommandContext context, SubmitAccepted job)
{
    /// <summary>So many saves end the wait for more than logs, and the wait for a read.</summary>
    private const int SavesAtMost = 6;

    private const int StopsAtMost = 3;

    /// <summary>The least time for which a program may yet save its real state.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    private readonly HashSet<string> _warnings = [];

    public static Option<bool> Option() => new("--rehearse")
    {
        Description = "Restart it after its first save; exit code 8 unless it resumes.",
    };

    /// <exception cref="UsageException">The spec cannot be rehearsed.</exception>
    public static void Check(string json)
    {
        var spec = JsonNode.Parse(json)!;
        string[] several = ["schedule", "array", "map", "split", "redundancy"];
        if ($"{spec["kind"]}" is not ("Task" or "Gang") || several.Any(field => spec[field] is not null))
        {
            throw new UsageException("--rehearse takes one task or one gang.", "Submit a single run of the program.");
        }

        if (spec["checkpoint"] is not JsonObject saves || saves["path"] is not null
            || (saves["folder"] ?? saves["every"]) is null)
        {
            throw new UsageException(
                "--rehearse needs checkpoints that Lepton uploads while the job runs.",
                "Name the folder in which the program saves with --checkpoint-folder or checkpoint.folder.");
        }
    }

    /// <summary>Rehearses while the job is followed. The exit code of a failed job comes first.</summary>
    public async Task<int> Beside(Task<int> following)
    {
        var rehearsing = Run();
        var exit = await following;
        if (exit == ExitCodes.Interrupted) return exit;
        var verdict = await rehearsing;
        return exit == ExitCodes.Done ? verdict : exit;
    }

    /// <summary>Returns the exit code. The job continues whatever the verdict is.</summary>
    private async Task<int> Run()
    {
        context.GoesOn = job.Job;
        context.Print.Note("rehearsal: waiting for the first save");
        try
        {
            var verdict = await Rehearse();
            if (verdict.HasPassed == true)
            {
                context.Print.Paragraph($"rehearsal passed: {verdict.Words}");
                return ExitCodes.Done;
            }

            var outcome = verdict.HasPassed is null ? "cannot tell" : "failed";
            new ErrorPrinter(context.Terminal, verbose: false).Print($"rehearsal {outcome}: {verdict.Words}", null);
            return ExitCodes.TaskFailed;
        }
        catch (LeptonException e)
        {
            new ErrorPrinter(context.Terminal, verbose: false).Print(
                $"{job.Job} continues without a rehearsal: {e.Message}", e.Problem.Hint);
            return ExitCodes.Of(e);
        }
    }

    private async Task<Verdict> Rehearse()
    {
        var task = await FirstSave();
        if (TaskStates.IsOver(task.State))
        {
            return new(false, TaskStates.HasSucceeded(task.State)
                ? "the job ended before it could be stopped after a save. Check that the program saves in its "
                    + "checkpoint folder, and let it run longer."
                : $"the job ended as {task.State} before it could be stopped. Read `lepton logs {job.Job}`.");
        }

        // An earlier command with the same idempotency key may have stopped it.
        var stopped = job.Replayed && task.Attempts is [.., var before, { RestoredFrom: not null }]
            ? before.Number
            : await Stop(task);
        for (var stops = 1; ; stops++)
        {
            var verdict = await Judge(stopped);
            if (verdict.StopsAgain is not { } running || stops == StopsAtMost) return verdict;
            context.Print.Paragraph($"rehearsal: {verdict.Words}");
            stopped = await Stop(running);
        }
    }

    /// <summary>Waits for a save or the end. A set of text alone counts once it changes, or after a while.</summary>
    private async Task<TaskDetail> FirstSave()
    {
        DateTimeOffset? seen = null, until = null;
        SavedFiles? text = null;
        for (var saves = 1; ; saves++)
        {
            var (task, goodput) = await Until(
                (t, g) => t.State == "Running" && (g.CheckpointAt != seen || context.Now > until));
            if (TaskStates.IsOver(task.State) || saves == SavesAtMost || context.Now > until) return task;
            if (job.Replayed && task.Attempts is [.., _, { RestoredFrom: not null }]) return task;
            seen = goodput.CheckpointAt;
            var files = await Saved();
            if (files.IsEmpty) continue;
            if (!files.MayLackState || (text is not null && files.Renews(text))) return task;
            (text, until) = (files, until ?? context.Now + s_patience);
        }
    }

    /// <summary>Returns the number of the stopped attempt.</summary>
    private async Task<int> Stop(TaskDetail task)
    {
        try
        {
            var stop = new MoveOptions(task.Region!) { Rehearse = task.Attempt };
            await Ask(cancel => context.Lepton.MoveTaskAsync(task.Id, stop, cancel));
            context.Print.Note($"rehearsal: stopping attempt {task.Attempt}");
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.AlreadyEnded)
        {
            // Any other restart serves as well.
        }

        return task.Attempt;
    }

    /// <summary>The newest files of all members; with a number, those that this attempt or an earlier saved.</summary>
    private async Task<SavedFiles> Saved(int? upTo = null)
    {
        var files = new List<TaskArtifact>();
        for (var member = 0; member < job.Tasks; member++)
        {
            var sets = await Ask(cancel => context.Lepton.ListCheckpointsAsync($"{job.Job}/{member}", cancel));
            var newest = sets.Items.FirstOrDefault(set => set.Resumable != false && !(set.Attempt > upTo));
            files.AddRange(newest?.Files ?? []);
        }

        return new(files);
    }

    /// <summary>A program may read its checkpoint and then fail, so it passes only with its next save.</summary>
    private async Task<Verdict> Judge(int stopped)
    {
        var (task, goodput) = await Until((t, _) => Restarted(t) is not null);
        if (Restarted(task) is not { } next) return new(false, $"the job ended as {task.State} before its restart.");
        var (given, first) = (await Saved(upTo: stopped), task.Attempts.FirstOrDefault(one => one.Number == stopped));

        // A program that has begun anew gets the time to come further than before.
        var patience = s_patience + (2 * (first?.EndedAt - first?.StartedAt) ?? TimeSpan.Zero);
        DateTimeOffset? until = null;
        for (var saves = 0; ;)
        {
            var isOver = TaskStates.IsOver(task.State);
            if (Crashed(task) is not null || (isOver && !TaskStates.HasSucceeded(task.State)))
            {
                return new(false, $"the restarted program ended as {Crashed(task)?.End ?? task.State}. It was given "
                    + $"{given}. Read `lepton logs {job.Job}`, and check checkpoint.resumeArgs.");
            }

            var (now, resumed, seen) = (await Saved(), goodput.Resumed, goodput.CheckpointAt);
            var isLoaded = resumed == true && !given.MayLackState;

            // The end of a job often adds a model that is larger than its checkpoints.
            if (now.NewKind(given, resumed == true) is { } kind && !(isOver && isLoaded))
            {
                var words = $"the program has now saved {kind}, and the checkpoint of its restart had only {given}.";
                return new(null, words) { StopsAgain = task.State == "Running" ? task : null };
            }

            if (resumed == false && !given.MayLackState) until ??= context.Now + patience;
            var hasSaved = resumed == true && now.Renews(given) && (isLoaded || saves > 1);
            if (hasSaved || isOver || saves > SavesAtMost || context.Now > until)
            {
                return Conclude(goodput, given, next.StartedAt - first?.EndedAt, task.Progress?.StartupSeconds);
            }

            (task, goodput) = await Until((t, g) =>
                g.CheckpointAt != seen || g.Resumed != resumed || Crashed(t) is not null || context.Now > until);
            if (goodput.CheckpointAt != seen && (given.IsEmpty || (await Saved()).Renews(now))) saves++;
        }

        TaskAttempt? Restarted(TaskDetail t) =>
            t.Attempts.FirstOrDefault(one => one.Number > stopped && one is { StartedAt: not null, End: not "SetUp" });

        TaskAttempt? Crashed(TaskDetail t) => t.Attempts.FirstOrDefault(
            one => one.Number > stopped && one.End is "ExitNonZero" or "OutOfMemory" or "Stalled");
    }

    private Verdict Conclude(JobGoodput goodput, SavedFiles given, TimeSpan? pause, double? startupSeconds)
    {
        var restart = (pause ?? TimeSpan.Zero) + TimeSpan.FromSeconds(startupSeconds ?? 0);
        var cost = $"The stop cost {Words.Span(TimeSpan.FromSeconds(goodput.RedoneSeconds))} of work, "
            + $"and {Words.Span(restart)} to restart.";
        return new(goodput.Resumed, goodput.Resumed switch
        {
            true => $"the job resumed from its checkpoint. {cost}",
            false => $"the job did not resume. It was given {given}. {cost} Set checkpoint.resumeArgs to the "
                + "arguments that load it.",
            null => $"no read of the checkpoint ({given}) was seen before the program's next save. Check the first "
                + $"steps in `lepton logs {job.Job}`, and checkpoint.resumeArgs.",
        });
    }

    /// <summary>Waits for a condition or the end of the job, and prints each new warning.</summary>
    private Task<(TaskDetail Task, JobGoodput Goodput)> Until(Func<TaskDetail, JobGoodput, bool> isMet) =>
        Polling.Until(
            async cancel =>
            {
                var task = await context.Lepton.GetTaskAsync($"{job.Job}/0", cancel);
                var goodput = await context.Lepton.GetGoodputAsync(job.Job, null, cancel);
                foreach (var warning in (goodput.Warnings ?? []).Where(_warnings.Add)) context.Print.Warn(warning);
                return (Task: task, Goodput: goodput);
            },
            seen => TaskStates.IsOver(seen.Task.State) || isMet(seen.Task, seen.Goodput),
            context.Time,
            context.Cancel);

    private Task<T> Ask<T>(Func<CancellationToken, Task<T>> call) =>
        Polling.Until(call, _ => true, context.Time, context.Cancel);

    /// <param name="HasPassed">Null if Lepton cannot tell.</param>
    private sealed record Verdict(bool? HasPassed, string Words)
    {
        /// <summary>The running task, if another stop may tell.</summary>
        public TaskDetail? StopsAgain { get; init; }
    }
}
