using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Orleans.Runtime;

namespace Lepton.Server;

/// <summary>Lists the processes of the regions.</summary>
internal sealed class SiloTopic(RegionDirectory directory, IGrainFactory grainFactory, PeerAsker peers)
{
    /// <remarks>Every caller may see the silos, as they reveal no work.</remarks>
    public async Task<Page<SiloDetail>> ListSilosAsync(string? region, CancellationToken cancel)
    {
        var asked = region is null ? directory.RegionIds() : [directory.RegionNamed(region)];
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

    private async Task<(IEnumerable<SiloDetail> Silos, MissingRegion? Missing)> SilosOf(
        RegionId region, CancellationToken cancel)
    {
        try
        {
            if (region == directory.Self) return (await OwnSilos(), null);
            return ((await peers.Ask(region, (peer, c) => peer.ListSilosAsync(region.Value, c), cancel)).Items, null);
        }
        catch (Exception e) when (e is LeptonException or TimeoutException or OrleansException)
        {
            return ([], new MissingRegion { Region = region.Value, Why = e.Message });
        }
        catch (Exception e) when (region == directory.Self && e is not OperationCanceledException)
        {
            // The membership providers throw types that this project does not know. Their messages go on with
            // statistics and headers.
            var cause = e.Message.Split(['\n', ';'], 2)[0].Trim().TrimEnd('.');
            var why = $"The list of its silos cannot be read ({e.GetType().Name}): {cause}. "
                + "PostgreSQL, Redis or the Azure tables may be unreachable, or may have lost their data.";
            return ([], new MissingRegion { Region = region.Value, Why = why });
        }
    }

    private async Task<IEnumerable<SiloDetail>> OwnSilos()
    {
        var management = grainFactory.GetGrain<IManagementGrain>(0);
        var hosts = await management.GetDetailedHosts(onlyActive: false);
        SiloAddress[] active = [.. hosts.Where(h => h.Status == SiloStatus.Active).Select(h => h.SiloAddress)];
        var use = active.Zip(await management.GetRuntimeStatistics(active))
            .ToDictionary(pair => pair.First, pair => pair.Second.EnvironmentStatistics);
        var grains = (await management.GetSimpleGrainStatistics(active)).ToLookup(g => g.SiloAddress);
        var messages = active.Zip(await Task.WhenAll(active.Select(MessagesOf))).ToDictionary();
        var ordered = hosts.OrderBy(h => h.SiloName, StringComparer.Ordinal).ThenByDescending(h => h.StartTime);
        return ordered.Select(host => new SiloDetail
        {
            Region = directory.Self.Value,
            Name = host.SiloName,
            Address = host.SiloAddress.ToString(),
            State = host.Status.ToString(),
            StartedAt = Utc(host.StartTime),
            HeardAt = host.IAmAliveTime == default ? null : Utc(host.IAmAliveTime),
            CpuPercent = use.TryGetValue(host.SiloAddress, out var now)
                ? Math.Round(now.FilteredCpuUsagePercentage, 1)
                : null,
            MemoryBytes = use.ContainsKey(host.SiloAddress) ? now.RawMemoryUsageBytes : null,
            Grains =
            [
                .. grains[host.SiloAddress].GroupBy(g => KindOf(g.GrainType))
                    .Select(g => new SiloGrains(g.Key, g.Sum(one => one.ActivationCount)))
                    .OrderByDescending(g => g.Active).ThenBy(g => g.Kind, StringComparer.Ordinal),
            ],
            Messages = messages.GetValueOrDefault(host.SiloAddress),
        });
    }

    private async Task<ImmutableArray<SiloMessages>?> MessagesOf(SiloAddress silo)
    {
        try
        {
            var rates = await grainFactory.GetGrain<ITrafficGrain>(silo.ToParsableString()).Rates();
            return rates.IsEmpty ? null : [.. rates.Select(GrainViewMap.Of)];
        }
        catch (Exception e) when (e is ArgumentException or TimeoutException or OrleansException)
        {
            // The silo may just have stopped.
            return null;
        }
    }

    private static DateTimeOffset Utc(DateTime time) => new(DateTime.SpecifyKind(time, DateTimeKind.Utc));

    /// <summary>The kind of <c>Lepton.Grains.Tasks.TaskGrain,Lepton.Grains</c> is <c>Task</c>.</summary>
    private static string KindOf(string type)
    {
        var name = type.Split(',')[0].Split('.')[^1];
        return name.EndsWith("Grain", StringComparison.Ordinal) ? name[..^"Grain".Length] : name;
    }
}
