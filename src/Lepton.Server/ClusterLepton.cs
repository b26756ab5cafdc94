using System.Collections.Concurrent;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Orleans.Streams;

namespace Lepton.Server;

/// <summary>
/// Serves the API from inside a region. Lists come from the region's own grains; every other call is a message to the
/// state machine that owns its subject. Any region answers for all, and an error names a region that is unreachable.
/// </summary>
/// <remarks>This class only passes calls on. Each topic is a class in the folder <c>Topics</c>.</remarks>
public sealed class ClusterLepton : ILepton
{
    /// <summary>The REST API of another region may take this long.</summary>
    public static readonly TimeSpan PeerTimeout = PeerAsker.Timeout;

    private readonly ServerState _state;
    private readonly CallerTopics _topics;

    /// <param name="grains">The grains of this region.</param>
    /// <param name="gateway">Reaches the state machines of all regions, including this one.</param>
    /// <param name="logs">Gives the logs of a region. It is called often, so keep one store for each region.</param>
    /// <param name="peers">Gives the API of another region, by default over HTTP. It is called often, too.</param>
    public ClusterLepton(
        IGrainFactory grains,
        IRegionGateway gateway,
        RegionDirectory directory,
        TimeProvider time,
        Func<RegionEndpoint, ILogStore> logs,
        Func<RegionEndpoint, ILepton>? peers = null)
        : this(new ServerState(grains, gateway, directory, time, new(logs, PeersOf(peers))), Caller.Local, null)
    {
    }

    private ClusterLepton(ServerState state, Caller caller, SignedIn? signedIn) =>
        (_state, _topics) = (state, new CallerTopics(state, caller, signedIn));

    /// <summary>
    /// Opens an artifact in any region, to list very many outputs. If null, only the first are listed.
    /// </summary>
    public Func<ArtifactRef, CancellationToken, Task<Stream>>? Artifacts
    {
        get => _state.Settings.Artifacts;
        init => _state.Settings = _state.Settings with { Artifacts = value };
    }

    /// <summary>Opens an artifact in any region as a stream that can seek. If null, no outputs are served.</summary>
    public Func<ArtifactRef, CancellationToken, Task<Stream>>? Contents
    {
        get => _state.Settings.Contents;
        init => _state.Settings = _state.Settings with { Contents = value };
    }

    /// <summary>
    /// Gives the metrics that the attempts of a region reported, as text. If null, only the last values of finished
    /// tasks are known.
    /// </summary>
    public Func<RegionEndpoint, ILogStore>? Series
    {
        get => _state.Settings.Series;
        init => _state.Settings = _state.Settings with { Series = value };
    }

    /// <summary>Carries the changes of the region. If null, this server cannot be watched.</summary>
    public IStreamProvider? Streams
    {
        get => _state.Settings.Streams;
        init => _state.Settings = _state.Settings with { Streams = value };
    }

    /// <summary>Holds the keys by which callers are judged. It is null without sign-in.</summary>
    public KeyBook? Keys
    {
        get => _state.Settings.Keys;
        init => _state.Settings = _state.Settings with { Keys = value };
    }

    /// <summary>Gives the token with which this region asks others for itself. It is null without sign-in.</summary>
    public Func<CancellationToken, Task<string?>>? OwnToken
    {
        get => _state.Settings.OwnToken;
        init => _state.Settings = _state.Settings with { OwnToken = value };
    }

    /// <summary>Tells a region the key of <see cref="OwnToken"/>, and returns whether that region has it.</summary>
    internal Func<RegionId, CancellationToken, Task<bool>>? IntroduceTo
    {
        init => _state.Settings = _state.Settings with { IntroduceTo = value };
    }

    /// <summary>Says which artifacts a team has. If null, a job may use every artifact.</summary>
    public ArtifactsOfTeam? TeamArtifacts
    {
        get => _state.Settings.TeamArtifacts;
        init => _state.Settings = _state.Settings with { TeamArtifacts = value };
    }

    /// <summary>Looks up inputs in the stores of a region. If null, no job may name a store.</summary>
    internal PinInRegion? Pins
    {
        init => _state.Settings = _state.Settings with { Pins = value };
    }

    /// <summary>Manages the machines of this region. It is null if other machines cannot reach the region.</summary>
    public IRegionMembers? Members
    {
        get => _state.Settings.Members;
        init => _state.Settings = _state.Settings with { Members = value };
    }

    /// <summary>Changes the settings of this region while it runs. If null, they cannot change.</summary>
    public IRegionSettings? Settings
    {
        get => _state.Settings.RegionSettings;
        init => _state.Settings = _state.Settings with { RegionSettings = value };
    }

    /// <summary>
    /// Names the file that keeps the last known work of other regions. If null, a restart forgets it.
    /// </summary>
    public string? MemoryFile
    {
        get => _state.Settings.MemoryFile;
        init => _state.Settings = _state.Settings with { MemoryFile = value };
    }

    /// <summary>The address below whose host each service has one of its own. If null, they have none.</summary>
    public Uri? ServicePages
    {
        get => _state.Settings.ServicePages;
        init => _state.Settings = _state.Settings with { ServicePages = value };
    }

    /// <summary>The address at which other machines reach this region. If null, it has only a local one.</summary>
    internal Uri? PublicAddress
    {
        get => _state.Settings.PublicAddress;
        init => _state.Settings = _state.Settings with { PublicAddress = value };
    }

    /// <summary>Opens the connections to the APIs of other regions. If null, they are plain HTTP clients.</summary>
    public Func<RegionEndpoint, HttpClient>? PeerConnections
    {
        init
        {
            if (value is not null) _state.Settings = _state.Settings with { Peers = new PeerClients(value).Of };
        }
    }

    /// <summary>Holds a sentence for each region that sees the fleet otherwise than this one does.</summary>
    public ConcurrentDictionary<string, string> Disagreements => _state.Disagreements;

    /// <summary>Returns the same server for another caller. The default caller is <see cref="Caller.Local"/>.</summary>
    public ClusterLepton For(Caller caller) => new(_state, caller, null);

    /// <summary>Returns the same server for a caller who has shown a key.</summary>
    public ClusterLepton For(SignedIn caller) => new(_state, caller.Caller, caller);

    public Task<WhoAmI> WhoAmIAsync(CancellationToken cancel = default) =>
        _topics.Access.WhoAmIAsync();

    public Task<ApiKeyCreated> CreateKeyAsync(NewApiKey key, CancellationToken cancel = default) =>
        _topics.Access.CreateKeyAsync(key, cancel);

    public Task<Page<ApiKeyDetail>> ListKeysAsync(CancellationToken cancel = default) =>
        _topics.Access.ListKeysAsync(cancel);

    public Task<ApiKeyDetail> RevokeKeyAsync(string key, CancellationToken cancel = default) =>
        _topics.Access.RevokeKeyAsync(key, cancel);

    public Task<ApiKeyDetail> SignOutAsync(CancellationToken cancel = default) =>
        _topics.Access.SignOutAsync(cancel);

    public Task<Page<AuditEntry>> ListAuditAsync(AuditFilter filter, CancellationToken cancel = default) =>
        _topics.Audit.ListAuditAsync(filter, cancel);

    public Task<CostReport> GetCostAsync(CostFilter filter, CancellationToken cancel = default) =>
        _topics.Costs.GetCostAsync(filter, cancel);

    public Task<FleetTimeline> GetTimelineAsync(
        DateTimeOffset from, string? owner = null, CancellationToken cancel = default) =>
        _topics.Timeline.GetTimelineAsync(from, owner, cancel);

    public Task<StorageReport> GetStorageAsync(
        string? region = null, string? owner = null, CancellationToken cancel = default) =>
        _topics.Storage.GetAsync(region, owner, cancel);

    public Task<Page<DataSet>> ListDataSetsAsync(string? owner = null, CancellationToken cancel = default) =>
        _topics.DataSets.ListAsync(owner, cancel);

    public Task<CopyChanged> ChangeCopyAsync(CopyChange change, CancellationToken cancel = default) =>
        _topics.Copies.ChangeAsync(change, cancel);

    public Task<Feedback> GetFeedbackAsync(
        DateTimeOffset from, string? filter = null, string? owner = null, CancellationToken cancel = default) =>
        _topics.Costs.GetFeedbackAsync(from, filter, owner, cancel);

    public Task<Page<FleetEvent>> ListEventsAsync(EventFilter filter, CancellationToken cancel = default) =>
        _topics.Events.ListEventsAsync(filter, cancel);

    public IAsyncEnumerable<JobEvent> WatchJobsAsync(JobEventFilter filter, CancellationToken cancel = default) =>
        JobEvents.Watch(this, filter, _state.Time, cancel);

    public Task<JobEventPage> ReadJobEventsAsync(JobEventQuery query, CancellationToken cancel = default) =>
        _topics.JobEvents.ReadAsync(query, cancel);

    /// <summary>The number of the newest job event that the stream has delivered to this server.</summary>
    internal long LastStreamed => _state.Journal.Value.Delivered;

    public Task<Page<SiloDetail>> ListSilosAsync(string? region = null, CancellationToken cancel = default) =>
        _topics.Silos.ListSilosAsync(region, cancel);

    public Task<ServerVersion> GetVersionAsync(CancellationToken cancel = default) =>
        _topics.Regions.GetVersionAsync();

    public Task<Page<RegionDetail>> ListRegionsAsync(CancellationToken cancel = default) =>
        _topics.Regions.ListRegionsAsync(cancel);

    public Task<RegionDetail> GetRegionAsync(string region, CancellationToken cancel = default) =>
        _topics.Regions.GetRegionAsync(region, cancel);

    public Task<Page<NodeDetail>> ListNodesAsync(NodeFilter filter, CancellationToken cancel = default) =>
        _topics.NodeLists.ListNodesAsync(filter, cancel);

    public Task<Page<DeviceItem>> ListDevicesAsync(DeviceFilter filter, CancellationToken cancel = default) =>
        _topics.NodeLists.ListDevicesAsync(filter, cancel);

    public Task<NodeHeld> HoldNodeAsync(
        string id, NodeAction action, string? reason = null, CancellationToken cancel = default) =>
        _topics.Nodes.HoldNodeAsync(id, action, reason, cancel);

    public Task<NodeHeld> DrainNodeAsync(
        string id, TimeSpan deadline, string? reason = null, CancellationToken cancel = default) =>
        _topics.Nodes.DrainNodeAsync(id, deadline, reason, cancel);

    public Task<NodeHeld> ScheduleDrainAsync(
        string id,
        DateTimeOffset at,
        TimeSpan? deadline = null,
        string? reason = null,
        CancellationToken cancel = default) =>
        _topics.Nodes.ScheduleDrainAsync(id, at, deadline, reason, cancel);

    public Task<NodeRepairRun> RepairNodeAsync(string id, CancellationToken cancel = default) =>
        _topics.Nodes.RepairNodeAsync(id, cancel);

    public Task<NodeRepairRun> GetRepairAsync(string id, CancellationToken cancel = default) =>
        _topics.Nodes.GetRepairAsync(id, cancel);

    public Task<InvitationDetail> InviteAsync(InvitationRequest request, CancellationToken cancel = default) =>
        _topics.Members.InviteAsync(request, cancel);

    public Task<NodeRemoved> RemoveNodeAsync(string id, CancellationToken cancel = default) =>
        _topics.Members.RemoveNodeAsync(id, isForced: false, cancel);

    public Task<NodeRemoved> ForceRemoveNodeAsync(string id, CancellationToken cancel = default) =>
        _topics.Members.RemoveNodeAsync(id, isForced: true, cancel);

    public Task<Page<HoldingDetail>> ListHoldingsAsync(CancellationToken cancel = default) =>
        _topics.Regions.ListHoldingsAsync(cancel);

    public Task<Evacuation> EvacuateRegionAsync(
        string region, TimeSpan? deadline = null, bool dryRun = false, CancellationToken cancel = default) =>
        _topics.Evacuations.EvacuateAsync(region, deadline, dryRun, cancel);

    public Task<Evacuation> ResumeRegionAsync(
        string region, bool dryRun = false, CancellationToken cancel = default) =>
        _topics.Evacuations.ResumeAsync(region, dryRun, cancel);

    public Task<Takeover> TakeOverRegionAsync(
        string region, bool force = false, string? target = null, CancellationToken cancel = default) =>
        _topics.Takeovers.TakeOverAsync(region, force, target, cancel);

    public Task<ClusterRemoved> RemoveClusterAsync(string name, CancellationToken cancel = default) =>
        _topics.Members.RemoveClusterAsync(name);

    public Task<RegionRemoved> RemoveRegionAsync(string region, CancellationToken cancel = default) =>
        _topics.Members.RemoveRegionAsync(region, isForced: false, cancel);

    public Task<RegionRemoved> ForceRemoveRegionAsync(string region, CancellationToken cancel = default) =>
        _topics.Members.RemoveRegionAsync(region, isForced: true, cancel);

    public Task<GrainDetail> GetGrainAsync(
        string kind, string key, string? region = null, CancellationToken cancel = default) =>
        _topics.Grains.GetGrainAsync(kind, key, region, cancel);

    public Task<GrainDetail> InspectGrainAsync(
        string kind, string key, GrainQuery query, CancellationToken cancel = default) =>
        _topics.Grains.InspectGrainAsync(kind, key, query, cancel);

    public Task<SubmitAccepted> SubmitAsync(
        string specJson, SubmitOptions options, CancellationToken cancel = default) =>
        _topics.Submits.SubmitAsync(specJson, options, cancel);

    public Task<SpecCheck> ValidateAsync(string specJson, CancellationToken cancel = default) =>
        _topics.Submits.ValidateAsync(specJson);

    public Task<SubmitOutlook> DryRunAsync(string specJson, CancellationToken cancel = default) =>
        _topics.Submits.DryRunAsync(specJson, cancel);

    public Task<string> GetSchemaAsync(string kind, CancellationToken cancel = default) =>
        SubmitTopic.GetSchemaAsync(kind);

    public Task<SubmitAccepted> RetryJobAsync(string id, RetryOptions options, CancellationToken cancel = default) =>
        _topics.Retries.RetryJobAsync(id, options, cancel);

    public Task<JobDetail> GetJobAsync(string id, CancellationToken cancel = default) =>
        _topics.Jobs.GetJobAsync(id, cancel);

    public Task<QueueChange> SetQueueStateAsync(string name, QueueAction action, CancellationToken cancel = default) =>
        _topics.QueueStates.Set(name, action, cancel);

    public Task<JobChange> UpdateJobAsync(string id, JobUpdate update, CancellationToken cancel = default) =>
        _topics.Updates.UpdateJobAsync(id, update, cancel);

    public Task<JobChange> HoldJobAsync(string id, string? reason = null, CancellationToken cancel = default) =>
        _topics.Updates.HoldJobAsync(id, reason, cancel);

    public Task<JobChange> ReleaseJobAsync(string id, CancellationToken cancel = default) =>
        _topics.Updates.ReleaseJobAsync(id, cancel);

    public Task<DeletionReport> DeleteJobsAsync(DeleteOptions options, CancellationToken cancel = default) =>
        _topics.Deletions.DeleteJobsAsync(options, cancel);

    public Task<JobDetail> KeepJobAsync(string id, bool keep = true, CancellationToken cancel = default) =>
        _topics.Jobs.KeepJobAsync(id, keep, cancel);

    public Task<TaskEnds> WaitForEndsAsync(string id, EndsFilter filter, CancellationToken cancel = default) =>
        _topics.Ends.WaitForEndsAsync(id, filter, cancel);

    public Task<JobGoodput> GetGoodputAsync(string id, int? task = null, CancellationToken cancel = default) =>
        _topics.Jobs.GetGoodputAsync(id, task, cancel);

    public Task<JobProgress> GetProgressAsync(string id, CancellationToken cancel = default) =>
        _topics.Jobs.GetProgressAsync(id, cancel);

    public Task<CancelAccepted> CancelJobAsync(string id, CancelOptions options, CancellationToken cancel = default) =>
        _topics.Jobs.CancelJobAsync(id, options, cancel);

    public Task<Page<JobSummary>> ListJobsAsync(JobFilter filter, CancellationToken cancel = default) =>
        _topics.JobLists.ListJobsAsync(filter, cancel);

    public Task<TaskDetail> GetTaskAsync(string id, CancellationToken cancel = default) =>
        _topics.Tasks.GetTaskAsync(id, cancel);

    public Task<MoveAccepted> MoveTaskAsync(string id, MoveOptions options, CancellationToken cancel = default) =>
        _topics.Tasks.MoveTaskAsync(id, options, cancel);

    public Task<CancelAccepted> CancelTaskAsync(string id, CancelOptions options, CancellationToken cancel = default) =>
        _topics.Tasks.CancelTaskAsync(id, options, cancel);

    public Task<Page<TaskSummary>> ListTasksAsync(TaskFilter filter, CancellationToken cancel = default) =>
        _topics.TaskLists.ListTasksAsync(filter, cancel);

    public Task<TaskExplanation> ExplainAsync(string id, CancellationToken cancel = default) =>
        _topics.Explanations.ExplainAsync(id, cancel);

    public Task<LogPage> ReadLogAsync(string id, LogRead read, CancellationToken cancel = default) =>
        _topics.Logs.ReadLogAsync(id, read, cancel);

    public Task<TaskSeries> GetMetricsAsync(string id, MetricFilter filter, CancellationToken cancel = default) =>
        _topics.Metrics.GetMetricsAsync(id, filter, cancel);

    public Task<TaskComparison> CompareAsync(TaskFilter filter, CancellationToken cancel = default) =>
        _topics.Comparisons.CompareAsync(filter, cancel);

    public Task<TaskCheckpoints> ListCheckpointsAsync(string id, CancellationToken cancel = default) =>
        _topics.Checkpoints.ListAsync(id, cancel);

    public Task<OutputContent> OpenCheckpointFileAsync(
        string id, string checkpoint, string name, long offset = 0, CancellationToken cancel = default) =>
        _topics.Checkpoints.OpenAsync(id, checkpoint, name, offset, cancel);

    public Task<OutputContent> OpenOutputAsync(
        string id, string name, long offset = 0, CancellationToken cancel = default) =>
        _topics.Outputs.OpenOutputAsync(id, name, offset, cancel);

    public Task<string> UploadAsync(
        Stream content, IReadOnlyList<string>? within = null, CancellationToken cancel = default) =>
        throw new NotSupportedException("No grain stores artifacts. Upload with HttpLepton or OrleansLepton.");

    public Task<MapPage> ReadMapAsync(string id, MapQuery query, CancellationToken cancel = default) =>
        _topics.Maps.ReadMapAsync(id, query, cancel);

    public Task<Stream> OpenMapRangeAsync(
        string id, int first, string? stepName = null, CancellationToken cancel = default) =>
        _topics.Maps.OpenMapRangeAsync(id, first, stepName, cancel);

    public Task<RebalancingDetail> GetRebalancingAsync(CancellationToken cancel = default) =>
        _topics.Plans.GetRebalancingAsync(cancel);

    public Task<PassResult> RebalanceAsync(bool apply, CancellationToken cancel = default) =>
        _topics.Plans.RebalanceAsync(apply, cancel);

    public Task<Page<PlanDetail>> ListPlansAsync(CancellationToken cancel = default) =>
        _topics.Plans.ListPlansAsync(cancel);

    public Task<PlanDetail> GetPlanAsync(string? number = null, CancellationToken cancel = default) =>
        _topics.Plans.GetPlanAsync(number, cancel);

    public Task<PlanInputs> GetPlanInputsAsync(string? number = null, CancellationToken cancel = default) =>
        _topics.Plans.GetPlanInputsAsync(number, cancel);

    public Task<PlanDetail> DecidePlanAsync(string? number, PlanAction action, CancellationToken cancel = default) =>
        _topics.Plans.DecidePlanAsync(number, action, cancel);

    public Task<Page<QueueDetail>> ListQueuesAsync(string? region = null, CancellationToken cancel = default) =>
        _topics.Queues.ListQueuesAsync(region, cancel);

    public Task<Page<PoolDetail>> ListPoolsAsync(string? region = null, CancellationToken cancel = default) =>
        _topics.Pools.ListPoolsAsync(region, cancel);

    public Task<ServiceDetail> ApplyServiceAsync(string specJson, CancellationToken cancel = default) =>
        _topics.Services.ApplyServiceAsync(specJson, cancel);

    public Task<Page<ServiceDetail>> ListServicesAsync(string? team = null, CancellationToken cancel = default) =>
        _topics.Services.ListServicesAsync(team, cancel);

    public Task<ServiceDetail> GetServiceAsync(string name, string? team = null, CancellationToken cancel = default) =>
        _topics.Services.GetServiceAsync(name, team, cancel);

    public Task<ServiceDetail> ScaleServiceAsync(
        string name, ServiceScale scale, string? team = null, CancellationToken cancel = default) =>
        _topics.Services.ScaleServiceAsync(name, scale, team, cancel);

    public Task<ServiceDetail> PromoteServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        _topics.Services.PromoteServiceAsync(name, team, cancel);

    public Task<ServiceDetail> StopServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        _topics.Services.StopServiceAsync(name, team, cancel);

    public Task<ServiceDetail> StartServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        _topics.Services.StartServiceAsync(name, team, cancel);

    public Task<ServiceDetail> RestartServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        _topics.Services.RestartServiceAsync(name, team, cancel);

    public Task<ServiceDetail> RollBackServiceAsync(
        string name, int? revision = null, string? team = null, CancellationToken cancel = default) =>
        _topics.Services.RollBackServiceAsync(name, revision, team, cancel);

    public Task<ServiceDetail> RemoveServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        _topics.Services.RemoveServiceAsync(name, team, cancel);

    public Task<ScheduleDetail> ApplyScheduleAsync(string specJson, CancellationToken cancel = default) =>
        _topics.Schedules.ApplyScheduleAsync(specJson, cancel);

    public Task<Page<ScheduleDetail>> ListSchedulesAsync(string? team = null, CancellationToken cancel = default) =>
        _topics.Schedules.ListSchedulesAsync(team, cancel);

    public Task<ScheduleDetail> GetScheduleAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        _topics.Schedules.GetScheduleAsync(name, team, cancel);

    public Task<ScheduleDetail> PauseScheduleAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        _topics.Schedules.SetPhaseAsync(name, team, SchedulePhase.Paused, cancel);

    public Task<ScheduleDetail> ResumeScheduleAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        _topics.Schedules.SetPhaseAsync(name, team, SchedulePhase.Active, cancel);

    public Task<SubmitAccepted> RunScheduleAsync(
        string name, string? team = null, string? idempotencyKey = null, CancellationToken cancel = default) =>
        _topics.Schedules.RunScheduleAsync(name, team, idempotencyKey, cancel);

    public Task<ScheduleDetail> RemoveScheduleAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        _topics.Schedules.SetPhaseAsync(name, team, SchedulePhase.Removed, cancel);

    /// <inheritdoc cref="ScheduledSubmitter"/>
    internal Task<Reply> SubmitScheduled(SubmitScheduled order) => _topics.ScheduledJobs.Answer(order);

    /// <summary>The hourly price of a region's rented machines, as this server has last stored it.</summary>
    internal long LastRentOf(RegionId region) => _state.Memory.Value.Of(region)?.RentUsdMicrosPerHour ?? 0;

    public Task<SecretDetail> SetSecretAsync(NewSecret secret, CancellationToken cancel = default) =>
        _topics.Secrets.SetSecretAsync(secret, cancel);

    public Task<Page<SecretDetail>> ListSecretsAsync(string? team = null, CancellationToken cancel = default) =>
        _topics.Secrets.ListSecretsAsync(team, cancel);

    public Task<SecretDetail> RemoveSecretAsync(string name, string? team = null, CancellationToken cancel = default) =>
        _topics.Secrets.RemoveSecretAsync(name, team, cancel);

    public Task<FleetSettings> GetFleetSettingsAsync(string? version = null, CancellationToken cancel = default) =>
        _topics.FleetSettings.Get(version, cancel);

    public Task<RegionSettingsDetail> GetRegionSettingsAsync(string region, CancellationToken cancel = default) =>
        _topics.FleetSettings.GetRegion(region, cancel);

    public Task<FleetSettingsChange> DiffFleetSettingsAsync(
        FleetSettingsRequest request, CancellationToken cancel = default) =>
        _topics.FleetSettings.Diff(request, cancel);

    public Task<FleetSettingsChange> ApplyFleetSettingsAsync(
        FleetSettingsRequest request, CancellationToken cancel = default) =>
        _topics.FleetSettings.Apply(request, basedOn: null, cancel);

    public Task<SettingsChange> ApplySettingsAsync(
        string file, bool dryRun = false, CancellationToken cancel = default) =>
        _topics.RegionSettings.ApplySettingsAsync(file, dryRun, cancel);

    public IAsyncEnumerable<WatchMessage> WatchAsync(WatchFilter filter, CancellationToken cancel = default) =>
        _topics.Watch.WatchAsync(filter, cancel);

    /// <summary>Asks the other regions each minute for their newest work, until it is cancelled.</summary>
    public Task RememberPeersAsync(CancellationToken cancel) =>
        _topics.Polling.RememberPeersAsync(cancel);

    /// <summary>Copies the end of an attempt's log, and its curves with fewer points, from another region.</summary>
    /// <exception cref="StoreUnavailableException">The other region is unreachable, or the disk is full.</exception>
    public Task CopyWrittenAsync(AttemptId run, RegionId from, CancellationToken cancel = default) =>
        _topics.Stores.CopyWrittenAsync(run, from, cancel);

    private static Func<RegionEndpoint, string?, ILepton> PeersOf(Func<RegionEndpoint, ILepton>? given) => given is null
        ? new PeerClients(endpoint => HttpLepton.NewHttpClient(endpoint.Http, PeerAsker.LongTimeout)).Of
        : (endpoint, _) => given(endpoint);
}
