using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>What checkers see of a run: a closed family.</summary>
internal closed record SimulationEvent;

/// <summary>A row is durable from now on.</summary>
internal sealed record RowWritten(RegionId Region, StoredRecord? Before, StoredRecord After) : SimulationEvent;

/// <summary>A machine has reported an event to its users.</summary>
internal sealed record EventTold(EventRow Event) : SimulationEvent;

/// <summary>A mirror has written rows of buddy jobs, by their keys in its store.</summary>
internal sealed record RowsCarried(RegionId Region, MirrorRow By, ImmutableArray<KeptRow> Rows) : SimulationEvent;

/// <summary>A region begins to answer for the buddy jobs of a home, after a start or as a new holder.</summary>
/// <param name="IsFirst">It is the first time for this activation of the mirror, which is the newest.</param>
internal sealed record GateOpened(RegionId Region, RegionId Home, bool IsFirst) : SimulationEvent;

/// <summary>A mirror has asked for a holding.</summary>
internal sealed record HoldingWished(Holding Next) : SimulationEvent;

/// <summary>A region has lost what it wrote since a copy of its store was made.</summary>
internal sealed record StoreWentBack(RegionId Region) : SimulationEvent;

/// <summary>The silo of a region has started again after an outage of this length.</summary>
internal sealed record SiloReturned(RegionId Region, TimeSpan Outage) : SimulationEvent;

/// <summary>A schedule has asked for the job of a due time.</summary>
internal sealed record ScheduledJobOrdered(Address Schedule, SubmitScheduled Order) : SimulationEvent;

/// <summary>A message was handed to a machine.</summary>
internal sealed record MessageArrived(Address To, Message Message, bool Replay) : SimulationEvent;

/// <summary>A machine let the answer to a message out.</summary>
internal sealed record MessageAnswered(Address By, Message Message, Reply Reply) : SimulationEvent;

/// <summary>The newest activation of a region has let an order out for the first time.</summary>
/// <param name="At">By the clock of the region.</param>
internal sealed record OrderGiven(Dispatch Order, DateTimeOffset At) : SimulationEvent;

/// <summary>The newest activation of a region has asked for a stop or for machines, or reported its work.</summary>
/// <param name="At">By the clock of the region.</param>
internal sealed record CapacitySought(RegionId Region, Message By, DateTimeOffset At) : SimulationEvent;

/// <summary>An activation of a region has let out the order to drain a node for a repair.</summary>
internal sealed record DrainDecided(DecideRepair Decision) : SimulationEvent;

/// <summary>The client was told that its job is accepted.</summary>
internal sealed record JobAcknowledged(JobId Job, JobSpec Spec, string BodyHash) : SimulationEvent;

/// <summary>The client was told why a task is where it is.</summary>
internal sealed record ExplanationGiven(Explanation Explanation) : SimulationEvent;

/// <summary>A process of an attempt begins to use its node.</summary>
internal sealed record ProcessStarted(NodeId Node, AttemptId Attempt, Capacity Demand, Epoch NodeEpoch, ImmutableArray<DeviceGrant> Devices) : SimulationEvent
{
    /// <summary>What the agent that started it can really do.</summary>
    public ImmutableArray<string> Abilities { get; init; } = [];

    /// <summary>Its job has asked that it goes on without a lease, even beside its replacement.</summary>
    public bool RunsUnleased { get; init; }

    /// <summary>It only builds its environment.</summary>
    public bool IsSetupOnly { get; init; }

    public string? RestoredFrom { get; init; }
}

/// <summary>A program has saved a large checkpoint, which its region does not have yet.</summary>
internal sealed record UploadNeeded(string Reference) : SimulationEvent;

internal sealed record UploadCompleted(string Reference) : SimulationEvent;

/// <summary>A process is gone. <see cref="ExitCode"/> null: it was killed.</summary>
internal sealed record ProcessEnded(NodeId Node, AttemptId Attempt, int? ExitCode) : SimulationEvent;

/// <summary>A process is frozen: it holds its resources and computes nothing.</summary>
internal sealed record ProcessPaused(NodeId Node, AttemptId Attempt) : SimulationEvent;

/// <summary>A frozen process computes again.</summary>
internal sealed record ProcessResumed(NodeId Node, AttemptId Attempt) : SimulationEvent;

/// <summary>An agent has written a new deadline, given here in the time of the world.</summary>
internal sealed record LeaseRenewed(NodeId Node, TimeSpan Until, bool IsLong) : SimulationEvent;

/// <summary>A region has acknowledged a change of a service.</summary>
internal sealed record ServiceDefined(ServiceDefinition Definition, RegionId By) : SimulationEvent;

/// <summary>The program of a replica answers its probe from now on.</summary>
internal sealed record ReplicaAnswers(AttemptId Attempt) : SimulationEvent;

/// <summary>The provider has made a machine, and bills it from now on.</summary>
internal sealed record MachineLaunched(NodeId Node, MachineOffer Offer, long UsdMicrosPerHour) : SimulationEvent;

/// <summary>A rented machine is about to lose power for good.</summary>
internal sealed record MachineTerminated(NodeId Node, bool ByPool) : SimulationEvent;

/// <summary>A process makes no progress from now on.</summary>
internal sealed record ProcessHung(AttemptId Attempt) : SimulationEvent;

/// <summary>The agent of a map's worker has stored a file of results, of which the job has not heard yet.</summary>
internal sealed record ResultsStored(AttemptId Attempt, RangeResults Results) : SimulationEvent;
