using System.Reflection;
using System.Runtime.InteropServices;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Describes the regions, and the server that answers.</summary>
internal sealed class RegionTopic(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    FleetPicture fleet,
    IReadOnlyDictionary<string, string> disagreements,
    KeyBook? keys,
    HoldingPicture holdings)
{
    public Task<ServerVersion> GetVersionAsync() => Task.FromResult(new ServerVersion
    {
        Version = typeof(RegionTopic).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            ?.InformationalVersion ?? "unknown",
        Api = "v1",
        Region = directory.Self.Value,
        Runtime = RuntimeInformation.FrameworkDescription,
        Fleet = [.. directory.Regions.Select(r => r.Region.Value)],
        SignIn = keys is not null,
    });

    public async Task<Page<RegionDetail>> ListRegionsAsync(CancellationToken cancel)
    {
        var details = await DetailsOf(fleet.Now(cancel, atWork: true), null, cancel);
        return new Page<RegionDetail> { Items = [.. details], Total = details.Length, Truncated = false };
    }

    public async Task<RegionDetail> GetRegionAsync(string region, CancellationToken cancel)
    {
        var id = directory.RegionNamed(region);
        return (await DetailsOf(fleet.Ask([id], cancel, atWork: true), id, cancel))[0];
    }

    public async Task<Page<HoldingDetail>> ListHoldingsAsync(CancellationToken cancel)
    {
        var all = await holdings.All(null, cancel);
        return new Page<HoldingDetail> { Items = [.. all], Total = all.Length, Truncated = false };
    }

    /// <summary>Regions and holders are asked at once, so a silent one is waited for only once.</summary>
    private async Task<RegionDetail[]> DetailsOf(
        Task<IReadOnlyList<FleetPicture.RegionAnswer>> asked, RegionId? only, CancellationToken cancel)
    {
        var held = await holdings.All(only, cancel);
        var answers = await asked;
        var now = time.GetUtcNow();
        return await Task.WhenAll(answers.Select(async answer =>
        {
            var detail = DetailOf(answer, now);
            var waiting = answer.View is null ? 0 : await holdings.WaitingAtStandIns(answer.Region, cancel);
            return detail with
            {
                Holding = held.FirstOrDefault(holding => holding.Home == detail.Region),
                Pending = detail.Pending + waiting,
                Webhooks = answer.View?.Webhooks is { IsDefault: false } hooks
                    ? [.. hooks.Where(hook => caller.ShownTeam() is not { } own || hook.Takes(own)).Select(h => h.Name)]
                    : null,
            };
        }));
    }

    private RegionDetail DetailOf(FleetPicture.RegionAnswer answer, DateTimeOffset now) =>
        WireMap.Of(answer, directory.Self, now) with
        {
            Server = directory.EndpointOf(answer.Region).Http.ToString(),
            Disagreement = disagreements.GetValueOrDefault(answer.Region.Value),
        };
}
