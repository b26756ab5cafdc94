using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <summary>A grant with what this activation of its node knows beyond the stored record.</summary>
internal sealed class LiveGrant(Grant grant, RunSpec? run, bool restored)
{
    /// <summary>Stored mark of a grant whose lease ran out: its end is decided, whatever the agent says later.</summary>
    public const AttemptEndCause Fence = AttemptEndCause.NodeLost;

    public Grant Grant { get; set; } = grant;

    /// <summary>What to run; null after a restart until the task repeats its offer.</summary>
    public RunSpec? Run { get; set; } = run;

    /// <summary>The task was asked whether this attempt is still its live one, and has said yes: it may be handed out.</summary>
    public bool Confirmed { get; set; }

    public bool ConfirmAsked { get; set; }

    /// <summary>Nodes of the members of its gang, once all hold their grants; empty: it is of no gang.</summary>
    public ImmutableArray<NodeId> GangNodes { get; set; } = [];

    /// <summary>What their nodes have said so far about where the members meet.</summary>
    public Dictionary<NodeId, MeetingPlace> Places { get; } = [];

    /// <summary>True: granted by an earlier activation, which may have handed it to the agent in a reply still on its way.</summary>
    public bool Restored { get; set; } = restored;

    /// <summary>Sequence of the last beat whose reply assigned it; 0 = none.</summary>
    public long AssignedAt { get; set; }

    /// <summary>Number of the last beat (as this activation counts them) that listed it; 0 = none.</summary>
    public long ListedIn { get; set; }

    /// <summary>The end of the last lease under which it is known to have run; null: none is known.</summary>
    public DateTimeOffset? LeasedUntil { get; set; }

    /// <summary>When its process began, as its task was told; null: no beat has said so yet.</summary>
    public DateTimeOffset? StartedAt { get; set; }

    /// <summary>What the service of a replica was last told of it; null: nothing, by this activation.</summary>
    public (bool IsReady, bool MustLeave, bool IsOver, string? Probe)? ReplicaTold { get; set; }

    /// <summary>When it is killed if it is being stopped, whatever its grace; null: its grace counts.</summary>
    public DateTimeOffset? KillAt { get; set; }

    /// <summary>What it has used of its devices, as of the last beat.</summary>
    public AttemptUsage? Usage { get; set; }

    /// <summary>What the region was last told of its transfers and saves.</summary>
    public (FetchProgress? Progress, CompletedSave? LastSave) FetchTold { get; set; }

    /// <summary>Whether the region stops it for the drain at its next save; null if it was not asked.</summary>
    public bool? WaitsForSave { get; set; }

    /// <summary>What the last beat said of a gang member's checkpoint folder, in case the node is lost.</summary>
    public SetEnd? LastSet { get; set; }

    public bool IsEvictionTold { get; set; }

    public RunReporter Reporter => field ??= new(this);

    public StallTracker Stalls => field ??= new(this);

    /// <summary>The last beat listed it as paused, and the reply did not resume it.</summary>
    public bool StaysPaused { get; set; }

    /// <summary>When its owner was asked whether it may be resumed; null: no question is open.</summary>
    public DateTimeOffset? OwnerAskedAt { get; set; }

    /// <summary>Until when its owner's answer allows it to be resumed.</summary>
    public DateTimeOffset? OwnerAgreesUntil { get; set; }

    /// <summary>Its end, being told to the task; the grant is given back when that was answered.</summary>
    public AttemptEnd? End { get; set; }

    /// <summary>Why it was asked to stop, where a device is the reason.</summary>
    public string? StopWhy { get; set; }

    /// <summary>When a process that a device keeps from ending counts as stuck; null: no device is to blame.</summary>
    public DateTimeOffset? StuckAfter { get; set; }

    /// <summary>Its task was told the end although the process still lives: what it holds stays held.</summary>
    public bool HoldsOn { get; set; }

    /// <summary>The task has answered; only the process is waited for.</summary>
    public bool IsTold { get; set; }

    /// <summary>No agent can have been told of it.</summary>
    public bool NeverHandedOut => !Restored && AssignedAt == 0 && ListedIn == 0;

    public bool SimplyRuns =>
        StartedAt is not null && End is null && !StaysPaused && Grant is { StopAsked: null, PauseAsked: false };

    public bool IsFenced => Grant.StopAsked == Fence;

    /// <summary>The node has ended it without a word from the agent, which may know another outcome.</summary>
    public bool HasExpired => IsFenced && End?.Cause == AttemptEndCause.LeaseExpired && !NeverHandedOut;
}
