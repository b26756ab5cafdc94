namespace Lepton.Specs;

/// <summary>The tables of retry, preemption, checkpoint and the policies about money and copies.</summary>
internal static class PolicyFields
{
    private static readonly EnumShape<RetryCause> Cause = new(
        ("preempted", RetryCause.Preempted), ("nodeLost", RetryCause.NodeLost), ("leaseExpired", RetryCause.LeaseExpired),
        ("deviceFault", RetryCause.DeviceFault), ("outOfMemory", RetryCause.OutOfMemory),
        ("exitNonZero", RetryCause.ExitNonZero),
        ("timedOut", RetryCause.TimedOut), ("stalled", RetryCause.Stalled));

    public static readonly ObjectShape<RetryDocument> Retry = new ObjectShape<RetryDocument>(() => new())
    {
        Short = ShortForm.Of("max", "integer", "For example {max: 3, backoff: 30s}."),
    }
        .Field("max", new IntShape(0, SpecLimits.Retries), d => d.Max, (d, v) => d with { Max = v },
            "Retries, not attempts. Default 3.")
        .Field("backoff", Rules.DurationOrZero, d => d.Backoff, (d, v) => d with { Backoff = v },
            "Delay before the next attempt. Default 1s.")
        .Field(
            "on",
            new ListShape<RetryCause>(Cause, 0, 8, "causes") { Unique = true, Single = ListShape<RetryCause>.One },
            d => d.On, (d, v) => d with { On = v },
            "The causes after which a task is retried. Default `nodeLost`, `leaseExpired`, `deviceFault`, `stalled`.")
        .Field("memoryFactor", new DecimalShape("a factor", 1.1m, 16), d => d.MemoryFactor,
            (d, v) => d with { MemoryFactor = v },
            "An attempt that ran out of memory is retried with this many times as much. Default: the request stays, or "
            + "doubles with `maxMemory`.")
        .Field("maxMemory", Rules.Memory, d => d.MaxMemoryBytes, (d, v) => d with { MaxMemoryBytes = v },
            "The most memory that a retry may ask.");

    public static readonly ObjectShape<PreemptionDocument> Preemption = new ObjectShape<PreemptionDocument>(() => new())
        .Field("preemptible", Rules.Flag, d => d.Preemptible, (d, v) => d with { Preemptible = v },
            "`false`: the task is not preempted for other work, and never moved. A drain or shutdown of its node, or "
            + "a used-up budget, still stops it. Default true.", Places.Batch)
        .Field("graceSeconds", new IntShape(0, SpecLimits.GraceSeconds),
            d => d.GraceSeconds, (d, v) => d with { GraceSeconds = v },
            "Seconds between the stop request and the kill. Default 10.")
        .Field("signal", ResumeFields.Signal, d => d.Signal, (d, v) => d with { Signal = v },
            "The signal that asks the program to stop, such as `SIGUSR1`. Default `SIGTERM`.")
        .Field("requeue", ResumeFields.Requeue, d => d.Requeue, (d, v) => d with { Requeue = v },
            "Lets the program ask for another attempt, which uses no retry. `requeue: 5` is short for its "
            + "`max`.", Places.Work)
        .Field("maxMoves", new IntShape(0, 1_000), d => d.MaxMoves, (d, v) => d with { MaxMoves = v },
            "How often each task may be preempted or moved to another region. Default: no limit.", Places.Batch);

    private static readonly EnumShape<OnDisconnect> Then =
        new(("pause", OnDisconnect.Pause), ("run", OnDisconnect.Run), ("stop", OnDisconnect.Stop));

    public static readonly ObjectShape<DisconnectDocument> Disconnect = new ObjectShape<DisconnectDocument>(() => new())
    {
        Short = ShortForm.Of("then", "string", "For example {then: pause, for: 24h}."),
    }
        .Field("then", Then, d => d.Then, (d, v) => d with { Then = v },
            "What a running task does when its lease ends. Default: as its queue says, else `pause`.", Places.Batch)
        .Field("for", Rules.DisconnectFor, d => d.For, (d, v) => d with { For = v },
            "How long it stays paused, or runs on, before it is stopped. Default 24h, and 1h for a service.");

    public static readonly ObjectShape<CheckpointDocument> Checkpoint = new ObjectShape<CheckpointDocument>(() => new())
    {
        Short = ShortForm.Of("every", "string", "For example {every: 10m}."),
    }
        .Field("every", Rules.Duration, d => d.Every, (d, v) => d with { Every = v },
            "How often the program saves its state. Default: 10s with `folder`.")
        .Field("path", Rules.Short, d => d.Path, (d, v) => d with { Path = v },
            "A volume's name and a folder on it. Checkpoints stay there, and are not copied.")
        .Field("folder", Rules.Short, d => d.Folder, (d, v) => d with { Folder = v },
            "The folder in which the program saves. Its saves are uploaded, and restored there. Default "
            + "`CHECKPOINT_DIR`.")
        .Field("resumeArgs", ResumeFields.Arguments, d => d.ResumeArgs, (d, v) => d with { ResumeArgs = v },
            "Arguments that are added when there is a checkpoint: a list, or one line. `${newest:PATTERN}` is the path "
            + "of its newest match.")
        .Field("shared", Rules.Flag, d => d.Shared, (d, v) => d with { Shared = v },
            "`true` requires one `folder` that all members of a gang share, and `false` never uses one. Not with "
            + "`ownFilesOnly` or `path`. Default: shared where the nodes have a volume for it.")
        .Field("ownFilesOnly", Rules.Flag, d => d.OwnFilesOnly, (d, v) => d with { OwnFilesOnly = v },
            "Each member of a gang gets back only the files that it has written. Default false.");

    private static readonly MapShape<decimal> Speeds =
        new(Rules.Short, new DecimalShape("a relative speed", 0.001m, 1_000_000), 64, "GPU models", sorted: true);

    public static readonly ObjectShape<EstimateDocument> Estimate = new ObjectShape<EstimateDocument>(() => new())
        .Field("runtime", Rules.Duration, d => d.Runtime, (d, v) => d with { Runtime = v },
            "The task's duration. It is used until Lepton has seen enough similar tasks.")
        .Field("steps", new IntShape(1, int.MaxValue), d => d.Steps, (d, v) => d with { Steps = v },
            "The step at which the program ends. A metric `total_steps` replaces it.")
        .Field("speed", Speeds, d => d.Speed, (d, v) => d with { Speed = v },
            "The relative speed by GPU model, such as `{H100: 3, A100: 1}`. `runtime` is the duration at speed 1. "
            + "Default: it is learned.")
        .Field("gpuUtil", new DecimalShape("a share", 0, 1), d => d.GpuUtil, (d, v) => d with { GpuUtil = v },
            "Estimated GPU utilization.", Places.None);

    public static readonly ObjectShape<BudgetDocument> Budget =
        new ObjectShape<BudgetDocument>(() => new(), "maxUsd")
        .Field("maxUsd", Rules.Usd, d => d.MaxUsd, (d, v) => d with { MaxUsd = v }, "The total cost, in US dollars.")
        .Field("maxHourlyUsd", Rules.Usd, d => d.MaxHourlyUsd, (d, v) => d with { MaxHourlyUsd = v }, "Cost per hour.",
            Places.None)
        .Field("onExceed",
            new EnumShape<OnExceed>(
                ("hold", OnExceed.Hold), ("spot", OnExceed.Spot), ("stop", OnExceed.Stop), ("warn", OnExceed.Warn)),
            d => d.OnExceed,
            (d, v) => d with { OnExceed = v }, "What happens when the budget is used up. Default `hold`.");

    private static readonly ObjectShape<CompareDocument> Compare = new ObjectShape<CompareDocument>(() => new())
    {
        Short = new(RunFields.Command, ["string", "array"], "For example {command: [numdiff, -r, \"1e-6\"]}."),
    }
        .With(RunFields.Shape.Only("command", "script", "interpreter", "image", "workdir", "env", "secrets"),
            d => d.Run, (d, v) => d with { Run = v })
        .Field("resources", ResourceFields.Shape.Only("cpus", "memory"),
            d => d.Resources, (d, v) => d with { Resources = v },
            "What a comparison is given. Default: 1 core and 512MiB.");

    public static readonly ObjectShape<RedundancyDocument> Redundancy = new ObjectShape<RedundancyDocument>(() => new())
        .Field("copies", new IntShape(1, 9), d => d.Copies, (d, v) => d with { Copies = v },
            "How many copies run. A majority needs an odd number. Default 2, or 3 for a majority.")
        .Field("spread", PlacementFields.Level, d => d.Spread, (d, v) => d with { Spread = v },
            "No two copies run in the same one. Default `node`.")
        .Field("accept", new EnumShape<AcceptRule>(("first", AcceptRule.First), ("majority", AcceptRule.Majority)),
            d => d.Accept,
            (d, v) => d with { Accept = v },
            "`first`: the first successful result is accepted. `majority`: the result on which more than half of the "
            + "copies agree. Default `first`.")
        .Field("result", Rules.Output, d => d.Result, (d, v) => d with { Result = v },
            "The output that has to agree. A majority requires it, and it is kept like other outputs.")
        .Field("compare", Compare, d => d.Compare, (d, v) => d with { Compare = v },
            "A program that gets the results of two copies as its last arguments, and exits with 0 if they are equal "
            + "and 1 if not. Default: their SHA-256 is compared.");

    public static readonly ObjectShape<GangDocument> Gang = new ObjectShape<GangDocument>(() => new(), "size")
    {
        Short = ShortForm.Of("size", "integer", "For example {size: 4}."),
    }
        .Field("size", new IntShape(1, 100_000), d => d.Size > 0 ? d.Size : null, (d, v) => d with { Size = v },
            "The number of members. They start together or not at all, and restart together. It is required unless the "
            + "gang has `roles`.")
        .Field("roles", new ListShape<RoleDocument>(RoleFields.Shape, 1, RoleFields.MostRoles, "roles"),
            d => d.Roles, (d, v) => d with { Roles = v },
            "In place of `size`: members with different programs or resources, in the order of their ranks. A role's "
            + "`run`, `setup`, `resources` and `placement` override those of the gang.",
            Places.Batch)
        .Field("endsWith", Rules.Name, d => d.EndsWith, (d, v) => d with { EndsWith = v },
            "A role, or `first` for the first member. When it has succeeded, the other members are stopped. Default: "
            + "all members.",
            Places.Batch)
        .Field("sharedWorld", Rules.Flag, d => d.SharedWorld, (d, v) => d with { SharedWorld = v },
            "All roles share one rendezvous, one count of ranks and one checkpoint. Default false.", Places.Batch)
        .Field("mpi", Rules.Flag, d => d.Mpi, (d, v) => d with { Mpi = v },
            "Only the first member runs the command, and its `mpirun` starts ranks in all members. Default false.",
            Places.Batch)
        .Field("minAvailable", new IntShape(1, 100_000), d => d.MinAvailable, (d, v) => d with { MinAvailable = v },
            "The number of members that is enough to start: the same as `elastic.min`.", Places.Batch)
        .Field("mixedModels", Rules.Flag, d => d.MixedModels, (d, v) => d with { MixedModels = v },
            "Members may run on different GPU models. Default false.")
        .Field("sameRegion", Rules.Flag, d => d.SameRegion, (d, v) => d with { SameRegion = v },
            "It can only be `true`, because a gang always runs in one region.",
            Places.Batch);

    public static readonly ObjectShape<ElasticDocument> Elastic = new ObjectShape<ElasticDocument>(() => new())
    {
        Check = static (node, scope) =>
        {
            var min = scope.Path.Field("min");
            var isMissing = node.Find("min") is null && node.Find("sizes") is null;
            if (isMissing) scope.Errors.Add(min, node.Mark, $"{min} is missing.", "Add min.");
        },
    }
        .Field("min", new IntShape(0, SpecLimits.Tasks), d => d.Sizes is null ? d.Min : d.StatedMin,
            (d, v) => d with { Min = v },
            "This many tasks run at a time with normal priority.")
        .Field("max", new IntShape(1, SpecLimits.Tasks), d => d.Max, (d, v) => d with { Max = v },
            "Up to this many tasks run while no other work waits for the capacity. Default: all.")
        .Field("sizes", new ListShape<int>(new IntShape(1, 100_000), 1, 1_000, "sizes") { Unique = true },
            d => d.Sizes, (d, v) => d with { Sizes = v },
            "The only sizes at which a gang runs. They must contain `gang.size` and `min`, which defaults to the "
            + "smallest. Default: all.",
            Places.Gang | Places.JobTask)
        .Field("batch", new EnumShape<BatchScope>(("global", BatchScope.Global), ("perMember", BatchScope.PerMember)),
            d => d.Batch, (d, v) => d with { Batch = v },
            "Which batch size stays the same when a gang is resized. Default "
            + "`perMember`.", Places.Gang | Places.JobTask);

    public static readonly EnumShape<SpotUse> Spot =
        new(("allow", SpotUse.Allow), ("only", SpotUse.Only), ("never", SpotUse.Never));
}
