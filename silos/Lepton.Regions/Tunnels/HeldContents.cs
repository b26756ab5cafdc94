using System.Net;
using Lepton.Client;
using Lepton.Contracts;
using Lepton.Door;
using Lepton.Hosting;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Regions.Tunnels;

/// <summary>Opens working files that lie on a node, through the node's tunnel or through its region.</summary>
internal sealed class HeldContents(
    RegionDirectory directory, SessionRouter router, RegionArtifacts artifacts, TimeProvider time,
    IServiceProvider services) : IDisposable
{
    private static readonly TimeSpan s_stallLimit = TimeSpan.FromSeconds(20);

    private readonly HttpClient _regions = BuddyLogServices.ToRegions(services);

    /// <summary>Extends what opens artifacts in stores to files on nodes.</summary>
    public Func<ArtifactRef, CancellationToken, Task<Stream>> Beside(
        Func<ArtifactRef, CancellationToken, Task<Stream>> stored) => async (file, cancel) =>
        (file.Held is { } place ? await Open(file, place, cancel) : null) ?? await stored(file, cancel);

    /// <summary>A node uploads a file before its task hears of that.</summary>
    public async Task<bool> IsStored(HeldPlace place, string sha256, CancellationToken cancel) =>
        await artifacts.Find(sha256, cancel) is not null
        && (!place.IsUnproven
            || (services.GetService<BroughtContent>() is { } brought && await brought.Has(place.Node, sha256, cancel)));

    /// <exception cref="StoreUnavailableException">The node cannot be reached, or no longer has the file.</exception>
    public async Task<Stream> FromNode(HeldPlace place, string sha256, long size, CancellationToken cancel)
    {
        NodeTunnel tunnel;
        try
        {
            tunnel = await router.TunnelTo(place.Node, cancel);
        }
        catch (LeptonException away)
        {
            throw Unreachable(place, away);
        }

        var attempt = Uri.EscapeDataString($"{place.Attempt}");
        var source = new Uri($"{NodeTunnel.Address}{HeldAsk.TunnelPath}/{sha256}?attempt={attempt}");
        var client = new RangeClient(tunnel.Client, s_stallLimit, time) { Version = HttpVersion.Version20 };
        return await Probe(client, source, place, cancel) == HttpStatusCode.OK
            ? new RemoteArtifact(client, source, directory.Self, size)
            : throw new StoreUnavailableException($"The file has just left {place.Node}.", unknown: false);
    }

    public void Dispose() => _regions.Dispose();

    /// <summary>Returns null if the store of the node's region has the file.</summary>
    private async Task<Stream?> Open(ArtifactRef file, HeldPlace place, CancellationToken cancel)
    {
        var isAway = place.IsLost || place.IsSilent;
        if (!Sha256Hex.IsValid(file.Sha256))
        {
            throw isAway
                ? Away(file, place)
                : new StoreUnavailableException($"{place.Node} is still computing its checksum.", unknown: false);
        }

        if (place.Node.Region == directory.Self)
        {
            if (await IsStored(place, file.Sha256, cancel)) return null;
            return isAway ? throw Away(file, place) : await FromNode(place, file.Sha256, file.SizeBytes, cancel);
        }

        var region = directory.Regions.FirstOrDefault(one => one.Region == place.Node.Region)
            ?? throw Away(file, place with { IsLost = true });
        var (task, node) = (place.Attempt.Task, Uri.EscapeDataString(place.Node.Name));
        var source = new Uri(
            region.Http,
            FormattableString.Invariant($"{HeldAsk.Route}/{node}/{file.Sha256}?size={file.SizeBytes}")
            + FormattableString.Invariant($"&job={task.Job}&index={task.Index}&attempt={place.Attempt.Number}")
            + $"&unproven={place.IsUnproven}&storeOnly={isAway}");
        var client = new RangeClient(_regions, s_stallLimit, time);
        return await Probe(client, source, place, cancel) switch
        {
            HttpStatusCode.NoContent => null,
            HttpStatusCode.OK => new RemoteArtifact(client, source, directory.Self, file.SizeBytes),
            HttpStatusCode.NotFound => throw Away(file, place),
            _ => throw Unreachable(place),
        };
    }

    /// <summary>A download must fail before its first byte, while its answer can still say why.</summary>
    private static async Task<HttpStatusCode> Probe(
        RangeClient client, Uri source, HeldPlace place, CancellationToken cancel)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Head, source);
            using var answer = await client.Send(request, cancel);
            return answer.Message.StatusCode;
        }
        catch (Exception away) when (away is IOException or HttpRequestException)
        {
            throw Unreachable(place, away);
        }
    }

    private static Exception Away(ArtifactRef file, HeldPlace place) => place.IsLost
        ? new FileNotFoundException($"'{file.Name}' of {place.Attempt.Task} was lost with {place.Node}.")
        : Unreachable(place);

    private static StoreUnavailableException Unreachable(HeldPlace place, Exception? cause = null) =>
        new($"{place.Node} cannot be reached.", unknown: false, cause);
}
