using System.Diagnostics;
using Lepton.Client;
using Lepton.Local.Regions;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.EndToEnd;

/// <summary>
/// Up to five regions as processes of their own, in a temporary folder, on free ports; gone with everything when
/// disposed.
/// </summary>
internal sealed class BenchFleet : IAsyncDisposable
{
    private static readonly string[] Names = ["us-east", "eu-west", "ap-south", "us-west", "eu-north"];

    private static readonly TimeSpan JoinWithin = TimeSpan.FromMinutes(3);

    private readonly string _home;
    private readonly List<RegionProcess> _regions = [];
    private List<RegionPlan> _plans = [];

    private BenchFleet(string home) => _home = home;

    public IReadOnlyList<RegionProcess> Regions => _regions;

    public HttpLepton Lepton => _regions[0].Lepton;

    /// <param name="slots">Tasks that each agent has room for; 0 = no agents.</param>
    /// <param name="regions">1 to 5.</param>
    /// <param name="rebalancing">Its mode, with the shortest pause between looks; null: as in a local fleet.</param>
    /// <param name="https">As on several machines: see <see cref="HttpsWay"/>.</param>
    /// <param name="cancel">Gives up.</param>
    public static async Task<BenchFleet> Start(int slots, int regions = 3, string? rebalancing = null, bool https = false, CancellationToken cancel = default)
    {
        var fleet = new BenchFleet(Path.Combine(Path.GetTempPath(), $"lepton-bench-{Guid.NewGuid():N}"));
        try
        {
            var ports = Enumerable.Range(0, regions * 3).Select(_ => ReservedPorts.Next()).ToArray();
            var plans = Names.Take(regions).Select((name, i) =>
                new RegionPlan(new RegionId(name), ports[i * 3], ports[(i * 3) + 1], ports[(i * 3) + 2], Path.Combine(fleet._home, name))).ToList();
            fleet._plans = plans;
            var way = https ? new HttpsWay([.. plans.Select(_ => ReservedPorts.Next())]) : null;
            for (var i = 0; i < plans.Count; i++)
            {
                if (way is not null && i > 0) way = way with { Invitation = await fleet.Invite(plans[i].Region, cancel) };
                fleet._regions.Add(RegionProcess.Start(plans, i, slots, rebalancing, way));
                if (way is not null && i == 0) await fleet._regions[0].Ready();
            }

            foreach (var region in fleet._regions.Skip(https ? 1 : 0)) await region.Ready();
            if (slots > 0) await fleet.Join(cancel);
            return fleet;
        }
        catch
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    public async Task<Usage> Used(bool collect = false)
    {
        var sum = new Usage();
        foreach (var region in _regions) sum += await region.Used(collect);
        return sum;
    }

    /// <summary>kill -9 of one region.</summary>
    public async Task Kill(int region)
    {
        using var process = Process.GetProcessById(_regions[region].Pid);
        process.Kill();
        await process.WaitForExitAsync();
    }

    /// <summary>Starts a killed region again, on its store.</summary>
    public async Task Restart(int region)
    {
        await _regions[region].DisposeAsync();
        _regions[region] = RegionProcess.Start(_plans, region, 0);
        await _regions[region].Ready();
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_regions.Select(r => r.DisposeAsync().AsTask()));
        if (Directory.Exists(_home)) Directory.Delete(_home, recursive: true);
    }

    private async Task<string> Invite(RegionId region, CancellationToken cancel) =>
        (await Lepton.InviteAsync(new InvitationRequest("region", null, region.Value, null), cancel)).Invitation;

    private async Task Join(CancellationToken cancel)
    {
        foreach (var region in _regions) await region.StartAgent();
        for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < JoinWithin;)
        {
            var nodes = await Lepton.ListNodesAsync(new NodeFilter(), cancel);
            if (nodes.Items.Count(n => n.State == nameof(NodePhase.Ready)) == _regions.Count) return;
            await Task.Delay(100, cancel);
        }

        throw new TimeoutException($"Not all agents have joined within {JoinWithin.TotalMinutes:0} minutes. The machine may be busy.");
    }
}
