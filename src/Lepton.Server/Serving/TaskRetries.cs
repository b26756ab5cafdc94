using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Refuses the retries of one task that cannot be done.</summary>
internal static class TaskRetries
{
    /// <param name="row">Of the task; null if it has never run.</param>
    public static void RequirePossible(JobDescription job, TaskId task, TaskRow? row, RetryOptions options)
    {
        var whole = $"Retry the whole job: lepton retry {job.Job}";
        if (task.Index < 0 || task.Index >= job.Spec.TaskCount)
        {
            throw LeptonException.Of(
                ProblemCodes.NotFound, $"There is no task {task}.", $"See `lepton tasks --job {job.Job}`.");
        }

        if (options.OnlyFailed)
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter, "--failed chooses among the tasks of a job.", "For one task use --resume.");
        }

        if (job.Spec.GroupOf(task.Index) is var step && (step.Template.IsGang || !IsPlain(step)))
        {
            throw LeptonException.Of(
                ProblemCodes.Conflict, $"Task {task} is part of a gang, a map or copies, and cannot run alone.", whole);
        }

        if (job.EndedAt is null && row?.Phase.IsTerminal() != true)
        {
            throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"Task {task} can be retried only after it has ended.",
                $"Wait for it (`lepton wait {task}`), or cancel it.");
        }
    }

    /// <summary>Results and the checkpoint belong to tasks, so the changes must leave those as they were.</summary>
    /// <param name="tasksOf">Describes the tasks of a step.</param>
    public static void RequireSameTasks(
        JobSpec earlier, int task, JobSpec retry, bool resumes, Func<TaskGroup, string> tasksOf)
    {
        if (retry.Groups.SkipLast(1).FirstOrDefault(step => !IsPlain(step)) is { } special)
        {
            throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"The task depends on {special.Name}, whose map or copies cannot be taken over for one task.",
                "Retry the whole job.");
        }

        var (old, own) = (earlier.GroupOf(task), retry.Groups[^1]);
        var before = earlier.Groups.Select(tasksOf).ToHashSet();
        var isSame = own.Name == old.Name && own.Count == 1
            && (!resumes || own.InputOf(own.First)?.Uri == old.InputOf(task)?.Uri)
            && retry.Groups.SkipLast(1).Select(tasksOf).All(before.Contains);
        if (isSame) return;
        throw LeptonException.Of(
            ProblemCodes.InvalidSpec,
            "The changes give the job other tasks, so this task cannot be retried alone.",
            "Keep names, counts, inputs and dependencies.");
    }

    private static bool IsPlain(TaskGroup step) => step is { Copies: null, Compares: null, Template.Map: null };
}
