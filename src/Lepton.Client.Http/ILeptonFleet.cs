using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>The fleet: regions, nodes, and the server that answers.</summary>
public interface ILeptonFleet
{
    /// <summary>All configured regions; one that does not answer is listed from its last summary as unreachable, with its age.</summary>
    Task<Page<RegionDetail>> ListRegionsAsync(CancellationToken cancel = default);

    Task<RegionDetail> GetRegionAsync(string region, CancellationToken cancel = default);

    /// <summary>A page of nodes in order of their ids; regions that did not answer are named in <see cref="Page{T}.Missing"/>.</summary>
    Task<Page<NodeDetail>> ListNodesAsync(NodeFilter filter, CancellationToken cancel = default);

    /// <summary>A page of devices, with what they do and who holds them.</summary>
    Task<Page<DeviceItem>> ListDevicesAsync(DeviceFilter filter, CancellationToken cancel = default);

    /// <summary>
    /// What happens, as it happens: first all there is, then what changes, joined once a second. Goes on until it is cancelled or the link breaks.
    /// </summary>
    IAsyncEnumerable<WatchMessage> WatchAsync(WatchFilter filter, CancellationToken cancel = default);

    /// <summary>A page of what has happened, newest first.</summary>
    Task<Page<FleetEvent>> ListEventsAsync(EventFilter filter, CancellationToken cancel = default);

    /// <summary>What work has cost within a span of time, by team, queue or what else is asked.</summary>
    Task<CostReport> GetCostAsync(CostFilter filter, CancellationToken cancel = default);

    /// <summary>Run times as they were expected, and as they were.</summary>
    /// <param name="from">Of runs that ended since then.</param>
    /// <param name="filter">Words as people type them above a list: <c>team:nlp</c>.</param>
    /// <param name="owner">Only of this region's jobs; null = all.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<Feedback> GetFeedbackAsync(
        DateTimeOffset from, string? filter = null, string? owner = null, CancellationToken cancel = default);

    /// <summary>The attempts on each node since a time, and the present reservations.</summary>
    /// <param name="from">The start of the span.</param>
    /// <param name="owner">Only the attempts of this region's jobs, without reservations; null = all.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<FleetTimeline> GetTimelineAsync(
        DateTimeOffset from, string? owner = null, CancellationToken cancel = default);

    /// <summary>The large inputs of the last 7 days, with their copies and the egress that was paid.</summary>
    /// <param name="owner">Only the use by this region's jobs, without copies; null = all.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<Page<DataSet>> ListDataSetsAsync(string? owner = null, CancellationToken cancel = default);

    /// <summary>What teams, users and the largest jobs store, and the free space of each region.</summary>
    /// <param name="region">Only what lies in this region; null = all.</param>
    /// <param name="owner">Only the jobs of this region, without disks; null = all.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<StorageReport> GetStorageAsync(
        string? region = null, string? owner = null, CancellationToken cancel = default);

    /// <summary>Orders, pins, unpins or drops a copy for the caller's team.</summary>
    Task<CopyChanged> ChangeCopyAsync(CopyChange change, CancellationToken cancel = default);

    /// <summary>The processes of all regions, or of one.</summary>
    Task<Page<SiloDetail>> ListSilosAsync(string? region = null, CancellationToken cancel = default);

    /// <summary>The queues of all regions, or of one: what waits in them, what they hold, and of which quota.</summary>
    Task<Page<QueueDetail>> ListQueuesAsync(string? region = null, CancellationToken cancel = default);

    /// <summary>Holds, closes or opens a queue or a cohort, in all regions.</summary>
    Task<QueueChange> SetQueueStateAsync(string name, QueueAction action, CancellationToken cancel = default);

    /// <summary>The node pools of all regions, or of one, with their machines and what those cost.</summary>
    Task<Page<PoolDetail>> ListPoolsAsync(string? region = null, CancellationToken cancel = default);

    /// <summary>Cordons, drains or resumes a node, named as <c>region/name</c>; answers once the wish is durable.</summary>
    Task<NodeHeld> HoldNodeAsync(string id, NodeAction action, string? reason = null, CancellationToken cancel = default);

    /// <summary>Drains a node, but lets tasks that are not preemptible finish within the deadline.</summary>
    Task<NodeHeld> DrainNodeAsync(
        string id, TimeSpan deadline, string? reason = null, CancellationToken cancel = default);

    /// <summary>
    /// Drains a node at a set time. Until then it takes only tasks that end in time or keep checkpoints. The deadline
    /// counts from that time, and resuming the node cancels the drain.
    /// </summary>
    Task<NodeHeld> ScheduleDrainAsync(
        string id,
        DateTimeOffset at,
        TimeSpan? deadline = null,
        string? reason = null,
        CancellationToken cancel = default);

    /// <summary>
    /// Lets the agent of a node reset the GPUs that wait for it, or restart its machine, by the command in that machine's own file. Answers once the
    /// order is durable.
    /// </summary>
    Task<NodeRepairRun> RepairNodeAsync(string id, CancellationToken cancel = default);

    /// <summary>The newest repair of a node, and how it ended.</summary>
    Task<NodeRepairRun> GetRepairAsync(string id, CancellationToken cancel = default);

    /// <summary>Lets one machine join the region of the server, once.</summary>
    Task<InvitationDetail> InviteAsync(InvitationRequest request, CancellationToken cancel = default);

    /// <summary>Ends the identity of a node, named as <c>region/name</c>. Its agent is cut off, and what it runs goes on elsewhere.</summary>
    /// <remarks>It is refused while the node has the only copy of working files.</remarks>
    Task<NodeRemoved> RemoveNodeAsync(string id, CancellationToken cancel = default);

    /// <summary>Removes a node, and gives up the working files that exist only there.</summary>
    Task<NodeRemoved> ForceRemoveNodeAsync(string id, CancellationToken cancel = default);

    /// <summary>Revokes the certificates of a Kubernetes cluster's bridge and nodes, in the server's region.</summary>
    Task<ClusterRemoved> RemoveClusterAsync(string name, CancellationToken cancel = default);

    /// <summary>
    /// Revokes the certificates of a region: the others stop talking to it. Only a region that holds the organisation's
    /// authority can. It is refused while jobs or files exist only there, or if that cannot be checked.
    /// </summary>
    Task<RegionRemoved> RemoveRegionAsync(string region, CancellationToken cancel = default);

    /// <summary>Removes a region, and gives up the jobs and files that exist only there.</summary>
    Task<RegionRemoved> ForceRemoveRegionAsync(string region, CancellationToken cancel = default);

    /// <summary>Who holds the buddy jobs of each region that has any, and how far their copy is behind.</summary>
    Task<Page<HoldingDetail>> ListHoldingsAsync(CancellationToken cancel = default);

    /// <summary>
    /// Takes the next step in emptying a region: drains its nodes and, once they are empty, has its buddy hold its
    /// buddy jobs. Repeat it until <see cref="Evacuation.IsDone"/>.
    /// </summary>
    /// <param name="deadline">Tasks that are not preemptible may finish within this time.</param>
    /// <param name="dryRun">Only say how far it is.</param>
    Task<Evacuation> EvacuateRegionAsync(
        string region, TimeSpan? deadline = null, bool dryRun = false, CancellationToken cancel = default);

    /// <summary>Takes the next step in undoing an evacuation: nodes take work again, and jobs come home.</summary>
    Task<Evacuation> ResumeRegionAsync(
        string region, bool dryRun = false, CancellationToken cancel = default);

    /// <summary>Says what a takeover of a region's buddy jobs without a majority would lose, or forces it.</summary>
    /// <param name="force">Remove the lost holder from the fleet, and take its jobs over.</param>
    /// <param name="target">The region that gets the jobs; null: the one with the best copy.</param>
    Task<Takeover> TakeOverRegionAsync(
        string region, bool force = false, string? target = null, CancellationToken cancel = default);

    /// <summary>
    /// Changes queues, prices, planning and rebalancing of a region while it runs. What else differs in the file is refused.
    /// </summary>
    /// <param name="file">Text of a region file; or only the region's name and what is to change.</param>
    /// <param name="dryRun">Only say what would change.</param>
    Task<SettingsChange> ApplySettingsAsync(string file, bool dryRun = false, CancellationToken cancel = default);

    /// <summary>The state of a grain, stored and in memory. Wakes nothing.</summary>
    /// <param name="kind">Region, Node, Task, Job or Seat.</param>
    /// <param name="region">Which region's record of it; null: that of its owner.</param>
    Task<GrainDetail> GetGrainAsync(string kind, string key, string? region = null, CancellationToken cancel = default);

    /// <summary>The state of a grain with what it decides on, its neighbours and its recent messages.</summary>
    /// <param name="key">Also a name, or the start of an id.</param>
    /// <remarks>The grain's messages are recorded from the first call until a minute after the last.</remarks>
    Task<GrainDetail> InspectGrainAsync(
        string kind, string key, GrainQuery query, CancellationToken cancel = default);

    Task<ServerVersion> GetVersionAsync(CancellationToken cancel = default);

    /// <summary>JSON Schema of a spec kind (<c>Task</c>, <c>TaskArray</c>, <c>Job</c>), as JSON text.</summary>
    Task<string> GetSchemaAsync(string kind, CancellationToken cancel = default);
}
