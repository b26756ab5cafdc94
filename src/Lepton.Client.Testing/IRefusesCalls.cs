using System.Runtime.CompilerServices;
using Lepton.Client.Wire;

namespace Lepton.Client.Testing;

/// <summary>Refuses each call that a stand-in for a fleet does not implement itself.</summary>
internal interface IRefusesCalls : ILepton
{
    Task<WhoAmI> ILeptonAccess.WhoAmIAsync(CancellationToken cancel) => throw Refusal();
    Task<ApiKeyCreated> ILeptonAccess.CreateKeyAsync(NewApiKey key, CancellationToken cancel) => throw Refusal();
    Task<Page<ApiKeyDetail>> ILeptonAccess.ListKeysAsync(CancellationToken cancel) => throw Refusal();
    Task<ApiKeyDetail> ILeptonAccess.RevokeKeyAsync(string key, CancellationToken cancel) => throw Refusal();
    Task<ApiKeyDetail> ILeptonAccess.SignOutAsync(CancellationToken cancel) => throw Refusal();
    Task<Page<AuditEntry>> ILeptonAccess.ListAuditAsync(AuditFilter filter, CancellationToken cancel) =>
        throw Refusal();
    Task<Page<RegionDetail>> ILeptonFleet.ListRegionsAsync(CancellationToken cancel) => throw Refusal();
    Task<RegionDetail> ILeptonFleet.GetRegionAsync(string region, CancellationToken cancel) => throw Refusal();
    Task<Page<NodeDetail>> ILeptonFleet.ListNodesAsync(NodeFilter filter, CancellationToken cancel) => throw Refusal();
    Task<Page<DeviceItem>> ILeptonFleet.ListDevicesAsync(DeviceFilter filter, CancellationToken cancel) =>
        throw Refusal();
    IAsyncEnumerable<WatchMessage> ILeptonFleet.WatchAsync(WatchFilter filter, CancellationToken cancel) =>
        throw Refusal();
    Task<Page<FleetEvent>> ILeptonFleet.ListEventsAsync(EventFilter filter, CancellationToken cancel) =>
        throw Refusal();
    Task<CostReport> ILeptonFleet.GetCostAsync(CostFilter filter, CancellationToken cancel) => throw Refusal();
    Task<Feedback> ILeptonFleet.GetFeedbackAsync(
        DateTimeOffset from, string? filter, string? owner, CancellationToken cancel) => throw Refusal();
    Task<FleetTimeline> ILeptonFleet.GetTimelineAsync(DateTimeOffset from, string? owner, CancellationToken cancel) =>
        throw Refusal();
    Task<Page<DataSet>> ILeptonFleet.ListDataSetsAsync(string? owner, CancellationToken cancel) => throw Refusal();
    Task<StorageReport> ILeptonFleet.GetStorageAsync(string? region, string? owner, CancellationToken cancel) =>
        throw Refusal();
    Task<CopyChanged> ILeptonFleet.ChangeCopyAsync(CopyChange change, CancellationToken cancel) => throw Refusal();
    Task<Page<SiloDetail>> ILeptonFleet.ListSilosAsync(string? region, CancellationToken cancel) => throw Refusal();
    Task<Page<QueueDetail>> ILeptonFleet.ListQueuesAsync(string? region, CancellationToken cancel) => throw Refusal();
    Task<QueueChange> ILeptonFleet.SetQueueStateAsync(string name, QueueAction action, CancellationToken cancel) =>
        throw Refusal();
    Task<Page<PoolDetail>> ILeptonFleet.ListPoolsAsync(string? region, CancellationToken cancel) => throw Refusal();
    Task<NodeHeld> ILeptonFleet.HoldNodeAsync(string id, NodeAction action, string? reason, CancellationToken cancel) =>
        throw Refusal();
    Task<NodeHeld> ILeptonFleet.DrainNodeAsync(
        string id, TimeSpan deadline, string? reason, CancellationToken cancel) => throw Refusal();
    Task<NodeHeld> ILeptonFleet.ScheduleDrainAsync(
        string id, DateTimeOffset at, TimeSpan? deadline, string? reason, CancellationToken cancel) => throw Refusal();
    Task<NodeRepairRun> ILeptonFleet.RepairNodeAsync(string id, CancellationToken cancel) => throw Refusal();
    Task<NodeRepairRun> ILeptonFleet.GetRepairAsync(string id, CancellationToken cancel) => throw Refusal();
    Task<InvitationDetail> ILeptonFleet.InviteAsync(InvitationRequest request, CancellationToken cancel) =>
        throw Refusal();
    Task<NodeRemoved> ILeptonFleet.RemoveNodeAsync(string id, CancellationToken cancel) => throw Refusal();
    Task<NodeRemoved> ILeptonFleet.ForceRemoveNodeAsync(string id, CancellationToken cancel) => throw Refusal();
    Task<ClusterRemoved> ILeptonFleet.RemoveClusterAsync(string name, CancellationToken cancel) => throw Refusal();
    Task<RegionRemoved> ILeptonFleet.RemoveRegionAsync(string region, CancellationToken cancel) => throw Refusal();
    Task<RegionRemoved> ILeptonFleet.ForceRemoveRegionAsync(string region, CancellationToken cancel) => throw Refusal();
    Task<Page<HoldingDetail>> ILeptonFleet.ListHoldingsAsync(CancellationToken cancel) => throw Refusal();
    Task<Evacuation> ILeptonFleet.EvacuateRegionAsync(
        string region, TimeSpan? deadline, bool dryRun, CancellationToken cancel) => throw Refusal();
    Task<Evacuation> ILeptonFleet.ResumeRegionAsync(string region, bool dryRun, CancellationToken cancel) =>
        throw Refusal();
    Task<Takeover> ILeptonFleet.TakeOverRegionAsync(
        string region, bool force, string? target, CancellationToken cancel) => throw Refusal();
    Task<SettingsChange> ILeptonFleet.ApplySettingsAsync(string file, bool dryRun, CancellationToken cancel) =>
        throw Refusal();
    Task<GrainDetail> ILeptonFleet.GetGrainAsync(string kind, string key, string? region, CancellationToken cancel) =>
        throw Refusal();
    Task<GrainDetail> ILeptonFleet.InspectGrainAsync(
        string kind, string key, GrainQuery query, CancellationToken cancel) => throw Refusal();
    Task<ServerVersion> ILeptonFleet.GetVersionAsync(CancellationToken cancel) => throw Refusal();
    Task<string> ILeptonFleet.GetSchemaAsync(string kind, CancellationToken cancel) => throw Refusal();
    Task<SubmitAccepted> ILeptonJobs.SubmitAsync(string specJson, SubmitOptions options, CancellationToken cancel) =>
        throw Refusal();
    Task<string> ILeptonJobs.UploadAsync(Stream content, IReadOnlyList<string>? within, CancellationToken cancel) =>
        throw Refusal();
    Task<SpecCheck> ILeptonJobs.ValidateAsync(string specJson, CancellationToken cancel) => throw Refusal();
    Task<SubmitOutlook> ILeptonJobs.DryRunAsync(string specJson, CancellationToken cancel) => throw Refusal();
    Task<JobDetail> ILeptonJobs.GetJobAsync(string id, CancellationToken cancel) => throw Refusal();
    Task<TaskEnds> ILeptonJobs.WaitForEndsAsync(string id, EndsFilter filter, CancellationToken cancel) =>
        throw Refusal();
    Task<JobGoodput> ILeptonJobs.GetGoodputAsync(string id, int? task, CancellationToken cancel) => throw Refusal();
    Task<JobProgress> ILeptonJobs.GetProgressAsync(string id, CancellationToken cancel) => throw Refusal();
    Task<MapPage> ILeptonJobs.ReadMapAsync(string id, MapQuery query, CancellationToken cancel) => throw Refusal();
    Task<Stream> ILeptonJobs.OpenMapRangeAsync(string id, int first, string? stepName, CancellationToken cancel) =>
        throw Refusal();
    IAsyncEnumerable<JobEvent> ILeptonJobs.WatchJobsAsync(JobEventFilter filter, CancellationToken cancel) =>
        throw Refusal();
    Task<JobEventPage> ILeptonJobs.ReadJobEventsAsync(JobEventQuery query, CancellationToken cancel) => throw Refusal();
    Task<Page<JobSummary>> ILeptonJobs.ListJobsAsync(JobFilter filter, CancellationToken cancel) => throw Refusal();
    Task<SubmitAccepted> ILeptonJobs.RetryJobAsync(string id, RetryOptions options, CancellationToken cancel) =>
        throw Refusal();
    Task<JobChange> ILeptonJobs.UpdateJobAsync(string id, JobUpdate update, CancellationToken cancel) =>
        throw Refusal();
    Task<JobChange> ILeptonJobs.HoldJobAsync(string id, string? reason, CancellationToken cancel) => throw Refusal();
    Task<JobChange> ILeptonJobs.ReleaseJobAsync(string id, CancellationToken cancel) => throw Refusal();
    Task<JobDetail> ILeptonJobs.KeepJobAsync(string id, bool keep, CancellationToken cancel) => throw Refusal();
    Task<DeletionReport> ILeptonJobs.DeleteJobsAsync(DeleteOptions options, CancellationToken cancel) =>
        throw Refusal();
    Task<CancelAccepted> ILeptonJobs.CancelJobAsync(string id, CancelOptions options, CancellationToken cancel) =>
        throw Refusal();
    Task<RebalancingDetail> ILeptonPlans.GetRebalancingAsync(CancellationToken cancel) => throw Refusal();
    Task<PassResult> ILeptonPlans.RebalanceAsync(bool apply, CancellationToken cancel) => throw Refusal();
    Task<Page<PlanDetail>> ILeptonPlans.ListPlansAsync(CancellationToken cancel) => throw Refusal();
    Task<PlanDetail> ILeptonPlans.GetPlanAsync(string? number, CancellationToken cancel) => throw Refusal();
    Task<PlanInputs> ILeptonPlans.GetPlanInputsAsync(string? number, CancellationToken cancel) => throw Refusal();
    Task<PlanDetail> ILeptonPlans.DecidePlanAsync(string? number, PlanAction action, CancellationToken cancel) =>
        throw Refusal();
    Task<ScheduleDetail> ILeptonSchedules.ApplyScheduleAsync(string specJson, CancellationToken cancel) =>
        throw Refusal();
    Task<Page<ScheduleDetail>> ILeptonSchedules.ListSchedulesAsync(string? team, CancellationToken cancel) =>
        throw Refusal();
    Task<ScheduleDetail> ILeptonSchedules.GetScheduleAsync(string name, string? team, CancellationToken cancel) =>
        throw Refusal();
    Task<ScheduleDetail> ILeptonSchedules.PauseScheduleAsync(string name, string? team, CancellationToken cancel) =>
        throw Refusal();
    Task<ScheduleDetail> ILeptonSchedules.ResumeScheduleAsync(string name, string? team, CancellationToken cancel) =>
        throw Refusal();
    Task<SubmitAccepted> ILeptonSchedules.RunScheduleAsync(
        string name, string? team, string? idempotencyKey, CancellationToken cancel) => throw Refusal();
    Task<ScheduleDetail> ILeptonSchedules.RemoveScheduleAsync(string name, string? team, CancellationToken cancel) =>
        throw Refusal();
    Task<SecretDetail> ILeptonSecrets.SetSecretAsync(NewSecret secret, CancellationToken cancel) => throw Refusal();
    Task<Page<SecretDetail>> ILeptonSecrets.ListSecretsAsync(string? team, CancellationToken cancel) => throw Refusal();
    Task<SecretDetail> ILeptonSecrets.RemoveSecretAsync(string name, string? team, CancellationToken cancel) =>
        throw Refusal();
    Task<ServiceDetail> ILeptonServices.ApplyServiceAsync(string specJson, CancellationToken cancel) => throw Refusal();
    Task<Page<ServiceDetail>> ILeptonServices.ListServicesAsync(string? team, CancellationToken cancel) =>
        throw Refusal();
    Task<ServiceDetail> ILeptonServices.GetServiceAsync(string name, string? team, CancellationToken cancel) =>
        throw Refusal();
    Task<ServiceDetail> ILeptonServices.ScaleServiceAsync(
        string name, ServiceScale scale, string? team, CancellationToken cancel) => throw Refusal();
    Task<ServiceDetail> ILeptonServices.RestartServiceAsync(string name, string? team, CancellationToken cancel) =>
        throw Refusal();
    Task<ServiceDetail> ILeptonServices.RollBackServiceAsync(
        string name, int? revision, string? team, CancellationToken cancel) => throw Refusal();
    Task<ServiceDetail> ILeptonServices.PromoteServiceAsync(string name, string? team, CancellationToken cancel) =>
        throw Refusal();
    Task<ServiceDetail> ILeptonServices.StopServiceAsync(string name, string? team, CancellationToken cancel) =>
        throw Refusal();
    Task<ServiceDetail> ILeptonServices.StartServiceAsync(string name, string? team, CancellationToken cancel) =>
        throw Refusal();
    Task<ServiceDetail> ILeptonServices.RemoveServiceAsync(string name, string? team, CancellationToken cancel) =>
        throw Refusal();
    Task<FleetSettings> ILeptonSettings.GetFleetSettingsAsync(string? version, CancellationToken cancel) =>
        throw Refusal();
    Task<RegionSettingsDetail> ILeptonSettings.GetRegionSettingsAsync(string region, CancellationToken cancel) =>
        throw Refusal();
    Task<FleetSettingsChange> ILeptonSettings.DiffFleetSettingsAsync(
        FleetSettingsRequest request, CancellationToken cancel) => throw Refusal();
    Task<FleetSettingsChange> ILeptonSettings.ApplyFleetSettingsAsync(
        FleetSettingsRequest request, CancellationToken cancel) => throw Refusal();
    Task<TaskDetail> ILeptonTasks.GetTaskAsync(string id, CancellationToken cancel) => throw Refusal();
    Task<Page<TaskSummary>> ILeptonTasks.ListTasksAsync(TaskFilter filter, CancellationToken cancel) => throw Refusal();
    Task<CancelAccepted> ILeptonTasks.CancelTaskAsync(string id, CancelOptions options, CancellationToken cancel) =>
        throw Refusal();
    Task<MoveAccepted> ILeptonTasks.MoveTaskAsync(string id, MoveOptions options, CancellationToken cancel) =>
        throw Refusal();
    Task<TaskSeries> ILeptonTasks.GetMetricsAsync(string id, MetricFilter filter, CancellationToken cancel) =>
        throw Refusal();
    Task<TaskComparison> ILeptonTasks.CompareAsync(TaskFilter filter, CancellationToken cancel) => throw Refusal();
    Task<TaskExplanation> ILeptonTasks.ExplainAsync(string id, CancellationToken cancel) => throw Refusal();
    Task<LogPage> ILeptonTasks.ReadLogAsync(string id, LogRead read, CancellationToken cancel) => throw Refusal();
    Task<OutputContent> ILeptonTasks.OpenOutputAsync(string id, string name, long offset, CancellationToken cancel) =>
        throw Refusal();
    Task<TaskCheckpoints> ILeptonTasks.ListCheckpointsAsync(string id, CancellationToken cancel) => throw Refusal();
    Task<OutputContent> ILeptonTasks.OpenCheckpointFileAsync(
        string id, string checkpoint, string name, long offset, CancellationToken cancel) => throw Refusal();

    private NotSupportedException Refusal([CallerMemberName] string call = "") => Refusal(GetType(), call);

    static NotSupportedException Refusal(Type standIn, string call) =>
        new($"{standIn.Name} does not offer {call}. Test that against a fleet, such as that of `lepton up`.");
}
