using System.Collections.Immutable;
using Lepton.Client.Cluster;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Orleans.Runtime;

namespace Lepton.Client;

/// <content>What has happened, and the processes of the regions.</content>
public sealed partial class ClusterLepton
{
    public Task<Page<FleetEvent>> ListEventsAsync(EventFilter filter, CancellationToken cancel = default)
    {
        if (filter.Region is { } only) return EventsOf(_ids.RegionNamed(only, only), filter, cancel);
        var list = new MergedList<FleetEvent>(
            (region, limit, cursor, c) => EventsOf(region, filter with { Limit = limit, Cursor = cursor }, c), one => one.At);
        return list.Read(AllRegions, filter.Limit, filter.Cursor, cancel);
    }

    private async Task<Page<FleetEvent>> EventsOf(RegionId region, EventFilter filter, CancellationToken cancel)
    {
        if (region != Self) return await AskPeer(region, (peer, c) => peer.ListEventsAsync(filter with { Region = region.Value }, c), cancel);
        var query = new EventQuery
        {
            Terms = FilterText.Terms(filter.Filter, EventQuery.TermKeys),
            Since = filter.Since ?? DateTimeOffset.MinValue,
            Team = Shown,
            Limit = filter.Limit,
            Cursor = filter.Cursor,
        };
        var page = await Query(_ => _grains.GetGrain<IEventGrain>(0).List(query), filter.Cursor);
        return new Page<FleetEvent>
        {
            Items = [.. page.Items.Select(one => Shows(Of(one), ForeignTasks.Hide))],
            NextCursor = page.NextCursor,
            Total = page.Total,
            Truncated = page.Items.Length < page.Total,
        };
    }

    private FleetEvent Of(EventRow one) => new()
    {
        Id = one.Key[EventRow.Prefix.Length..],
        At = one.At,
        Region = Self.Value,
        Kind = one.Kind,
        Level = one.Level.ToString(),
        Text = one.Text,
        Job = one.Job?.ToString(),
        Task = one.Task?.ToString(),
        Node = one.Node?.ToString(),
        Device = one.Device,
    };

    /// <remarks>Everybody may see them: they tell of no work.</remarks>
    public async Task<Page<SiloDetail>> ListSilosAsync(string? region = null, CancellationToken cancel = default)
    {
        var asked = region is null ? AllRegions : [_ids.RegionNamed(region, region)];
        var answers = await Task.WhenAll(asked.Select(r => SilosOf(r, cancel)));
        ImmutableArray<MissingRegion> missing = [.. answers.Select(a => a.Missing).OfType<MissingRegion>()];
        ImmutableArray<SiloDetail> silos = [.. answers.SelectMany(a => a.Silos)];
        return new Page<SiloDetail>
        {
            Items = silos,
            Total = silos.Length,
            Truncated = !missing.IsEmpty,
            Missing = missing.IsEmpty ? null : missing,
        };
    }

    private async Task<(IEnumerable<SiloDetail> Silos, MissingRegion? Missing)> SilosOf(RegionId region, CancellationToken cancel)
    {
        try
        {
            if (region == Self) return (await OwnSilos(), null);
            return ((await AskPeer(region, (peer, c) => peer.ListSilosAsync(region.Value, c), cancel)).Items, null);
        }
        catch (Exception e) when (e is LeptonException or TimeoutException or OrleansException)
        {
            return ([], new MissingRegion { Region = region.Value, Why = e.Message });
        }
        catch (Exception e) when (region == Self && e is not OperationCanceledException)
        {
            // The clients of Redis and Azure have faults of their own, which this project does not know.
            var cause = e.Message.Split(['\n', ';'], 2)[0].Trim().TrimEnd('.');      // statistics and headers follow
            var why = $"The list of its silos cannot be read ({e.GetType().Name}): {cause}. "
                + "Maybe Redis or the Azure tables are away, or have lost their data.";
            return ([], new MissingRegion { Region = region.Value, Why = why });
        }
    }

    private async Task<IEnumerable<SiloDetail>> OwnSilos()
    {
        var management = _grains.GetGrain<IManagementGrain>(0);
        var hosts = await management.GetDetailedHosts(onlyActive: false);
        SiloAddress[] active = [.. hosts.Where(h => h.Status == SiloStatus.Active).Select(h => h.SiloAddress)];
        var use = active.Zip(await management.GetRuntimeStatistics(active)).ToDictionary(pair => pair.First, pair => pair.Second.EnvironmentStatistics);
        var grains = (await management.GetSimpleGrainStatistics(active)).ToLookup(g => g.SiloAddress);
        return hosts.OrderBy(h => h.SiloName, StringComparer.Ordinal).ThenByDescending(h => h.StartTime).Select(host => new SiloDetail
        {
            Region = Self.Value,
            Name = host.SiloName,
            Address = host.SiloAddress.ToString(),
            State = host.Status.ToString(),
            StartedAt = Utc(host.StartTime),
            HeardAt = host.IAmAliveTime == default ? null : Utc(host.IAmAliveTime),
            CpuPercent = use.TryGetValue(host.SiloAddress, out var now) ? Math.Round(now.FilteredCpuUsagePercentage, 1) : null,
            MemoryBytes = use.ContainsKey(host.SiloAddress) ? now.RawMemoryUsageBytes : null,
            Grains =
            [
                .. grains[host.SiloAddress].GroupBy(g => KindOf(g.GrainType))
                    .Select(g => new SiloGrains(g.Key, g.Sum(one => one.ActivationCount)))
                    .OrderByDescending(g => g.Active).ThenBy(g => g.Kind, StringComparer.Ordinal),
            ],
        });
    }

    private static DateTimeOffset Utc(DateTime time) => new(DateTime.SpecifyKind(time, DateTimeKind.Utc));

    /// <summary><c>Lepton.Grains.Tasks.TaskGrain,Lepton.Grains</c> is a Task.</summary>
    private static string KindOf(string type)
    {
        var name = type.Split(',')[0].Split('.')[^1];
        return name.EndsWith("Grain", StringComparison.Ordinal) ? name[..^"Grain".Length] : name;
    }
}
