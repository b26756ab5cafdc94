using Lepton.Agent.Attempts;
using Lepton.Agent.Checkpoints;
using Lepton.Agent.Containers.Apptainer;
using Lepton.Agent.Devices;
using Lepton.Agent.Gangs;
using Lepton.Agent.Metrics;
using Lepton.Agent.Processes;
using Lepton.Agent.Stalls;
using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Agent.Lifecycle;

/// <summary>Sends to the region what a running command produces: log, metrics, progress and checkpoints.</summary>
internal sealed class AttemptMonitor(
    Assignment assignment,
    AttemptFolder folder,
    AttemptHooks hooks,
    RunMetrics metrics,
    AttemptLog log,
    AttemptPauses pauses,
    AttemptCheckpoints checkpoints,
    Func<ActivityWatch> newActivityWatch,
    ProcessTable processes,
    TimeProvider clock,
    IAttemptReports reports)
{
    /// <summary>Between two readings of its devices that are kept.</summary>
    private static readonly TimeSpan s_measureEvery = TimeSpan.FromSeconds(5);

    private HostMeter? _host;

    /// <summary>The next metrics were written while no agent watched, so their times are not known.</summary>
    public bool HasUntimedMetrics { get; set; }

    public bool IsMpiAlone { get; private set; }

    public PeakUsage? Peak => _host?.Peak;

    public RunMetrics Metrics => metrics;

    private AttemptId Attempt => assignment.Attempt;

    public void Begin(ProcessTree tree, DateTimeOffset startedAt)
    {
        var isContained = assignment.Run.Template.Image is not null && ApptainerCall.Read(folder) is null;
        _host = new HostMeter(processes, tree, isContained, startedAt);
        checkpoints.Begin(startedAt);
        metrics.Inherit(checkpoints.Earlier.Metrics);
        metrics.Steps = new ProgressMeter(startedAt, checkpoints.Earlier.Progress);
    }

    /// <summary>Completes when the command has exited, and nothing is being sent.</summary>
    public async Task Follow(IExecution execution, IHeldDevices devices)
    {
        using var over = new CancellationTokenSource();
        var saving = checkpoints.WhileRunning(over.Token);
        long? measuredAt = null;
        var activity = newActivityWatch();
        while (!execution.Exited.IsCompleted)
        {
            await execution.Exited.WaitAsync(log.LookEvery).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (execution.Exited.IsCompleted) break;
            pauses.Look();
            hooks.Poll();
            var rungs = metrics.Rungs.Length;
            if (ReadMetrics()) reports.Reported(Attempt, metrics.Values);
            ReportProgress(clock.GetUtcNow());
            activity.Observe(metrics.Steps!, pauses);
            if (metrics.Rungs.Length > rungs) reports.Reached(Attempt, metrics.Rungs);
            if (_host!.Sample(clock.GetUtcNow()) is { Count: > 0 } used) metrics.Add(used);
            foreach (var remark in metrics.Remarks()) folder.TellLog(remark);
            if (FindsMpiAlone()) folder.TellLog(MpiAlone.Note);
            if (measuredAt is null || clock.GetElapsedTime(measuredAt.Value) >= s_measureEvery)
            {
                measuredAt = clock.GetTimestamp();
                metrics.Add(devices.Figures());
                if (devices.UsageAt(clock.GetUtcNow()) is { } usage) reports.Measured(Attempt, usage);
            }

            log.BeginShipping(over.Token);
        }

        reports.Exited(Attempt);
        activity.Exited();
        await over.CancelAsync();
        await log.Shipped;       // the rest of the series is brought when the attempt is forgotten
        await saving;
    }

    /// <summary>Reads what the command has written last, once nothing of it lives.</summary>
    public void ReadLast(ExecutionEnd seen, DateTimeOffset endedAt, bool hasNoResults)
    {
        if (!hasNoResults || assignment.Run.Template.ProgressPattern is not null) ReadMetrics(isLast: true);
        if (metrics.LacksProgressLine && !assignment.Run.IsSetupOnly && GangVariables.Of(assignment)?.IsFirst != false)
        {
            folder.AddToLog(["progressPattern has found no step in this log"]);
        }

        ReportProgress(endedAt, isLast: true);
        folder.AddToLog(metrics.Remarks());
        if (seen.Cause == AttemptEndCause.Completed && metrics.Unjudged() is { } note) folder.AddToLog([note]);
        if (FindsMpiAlone()) folder.AddToLog([MpiAlone.Note]);
    }

    /// <summary>True once, when it is first seen.</summary>
    private bool FindsMpiAlone() =>
        !IsMpiAlone && assignment.Run.Gang is not null && (IsMpiAlone = MpiAlone.HasStarted(folder));

    private void ReportProgress(DateTimeOffset now, bool isLast = false)
    {
        var steps = metrics.Steps!;
        if ((HasUntimedMetrics ? now : pauses.ResumedAt) is { } at) steps.Interrupt(at);
        HasUntimedMetrics = false;
        var before = steps.Progress;
        if (steps.Measure(now, isLast) is { } progress && progress != before) reports.Progressed(Attempt, progress);
    }

    private bool ReadMetrics(bool isLast = false)
    {
        try
        {
            return metrics.Read(isLast);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return false;       // the task's own file: whatever it did to it, the attempt continues
        }
    }
}
