namespace Lepton.Simulation.Faults;

/// <summary>Everything that the simulator does to the world. Every kind is counted for each seed.</summary>
public enum FaultKind
{
    MessageLost,
    MessageDelayed,
    MessageDuplicated,
    MessageReordered,
    PartitionOneWay,
    PartitionTwoWay,
    LateReplyDropped,
    StaleReplay,
    SiloCrash,
    CrashBeforeWrite,
    CrashInWrite,
    CrashAfterWrite,
    CrashBeforeSend,
    SiloPaused,
    ActivationDropped,
    ActivationIdled,
    ZombieActivation,
    WriteConflict,
    WriteRefused,
    WriteUnknown,
    ReadRefused,
    SlowDisk,
    AgentCrash,
    AgentPaused,
    AgentLeft,
    MachineCrash,
    ProcessKilled,
    SigtermIgnored,
    ClockSkewed,
    NodeCordoned,
    NodeDrained,

    /// <summary>Somebody wants running work in another region.</summary>
    WorkMoved,

    /// <summary>A region has begun the moves of a coordinator's plan.</summary>
    PlanCarriedOut,

    /// <summary>A region or a witness was added to the fleet, or taken out of it.</summary>
    FleetChanged,

    /// <summary>Such a change stood still half way: regions disagree for a while.</summary>
    FleetChangeCut,

    /// <summary>A region was taken out of the fleet, for a while.</summary>
    RegionLeft,

    /// <summary>A witness begins again with an empty store.</summary>
    WitnessEmptied,

    /// <summary>An error report that an application caused: it must end nothing.</summary>
    DeviceApplicationFault,

    /// <summary>A device must be emptied.</summary>
    DeviceDrained,

    /// <summary>A device is out of reach; what runs on it may fail by itself.</summary>
    DeviceLost,

    /// <summary>A call to the driver did not come back in time.</summary>
    DeviceHung,

    /// <summary>A drained or lost device works again.</summary>
    DeviceReturned,

    /// <summary>A device is lost when an agent starts, so that its driver does not list it.</summary>
    DeviceAway,

    /// <summary>A region begins again with an older copy of its store.</summary>
    StoreRestored,

    /// <summary>A region begins again with an empty store.</summary>
    StoreEmptied,

    /// <summary>An agent starts that has fewer abilities than its region knows.</summary>
    OlderAgent,

    /// <summary>A silo announces an outage and stops.</summary>
    OutageAnnounced,

    /// <summary>A silo is away without a word, mostly for longer than a lease.</summary>
    OutageUnannounced,

    /// <summary>A paused process goes on.</summary>
    ProcessResumed,

    /// <summary>
    /// A region is gone with its store. It is built anew only when the buddy jobs have ended without it.
    /// </summary>
    RegionLost,

    /// <summary>A region reaches no other one for a while.</summary>
    RegionCutOff,

    /// <summary>A buddy loses its copy of another region's rows.</summary>
    MirrorEmptied,

    /// <summary>A person wants the buddy jobs of a region held elsewhere, for a while.</summary>
    RegionEvacuated,

    /// <summary>A stand-in begins to hold the buddy jobs of a region.</summary>
    JobsTakenOver,

    /// <summary>A region holds its buddy jobs again.</summary>
    JobsReturned,

    /// <summary>A pool's provider makes a machine. This and the following happen only in worlds with pools.</summary>
    MachineRented,

    /// <summary>The provider acts on a call after its sender has given it up.</summary>
    ProviderLate,

    /// <summary>The provider does nothing, and does not say so.</summary>
    ProviderFailed,

    /// <summary>The provider acts, and its answer is lost.</summary>
    ProviderAnswerLost,

    /// <summary>An offer has no capacity or quota for a while.</summary>
    StockOut,

    /// <summary>The provider's list follows a machine's launch and end only after a while.</summary>
    ListLate,

    /// <summary>A rented machine is billed, and its agent never starts.</summary>
    MachineNeverBoots,

    /// <summary>The provider takes a spot machine back, mostly with a notice.</summary>
    SpotNotice,

    /// <summary>A node cannot write, loses a link, or fails every program without a sign.</summary>
    NodeSick,

    /// <summary>A program stops making progress, and never ends by itself.</summary>
    ProcessHung,

    /// <summary>The worker of a map dies at a request, whose items are then tried one at a time.</summary>
    ItemSuspected,

    /// <summary>The worker of a map dies at a suspect item, which has then failed.</summary>
    ItemFatal,

    /// <summary>The upload or the download of a large checkpoint fails.</summary>
    TransferFailed,

    /// <summary>A node downloads a large checkpoint before its task starts.</summary>
    CheckpointPrefetched,

    /// <summary>A region's disk is so full that it holds the new work of some teams, or of all.</summary>
    DiskFull,
}
