using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Agents;

/// <summary>An attempt as the agent holds it: waiting to start, alive, or ended and not forgotten yet.</summary>
internal sealed class HeldAttempt(AttemptId attempt, Epoch nodeEpoch, Capacity demand)
{
    /// <summary>Figures kept of one attempt; more are ignored, newest values of known names still count.</summary>
    private const int MetricsKept = 64;

    public AttemptId Attempt => attempt;

    public Epoch NodeEpoch => nodeEpoch;

    public Capacity Demand => demand;

    /// <summary>What to start; null once it was started (or adopted).</summary>
    public Assignment? Waiting { get; set; }

    public DateTimeOffset? StartedAt { get; set; }

    public ImmutableArray<DeviceGrant> Devices { get; init; } = [];

    public TimeSpan? TimeLimit { get; init; }

    public TimeSpan Grace { get; init; }

    public DisconnectPolicy Disconnect { get; init; } = DisconnectPolicy.Default;

    public AgentPauses Pauses { get; } = new();

    /// <summary>When the attempt reaches its time limit; null: it has none, or its time stands still.</summary>
    public DateTimeOffset? TimesOutAt => IsAlive && !HasExited && StopCause is null && !Pauses.IsPausedOrAsked
        ? StartedAt + TimeLimit + Pauses.Total
        : null;

    /// <summary>Its command has exited. Its outputs may still be waiting for the region.</summary>
    public bool HasExited { get; set; }

    public AttemptEndCause? StopCause { get; set; }

    /// <summary>When a member of a failed gang is killed, unless it needs its grace; null for other stops.</summary>
    public DateTimeOffset? StuckAt { get; set; }

    /// <summary>It has begun to save since it was asked to stop.</summary>
    public bool NeedsGrace { get; set; }

    public bool Killed { get; set; }

    public AttemptEnd? End { get; set; }

    public ImmutableArray<MetricValue> Metrics { get; private set; } = [];

    /// <summary>The newest checkpoint that the region has.</summary>
    public KeptCheckpoint? Checkpoint { get; set; }

    /// <summary>What it has used of its devices so far.</summary>
    public AttemptUsage? Usage { get; set; }

    /// <summary>How much of its inputs has come.</summary>
    public FetchProgress? Fetch { get; set; }

    public StepProgress? Progress { get; set; }

    public AttemptActivity? Activity { get; set; }

    /// <summary>Its scores at the rungs of early stopping.</summary>
    public ImmutableArray<double> Rungs { get; set; }

    /// <summary>It is a replica that takes requests.</summary>
    public bool IsReady { get; set; }

    public string? Probe { get; set; }

    /// <summary>How long its open requests may go on before its grace begins.</summary>
    public TimeSpan Drain { get; init; }

    /// <summary>A process may exist: its resources are in use.</summary>
    public bool IsAlive => Waiting is null && End is null;

    public SaveReport? Saving { get; set; }

    public CompletedSave? LastSave { get; set; }

    /// <summary>Set once it only uploads. Its resources are then free for others.</summary>
    public ProgramExit? Released { get; set; }

    /// <param name="leavesForNotice">Null unless the agent is leaving.</param>
    public AgentAttempt ToBeat(bool? leavesForNotice) => new(
        attempt,
        nodeEpoch,
        End is not null || StopCause is not null ? TaskPhase.Stopping : StartedAt is null ? TaskPhase.Starting : TaskPhase.Running,
        StartedAt,
        End,
        Metrics)
    {
        Checkpoint = Checkpoint,
        IsPaused = Pauses.Since is not null,
        Paused = Pauses.Total,
        Usage = End is null ? Usage : null,
        Fetch = Fetch,
        Progress = End is null ? Progress : null,
        Activity = Activity,
        Rungs = Rungs,
        IsReady = IsReady && End is null && StopCause is null,
        Probe = Probe,
        Saving = Saving,
        LastSave = LastSave,
        Released = Released,
        LeavesForNotice = StopCause == AttemptEndCause.Preempted && !HasExited ? leavesForNotice : null,
        HasExited = HasExited && StopCause is null,
    };

    public void Report(ImmutableArray<MetricValue> values)
    {
        foreach (var value in values)
        {
            var at = -1;
            for (var i = 0; i < Metrics.Length && at < 0; i++)
            {
                if (Metrics[i].Name == value.Name) at = i;
            }

            if (at >= 0) Metrics = Metrics.SetItem(at, value);
            else if (Metrics.Length < MetricsKept) Metrics = Metrics.Add(value);
        }
    }
}
