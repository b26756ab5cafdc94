using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Lepton.Client;
using Lepton.Contracts;
using Lepton.Grains;
using Lepton.Grains.Telemetry;
using Lepton.Model;
using Lepton.Server;
using Orleans;
using Orleans.Runtime;

namespace Lepton.Regions.Telemetry;

/// <summary>How the region stands: asked when somebody reads the figures, and not at all while nobody does.</summary>
internal sealed class RegionFigures : IDisposable
{
    private readonly IGrainFactory _grains;
    private readonly RegionId _region;
    private readonly Meter _meter;
    private readonly TimeProvider _time;
    private readonly IRegionDuty? _duty;
    private readonly PoolFigures _pools;
    private RegionView? _view;
    private ImmutableArray<CycleFailure>? _failures;
    private KeysKnown? _keys;
    private List<ScheduleRow> _schedules = [];
    private WaitingTasks? _waiting;
    private CoordinatorView? _coordinator;
    private (Holding Holding, MirrorView? Own)[] _holdings = [];

    public RegionFigures(
        IGrainFactory grains, RegionSettings settings, TimeProvider time, IMeterFactory host, ClusterLepton server,
        IRegionDuty? duty = null, Settings.LiveRegion? live = null)
    {
        (_grains, _region, _time, _duty) = (grains, settings.Region, time, duty);
        _meter = RegionMeter.Of(_region, host);
        _pools = new PoolFigures(_meter, _region, time);
        Gauge("lepton.queue.waiting", "{task}", "Tasks that wait, by queue and reason.", () =>
            (_waiting?.Counts ?? []).Select(c => Of(c.Tasks, ("queue", c.Queue), ("reason", c.Reason.ToString()))));
        Gauge("lepton.tasks.running", "{task}", "Tasks of the region's jobs that were given a place in it.", () => One(_view?.Summary.Running));
        Gauge("lepton.guests", "{task}", "Tasks of other regions that are here.", () => One(_view?.Summary.GuestsHeld));
        Gauge("lepton.nodes", "{node}", "Nodes by their state.", () =>
            (_view?.Nodes ?? []).CountBy(n => n.Phase).Select(n => Of(n.Value, ("state", n.Key.ToString()))));
        Gauge("lepton.nodes.unhealthy", "{node}", "Nodes that have a condition, by its kind.", () =>
            from kind in _view is null ? [] : Enum.GetValues<NodeConditionKind>()
            where kind != NodeConditionKind.Checking
            let nodes = (_view?.Nodes ?? []).Count(node => node.Conditions.OrEmpty().Any(one => one.Kind == kind))
            select Of(nodes, ("condition", kind.ToString())));
        Gauge("lepton.nodes.awaited", "{node}", "Silent nodes that the region waits for, as they are most.", () =>
            One(_view?.AwaitedNodes));
        Gauge("lepton.devices", "{device}", "Devices by model and state.", () =>
            from pool in _view?.Summary.Devices.OrEmpty() ?? []
            from one in new[] { ("free", pool.FreeWhole), ("unhealthy", pool.Unhealthy), ("held", pool.Total - pool.FreeWhole - pool.Unhealthy) }
            select Of(Math.Max(0, one.Item2), ("model", pool.Model), ("state", one.Item1)));
        Gauge("lepton.store.failing", null, "1: the region cannot write down what it decides.", () =>
            One(_failures?.Any(one => one.IsOfStore) == true ? 1 : _view is null ? null
                : _view.StoreTrouble is null ? 0 : 1));
        Gauge("lepton.disk.full", null, "1: the region holds new work, because its disk is nearly full.", () =>
            One(_view is null ? null : _view.Summary.DiskHold is null ? 0 : 1));
        OfDisk("lepton.disk.free", "Free space on the region's disk.", disk => disk.FreeBytes);
        OfDisk("lepton.disk.hold", "The free space below which the region holds new work.", disk => disk.HoldBelow);
        Gauge("lepton.region.degraded", null, "1: the scheduler, or writing to the store, keeps failing.", () =>
            One(_failures is { } all ? all.Any(one => one.IsRepeating) ? 1 : 0 : null));
        Gauge("lepton.scheduler.failures", "{cycle}", "Failed cycles, until an hour after the last one.", () =>
            from one in _failures ?? []
            where !one.IsOfStore
            select Of(one.Count, ("machine", $"{one.Machine}"), ("exception", one.Exception), ("place", one.Place!)));
        Gauge("lepton.plans", "{plan}", "Plans of the coordinator that this region made, by state.", () =>
            from state in _coordinator is null ? [] : Enum.GetValues<PlanState>()
            select Of(_coordinator!.Plans.OrEmpty().Count(p => p.State == state), ("state", state.ToString())));
        Gauge("lepton.coordinator.leads", null, "1: this region coordinates the others.", () =>
            One(_coordinator is null ? null : _coordinator.Leader == _region ? 1 : 0));
        Gauge("lepton.peer.silent", null, "1: the other region is not heard here.", () =>
            (_view?.Peers ?? []).Select(peer => Of(peer.IsSilent ? 1 : 0, ("peer", peer.Region.Value))));
        Gauge("lepton.authority.held", null, "1: this region holds the organisation's certificate authority.", () =>
            One(_view?.Certificate is { } own ? own.HoldsAuthority ? 1 : 0 : null));
        Gauge("lepton.certificate.expiry", "s", "Time until the region's certificate expires.", () =>
            One(SecondsUntil(_view?.Certificate?.ExpiresAt)));
        Gauge("lepton.certificate.renewal", "s", "Time until its renewal is due; negative: it is overdue.", () =>
            One(SecondsUntil(_view?.Certificate?.RenewsAt)));
        Gauge("lepton.key.expiry", "s", "Time until an API key that is in use expires.", () =>
            from key in _keys?.Keys.OrEmpty() ?? []
            where key.IsInUse(time.GetUtcNow())
            select Of(SecondsUntil(key.ExpiresAt)!.Value, ("team", key.Team.Value), ("key", key.Name), ("id", key.Id)));
        Gauge("lepton.settings.version", null, "The version of the fleet's settings that the region has.", () =>
            One(_keys is null ? null : (int?)live?.Record.Head?.Number));
        Gauge("lepton.settings.behind", null, "1: that region lacks the fleet's settings, as far as known.", () =>
            from peer in (_view?.Peers ?? []).Select(one => one.Region).Append(_region)
            where _keys is not null && live is not null
            let isBehind = peer == _region ? live!.Deviations.Any() : _keys!.Unconfirmed.OrEmpty().Contains(peer)
            select Of(isBehind ? 1 : 0, ("peer", peer.Value)));
        Gauge("lepton.settings.conflicts", "{version}", "Versions of the settings that have lost unnoticed.", () =>
            One(_keys is null ? null : live?.Record.Conflicts.Count()));
        Gauge("lepton.schedule.failing", null, "1: the due times of the schedule get no job, for this reason.", () =>
            from row in _schedules
            from reason in new[] { ScheduleFailure.Refused, ScheduleFailure.Missed, ScheduleFailure.Blocked }
            select Of(
                row.FailureReason == reason ? 1 : 0,
                ("team", row.Spec.Tenant.Value), ("schedule", row.Spec.Name), ("reason", reason)));
        _meter.CreateObservableGauge(
            "lepton.peer.rent_usd_per_hour",
            () => (_view?.Peers ?? []).Select(peer => new Measurement<double>(
                (peer.Summary?.RentUsdMicrosPerHour ?? server.LastRentOf(peer.Region)) / 1e6,
                Of(0, ("peer", peer.Region.Value)).Tags)),
            description: "What the machines of the other region's pools cost when it was last heard.");
        Gauge("lepton.budget.used_percent", null, "How much of its monthly budget a team has spent here.", () =>
            from state in _view?.Budgets.OrEmpty() ?? []
            where state.Budget.UsdMicros > 0
            select Of((int)(100 * state.SpentUsdMicros / state.Budget.UsdMicros), ("team", state.Budget.Team.Value)));
        Gauge("lepton.jobs.plain", "{job}", "Live jobs that no other region has.", () => One(_view?.PlainJobs));
        Gauge("lepton.buddy.serving", null, "1: this region serves the buddy jobs of that home.", () =>
            _holdings.Select(h => Of(h.Own?.IsServing == true ? 1 : 0, ("home", h.Holding.Home.Value))));
        OfHeld("lepton.buddy.alone", null, "1: the jobs are in this region only.", (h, _) => h.Buddy is null ? 1 : 0);
        OfHeld("lepton.buddy.awaiting_home", null, "1: the jobs are held here until their home is back.", (h, _) =>
            !h.IsEvacuated && _view?.Peers.Any(peer => peer.Region == h.Home) == true ? 1 : 0);
        OfHeld("lepton.buddy.rows_behind", "{row}", "Rows that the copy lacks.", (_, own) => own.RowsBehind);
        OfHeld("lepton.buddy.files_behind", "{file}", "Files that are being copied.", (_, own) => own.FilesBehind);
        OfHeld("lepton.buddy.lag", "s", "How long the oldest of those has waited.", (_, own) =>
            (int)own.Lag.TotalSeconds);
    }

    /// <summary>Looks at the region now. What does not answer has no figures.</summary>
    public async Task Refresh()
    {
        if (_duty is { IsMine: false })
        {
            // Only the eldest of several silos reports the region, or sums would count it once for each.
            (_view, _waiting, _coordinator, _holdings) = (null, null, null, []);
            (_keys, _schedules, _failures) = (null, [], null);
            _pools.Take(null);
            return;
        }

        _failures = await _grains.RecentFailures();
        var region = _grains.GetGrain<IRegionGrain>(_region.Value);
        _view = await Ask<RegionView>(region, AskRegion.Now);
        _waiting = await Ask<WaitingTasks>(region, AskWaiting.Now);
        _coordinator = await Ask<CoordinatorView>(_grains.GetGrain<ICoordinatorGrain>(_region.Value), new AskCoordinator());
        var seat = await Ask<SeatWord>(_grains.GetMachine(Address.Seat(_region)), new AskSeat());
        _holdings = await Task.WhenAll((seat?.Held.OrEmpty() ?? []).Select(async h => (h, await Own(h))));
        var askKeys = new AskKeys(0) { KnownSettings = 0 };
        _keys = await Ask<KeysKnown>(_grains.GetMachine(Address.Access(_region)), askKeys);
        var lists = _holdings.Where(held => held.Own?.IsServing == true)
            .Select(held => BuddyRoutes.At(_region, ScheduleIds.ListOf(held.Holding.Home, withBuddy: true)))
            .Append(ScheduleIds.ListOf(_region, withBuddy: false))
            .Select(list => Ask<SchedulesListed>(_grains.GetMachine(list), new ListSchedules(null)));
        _schedules = [.. (await Task.WhenAll(lists)).SelectMany(list => list?.Rows ?? [])];
        _pools.Take(await Ask<PoolsDescription>(_grains.GetMachine(Address.Pools(_region)), new DescribePools()));
    }

    public void Dispose() => _meter.Dispose();

    private async Task<MirrorView?> Own(Holding holding) => holding.Holder == _region
        ? await Ask<MirrorView>(_grains.GetGrain<IMirrorGrain>(holding.Home.Value), new DescribeMirror())
        : null;

    private static async Task<T?> Ask<T>(IMachineGrain machine, Message message)
        where T : Reply
    {
        try
        {
            return await machine.Ask(message) as T;
        }
        catch (Exception error) when (error is TimeoutException or OrleansException or StoreUnavailableException)
        {
            return null;
        }
    }

    private int? SecondsUntil(DateTimeOffset? at) => (int?)(at - _time.GetUtcNow())?.TotalSeconds;

    /// <param name="unit">Null for a flag: collectors add <c>_ratio</c> to the name of a gauge whose unit is 1.</param>
    private void Gauge(string name, string? unit, string what, Func<IEnumerable<Measurement<long>>> read) =>
        _meter.CreateObservableGauge(name, read, unit, what);

    /// <summary>Makes a gauge with one value for each home whose buddy jobs this region holds.</summary>
    private void OfHeld(string name, string? unit, string what, Func<Holding, MirrorView, int> read) =>
        Gauge(name, unit, what, () =>
            from held in _holdings
            where held.Own is not null
            select Of(read(held.Holding, held.Own!), ("home", held.Holding.Home.Value)));

    private void OfDisk(string name, string what, Func<DiskSpace, long> read) =>
        Gauge(name, "By", what, () => _view?.Disk is { } disk ? [new(read(disk), Of(0).Tags)] : []);

    private Measurement<long>[] One(int? value) => value is { } known ? [Of(known)] : [];

    private Measurement<long> Of(int value, params (string Name, string Value)[] tags) =>
        new(value, tags.Prepend(("region", _region.Value)).Select(t => new KeyValuePair<string, object?>(t.Item1, t.Item2)));
}
