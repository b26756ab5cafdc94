using System.Reflection;
using System.Runtime.InteropServices;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Gateway;
using Lepton.Model;

namespace Lepton.Client.Cluster;

/// <summary>Describes the regions, and the server that answers.</summary>
internal sealed class RegionTopic(
    RegionDirectory directory,
    TimeProvider time,
    FleetPicture fleet,
    IReadOnlyDictionary<string, string> disagreements,
    KeyBook? keys)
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
        var answers = await fleet.Now(cancel, atWork: true);
        var now = time.GetUtcNow();
        return new Page<RegionDetail>
        {
            Items = [.. answers.Select(answer => DetailOf(answer, now))],
            Total = answers.Count,
            Truncated = false,
        };
    }

    public async Task<RegionDetail> GetRegionAsync(string region, CancellationToken cancel)
    {
        var answers = await fleet.Ask([directory.RegionNamed(region)], cancel, atWork: true);
        return DetailOf(answers[0], time.GetUtcNow());
    }

    private RegionDetail DetailOf(FleetPicture.RegionAnswer answer, DateTimeOffset now) =>
        WireMap.Of(answer, directory.Self, now) with
        {
            Server = directory.EndpointOf(answer.Region).Http.ToString(),
            Disagreement = disagreements.GetValueOrDefault(answer.Region.Value),
        };
}
