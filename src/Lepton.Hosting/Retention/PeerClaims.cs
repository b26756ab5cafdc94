using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Lepton.Contracts;
using Lepton.Links;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>What the other regions claim, as of their newest answers.</summary>
/// <param name="Silent">The regions that did not answer just now. They may claim more than is known.</param>
internal sealed record FleetClaims(IReadOnlyList<Claims> All, IReadOnlyList<RegionId> Silent)
{
    public static readonly FleetClaims None = new([], []);
}

/// <summary>Asks the other regions what their jobs name. Only the owner of a job knows that.</summary>
internal sealed class PeerClaims(RegionDirectory directory, HttpClient http) : IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    private readonly Dictionary<RegionId, Claims> _last = [];

    public static PeerClaims Over(RegionDirectory directory, MachineHttp? machines, IMachineKey? key) => new(
        directory,
        machines is null
            ? RegionHttp.NewClient(_ => Task.FromResult(key?.Token), s_patience)
            : new HttpClient(machines.Over(RegionHttp.NewHandler())) { Timeout = s_patience });

    public async Task<FleetClaims> Ask(CancellationToken cancel)
    {
        var peers = directory.Regions.Where(peer => peer.Region != directory.Self).ToList();
        var answers = await Task.WhenAll(peers.Select(peer => Ask(peer, cancel)));
        var silent = new List<RegionId>();
        foreach (var (peer, claims) in peers.Zip(answers))
        {
            if (claims is null) silent.Add(peer.Region);
            else _last[peer.Region] = claims;
        }

        return new([.. peers.Select(peer => _last.GetValueOrDefault(peer.Region, Claims.None))], silent);
    }

    public void Dispose() => http.Dispose();

    private async Task<Claims?> Ask(RegionEndpoint peer, CancellationToken cancel)
    {
        try
        {
            using var answer = await http.GetAsync(new Uri(peer.Http, $"{Claims.Route}?filters=true"), cancel);
            // A region of an older version does not know the route.
            if (answer.StatusCode == HttpStatusCode.NotFound) return Claims.None;
            return await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync(ClaimsJson.Default.Claims, cancel);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or JsonException
            || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return null;
        }
    }
}
