using System.Text;
using System.Text.Json;
using Lepton.Client.Http;
using Lepton.Client.Wire;

namespace Lepton.Client;

public abstract partial class LeptonClient
{
    public Task<Page<RegionDetail>> ListRegionsAsync(CancellationToken cancel = default) =>
        Get("api/v1/regions", LeptonJson.Default.PageRegionDetail, cancel);

    public Task<RegionDetail> GetRegionAsync(string region, CancellationToken cancel = default) =>
        Get($"api/v1/regions/{Uri.EscapeDataString(region)}", LeptonJson.Default.RegionDetail, cancel);

    public Task<Page<NodeDetail>> ListNodesAsync(NodeFilter filter, CancellationToken cancel = default)
    {
        var query = new Query("api/v1/nodes")
            .With("region", filter.Region)
            .With("filter", filter.Filter)
            .With("sort", filter.Sort)
            .With("limit", filter.Limit)
            .With("cursor", filter.Cursor);
        return Get(query.ToString(), LeptonJson.Default.PageNodeDetail, cancel);
    }

    public Task<Page<DeviceItem>> ListDevicesAsync(DeviceFilter filter, CancellationToken cancel = default)
    {
        var query = new Query("api/v1/devices")
            .With("region", filter.Region)
            .With("filter", filter.Filter)
            .With("sort", filter.Sort)
            .With("limit", filter.Limit)
            .With("cursor", filter.Cursor);
        return Get(query.ToString(), LeptonJson.Default.PageDeviceItem, cancel);
    }

    public Task<Page<FleetEvent>> ListEventsAsync(EventFilter filter, CancellationToken cancel = default)
    {
        var query = new Query("api/v1/events")
            .With("filter", filter.Filter)
            .With("since", Text(filter.Since))
            .With("region", filter.Region)
            .With("limit", filter.Limit)
            .With("cursor", filter.Cursor);
        return Get(query.ToString(), LeptonJson.Default.PageFleetEvent, cancel);
    }

    public Task<CostReport> GetCostAsync(CostFilter filter, CancellationToken cancel = default)
    {
        var query = new Query("api/v1/cost")
            .With("by", string.Join(',', filter.By))
            .With("since", Text(filter.From))
            .With("until", Text(filter.To))
            .With("filter", filter.Filter)
            .With("owner", filter.Owner)
            .With("source", filter.Source);
        return Get(query.ToString(), LeptonJson.Default.CostReport, cancel);
    }

    public Task<FleetTimeline> GetTimelineAsync(
        DateTimeOffset from, string? owner = null, CancellationToken cancel = default)
    {
        var query = new Query("api/v1/timeline").With("since", Text(from)).With("owner", owner);
        return Get(query.ToString(), LeptonJson.Default.FleetTimeline, cancel);
    }

    public Task<StorageReport> GetStorageAsync(
        string? region = null, string? owner = null, CancellationToken cancel = default) =>
        Get(
            new Query("api/v1/storage").With("region", region).With("owner", owner).ToString(),
            LeptonJson.Default.StorageReport,
            cancel);

    public Task<Page<DataSet>> ListDataSetsAsync(string? owner = null, CancellationToken cancel = default) =>
        Get(new Query("api/v1/datasets").With("owner", owner).ToString(), LeptonJson.Default.PageDataSet, cancel);

    public Task<CopyChanged> ChangeCopyAsync(CopyChange change, CancellationToken cancel = default)
    {
        var body = System.Text.Json.JsonSerializer.Serialize(change, LeptonJson.Default.CopyChange);
        return Read(() => Post("api/v1/datasets/copies", body, null), LeptonJson.Default.CopyChanged, cancel);
    }

    public Task<Feedback> GetFeedbackAsync(
        DateTimeOffset from, string? filter = null, string? owner = null, CancellationToken cancel = default)
    {
        var query = new Query("api/v1/feedback").With("since", Text(from)).With("filter", filter).With("owner", owner);
        return Get(query.ToString(), LeptonJson.Default.Feedback, cancel);
    }

    private static string? Text(DateTimeOffset? time) => time?.ToString("O", System.Globalization.CultureInfo.InvariantCulture);

    public Task<Page<SiloDetail>> ListSilosAsync(string? region = null, CancellationToken cancel = default) =>
        Get(new Query("api/v1/silos").With("region", region).ToString(), LeptonJson.Default.PageSiloDetail, cancel);

    public Task<Page<QueueDetail>> ListQueuesAsync(string? region = null, CancellationToken cancel = default) =>
        Get(new Query("api/v1/queues").With("region", region).ToString(), LeptonJson.Default.PageQueueDetail, cancel);

    public Task<QueueChange> SetQueueStateAsync(string name, QueueAction action, CancellationToken cancel = default)
    {
        var path = $"api/v1/queues/{Uri.EscapeDataString(name)}:{$"{action}".ToLowerInvariant()}";
        return Read(() => Post(path, "{}", null), LeptonJson.Default.QueueChange, cancel);
    }

    /// <summary>The totals of each queue in the whole fleet, with their past day.</summary>
    public Task<Page<QueueTotals>> ListQueueTotalsAsync(CancellationToken cancel = default) =>
        Get("api/v1/queues/totals", LeptonJson.Default.PageQueueTotals, cancel);

    public Task<Page<PoolDetail>> ListPoolsAsync(string? region = null, CancellationToken cancel = default) =>
        Get(new Query("api/v1/pools").With("region", region).ToString(), LeptonJson.Default.PagePoolDetail, cancel);

    public Task<NodeHeld> HoldNodeAsync(string id, NodeAction action, string? reason = null, CancellationToken cancel = default)
    {
        var word = action switch { NodeAction.Cordon => "cordon", NodeAction.Drain => "drain", _ => "resume" };
        return Hold(new Query($"api/v1/nodes/{Query.Segments(id)}:{word}").With("reason", reason).ToString(), cancel);
    }

    public Task<NodeHeld> DrainNodeAsync(
        string id, TimeSpan deadline, string? reason = null, CancellationToken cancel = default)
    {
        var query = new Query($"api/v1/nodes/{Query.Segments(id)}:drain").With("deadline", Seconds(deadline));
        return Hold(query.With("reason", reason).ToString(), cancel);
    }

    public Task<NodeHeld> ScheduleDrainAsync(
        string id,
        DateTimeOffset at,
        TimeSpan? deadline = null,
        string? reason = null,
        CancellationToken cancel = default)
    {
        var query = new Query($"api/v1/nodes/{Query.Segments(id)}:drain")
            .With("at", at.UtcDateTime.ToString("O", System.Globalization.CultureInfo.InvariantCulture))
            .With("deadline", deadline is { } time ? Seconds(time) : null);
        return Hold(query.With("reason", reason).ToString(), cancel);
    }

    private Task<NodeHeld> Hold(string path, CancellationToken cancel)
    {
        return Read(
            () => new HttpRequestMessage(HttpMethod.Post, path) { Content = new StringContent("{}", System.Text.Encoding.UTF8, "application/json") },
            LeptonJson.Default.NodeHeld,
            cancel);
    }

    public Task<NodeRepairRun> RepairNodeAsync(string id, CancellationToken cancel = default) =>
        Read(() => Post($"api/v1/nodes/{Query.Segments(id)}:repair", "{}", null), LeptonJson.Default.NodeRepairRun, cancel);

    public Task<NodeRepairRun> GetRepairAsync(string id, CancellationToken cancel = default) =>
        Get($"api/v1/nodes/{Query.Segments(id)}/repair", LeptonJson.Default.NodeRepairRun, cancel);

    public Task<InvitationDetail> InviteAsync(InvitationRequest request, CancellationToken cancel = default)
    {
        var path = new Query("api/v1/invitations")
            .With("kind", request.Kind)
            .With("region", request.Region)
            .With("name", request.Name)
            .With("seconds", request.Life is { } life ? (int)life.TotalSeconds : null)
            .ToString();
        return Read(() => Post(path, "{}", null), LeptonJson.Default.InvitationDetail, cancel);
    }

    public Task<FleetSettings> GetFleetSettingsAsync(string? version = null, CancellationToken cancel = default) =>
        Get(new Query("api/v1/settings").With("version", version).ToString(), LeptonJson.Default.FleetSettings, cancel);

    public Task<RegionSettingsDetail> GetRegionSettingsAsync(string region, CancellationToken cancel = default) =>
        Get($"api/v1/regions/{Uri.EscapeDataString(region)}/settings", LeptonJson.Default.RegionSettingsDetail, cancel);

    public Task<FleetSettingsChange> DiffFleetSettingsAsync(
        FleetSettingsRequest request, CancellationToken cancel = default) => SendSettings("diff", request, cancel);

    public Task<FleetSettingsChange> ApplyFleetSettingsAsync(
        FleetSettingsRequest request, CancellationToken cancel = default) => SendSettings("apply", request, cancel);

    private Task<FleetSettingsChange> SendSettings(string verb, FleetSettingsRequest request, CancellationToken cancel)
    {
        var body = JsonSerializer.Serialize(request, LeptonJson.Default.FleetSettingsRequest);
        return Read(() => Post($"api/v1/settings:{verb}", body, null), LeptonJson.Default.FleetSettingsChange, cancel);
    }

    public Task<SettingsChange> ApplySettingsAsync(string file, bool dryRun = false, CancellationToken cancel = default)
    {
        var path = new Query("api/v1/regions:apply").With("dryRun", dryRun ? "true" : null).ToString();
        return Read(
            () => new HttpRequestMessage(HttpMethod.Post, path) { Content = new StringContent(file, Encoding.UTF8, "application/yaml") },
            LeptonJson.Default.SettingsChange,
            cancel);
    }

    public Task<NodeRemoved> RemoveNodeAsync(string id, CancellationToken cancel = default) =>
        Read(() => new HttpRequestMessage(HttpMethod.Delete, $"api/v1/nodes/{Query.Segments(id)}"), LeptonJson.Default.NodeRemoved, cancel);

    public Task<NodeRemoved> ForceRemoveNodeAsync(string id, CancellationToken cancel = default) => Read(
        () => new HttpRequestMessage(HttpMethod.Delete, $"api/v1/nodes/{Query.Segments(id)}?force=true"),
        LeptonJson.Default.NodeRemoved,
        cancel);

    public Task<ClusterRemoved> RemoveClusterAsync(string name, CancellationToken cancel = default) => Read(
        () => new HttpRequestMessage(HttpMethod.Delete, $"api/v1/clusters/{Uri.EscapeDataString(name)}"),
        LeptonJson.Default.ClusterRemoved,
        cancel);

    public Task<RegionRemoved> RemoveRegionAsync(string region, CancellationToken cancel = default) =>
        Read(() => new HttpRequestMessage(HttpMethod.Delete, $"api/v1/regions/{Uri.EscapeDataString(region)}"), LeptonJson.Default.RegionRemoved, cancel);

    public Task<RegionRemoved> ForceRemoveRegionAsync(string region, CancellationToken cancel = default) => Read(
        () => new HttpRequestMessage(HttpMethod.Delete, $"api/v1/regions/{Uri.EscapeDataString(region)}?force=true"),
        LeptonJson.Default.RegionRemoved,
        cancel);

    public Task<Page<HoldingDetail>> ListHoldingsAsync(CancellationToken cancel = default) =>
        Get("api/v1/holdings", LeptonJson.Default.PageHoldingDetail, cancel);

    public Task<Evacuation> EvacuateRegionAsync(
        string region, TimeSpan? deadline = null, bool dryRun = false, CancellationToken cancel = default) =>
        Step(OnRegion(region, "evacuate", dryRun).With("deadline", deadline is { } d ? Seconds(d) : null), cancel);

    public Task<Evacuation> ResumeRegionAsync(
        string region, bool dryRun = false, CancellationToken cancel = default) =>
        Step(OnRegion(region, "resume", dryRun), cancel);

    public Task<Takeover> TakeOverRegionAsync(
        string region, bool force = false, string? target = null, CancellationToken cancel = default) =>
        Read(
            () => Post(
                OnRegion(region, "takeover", !force).With("force", force ? "true" : null).With("to", target).ToString(),
                "{}",
                null),
            LeptonJson.Default.Takeover,
            cancel);

    private Task<Evacuation> Step(Query query, CancellationToken cancel) =>
        Read(() => Post(query.ToString(), "{}", null), LeptonJson.Default.Evacuation, cancel);

    private static Query OnRegion(string region, string verb, bool dryRun) =>
        new Query($"api/v1/regions/{Uri.EscapeDataString(region)}:{verb}").With("dryRun", dryRun ? "true" : null);

    private static string Seconds(TimeSpan time) => FormattableString.Invariant($"{Math.Ceiling(time.TotalSeconds)}s");

    public Task<GrainDetail> GetGrainAsync(string kind, string key, string? region = null, CancellationToken cancel = default) =>
        Get(
            new Query($"api/v1/grains/{Uri.EscapeDataString(kind)}/{Query.Segments(key)}").With("region", region).ToString(),
            LeptonJson.Default.GrainDetail,
            cancel);

    public Task<GrainDetail> InspectGrainAsync(
        string kind, string key, GrainQuery query, CancellationToken cancel = default)
    {
        var path = new Query($"api/v1/grains/{Uri.EscapeDataString(kind)}/{Query.Segments(key)}")
            .With("inspect", true).With("region", query.Region).With("table", query.Table)
            .With("offset", query.Offset).With("limit", query.Limit);
        return Get(path.ToString(), LeptonJson.Default.GrainDetail, cancel);
    }

    public Task<ServerVersion> GetVersionAsync(CancellationToken cancel = default) =>
        Get("api/v1/version", LeptonJson.Default.ServerVersion, cancel);

    public async Task<string> GetSchemaAsync(string kind, CancellationToken cancel = default)
    {
        using var response = await Send(
            () => new HttpRequestMessage(HttpMethod.Get, $"api/v1/schema/{Uri.EscapeDataString(kind)}"),
            cancel);
        return await response.Content.ReadAsStringAsync(cancel);
    }
}
