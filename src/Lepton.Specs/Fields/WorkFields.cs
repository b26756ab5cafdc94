namespace Lepton.Specs;

/// <summary>The fields of one task, added to the table of whatever they stand in.</summary>
internal static class WorkFields
{
    /// <summary>The fields that a job and its tasks have in common.</summary>
    public static readonly ObjectShape<WorkDocument> Shape =
        new ObjectShape<WorkDocument>(() => new TaskDocument()).AddWork();

    public static ObjectShape<T> AddWork<T>(this ObjectShape<T> shape)
        where T : WorkDocument => shape
        .Field("labels", PlacementFields.Labels("labels"),
            d => d.Labels, (d, v) => (T)(d with { Labels = v }), "Labels to find the tasks by.",
            inherit: Inheritance.Join)
        .Field("dependsOn", new ListShape<string>(Rules.Short, 0, SpecLimits.Groups, "tasks") { Unique = true, Single = ListShape<string>.One },
            d => d.DependsOn,
            (d, v) => (T)(d with { DependsOn = v }), "The steps of this job that must have succeeded first.",
            Places.JobTask)
        .Field("run", RunFields.Shape, d => d.Run, (d, v) => (T)(d with { Run = v }),
            "What is executed. It needs `command`, `script`, `image` or `handler`.",
            inherit: Inheritance.Run)
        .Field("files", new FilesShape(), d => d.Files, (d, v) => (T)(d with { Files = v }),
            "The files that the task finds in its working folder: a folder beside the spec (command line only), or an "
            + "artifact. Default: an empty folder.")
        .Field("setup", SetupFields.Shape, d => d.Setup, (d, v) => (T)(d with { Setup = v }),
            "The environment that the command runs in: `auto`, a file or a script. A step inherits it only as a whole. "
            + "Default: what the node has.", inherit: Inheritance.Whole)
        .Field("volumes", VolumeFields.Names, d => d.Volumes, (d, v) => (T)(d with { Volumes = v }),
            "Shared file systems that the task uses, by name. It runs only on nodes that have them.")
        .Field("resources", ResourceFields.Shape,
            d => d.Resources, (d, v) => (T)(d with { Resources = v }), "Resources that the task requests.",
            inherit: Inheritance.Resources)
        .Field("placement", PlacementFields.Shape,
            d => d.Placement, (d, v) => (T)(d with { Placement = v }), "Where the task may run.")
        .Field("redundancy", PolicyFields.Redundancy,
            d => d.Redundancy, (d, v) => (T)(d with { Redundancy = v }),
            "Runs the task more than once, in different places.",
            Places.Task | Places.TaskArray | Places.JobTask)
        .Field("gang", PolicyFields.Gang, d => d.Gang, (d, v) => (T)(d with { Gang = v }),
            "Tasks that start together. `gang: 4` is short for its size.",
            Places.Gang | Places.JobTask | Places.Service)
        .Field("elastic", PolicyFields.Elastic, d => d.Elastic, (d, v) => (T)(d with { Elastic = v }),
            "How many of its tasks run at a time.", Places.TaskArray | Places.Gang | Places.JobTask)
        .Field("timeLimit", Rules.Duration,
            d => d.TimeLimit, (d, v) => (T)(d with { TimeLimit = v }),
            "An attempt that runs longer is ended. Default: no limit.",
            Places.Batch)
        .Field("deadline", Rules.Timestamp,
            d => d.Deadline, (d, v) => (T)(d with { Deadline = v }),
            "A task that has not ended by then times out, even if it never started. With `spot: allow`, in the task "
            + "or a step that it depends on, it runs on and is reported as late.", Places.Batch)
        .Field("startAfter", Rules.Timestamp, d => d.StartAfter, (d, v) => (T)(d with { StartAfter = v }),
            "The task does not start before this time.", Places.Batch)
        .Field("retry", PolicyFields.Retry,
            d => d.Retry, (d, v) => (T)(d with { Retry = v }), "When a failed attempt is retried.", Places.Batch)
        .Field("preemption", PolicyFields.Preemption,
            d => d.Preemption, (d, v) => (T)(d with { Preemption = v }), "How the task may be preempted.")
        .Field("disconnect", PolicyFields.Disconnect,
            d => d.Disconnect, (d, v) => (T)(d with { Disconnect = v }),
            "What a running task does during an outage of its region.",
            inherit: Inheritance.Disconnect)
        .Field("progress", ProgressFields.Shape, d => d.Progress, (d, v) => (T)(d with { Progress = v }),
            "Ends an attempt that has no new step or checkpoint for too long. Default: Lepton only warns.", Places.Work)
        .Field("detectProgress", Rules.Flag, d => d.DetectProgress, (d, v) => (T)(d with { DetectProgress = v }),
            "Reads progress from progress bars and from Lightning. Default true.", Places.Batch)
        .Field("progressPattern", ResumeFields.Pattern,
            d => d.ProgressPattern, (d, v) => (T)(d with { ProgressPattern = v }),
            "A regular expression of up to 500 characters that finds the groups `step` and `total` in a line of the "
            + "log.", Places.Work)
        .Field("checkpoint", PolicyFields.Checkpoint,
            d => d.Checkpoint, (d, v) => (T)(d with { Checkpoint = v }), "How the task saves its progress.",
            Places.Work)
        .Field("estimate", PolicyFields.Estimate,
            d => d.Estimate, (d, v) => (T)(d with { Estimate = v }), "Estimates for the task.", Places.Batch)
        .Field("budget", PolicyFields.Budget,
            d => d.Budget, (d, v) => (T)(d with { Budget = v }),
            "What the job may cost. Default: no limit.", Places.Header)
        .Field("spot", PolicyFields.Spot,
            d => d.Spot, (d, v) => (T)(d with { Spot = v }),
            "Whether the task runs on spot nodes. Default `never`.", Places.Batch)
        .Field("keepWorkingFiles", Rules.Flag, d => d.KeepWorkingFiles, (d, v) => (T)(d with { KeepWorkingFiles = v }),
            "Keeps the new and changed files of the working folder for download. Default true.", Places.Batch)
        .Field("outputsTo", new TextShape("a prefix in a store", SpecLimits.ShortChars),
            d => d.OutputsTo, (d, v) => (T)(d with { OutputsTo = v }),
            "The prefix in a writable store under which the outputs are published. It may have `${job}`, `${task}`, "
            + "`${index}` and `${key}`. Default: they stay in the region.", Places.Work)
        .Field("outputs", new ListShape<string>(Rules.Output, 0, SpecLimits.Outputs, "outputs") { Unique = true, Single = ListShape<string>.One },
            d => d.Outputs,
            (d, v) => (T)(d with { Outputs = v }),
            "Names or globs (`*`, `?`, `**`) of the files below the output folder that the task must write, and that "
            + "later steps get. Default: the whole folder.",
            Places.Work);
}
