using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Client.Cluster;

/// <summary>What a program's key has opened of a region: its REST API, and with an admin's key its grains.</summary>
internal sealed class RegionConnection : IAsyncDisposable
{
    /// <summary>A region that starts reads its store first.</summary>
    private static readonly TimeSpan s_openWithin = TimeSpan.FromSeconds(30);

    private readonly RegionId _region;
    private readonly GatewayWay _way;
    private readonly RegionApi _api;
    private readonly RegionGrains? _grains;

    private RegionConnection(RegionId region, GatewayWay way, RegionApi api, RegionGrains? grains, ILepton lepton) =>
        (_region, _way, _api, _grains, Lepton) = (region, way, api, grains, lepton);

    /// <summary>The grains, where the key opens them; else the API, which judges each call by role and team.</summary>
    public ILepton Lepton { get; }

    /// <summary>For what no grain has: logs, outputs, metrics, certificates and settings.</summary>
    public ILepton Api => _api.Lepton;

    /// <summary>For lists of all regions. Regions with certificates tell theirs to other regions only.</summary>
    public ILepton Lists => _grains is { ReachesAllRegions: true } ? Lepton : Api;

    /// <param name="key">Null: none.</param>
    /// <param name="authority">File of the organisation's authority; null: none was given.</param>
    /// <exception cref="LeptonException">The region does not answer, or refuses the key.</exception>
    public static async Task<RegionConnection> Open(
        RegionId region, string gateway, string? key, string? authority, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(s_openWithin);
        try
        {
            return await Open(region, await GatewayWay.To(region, gateway, key, authority, limit.Token), limit.Token);
        }
        catch (Exception failure) when (failure is not LeptonException && !cancel.IsCancellationRequested)
        {
            var why = limit.IsCancellationRequested ? $"not within {s_openWithin.TotalSeconds:0} s" : failure.Message;
            throw LeptonException.Of(
                ProblemCodes.ServerUnreachable,
                $"Region {region} does not answer at {gateway}: {why.TrimEnd('.')}.",
                "It may not be running, or this may be another region's gateway: `lepton up` and the region file "
                + "name the addresses. Other machines need its privateAddress, and a key.",
                inner: failure);
        }
    }

    /// <summary>Why a region that had let the program in gives no answers any more; null: not for its key.</summary>
    public async Task<LeptonException?> Ended(CancellationToken cancel) =>
        _way.Key is not null && await _way.Ask(cancel) is { Refusal: { } why, Api: null }
            ? Refused(_region, _way, why)
            : null;

    public async ValueTask DisposeAsync()
    {
        if (_grains is not null) await _grains.DisposeAsync();
        await _api.DisposeAsync();
    }

    private static async Task<RegionConnection> Open(RegionId region, GatewayWay way, CancellationToken cancel)
    {
        var said = way.Key is null ? new GatewayAnswer(null, null) : await way.Ask(cancel);
        if (said.Refusal is null)
        {
            var grains = new RegionGrains(region, way);
            try
            {
                var own = new RegionApi(way, await grains.Connect(cancel), grains.Key);
                return new RegionConnection(region, way, own, grains, await grains.Lepton(own.Lepton, cancel));
            }
            catch (Exception)
            {
                await grains.DisposeAsync();
                if (grains.Said.Refusal is null || cancel.IsCancellationRequested) throw;
                said = grains.Said;        // the region has started meanwhile
            }
        }

        if (way.Key is null || said.Api is null) throw Refused(region, way, said.Refusal);
        var api = new RegionApi(way, said.Api, _ => Task.FromResult<string?>(way.Key));
        return new RegionConnection(region, way, api, null, api.Lepton);
    }

    private static LeptonException Refused(RegionId region, GatewayWay way, string? why) => LeptonException.Of(
        way.Key is null ? ProblemCodes.NotSignedIn : ProblemCodes.NotAllowed,
        $"Region {region} refuses these credentials at {way.Address}: {why}");
}
