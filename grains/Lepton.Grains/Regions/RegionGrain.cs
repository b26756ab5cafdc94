using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Grains.Placement;
using Lepton.Grains.Watching;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Grains.Regions;

/// <summary>Carries the region's machine.</summary>
/// <param name="setup">What all grains need.</param>
/// <param name="health">Of the region's store; null: nobody looks after it.</param>
[KeepAlive]
[AtHome]
public sealed class RegionGrain(GrainSetup setup, IStoreHealth? health = null)
    : MachineGrain(setup), IRegionGrain, ITaskNews, IClusterNews
{
    /// <summary>However many look, the nodes are asked once in this time.</summary>
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(0.5);

    private readonly TaskNotes _notes = new(setup.Clock);
    private readonly ClusterBook _clusters = new(setup.Settings.Region, setup.Clock);
    private Task<ImmutableArray<NodeActivity>>? _activity;
    private long _askedAt;

    /// <summary>The machine knows no disk and no figures of devices: both are told beside its view.</summary>
    public override async Task<Reply> Ask(Message message)
    {
        _notes.Note(message);
        var reply = await base.Ask(message);
        if (reply is not RegionView view) return reply;
        if (health is not null) view = view with { StoreTrouble = await health.Trouble(CancellationToken.None) };
        view = view with { Certificate = ServiceProvider.GetService<Func<RegionCertificate>>()?.Invoke() };
        view = view with { Buckets = ServiceProvider.GetService<Func<ImmutableArray<StoreReport>>>()?.Invoke() ?? [] };
        view = view with { PlainJobs = Setup.Backlog.PlainJobs };
        if (ServiceProvider.GetService<JoinedClusters>() is { } joined)
        {
            view = _clusters.AddTo(view, joined(), withNodes: message is AskRegion { WithActivity: true });
        }

        if (message is AskRegion { Leaving: { } leaving })
        {
            var losses = await Task.Run(() => Losses.With(leaving, Setup.Settings.Region, Setup.Store));
            view = view with { Losses = losses };
        }

        return message is AskRegion { WithActivity: true } ? view with { Activity = await Activity(view) } : view;
    }

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        Setup.Backlog.BeginLoading();
        return base.OnActivateAsync(cancellationToken);
    }

    public Task<TouchedTasks> Touched(int most) => Task.FromResult(_notes.Take(most));

    Task<bool> IClusterNews.Take(string cluster, ClusterReport report) =>
        Task.FromResult(_clusters.Take(cluster, report));

    /// <remarks>
    /// A pass over long queues takes milliseconds, an explanation tries many changes. Both work on the region's picture of its nodes, which is theirs alone
    /// until the cycle ends; the nodes, who own what is granted, refuse the part of a plan that has been overtaken.
    /// </remarks>
    protected override bool DecidesApart => true;

    private protected override void Scanned(IReadOnlyList<Row> rows) => Setup.Backlog.Load(rows.OfType<JobRow>());

    private Task<ImmutableArray<NodeActivity>> Activity(RegionView view)
    {
        var clock = Setup.Clock;
        if (_activity is { IsFaulted: false } known && clock.GetElapsedTime(_askedAt) < s_fresh) return known;
        _askedAt = clock.GetTimestamp();
        ImmutableArray<NodeId> heard =
            [.. view.Nodes.Where(n => n.Phase != NodePhase.Lost && !n.Devices.IsDefaultOrEmpty).Select(n => n.Node)];
        return _activity = heard.IsEmpty
            ? Task.FromResult<ImmutableArray<NodeActivity>>([])
            : GrainFactory.GetGrain<IActivityGrain>(0).Of(heard);
    }
}
