namespace Lepton.Specs;

/// <summary>What a task inherits from the top level of its job, and the rules that a field can name for that.</summary>
internal static class Inheritance
{
    public static WorkDocument Apply(JobDocument job, TaskDocument task) => WorkFields.Shape.Merge(job, task);

    /// <summary>A map of fields is not merged: the task's replaces the job's.</summary>
    public static T? Whole<T>(T? job, T? task)
        where T : class => task ?? job;

    /// <summary>For another way to write a field that is inherited itself.</summary>
    public static T? Never<T>(T? job, T? task)
        where T : class => task;

    public static ValueList<T>? UnlessEmpty<T>(ValueList<T>? job, ValueList<T>? task)
        where T : notnull => task is [_, ..] ? task : job;

    /// <summary>What a program takes over of another one that it runs for: image, folder and variables.</summary>
    public static RunDocument? Run(RunDocument? job, RunDocument? task) =>
        job is null || task is null ? task : RunFields.Shape.Merge(job, task);

    /// <summary>A task that asks for no GPUs inherits nothing about devices.</summary>
    public static ResourcesDocument? Resources(ResourcesDocument? job, ResourcesDocument? task) =>
        job is null || task is null
            ? task ?? job
            : ResourceFields.Shape.Merge(task.HasNoGpus ? WithoutDevices(job) : job, task);

    /// <summary>A task that stops waits for nothing, so it inherits no time.</summary>
    public static DisconnectDocument? Disconnect(DisconnectDocument? job, DisconnectDocument? task) =>
        job is null || task is null || task.Then == OnDisconnect.Stop
            ? task ?? job
            : PolicyFields.Disconnect.Merge(job, task);

    /// <summary>The task gets the entries of both, and its own where both have a name.</summary>
    public static ValueList<Named<string>>? Join(ValueList<Named<string>>? job, ValueList<Named<string>>? task)
    {
        if (job is null || task is null) return task ?? job;
        var own = task.Select(e => e.Name).ToHashSet(StringComparer.Ordinal);
        return [.. job.Where(e => !own.Contains(e.Name)).Concat(task).OrderBy(e => e.Name, StringComparer.Ordinal)];
    }

    private static ResourcesDocument WithoutDevices(ResourcesDocument job) => new()
    {
        MilliCpu = job.MilliCpu,
        MemoryBytes = job.MemoryBytes,
        Isolation = job.Isolation,
        WholeNode = job.WholeNode,
    };
}
