namespace Lepton.Specs;

/// <summary>Where fields stand: the top level of each kind, or an entry of <c>tasks</c>.</summary>
internal enum SpecPlace
{
    Task,
    TaskArray,
    Gang,
    Job,
    JobTask,
    Service,
}

/// <summary>The places at which a field is supported. It is never supported where its parent is not.</summary>
/// <remarks>A task inherits each field that is supported both at <see cref="Job"/> and <see cref="JobTask"/>.</remarks>
[Flags]
internal enum Places
{
    /// <summary>The format knows the field, and the server refuses it.</summary>
    None = 0,
    Task = 1 << (int)SpecPlace.Task,
    TaskArray = 1 << (int)SpecPlace.TaskArray,
    Gang = 1 << (int)SpecPlace.Gang,
    Job = 1 << (int)SpecPlace.Job,
    JobTask = 1 << (int)SpecPlace.JobTask,
    Service = 1 << (int)SpecPlace.Service,

    /// <summary>The top level of each kind of job, for what concerns the job as a whole.</summary>
    Header = Task | TaskArray | Gang | Job,

    /// <summary>Wherever one task is described, for what a job cannot say for all its tasks.</summary>
    Work = Task | TaskArray | Gang | JobTask,

    /// <summary>Everywhere but in a service.</summary>
    Batch = Work | Job,
    All = Batch | Service,
}
