using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Running;

/// <summary><c>--rehearse</c>: stops a job once after its first save, and reports whether it resumes.</summary>
internal sealed class Rehearsal(CommandContext context, SubmitAccepted job)
{
    /// <summary>So many saves end the wait for more than logs, and the wait for a read.</summary>
    private const int SavesAtMost = 6;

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
            var (hasPassed, words) = await StopAfterSave() is { } stopped
                ? await Judge(stopped)
                : (false, "the job ended before it could be stopped after a save. Check that the program saves in "
                    + "its checkpoint folder, and let it run longer.");
            if (hasPassed) context.Print.Note($"rehearsal passed: {words}");
            else new ErrorPrinter(context.Terminal, verbose: false).Print($"rehearsal failed: {words}", null);
            return hasPassed ? ExitCodes.Done : ExitCodes.TaskFailed;
        }
        catch (LeptonException e)
        {
            var isOld = e.Code is ProblemCodes.BadParameter or ProblemCodes.Conflict;
            new ErrorPrinter(context.Terminal, verbose: false).Print(
                $"{job.Job} continues without a rehearsal: {e.Message}",
                isOld ? "Upgrade its region if that runs 0.4.0." : e.Problem.Hint);
            return ExitCodes.Of(e);
        }
    }

    /// <summary>Returns the number of the stopped attempt; null if the job has ended first.</summary>
    private async Task<int?> StopAfterSave()
    {
        DateTimeOffset? seen = null;
        for (var saves = 1; ; saves++)
        {
            var (task, goodput) = await Until((t, g) => t.State == "Running" && g.CheckpointAt != seen);
            if (TaskStates.IsOver(task.State)) return null;

            // An earlier command with the same idempotency key may have stopped it.
            if (job.Replayed && task.Attempts is [.., var before, { RestoredFrom: not null }]) return before.Number;
            seen = goodput.CheckpointAt;
            if (saves < SavesAtMost && !await HasSave()) continue;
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
    }

    private async Task<bool> HasSave()
    {
        for (var member = 0; member < job.Tasks; member++)
        {
            var sets = await Ask(cancel => context.Lepton.ListCheckpointsAsync($"{job.Job}/{member}", cancel));
            if (sets.Items is [{ OnlyLogs: null }, ..]) return true;
        }

        return false;
    }

    /// <summary>A program may read its checkpoint and then fail, so it passes only with its next save.</summary>
    private async Task<(bool HasPassed, string Words)> Judge(int stopped)
    {
        HashSet<DateTimeOffset?> saves = [], savesSinceRead = [];
        var (task, goodput) = await Until((t, g) =>
        {
            if (Restarted(t) is null) return false;
            (g.Resumed == true ? savesSinceRead : saves).Add(g.CheckpointAt);
            return g.Resumed == false || Crashed(t) is not null || savesSinceRead.Count > 1
                || saves.Count > SavesAtMost;
        });
        if (Restarted(task) is not { } next) return (false, $"the job ended as {task.State} before its restart.");
        if (Crashed(task) is not null || (TaskStates.IsOver(task.State) && !TaskStates.HasSucceeded(task.State)))
        {
            return (false, $"the restarted program ended as {Crashed(task)?.End ?? task.State}. Read "
                + $"`lepton logs {job.Job}`, and check checkpoint.resumeArgs.");
        }

        var pause = next.StartedAt - task.Attempts.FirstOrDefault(one => one.Number == stopped)?.EndedAt;
        var restart = (pause ?? TimeSpan.Zero) + TimeSpan.FromSeconds(task.Progress?.StartupSeconds ?? 0);
        var cost = $"The stop cost {Words.Span(TimeSpan.FromSeconds(goodput.RedoneSeconds))} of work, "
            + $"and {Words.Span(restart)} to restart.";
        return goodput.Resumed switch
        {
            true => (true, $"the job resumed from its checkpoint. {cost}"),
            false => (false, $"the job did not resume. {cost} Set checkpoint.resumeArgs."),
            null => (false, $"no read of the checkpoint was seen. Check the first steps in `lepton logs {job.Job}`."),
        };

        TaskAttempt? Restarted(TaskDetail t) =>
            t.Attempts.FirstOrDefault(one => one.Number > stopped && one is { StartedAt: not null, End: not "SetUp" });

        TaskAttempt? Crashed(TaskDetail t) => t.Attempts.FirstOrDefault(
            one => one.Number > stopped && one.End is "ExitNonZero" or "OutOfMemory" or "Stalled");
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
}
