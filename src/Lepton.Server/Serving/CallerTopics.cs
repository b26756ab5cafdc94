using Lepton.Server.Environments;
using Lepton.Server.Services;

namespace Lepton.Server;

/// <summary>Builds the topics of the API for one caller, each with the parts that it needs.</summary>
/// <remarks>
/// Topics and their parts keep no state; that belongs in <see cref="ServerState"/>. A server is made for each request,
/// so a call builds only the few objects that it uses.
/// </remarks>
internal sealed class CallerTopics(ServerState state, Caller caller, SignedIn? signedIn)
{
    public PeerPolling Polling => new(state.Directory, state.Time, state.Fleet, state.Memory, Peers);

    public AttemptStores Stores => new(state.Directory, state.Time, state.Asker, Settings.Logs, Settings.Series);

    public AccessTopic Access => new(
        caller, signedIn, state.Directory, state.Time, state.Asker, Settings.Keys, Dependents, Schedules);

    public AuditTopic Audit => new(state.Directory, Peers, Own, Settings.Keys);

    public CostTopic Costs => new(
        caller, state.Directory, state.Time, state.Fleet, Peers, Own, Sources, Pools, Settings.Members);

    public TimelineTopic Timeline => new(caller, state.Directory, state.Time, state.Fleet, Peers, Own, Sources, Finder);

    public DataSetTopic DataSets => new(caller, state.Directory, state.Time, state.Fleet, Peers, Own, Sources);

    public StorageTopic Storage => new(caller, state.Directory, state.Fleet, Peers, Own, Sources);

    public CopyTopic Copies => new(caller, state.Directory, state.Asker, state.Intake, Inputs, DataSets);

    public EventTopic Events => new(caller, state.Directory, Peers, Own);

    public JobEventTopic JobEvents => new(
        caller, state.Directory, state.Time, state.Asker, Ids, Peers, Own, Finder, state.Journal);

    public SiloTopic Silos => new(state.Directory, state.Grains, Peers);

    public RegionTopic Regions => new(
        caller, state.Directory, state.Time, state.Fleet, state.Disagreements, Settings.Keys, Holdings);

    public EvacuationTopic Evacuations => new(
        caller, state.Directory, state.Asker, Holdings, new RegionDrain(state.Asker, state.Time, Nodes), JobLists,
        Dependents);

    public TakeoverTopic Takeovers => new(
        caller, state.Directory, state.Time, state.Asker, state.Fleet, Holdings, Settings.Members);

    public NodeListTopic NodeLists => new(caller, state.Directory, state.Time, state.Fleet);

    public NodeTopic Nodes => new(state.Directory, state.Time, state.Asker, Settings.Members);

    public MemberTopic Members => new(caller, state.Directory, state.Asker, Nodes, Audit, Settings.Members);

    public GrainTopic Grains => new(
        caller, state.Directory, state.Grains, Peers, state.Asker, Served,
        new GrainNames(Ids, Finder, ScheduleFinder, NodeLists, Services));

    public SubmitTopic Submits => new(
        caller, state.Time, state.Asker, state.Intake, Owners, StartCheck, Buddies, Checks);

    public RetryTopic Retries => new(
        caller, state.Directory, state.Time, state.Grains, state.Asker, Ids, Peers, Finder, state.Intake, Checks,
        Buddies);

    public JobTopic Jobs => new(caller, state.Directory, state.Asker, Ids, Peers, Own, Finder, LastKnown, state.Time);

    public DeletionTopic Deletions => new(caller, state.Time, state.Asker, Ids, Finder, JobLists);

    public UpdateTopic Updates => new(caller, state.Time, state.Asker, Ids, Finder, state.Intake, Checks);

    public EndsTopic Ends => new(caller, state.Directory, state.Time, state.Asker, Ids, Peers, Own, Finder, Settings);

    public JobListTopic JobLists => new(caller, state.Directory, Peers, Own, LastKnown, Sources, state.Asker);

    public TaskTopic Tasks => new(caller, state.Directory, state.Asker, Finder, Reader, LastKnown, Stores);

    public TaskListTopic TaskLists => new(
        caller, state.Directory, state.Time, Ids, Peers, Own, Finder, Reader, LastKnown, Sources, Settings.Artifacts);

    public ExplainTopic Explanations => new(caller, state.Directory.Self, state.Time, state.Asker, Finder, Reader);

    public LogTopic Logs => new(state.Time, state.Fleet, Served, Stores, Settings.Logs);

    public MetricTopic Metrics => new(state.Fleet, Served, Stores, Settings.Series);

    public CompareTopic Comparisons => new(state.Directory, Stores, TaskLists, state.Asker);

    public OutputTopic Outputs => new(
        state.Directory, state.Asker, state.Outputs, Finder, Reader, Served, Settings.Contents);

    public MapTopic Maps => new(state.Directory.Self, state.Asker, Finder, Served, Settings.Contents);

    public CheckpointTopic Checkpoints => new(state.Asker, Finder, Served, Settings.Contents);

    public PlanTopic Plans => new(caller, state.Directory, state.Asker);

    public QueueTopic Queues => new(state.Directory, state.Asker);

    public QueueStateTopic QueueStates => new(FleetSettings, RegionSettings);

    public PoolTopic Pools => new(state.Directory, state.Asker, state.Fleet, Peers);

    public SecretTopic Secrets => new(caller, state.Directory, state.Time, state.Asker, Dependents);

    public ServiceTopic Services => new(
        caller,
        state.Directory,
        state.Time,
        state.Asker,
        Own,
        state.Intake,
        Checks,
        new ServiceRegions(state.Directory, state.Fleet, StartCheck),
        new ServiceMap(state.Directory, Settings));

    public ScheduleTopic Schedules => new(
        caller, state.Time, state.Asker, state.Intake, Owners, Checks, Buddies, ScheduledJobs, ScheduleFinder,
        ScheduleKeys);

    public ScheduledJobs ScheduledJobs => new(
        caller, state.Directory, state.Time, state.Asker, state.Intake, Checks, Buddies, ScheduleKeys);

    private ScheduleKeys ScheduleKeys => new(signedIn, Settings.Keys, state.Time);

    public SettingsTopic RegionSettings => new(
        caller, state.Directory, state.Asker, Peers, state.Fleet, Settings.RegionSettings, Dependents);

    public FleetSettingsTopic FleetSettings => new(
        caller, state.Directory, state.Time, new(state.Directory, state.Asker), Peers, RegionSettings, state.Fleet,
        Settings.RegionSettings as IFleetSettings);

    public WatchTopic Watch => new(caller, state.Directory, state.Hub);

    private PeerAsker Peers => new(caller, signedIn, state.Directory, state.Time, Settings);

    private ScheduleFinder ScheduleFinder => new(caller, state.Asker, state.Fleet);

    private Dependents Dependents => new(state.Directory.Self, state.Time, state.Asker, Own, ScheduleFinder, JobLists);

    private OwnGrains Own => new(state.Directory, state.Grains);

    private JobFinder Finder => new(caller, state.Asker, Ids);

    private TaskReader Reader => new(state.Asker, Settings.Artifacts);

    private LastKnown LastKnown => new(caller, state.Directory, state.Memory);

    private ServedTasks Served => new(state.Directory, Finder, Reader, LastKnown);

    private SubmitChecks Checks => new(
        caller,
        state.Directory,
        state.Asker,
        state.Fleet,
        Buddies,
        Inputs,
        new ArtifactCheck(caller, state.Directory, state.Time, state.Intake, Settings.TeamArtifacts),
        new SetupResolver(state.Directory.Self, Settings.Contents),
        new OwnerCheck(state.Directory, state.Fleet, Finder),
        StartCheck);

    private InputPinning Inputs => new(caller, state.Directory, state.Fleet, state.Intake, OutputPins, Settings.Pins);

    private OutputPinning OutputPins => new(state.Directory.Self, state.Asker, Finder, Served, Settings.Contents);

    private OwnerChoice Owners => new(caller, state.Directory, state.Asker, state.Fleet, state.Intake);

    private StartCheck StartCheck => new(state.Directory, state.Asker, state.Fleet);

    private HoldingPicture Holdings => new(state.Directory, state.Asker);

    private ListSources Sources => new(state.Directory, state.Asker);

    private BuddyChoice Buddies => new(state.Directory, state.Time, state.Asker, state.Fleet);

    private IdResolver Ids => new(state.Directory, JobLists.ListJobsAsync)
    {
        Deleted = (start, cancel) => JobFinder.DeletedLike(start, caller, state.Asker, cancel),
    };

    private ServerSettings Settings => state.Settings;
}
