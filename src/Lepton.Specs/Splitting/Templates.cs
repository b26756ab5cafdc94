using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Specs;

/// <summary>What a task asks, with the defaults filled in.</summary>
internal static class Templates
{
    public const long DefaultMilliCpu = 1_000;
    public const long DefaultMemoryBytes = 512L << 20;

    private const long DefaultDataBytes = 1L << 30;

    /// <summary>A worker of a map may run for days, and has no checkpoints that would renew its retries.</summary>
    private static readonly RetryPolicy WorkerRetry = RetryPolicy.Default with { Max = 10 };

    public static TaskTemplate Of(PlannedTask task)
    {
        var work = task.Work;
        var capacity = new Capacity(work.Resources?.MilliCpu ?? DefaultMilliCpu, work.Resources?.MemoryBytes ?? DefaultMemoryBytes);
        var command = work.Run is { UsesEntryPoint: true } run
            ? ListOf(run.EntryPointArgs)
            : DefaultShell.Resolve(CommandOf(work.Run));
        var template = new TaskTemplate
        {
            Group = task.Name,
            Command = ResumeCommands.Of(command, work),
            UsesEntryPoint = work.Run is { UsesEntryPoint: true },
            Script = IsForFile(work.Run) ? work.Run!.Script : null,
            Workdir = work.Run?.Workdir,
            Image = work.Run?.Image,
            Files = work.Files is { } files ? new InputRef(files.Uri, files.Region is { } region ? new RegionId(region) : null, files.SizeBytes ?? 0) : null,
            Env = MapOf(work.Run?.Env),
            Secrets = work.Run?.Secrets is { Count: > 0 } secrets ? MapOf(secrets) : null,
            Demand = DeviceDemand.Of(capacity, work),
            GetsCpuShare = work.Resources is { Accelerators: not null, MilliCpu: null },
            GetsMemoryShare = work.Resources is { Accelerators: not null, MemoryBytes: null },
            TakesWholeNode = work.Resources?.WholeNode == true,
            Regions = [.. ListOf(work.Placement?.Regions).Select(r => new RegionId(r))],
            Avoid = ListOf(work.Placement?.Avoid),
            Outputs = OutputsOf(work),
            OutputsTo = OutputsToCheck.PrefixOf(work),
            TimeLimit = work.TimeLimit,
            Retry = work.Retry is null && task.Sweep?.Map is not null ? WorkerRetry : RetryOf(work.Retry),
            Map = MapSteps.Model(task.Sweep?.Map),
            CheckpointEvery = CheckpointFolders.IntervalOf(work),
            CheckpointFolder = CheckpointFolders.Of(work),
            CheckpointShared = work.Checkpoint?.Shared,
            ResumeArgs = work.Checkpoint?.ResumeArgs?.ToImmutableArray(),
            StopSignal = work.Preemption?.Signal is { } signal and not "SIGTERM" ? signal["SIG".Length..] : null,
            MaxRequeues = work.Preemption?.Requeue is { } requeue ? requeue.Max ?? ResumeFields.DefaultRequeues : 0,
            RequeueExitCodes = work.Preemption?.Requeue?.ExitCodes?.ToImmutableArray(),
            ProgressPattern = work.ProgressPattern,
            Gang = GangOf.Model(task),
            SkipsProgressDetection = work.DetectProgress == false,
            CheckpointPath = work.Checkpoint?.Path,
            Volumes = VolumesOf.Names(work),
            StartAfter = work.StartAfter,
            Deadline = work.Deadline,
            ExpectedRun = work.Estimate?.Runtime,
            Speed = SpeedOf(task),
            Preemptible = work.Preemption?.Preemptible ?? true,
            InAgentNoOp = work.Run?.Handler is not null,
            Labels = MapOf(work.Labels),
            GangSize = work.Gang?.Size ?? 0,
            Elastic = task.Elastic,
            FirstIndex = task.FirstIndex,
            MaxMoves = work.Preemption?.MaxMoves,
            Spot = SpotOf.Model(work),
            Disconnect = DisconnectOf(work.Disconnect),
            Progress = work.Progress?.ToPolicy(),
            Setup = SetupOf.Model(work.Setup),
            MemoryGrowth = MemoryGrowthOf.Model(work.Retry),
            ReadsResults = task.Programs.Any(program => PlaceholderCheck.ReadsResults(program.Work.Run)),
            EarlyStopping = task.Sweep?.EarlyStopping is { } rule ? EarlyStoppingOf(rule) : null,
            RegionsOrdered = work.Placement?.Ordered ?? false,
            NodeSelector = MapOf(work.Placement?.NodeSelector),
            Constraints = [.. NodeRulesOf.Constraints(work.Placement), .. NodeRulesOf.OfIsolation(work.Resources)],
            Data = DataOf(work.Placement?.DataLocality),
            Inputs = task.Named,
            SplitsObjects = task.SplitsObjects,
            UsesSplitKey = task.Inputs is not null && PlaceholderCheck.NamesKey(work),
            MaxEgressUsdMicros = (long?)(work.Placement?.DataLocality?.MaxEgressUsd * 1_000_000),
            DataRequired = work.Placement?.DataLocality?.Mode == LocalityMode.Require,
            Tolerations = NodeRulesOf.Tolerations(work.Placement),
            Affinity = NearRulesOf.Rules(work.Placement?.Affinity),
            AntiAffinity = NearRulesOf.Rules(work.Placement?.AntiAffinity),
            Spread = task.Copies > 1
                ? new SpreadRule(NearRulesOf.LevelOf(work.Redundancy?.Spread ?? SpreadLevel.Node), 1, 0)
                {
                    IsLasting = work.Redundancy?.Accept == AcceptRule.Majority,
                }
                : NearRulesOf.Spread(work.Placement?.Spread, task.Count),
        };
        return work.Preemption?.GraceSeconds is { } seconds
            ? template with { Grace = TimeSpan.FromSeconds(seconds) }
            : template;
    }

    /// <summary>Null if all fields have their defaults.</summary>
    private static SpeedSpec? SpeedOf(PlannedTask task)
    {
        var (work, range) = (task.Work, task.Elastic);
        var speed = new SpeedSpec
        {
            Steps = work.Estimate?.Steps,
            ByModel = work.Estimate?.Speed is { Count: > 0 } speeds
                ? speeds.ToImmutableSortedDictionary(one => one.Name, one => (double)one.Value, StringComparer.Ordinal)
                : null,
            OptimizesCost = work.Placement?.Optimize == PlacementGoal.Cost,
            MixesModels = work.Gang?.MixedModels == true,
            HasGlobalBatch = work.Elastic?.Batch == BatchScope.Global,
        };
        if (work.Elastic?.Sizes is not { } sizes) return speed == new SpeedSpec() ? null : speed;
        return speed with { Sizes = [.. sizes.Where(size => size >= range?.Min && size <= range?.Max).Order()] };
    }

    private static EarlyStopping EarlyStoppingOf(EarlyStoppingDocument rule) =>
        new(rule.Metric, rule.Goal == SweepGoal.Maximize, rule.MinSteps ?? 1, rule.Reduction ?? 3, rule.MaxSteps);

    private static DisconnectPolicy? DisconnectOf(DisconnectDocument? asked)
    {
        if (asked is null or { Then: null, For: null }) return null;
        var then = asked.Then switch
        {
            OnDisconnect.Run => DisconnectAction.Run,
            OnDisconnect.Stop => DisconnectAction.Stop,
            _ => DisconnectAction.Pause,
        };
        return new DisconnectPolicy(then, asked.For ?? DisconnectPolicy.Default.For);
    }

    /// <summary>A shell is given its program as an argument; everything else reads it from a file.</summary>
    private static bool IsForFile(RunDocument? run) =>
        run?.Script is { } script && (run.Interpreter is not null || !ShellText.IsForShell(script));

    /// <summary>What the tasks are that compare copies of this one. They run where it may, and need no devices.</summary>
    public static TaskTemplate OfComparison(PlannedTask task)
    {
        var (work, compare) = (task.Work, task.Work.Redundancy!.Compare!);
        var run = Inheritance.Run(WithoutInputs(work.Run), compare.Run)!;
        var template = Of(task with
        {
            Name = PlannedTask.ComparerOf(task.Name),
            Inputs = null,
            Named = [],
            Work = work with
            {
                Run = run,
                Resources = compare.Resources,
                Redundancy = null,
                Placement = work.Placement is null ? null : work.Placement with { Affinity = null, AntiAffinity = null, Spread = null, DataLocality = null },
                Estimate = null,
                StartAfter = null,
                Checkpoint = null,
                Progress = null,
                ProgressPattern = null,
                Outputs = null,
                OutputsTo = null,
            },
        });
        var folder = $"${{outputs.{task.Name}}}";
        var result = work.Redundancy!.Result!.Replace("${", "$${", StringComparison.Ordinal);
        return template with
        {
            Command = ShellText.WithArguments(template.Command, template.Script is not null, $"{folder}/0/{result}", $"{folder}/1/{result}"),
            Compares = true,
            MaxRequeues = 0,
        };
    }

    /// <summary>Without variables and folder that name what only the task itself reads.</summary>
    private static RunDocument? WithoutInputs(RunDocument? run) => run is null ? null : run with
    {
        Env = run.Env is null ? null : [.. run.Env.Where(e => !ReadsInputs(e.Value))],
        Workdir = run.Workdir is { } folder && ReadsInputs(folder) ? null : run.Workdir,
    };

    private static bool ReadsInputs(string text) =>
        text.Contains("${input}", StringComparison.Ordinal) || text.Contains("${outputs.", StringComparison.Ordinal)
        || text.Contains("${results.", StringComparison.Ordinal)
        || text.Contains("${inputs.", StringComparison.Ordinal);

    private static ImmutableArray<string> CommandOf(RunDocument? run)
    {
        if (run?.Script is not { } script) return ListOf(run?.Command);
        if (!IsForFile(run)) return ShellText.CommandOf(script);
        var interpreter = run.Interpreter?.ToImmutableArray() ?? [.. ShellText.InterpreterOf(script)!];
        return [.. interpreter.Select(word => word.Replace("${", "$${", StringComparison.Ordinal))];
    }

    /// <summary>The file by which copies are compared is kept, declared or not.</summary>
    private static ImmutableArray<string> OutputsOf(WorkDocument work)
    {
        var declared = ListOf(work.Outputs);
        return work.Redundancy?.Result is { } result && !declared.Contains(result) ? declared.Add(result) : declared;
    }

    private static RetryPolicy RetryOf(RetryDocument? retry) => retry is null ? RetryPolicy.Default : new RetryPolicy(
        retry.Max ?? RetryPolicy.Default.Max,
        retry.Backoff ?? RetryPolicy.Default.Backoff,
        retry.On is null ? RetryPolicy.Default.On : [.. retry.On.Where(c => c != RetryCause.Stalled).Select(CauseOf)])
    {
        IsShared = true,
        RetriesStalls = retry.On?.Contains(RetryCause.Stalled) ?? true,
    };

    private static AttemptEndCause CauseOf(RetryCause cause) => cause switch
    {
        RetryCause.Preempted => AttemptEndCause.Preempted,
        RetryCause.NodeLost => AttemptEndCause.NodeLost,
        RetryCause.LeaseExpired => AttemptEndCause.LeaseExpired,
        RetryCause.DeviceFault => AttemptEndCause.DeviceFault,
        RetryCause.OutOfMemory => AttemptEndCause.OutOfMemory,
        RetryCause.ExitNonZero => AttemptEndCause.ExitNonZero,
        RetryCause.TimedOut => AttemptEndCause.TimedOut,
        _ => throw new ArgumentOutOfRangeException(nameof(cause), cause, "No such cause."),
    };

    private static ImmutableArray<DataPlace> DataOf(DataLocalityDocument? data) =>
    [
        .. (data?.Inputs ?? []).GroupBy(d => d.Region, d => d.SizeBytes ?? DefaultDataBytes, StringComparer.Ordinal)
            .OrderBy(region => region.Key, StringComparer.Ordinal)
            .Select(region => new DataPlace(new RegionId(region.Key), region.Sum())),
    ];

    private static ImmutableArray<string> ListOf(ValueList<string>? list) => list?.ToImmutableArray() ?? [];

    public static ImmutableSortedDictionary<string, string> MapOf(ValueList<Named<string>>? map) =>
        map is null ? ImmutableSortedDictionary<string, string>.Empty : map.ToImmutableSortedDictionary(e => e.Name, e => e.Value, StringComparer.Ordinal);
}
