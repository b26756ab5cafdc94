using System.Diagnostics;
using System.Runtime.CompilerServices;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server;
using Microsoft.Extensions.Logging;
using Orleans.Runtime;

namespace Lepton.Client;

/// <summary>
/// Lepton for programs on the machine of a region, or in its private network. It speaks to the region's grains as an
/// Orleans client. With a key that is no admin's it speaks to the region's REST API instead, which judges each call by
/// role and team of the key.
/// </summary>
/// <remarks>
/// It connects with the first call, and what the region cannot do at the moment is repeated, as
/// <see cref="HttpLepton"/> does; nothing is done twice.
/// </remarks>
/// <param name="region">For example <c>us-east</c>.</param>
/// <param name="gateway">
/// Its Orleans gateway: <c>127.0.0.1:30001</c>, or several, separated by commas. The client learns the others from it.
/// </param>
/// <param name="key">
/// Where callers sign in: what the program may do is what this key gives, whoever runs it. Null: none, which is enough
/// for programs of root and of the user who runs the region.
/// </param>
public sealed class OrleansLepton(string region, string gateway, string? key) : ILepton, IAsyncDisposable, IDisposable
{
    private const int Tries = 4;
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(5);

    /// <summary>How long a call is repeated while other silos take over from a lost one.</summary>
    private static readonly TimeSpan s_failover = TimeSpan.FromSeconds(90);

    private readonly RegionId _region = new(region);
    private readonly string? _key = key?.Trim();
    private readonly SemaphoreSlim _opening = new(1);
    private RegionConnection? _connection;
    private bool _isDisposed;

    /// <param name="region">For example <c>us-east</c>.</param>
    /// <param name="gateway">Its Orleans gateway: <c>127.0.0.1:30001</c>.</param>
    public OrleansLepton(string region, string gateway)
        : this(region, gateway, null)
    {
    }

    /// <inheritdoc cref="HttpLepton.Logger"/>
    public ILogger? Logger { private get; init; }

    /// <summary>
    /// For a gateway on another machine: a copy of <c>identity/authority.pem</c> of the first region. Null: the
    /// gateway is on this machine, or a tunnel leads there.
    /// </summary>
    public string? Authority { get; init; }

    /// <summary>
    /// Gives the key or token of now, in place of a fixed key. It is asked for each call and each connection, so it
    /// should keep a token until shortly before that expires.
    /// </summary>
    public Func<CancellationToken, ValueTask<string?>>? TokenProvider { get; init; }

    public async Task<SubmitAccepted> SubmitAsync(
        string specJson, SubmitOptions options, CancellationToken cancel = default)
    {
        var keyed = options with { IdempotencyKey = options.IdempotencyKey ?? SubmitKey.NewFor(region) };
        var job = await Ask(lepton => lepton.SubmitAsync(specJson, Traced(), cancel), cancel);
        Logger?.Submitted(job.Job, job.Name, job.Tasks);
        return job;

        SubmitOptions Traced() => keyed with { TraceParent = keyed.TraceParent ?? Activity.Current?.Id };
    }

    public Task<SubmitAccepted> RetryJobAsync(string id, RetryOptions options, CancellationToken cancel = default)
    {
        var keyed = options with { IdempotencyKey = options.IdempotencyKey ?? SubmitKey.NewFor(region) };
        return Ask(lepton => lepton.RetryJobAsync(id, Traced(), cancel), cancel);

        RetryOptions Traced() => keyed with { TraceParent = keyed.TraceParent ?? Activity.Current?.Id };
    }

    public Task<string> UploadAsync(
        Stream content, IReadOnlyList<string>? within = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.UploadAsync(content, within, cancel), cancel);

    public Task<SpecCheck> ValidateAsync(string specJson, CancellationToken cancel = default) =>
        Ask(lepton => lepton.ValidateAsync(specJson, cancel), cancel);

    public Task<SubmitOutlook> DryRunAsync(string specJson, CancellationToken cancel = default) =>
        Ask(lepton => lepton.DryRunAsync(specJson, cancel), cancel);

    public Task<JobDetail> GetJobAsync(string id, CancellationToken cancel = default) =>
        Ask(lepton => lepton.GetJobAsync(id, cancel), cancel);

    public Task<QueueChange> SetQueueStateAsync(string name, QueueAction action, CancellationToken cancel = default) =>
        Ask(lepton => lepton.SetQueueStateAsync(name, action, cancel), cancel);

    public Task<JobChange> UpdateJobAsync(string id, JobUpdate update, CancellationToken cancel = default) =>
        Ask(lepton => lepton.UpdateJobAsync(id, update, cancel), cancel);

    public Task<JobChange> HoldJobAsync(string id, string? reason = null, CancellationToken cancel = default) =>
        Ask(lepton => lepton.HoldJobAsync(id, reason, cancel), cancel);

    public Task<JobChange> ReleaseJobAsync(string id, CancellationToken cancel = default) =>
        Ask(lepton => lepton.ReleaseJobAsync(id, cancel), cancel);

    public Task<DeletionReport> DeleteJobsAsync(DeleteOptions options, CancellationToken cancel = default) =>
        Ask(lepton => lepton.DeleteJobsAsync(options, cancel), cancel);

    public Task<JobDetail> KeepJobAsync(string id, bool keep = true, CancellationToken cancel = default) =>
        Ask(lepton => lepton.KeepJobAsync(id, keep, cancel), cancel);

    /// <remarks>Only the region's API can read outputs.</remarks>
    public Task<TaskEnds> WaitForEndsAsync(string id, EndsFilter filter, CancellationToken cancel = default) =>
        Ask(c => filter.Limit == 0 ? c.Lepton : c.Api, lepton => lepton.WaitForEndsAsync(id, filter, cancel), cancel);

    public Task<JobGoodput> GetGoodputAsync(string id, int? task = null, CancellationToken cancel = default) =>
        Ask(lepton => lepton.GetGoodputAsync(id, task, cancel), cancel);

    public Task<JobProgress> GetProgressAsync(string id, CancellationToken cancel = default) =>
        Ask(lepton => lepton.GetProgressAsync(id, cancel), cancel);

    public Task<Page<JobSummary>> ListJobsAsync(JobFilter filter, CancellationToken cancel = default) =>
        List(lepton => lepton.ListJobsAsync(filter, cancel), cancel);

    public Task<CancelAccepted> CancelJobAsync(string id, CancelOptions options, CancellationToken cancel = default) =>
        Ask(lepton => lepton.CancelJobAsync(id, options, cancel), cancel);

    public async Task<TaskDetail> GetTaskAsync(string id, CancellationToken cancel = default)
    {
        var task = await Ask(lepton => lepton.GetTaskAsync(id, cancel), cancel);
        return task.HasAllFiles() ? task : await AskApi(lepton => lepton.GetTaskAsync(id, cancel), cancel);
    }

    public async Task<Page<TaskSummary>> ListTasksAsync(TaskFilter filter, CancellationToken cancel = default)
    {
        var page = await List(lepton => lepton.ListTasksAsync(filter, cancel), cancel);
        return page.Items.Any(task => !task.HasAllFiles())
            ? await AskApi(lepton => lepton.ListTasksAsync(filter, cancel), cancel)
            : page;
    }

    public Task<CancelAccepted> CancelTaskAsync(string id, CancelOptions options, CancellationToken cancel = default) =>
        Ask(lepton => lepton.CancelTaskAsync(id, options, cancel), cancel);

    public Task<MoveAccepted> MoveTaskAsync(string id, MoveOptions options, CancellationToken cancel = default) =>
        Ask(lepton => lepton.MoveTaskAsync(id, options, cancel), cancel);

    public Task<TaskSeries> GetMetricsAsync(string id, MetricFilter filter, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.GetMetricsAsync(id, filter, cancel), cancel);

    public Task<TaskComparison> CompareAsync(TaskFilter filter, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.CompareAsync(filter, cancel), cancel);

    public Task<TaskExplanation> ExplainAsync(string id, CancellationToken cancel = default) =>
        Ask(lepton => lepton.ExplainAsync(id, cancel), cancel);

    public Task<LogPage> ReadLogAsync(string id, LogRead read, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ReadLogAsync(id, read, cancel), cancel);

    public Task<TaskCheckpoints> ListCheckpointsAsync(string id, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ListCheckpointsAsync(id, cancel), cancel);

    public Task<OutputContent> OpenCheckpointFileAsync(
        string id, string checkpoint, string name, long offset = 0, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.OpenCheckpointFileAsync(id, checkpoint, name, offset, cancel), cancel);

    public Task<OutputContent> OpenOutputAsync(string id, string name, long offset = 0, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.OpenOutputAsync(id, name, offset, cancel), cancel);

    public Task<MapPage> ReadMapAsync(string id, MapQuery query, CancellationToken cancel = default) =>
        Ask(lepton => lepton.ReadMapAsync(id, query, cancel), cancel);

    public Task<Stream> OpenMapRangeAsync(
        string id, int first, string? stepName = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.OpenMapRangeAsync(id, first, stepName, cancel), cancel);

    public Task<Page<RegionDetail>> ListRegionsAsync(CancellationToken cancel = default) =>
        Ask(lepton => lepton.ListRegionsAsync(cancel), cancel);

    public Task<RegionDetail> GetRegionAsync(string region, CancellationToken cancel = default) =>
        Ask(lepton => lepton.GetRegionAsync(region, cancel), cancel);

    public Task<Page<NodeDetail>> ListNodesAsync(NodeFilter filter, CancellationToken cancel = default) =>
        Ask(lepton => lepton.ListNodesAsync(filter, cancel), cancel);

    public Task<Page<DeviceItem>> ListDevicesAsync(DeviceFilter filter, CancellationToken cancel = default) =>
        Ask(lepton => lepton.ListDevicesAsync(filter, cancel), cancel);

    public Task<Page<FleetEvent>> ListEventsAsync(EventFilter filter, CancellationToken cancel = default) =>
        List(lepton => lepton.ListEventsAsync(filter, cancel), cancel);

    public Task<CostReport> GetCostAsync(CostFilter filter, CancellationToken cancel = default) =>
        List(lepton => lepton.GetCostAsync(filter, cancel), cancel);

    public Task<FleetTimeline> GetTimelineAsync(
        DateTimeOffset from, string? owner = null, CancellationToken cancel = default) =>
        List(lepton => lepton.GetTimelineAsync(from, owner, cancel), cancel);

    public Task<StorageReport> GetStorageAsync(
        string? region = null, string? owner = null, CancellationToken cancel = default) =>
        List(lepton => lepton.GetStorageAsync(region, owner, cancel), cancel);

    public Task<Page<DataSet>> ListDataSetsAsync(string? owner = null, CancellationToken cancel = default) =>
        List(lepton => lepton.ListDataSetsAsync(owner, cancel), cancel);

    public Task<CopyChanged> ChangeCopyAsync(CopyChange change, CancellationToken cancel = default) =>
        List(lepton => lepton.ChangeCopyAsync(change, cancel), cancel);

    public Task<Feedback> GetFeedbackAsync(
        DateTimeOffset from, string? filter = null, string? owner = null, CancellationToken cancel = default) =>
        List(lepton => lepton.GetFeedbackAsync(from, filter, owner, cancel), cancel);

    public Task<Page<SiloDetail>> ListSilosAsync(string? region = null, CancellationToken cancel = default) =>
        List(lepton => lepton.ListSilosAsync(region, cancel), cancel);

    public Task<NodeHeld> HoldNodeAsync(string id, NodeAction action, string? reason = null, CancellationToken cancel = default) =>
        Ask(lepton => lepton.HoldNodeAsync(id, action, reason, cancel), cancel);

    public Task<NodeHeld> DrainNodeAsync(
        string id, TimeSpan deadline, string? reason = null, CancellationToken cancel = default) =>
        Ask(lepton => lepton.DrainNodeAsync(id, deadline, reason, cancel), cancel);

    public Task<NodeHeld> ScheduleDrainAsync(
        string id,
        DateTimeOffset at,
        TimeSpan? deadline = null,
        string? reason = null,
        CancellationToken cancel = default) =>
        Ask(lepton => lepton.ScheduleDrainAsync(id, at, deadline, reason, cancel), cancel);

    public Task<NodeRepairRun> RepairNodeAsync(string id, CancellationToken cancel = default) =>
        Ask(lepton => lepton.RepairNodeAsync(id, cancel), cancel);

    public Task<NodeRepairRun> GetRepairAsync(string id, CancellationToken cancel = default) =>
        Ask(lepton => lepton.GetRepairAsync(id, cancel), cancel);

    public Task<Page<QueueDetail>> ListQueuesAsync(string? region = null, CancellationToken cancel = default) =>
        Ask(lepton => lepton.ListQueuesAsync(region, cancel), cancel);

    public Task<Page<PoolDetail>> ListPoolsAsync(string? region = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ListPoolsAsync(region, cancel), cancel);

    public Task<GrainDetail> GetGrainAsync(
        string kind, string key, string? region = null, CancellationToken cancel = default) =>
        Ask(lepton => lepton.GetGrainAsync(kind, key, region, cancel), cancel);

    public Task<GrainDetail> InspectGrainAsync(
        string kind, string key, GrainQuery query, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.InspectGrainAsync(kind, key, query, cancel), cancel);

    public Task<RebalancingDetail> GetRebalancingAsync(CancellationToken cancel = default) =>
        Ask(lepton => lepton.GetRebalancingAsync(cancel), cancel);

    public Task<PassResult> RebalanceAsync(bool apply, CancellationToken cancel = default) =>
        Ask(lepton => lepton.RebalanceAsync(apply, cancel), cancel);

    public Task<Page<PlanDetail>> ListPlansAsync(CancellationToken cancel = default) =>
        Ask(lepton => lepton.ListPlansAsync(cancel), cancel);

    public Task<PlanDetail> GetPlanAsync(string? number = null, CancellationToken cancel = default) =>
        Ask(lepton => lepton.GetPlanAsync(number, cancel), cancel);

    public Task<PlanInputs> GetPlanInputsAsync(string? number = null, CancellationToken cancel = default) =>
        Ask(lepton => lepton.GetPlanInputsAsync(number, cancel), cancel);

    public Task<PlanDetail> DecidePlanAsync(
        string? number, PlanAction action, CancellationToken cancel = default) =>
        Ask(lepton => lepton.DecidePlanAsync(number, action, cancel), cancel);

    public Task<ServerVersion> GetVersionAsync(CancellationToken cancel = default) => Ask(
        lepton => lepton.GetVersionAsync(cancel), cancel);

    public Task<string> GetSchemaAsync(string kind, CancellationToken cancel = default) => Ask(
        lepton => lepton.GetSchemaAsync(kind, cancel), cancel);

    public Task<WhoAmI> WhoAmIAsync(CancellationToken cancel = default) =>
        Ask(lepton => lepton.WhoAmIAsync(cancel), cancel);

    public Task<ApiKeyCreated> CreateKeyAsync(NewApiKey key, CancellationToken cancel = default) =>
        Ask(lepton => lepton.CreateKeyAsync(key, cancel), cancel);

    public Task<Page<ApiKeyDetail>> ListKeysAsync(CancellationToken cancel = default) =>
        Ask(lepton => lepton.ListKeysAsync(cancel), cancel);

    public Task<ApiKeyDetail> RevokeKeyAsync(string key, CancellationToken cancel = default) =>
        Ask(lepton => lepton.RevokeKeyAsync(key, cancel), cancel);

    public Task<ApiKeyDetail> SignOutAsync(CancellationToken cancel = default) =>
        Ask(lepton => lepton.SignOutAsync(cancel), cancel);

    public Task<Page<AuditEntry>> ListAuditAsync(AuditFilter filter, CancellationToken cancel = default) =>
        List(lepton => lepton.ListAuditAsync(filter, cancel), cancel);

    public Task<ServiceDetail> ApplyServiceAsync(string specJson, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ApplyServiceAsync(specJson, cancel), cancel);

    public Task<Page<ServiceDetail>> ListServicesAsync(string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ListServicesAsync(team, cancel), cancel);

    public Task<ServiceDetail> GetServiceAsync(string name, string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.GetServiceAsync(name, team, cancel), cancel);

    public Task<ServiceDetail> ScaleServiceAsync(
        string name, ServiceScale scale, string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ScaleServiceAsync(name, scale, team, cancel), cancel);

    public Task<ServiceDetail> PromoteServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.PromoteServiceAsync(name, team, cancel), cancel);

    public Task<ServiceDetail> StopServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.StopServiceAsync(name, team, cancel), cancel);

    public Task<ServiceDetail> StartServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.StartServiceAsync(name, team, cancel), cancel);

    public Task<ServiceDetail> RestartServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.RestartServiceAsync(name, team, cancel), cancel);

    public Task<ServiceDetail> RollBackServiceAsync(
        string name, int? revision = null, string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.RollBackServiceAsync(name, revision, team, cancel), cancel);

    public Task<ServiceDetail> RemoveServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.RemoveServiceAsync(name, team, cancel), cancel);

    public Task<ScheduleDetail> ApplyScheduleAsync(string specJson, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ApplyScheduleAsync(specJson, cancel), cancel);

    public Task<Page<ScheduleDetail>> ListSchedulesAsync(string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ListSchedulesAsync(team, cancel), cancel);

    public Task<ScheduleDetail> GetScheduleAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.GetScheduleAsync(name, team, cancel), cancel);

    public Task<ScheduleDetail> PauseScheduleAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.PauseScheduleAsync(name, team, cancel), cancel);

    public Task<ScheduleDetail> ResumeScheduleAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ResumeScheduleAsync(name, team, cancel), cancel);

    public Task<SubmitAccepted> RunScheduleAsync(
        string name, string? team = null, string? idempotencyKey = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.RunScheduleAsync(name, team, idempotencyKey, cancel), cancel);

    public Task<ScheduleDetail> RemoveScheduleAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.RemoveScheduleAsync(name, team, cancel), cancel);

    public Task<SecretDetail> SetSecretAsync(NewSecret secret, CancellationToken cancel = default) =>
        Ask(lepton => lepton.SetSecretAsync(secret, cancel), cancel);

    public Task<Page<SecretDetail>> ListSecretsAsync(string? team = null, CancellationToken cancel = default) =>
        Ask(lepton => lepton.ListSecretsAsync(team, cancel), cancel);

    public Task<SecretDetail> RemoveSecretAsync(string name, string? team = null, CancellationToken cancel = default) =>
        Ask(lepton => lepton.RemoveSecretAsync(name, team, cancel), cancel);

    public Task<InvitationDetail> InviteAsync(InvitationRequest request, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.InviteAsync(request, cancel), cancel);

    public Task<NodeRemoved> RemoveNodeAsync(string id, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.RemoveNodeAsync(id, cancel), cancel);

    public Task<NodeRemoved> ForceRemoveNodeAsync(string id, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ForceRemoveNodeAsync(id, cancel), cancel);

    public Task<Page<HoldingDetail>> ListHoldingsAsync(CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ListHoldingsAsync(cancel), cancel);

    public Task<Evacuation> EvacuateRegionAsync(
        string region, TimeSpan? deadline = null, bool dryRun = false, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.EvacuateRegionAsync(region, deadline, dryRun, cancel), cancel);

    public Task<Evacuation> ResumeRegionAsync(
        string region, bool dryRun = false, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ResumeRegionAsync(region, dryRun, cancel), cancel);

    public Task<Takeover> TakeOverRegionAsync(
        string region, bool force = false, string? target = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.TakeOverRegionAsync(region, force, target, cancel), cancel);

    public Task<ClusterRemoved> RemoveClusterAsync(string name, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.RemoveClusterAsync(name, cancel), cancel);

    public Task<RegionRemoved> RemoveRegionAsync(string region, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.RemoveRegionAsync(region, cancel), cancel);

    public Task<RegionRemoved> ForceRemoveRegionAsync(string region, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ForceRemoveRegionAsync(region, cancel), cancel);

    public Task<FleetSettings> GetFleetSettingsAsync(string? version = null, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.GetFleetSettingsAsync(version, cancel), cancel);

    public Task<RegionSettingsDetail> GetRegionSettingsAsync(string region, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.GetRegionSettingsAsync(region, cancel), cancel);

    public Task<FleetSettingsChange> DiffFleetSettingsAsync(
        FleetSettingsRequest request, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.DiffFleetSettingsAsync(request, cancel), cancel);

    public Task<FleetSettingsChange> ApplyFleetSettingsAsync(
        FleetSettingsRequest request, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ApplyFleetSettingsAsync(request, cancel), cancel);

    public Task<SettingsChange> ApplySettingsAsync(
        string file, bool dryRun = false, CancellationToken cancel = default) =>
        AskApi(lepton => lepton.ApplySettingsAsync(file, dryRun, cancel), cancel);

    public async IAsyncEnumerable<WatchMessage> WatchAsync(
        WatchFilter filter, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        // A watch is not repeated, so another call finds out first whether the region has a new key.
        await AskApi(lepton => lepton.GetVersionAsync(cancel), cancel);
        await foreach (var message in (await Connected(cancel)).Api.WatchAsync(filter, cancel)) yield return message;
    }

    /// <remarks>Where the key opens the grains, new events of this region arrive by an Orleans stream.</remarks>
    public IAsyncEnumerable<JobEvent> WatchJobsAsync(JobEventFilter filter, CancellationToken cancel = default) =>
        JobEvents.Watch(this, filter, TimeProvider.System, cancel);

    public Task<JobEventPage> ReadJobEventsAsync(JobEventQuery query, CancellationToken cancel = default) =>
        Ask(lepton => lepton.ReadJobEventsAsync(query, cancel), cancel);

    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        if (Interlocked.Exchange(ref _connection, null) is { } open) await open.DisposeAsync();
    }

    /// <remarks>The caller's synchronization context is left out, because it is blocked meanwhile.</remarks>
    public void Dispose() => Task.Run(() => DisposeAsync().AsTask()).GetAwaiter().GetResult();

    private Task<T> Ask<T>(
        Func<ILepton, Task<T>> call, CancellationToken cancel, [CallerMemberName] string method = "") =>
        Ask(c => c.Lepton, call, cancel, method: method);

    private Task<T> List<T>(
        Func<ILepton, Task<T>> call, CancellationToken cancel, [CallerMemberName] string method = "") =>
        Ask(c => c.Lists, call, cancel, method: method);

    private Task<T> AskApi<T>(
        Func<ILepton, Task<T>> call, CancellationToken cancel, [CallerMemberName] string method = "") =>
        Ask(c => c.Api, call, cancel, mayRepeat: false, method);

    private async Task<T> Ask<T>(
        Func<RegionConnection, ILepton> way,
        Func<ILepton, Task<T>> call,
        CancellationToken cancel,
        bool mayRepeat = true,
        [CallerMemberName] string method = "")
    {
        using var span = ClientTrace.Call(method);
        try
        {
            return await Repeat(way, call, mayRepeat, cancel);
        }
        catch (Exception failure) when (ClientTrace.Failed(span, failure))
        {
            throw;
        }
    }

    private async Task<T> Repeat<T>(
        Func<RegionConnection, ILepton> way, Func<ILepton, Task<T>> call, bool mayRepeat, CancellationToken cancel)
    {
        var connection = await Connected(cancel);
        var began = Stopwatch.GetTimestamp();
        for (var attempt = 1; ; attempt++)
        {
            var lepton = way(connection);
            try
            {
                await connection.RenewKey(cancel);
                lepton = way(connection);
                return await call(lepton);
            }
            catch (LeptonException old) when (old.Code == ProblemCodes.NotSignedIn && _key is null && attempt == 1)
            {
                // The region has made a new key at its last start: the next try asks for it.
            }
            catch (Exception e) when (mayRepeat
                && e is LeptonException or OrleansException or TimeoutException or UnauthorizedAccessException)
            {
                var refused = e as LeptonException ?? MachineAsker.Unreachable(_region, e.Message);
                if (!ProblemCodes.IsTransient(refused.Code)) throw refused;
                Logger?.Failed(refused.Code, refused.Message);
                if (await connection.Ended(cancel) is { } ended) throw ended;
                // The REST client has made its tries already.
                var isOver = lepton is HttpLepton || attempt >= Tries || !(refused.RetryAfter <= s_longestWait);
                if (isOver && !(Stopwatch.GetElapsedTime(began) < s_failover && await connection.IsFailingOver(cancel)))
                {
                    throw refused;
                }

                await Task.Delay(isOver ? TimeSpan.FromSeconds(1) : refused.RetryAfter!.Value, cancel);
            }
        }
    }

    private async ValueTask<RegionConnection> Connected(CancellationToken cancel)
    {
        if (_connection is { } open) return open;

        // The connection's loops outlive this call, and must not keep its span.
        Activity.Current = null;
        await _opening.WaitAsync(cancel);
        try
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            var opened = _connection
                ??= await RegionConnection.Open(_region, gateway, _key, TokenProvider, Authority, cancel);
            if (_isDisposed) await DisposeAsync();
            return opened;
        }
        finally
        {
            _opening.Release();
        }
    }
}
