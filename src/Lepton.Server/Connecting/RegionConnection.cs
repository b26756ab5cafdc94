using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>What a program's key has opened of a region: its REST API, and with an admin's key its grains.</summary>
internal sealed class RegionConnection : IAsyncDisposable
{
    /// <summary>A region that starts reads its store first.</summary>
    private static readonly TimeSpan s_openWithin = TimeSpan.FromSeconds(30);

    private readonly RegionId _region;
    private readonly GatewayWay _way;
    private readonly RegionApi _api;
    private readonly RegionGrains? _grains;
    private readonly CancellationTokenSource _closing = new();
    private string? _key;

    private RegionConnection(RegionId region, GatewayWay way, RegionApi api, RegionGrains? grains, ILepton lepton)
    {
        (_region, _way, _api, _grains, _key, Lepton) = (region, way, api, grains, way.Key, lepton);
        using (ExecutionContext.SuppressFlow()) BackgroundTask.Observe(Task.Run(LearnGateways));
    }

    /// <summary>The grains, where the key opens them; else the API, which judges each call by role and team.</summary>
    public ILepton Lepton { get; private set; }

    /// <summary>For what no grain has: logs, outputs, metrics, certificates and settings.</summary>
    public ILepton Api => _api.Lepton;

    /// <summary>For lists of all regions. Regions with certificates tell theirs to other regions only.</summary>
    public ILepton Lists => _grains is { ReachesAllRegions: true } ? Lepton : Api;

    /// <param name="key">Null: none.</param>
    /// <param name="authority">File of the organisation's authority; null: none was given.</param>
    /// <exception cref="LeptonException">The region does not answer, or refuses the key.</exception>
    public static async Task<RegionConnection> Open(
        RegionId region,
        string gateway,
        string? key,
        Func<CancellationToken, ValueTask<string?>>? tokenProvider,
        string? authority,
        CancellationToken cancel)
    {
        if (tokenProvider is not null) key = (await tokenProvider(cancel))?.Trim() ?? key;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(s_openWithin);
        try
        {
            var way = await GatewayWay.To(region, gateway, key, authority, limit.Token);
            if (key is not null) way.TokenProvider = tokenProvider;
            return await Open(region, way, limit.Token);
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

    /// <inheritdoc cref="GatewayWay.IsFailingOver"/>
    public Task<bool> IsFailingOver(CancellationToken cancel) => _way.IsFailingOver(cancel);

    /// <summary>The calls that follow are made for the holder of the newest key.</summary>
    public async ValueTask RenewKey(CancellationToken cancel)
    {
        var key = await _way.RenewKey(cancel);
        if (key == _key || _grains is null) return;
        (Lepton, _key) = (await _grains.Lepton(Api, cancel), key);
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        if (_grains is not null) await _grains.DisposeAsync();
        await _api.DisposeAsync();
    }

    /// <summary>Silos come and go while a program runs.</summary>
    private async Task LearnGateways()
    {
        while (!_closing.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(KnownGateways.LearnEvery, _closing.Token);
                await _way.Ask(_closing.Token);
            }
            catch (Exception)
            {
                // The program's own calls meet the same, also from its token provider, and say so.
            }
        }
    }

    private static async Task<RegionConnection> Open(RegionId region, GatewayWay way, CancellationToken cancel)
    {
        var said = await way.Ask(cancel);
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
