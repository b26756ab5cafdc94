using Lepton.Cli.Maps;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Waiting;

/// <summary>
/// Waits for jobs and tasks and gives the exit code of what came of them. Meanwhile a line moves on stderr; where nobody
/// looks on, each change is a line of its own.
/// </summary>
internal static class JobWait
{
    /// <param name="watch">What is waited for beside it; null: nothing.</param>
    public static async Task<JobDetail> Job(CommandContext context, string id, Watch? watch = null)
    {
        watch ??= new Watch(context);
        string? said = null;
        var isPending = true;
        return await new EndWait(context.Lepton, context.Time).Job(
            async cancel =>
            {
                var job = await context.Lepton.GetJobAsync(id, cancel);
                if (isPending) watch.IsPending(id, isPending = !await HasStarted(context, job, cancel));
                await watch.Look(job, cancel);
                var now = Progress(job);
                if (now != said && !context.Print.Status.IsLive) context.Print.Note(said = now);
                return job;
            },
            () => SecondsToNextLook(context, isPending),
            context.Cancel);
    }

    /// <inheritdoc cref="Job"/>
    public static async Task<TaskDetail> Task(CommandContext context, string id, Watch? watch = null)
    {
        watch ??= new Watch(context);
        string? said = null;
        var isPending = true;
        return await new EndWait(context.Lepton, context.Time).Task(
            async cancel =>
            {
                var task = await context.Lepton.GetTaskAsync(id, cancel);
                var now = Progress(task);
                if (context.Print.Status.IsLive) context.Print.Status.Show(now);
                else if (now != said) context.Print.Note(said = now);
                watch.IsPending(id, isPending = task.State == "Pending");
                return task;
            },
            () => SecondsToNextLook(context, isPending),
            context.Cancel);
    }

    /// <summary>Waits for a job or task, and says what came of it also where a line moved until then.</summary>
    public static async Task<string> End(CommandContext context, string id)
    {
        string state, said;
        if (id.Contains('/', StringComparison.Ordinal))
        {
            var task = await Task(context, id);
            (state, said) = (task.State, Progress(task));
        }
        else
        {
            var job = await Job(context, id);
            (state, said) = (job.State, Progress(job));
        }

        if (context.Print.Status.IsLive) context.Print.Note(said);
        return state;
    }

    public static int ExitOf(string state) => TaskStates.HasSucceeded(state) ? ExitCodes.Done : ExitCodes.TaskFailed;

    public static string Progress(TaskSummary task)
    {
        // The node and the exit code of a pending task are those of an earlier attempt.
        if (task.State == "Pending") task = task with { Node = null, ExitCode = null };
        var where = task.Node is { } node ? $" on {node}" : "";
        var why = task.Reason is { } reason ? $": {reason}{(task.Evidence is { } e ? $", {e}" : "")}" : "";
        var exit = task is { ExitCode: { } code and not 0, StoppedEarly: null } ? $" with exit code {code}" : "";
        var message = TaskStates.IsOver(task.State) && task.Message is { } m && !exit.EndsWith(
            m, StringComparison.Ordinal) ? $": {m}" : "";
        var again = $": exit code {task.ExitCode};";
        if (exit != "" && message.StartsWith(again, StringComparison.Ordinal)) message = $";{message[again.Length..]}";
        return $"{task.Id} {task.State}{where}{exit}{why}{message}";
    }

    public static string Progress(JobDetail job)
    {
        if (job.HasMap()) return MapWords.Progress(job);
        var (done, failed, cancelled) = (job.Groups.Sum(g => g.Succeeded), job.Groups.Sum(g => g.Failed), job.Groups.Sum(g => g.Cancelled));
        var bad = (failed > 0 ? $", {failed} failed" : "") + (cancelled > 0 ? $", {cancelled} cancelled" : "")
            + ((job.Groups.Sum(g => g.Superseded) ?? 0) is > 0 and var superseded ? $", {superseded} superseded" : "");
        var early = job.Groups.Sum(g => g.StoppedEarly) is > 0 and var stopped ? $" ({stopped} stopped early)" : "";
        var said = $"{job.Id} {job.State}, {done} of {job.Tasks} succeeded{early}{bad}";
        if (!TaskStates.IsJobOver(job.State) || job.Message is not { } message) return said;
        // Older jobs have "failed: task 3" stored, and "13 cancelled: cancelled" would say it twice.
        var more = message.Replace("failed: task ", "task ", StringComparison.Ordinal);
        return said.EndsWith(more, StringComparison.Ordinal) ? said : $"{said}: {more}";
    }

    /// <summary>An end is heard at once. Looks keep the progress and the exit code of a timeout current.</summary>
    private static int SecondsToNextLook(CommandContext context, bool isPending) =>
        isPending || context.Print.Status.IsLive ? 1 : 5;

    /// <summary>A job is pending until the first of its tasks is placed.</summary>
    private static async Task<bool> HasStarted(CommandContext context, JobDetail job, CancellationToken cancel)
    {
        if (job.Groups.Any(g => g.Succeeded + g.Failed + g.Cancelled > 0)) return true;
        var placed = await context.Lepton.ListTasksAsync(new TaskFilter { Job = job.Id, States = TaskStates.InFlight, Limit = 1 }, cancel);
        return placed.Total > 0;
    }
}
