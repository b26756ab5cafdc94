using System.Collections.Immutable;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Fakes;

/// <content>Queues and grains, as the test has made them.</content>
public sealed partial class FakeLepton
{
    public List<QueueDetail> Queues { get; } = [];

    public List<PoolDetail> Pools { get; } = [];

    /// <summary>The regions that the list of pools lacks.</summary>
    public ImmutableArray<MissingRegion>? MissingPools { get; set; }

    public Dictionary<(string Kind, string Key, string? Region), GrainDetail> Grains { get; } = [];

    public List<DeviceItem> Devices { get; } = [];

    public CostReport? Cost { get; set; }

    public CostFilter? LastCostFilter { get; private set; }

    public Feedback? Feedback { get; set; }

    public Task<CostReport> GetCostAsync(CostFilter filter, CancellationToken cancel = default)
    {
        Fail();
        LastCostFilter = filter;
        return Task.FromResult(Cost ?? throw Missing404("cost", "yet"));
    }

    public Task<Feedback> GetFeedbackAsync(DateTimeOffset from, string? filter = null, string? owner = null, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(Feedback ?? throw Missing404("feedback", "yet"));
    }

    public List<FleetEvent> Events { get; } = [];

    public EventFilter? LastEventFilter { get; private set; }

    public List<SiloDetail> Silos { get; } = [];

    public Task<Page<FleetEvent>> ListEventsAsync(EventFilter filter, CancellationToken cancel = default)
    {
        Fail();
        LastEventFilter = filter;
        return Task.FromResult(PageOf<FleetEvent>([.. Events], filter.Limit, filter.Cursor));
    }

    public StorageReport Storage { get; set; } = new() { Regions = [], Teams = [], Users = [], Jobs = [] };

    public Task<StorageReport> GetStorageAsync(
        string? region = null, string? owner = null, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(Storage);
    }

    public Task<Page<DataSet>> ListDataSetsAsync(string? owner = null, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(PageOf<DataSet>([], 500, null));
    }

    public Task<FleetTimeline> GetTimelineAsync(
        DateTimeOffset from, string? owner = null, CancellationToken cancel = default)
    {
        Fail();
        throw new NotSupportedException("The fake has no timeline.");
    }

    public Task<CopyChanged> ChangeCopyAsync(CopyChange change, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(new CopyChanged());
    }

    public Task<Page<SiloDetail>> ListSilosAsync(string? region = null, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(PageOf<SiloDetail>([.. Silos], 500, null));
    }

    /// <summary>Curves by task.</summary>
    public Dictionary<string, TaskSeries> Series { get; } = [];

    public MetricFilter? LastMetricFilter { get; private set; }

    public TaskComparison? Compared { get; set; }

    public Task<TaskSeries> GetMetricsAsync(string id, MetricFilter filter, CancellationToken cancel = default)
    {
        Fail();
        LastMetricFilter = filter;
        return Task.FromResult(Series.GetValueOrDefault(id) ?? throw Missing404("task", id));
    }

    public Task<TaskComparison> CompareAsync(TaskFilter filter, CancellationToken cancel = default)
    {
        Fail();
        LastTaskFilter = filter;
        return Task.FromResult(Compared ?? throw Missing404("comparison", "yet"));
    }

    /// <summary>What a watch tells before it ends.</summary>
    public List<WatchMessage> Watched { get; } = [];

    /// <summary>A watch goes on with these messages, which may never end.</summary>
    public IAsyncEnumerable<WatchMessage> WatchedLater { get; set; } = AsyncEnumerable.Empty<WatchMessage>();

    public WatchFilter? LastWatch { get; private set; }

    public IAsyncEnumerable<WatchMessage> WatchAsync(WatchFilter filter, CancellationToken cancel = default)
    {
        Fail();
        LastWatch = filter;
        return Watched.ToAsyncEnumerable().Concat(WatchedLater);
    }

    public DeviceFilter? LastDeviceFilter { get; private set; }

    public Task<Page<DeviceItem>> ListDevicesAsync(DeviceFilter filter, CancellationToken cancel = default)
    {
        Fail();
        LastDeviceFilter = filter;
        return Task.FromResult(PageOf<DeviceItem>([.. Devices], filter.Limit, filter.Cursor));
    }

    public Task<Page<QueueDetail>> ListQueuesAsync(string? region = null, CancellationToken cancel = default)
    {
        Fail();
        ImmutableArray<QueueDetail> found = [.. Queues.Where(q => region is null || q.Region == region)];
        return Task.FromResult(new Page<QueueDetail> { Items = found, Total = found.Length, Truncated = false });
    }

    public Task<Page<PoolDetail>> ListPoolsAsync(string? region = null, CancellationToken cancel = default)
    {
        Fail();
        ImmutableArray<PoolDetail> found = [.. Pools.Where(pool => region is null || pool.Region == region)];
        return Task.FromResult(new Page<PoolDetail>
        {
            Items = found, Total = found.Length, Truncated = MissingPools is not null, Missing = MissingPools,
        });
    }

    public Task<GrainDetail> GetGrainAsync(
        string kind, string key, string? region = null, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(Grains.GetValueOrDefault((kind, key, region))
            ?? throw LeptonException.Of(ProblemCodes.NotFound, $"There is no {kind} {key}."));
    }

    public GrainQuery? LastGrainQuery { get; private set; }

    public Task<GrainDetail> InspectGrainAsync(
        string kind, string key, GrainQuery query, CancellationToken cancel = default)
    {
        LastGrainQuery = query;
        return GetGrainAsync(kind, key, query.Region, cancel);
    }

    /// <summary>What any file would change.</summary>
    public List<SettingDetail> Differences { get; } = [];

    public List<(string File, bool DryRun)> SettingsFiles { get; } = [];

    /// <summary>Gets the file, and whether it is a dry run.</summary>
    public Func<string, bool, LeptonException?> SettingsRefusal { get; set; } = (_, _) => null;

    public FleetSettings FleetSettings { get; set; } = new();

    public FleetSettingsChange FleetChange { get; set; } = new() { File = "{}\n" };

    public List<(FleetSettingsRequest Request, bool IsDiff)> FleetRequests { get; } = [];

    public Task<FleetSettings> GetFleetSettingsAsync(string? version = null, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(FleetSettings);
    }

    public Task<RegionSettingsDetail> GetRegionSettingsAsync(string region, CancellationToken cancel = default)
    {
        Fail();
        return Task.FromResult(new RegionSettingsDetail { Region = region, State = "Current", File = "{}\n" });
    }

    public Task<FleetSettingsChange> DiffFleetSettingsAsync(
        FleetSettingsRequest request, CancellationToken cancel = default) => Change(request, true);

    public Task<FleetSettingsChange> ApplyFleetSettingsAsync(
        FleetSettingsRequest request, CancellationToken cancel = default) => Change(request, false);

    private Task<FleetSettingsChange> Change(FleetSettingsRequest request, bool isDiff)
    {
        Fail();
        FleetRequests.Add((request, isDiff));
        return Task.FromResult(FleetChange);
    }

    public Task<SettingsChange> ApplySettingsAsync(string file, bool dryRun = false, CancellationToken cancel = default)
    {
        Fail();
        if (SettingsRefusal(file, dryRun) is { } refusal) throw refusal;
        lock (SettingsFiles) SettingsFiles.Add((file, dryRun));
        return Task.FromResult(new SettingsChange { Region = "us-east", DryRun = dryRun, Changes = [.. Differences] });
    }
}
