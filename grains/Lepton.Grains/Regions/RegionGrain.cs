using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Grains.Mirrors;
using Lepton.Grains.Placement;
using Lepton.Grains.Watching;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Regions;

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

    private static readonly TimeSpan s_checkStoreEvery = TimeSpan.FromSeconds(3);

    private readonly TaskNotes _notes = new(setup.Clock);
    private readonly ClusterBook _clusters = new(setup.Settings.Region, setup.Clock);
    private readonly DispatchWindow _buddyDispatches = new();
    private Task<ImmutableArray<NodeActivity>>? _activity;
    private ActivityBook? _book;
    private long _askedAt;

    /// <summary>What the machine was last told of the store; null: it was too busy to listen.</summary>
    private bool? _storeFails = false;

    /// <summary>The machine knows no disk and no figures of devices: both are told beside its view.</summary>
    public override async Task<Reply> Ask(Message message)
    {
        _notes.Note(message);
        var reply = await base.Ask(message);
        if (reply is Unanswered && message is AskRegion or ExplainTask) return await WhyUnanswered(reply);
        if (reply is not RegionView view) return reply;
        view = view with { Failure = (await GrainFactory.RecentFailures()).FirstOrDefault() };
        if (health is not null) view = view with { StoreTrouble = await CheckStore(CancellationToken.None) };
        view = view with { Certificate = Host.Certificate?.Invoke() };
        view = view with { Buckets = Host.Buckets?.Invoke() ?? [], Disk = Host.StoredFiles?.Disk() };
        view = view with { IsDatabaseUnverified = Host.Database?.IsUnverified == true };
        view = view with { PlainJobs = Setup.Backlog.PlainJobs };
        if (Host.JoinedClusters is { } joined)
        {
            view = _clusters.AddTo(view, joined(), withNodes: message is AskRegion { WithActivity: true });
        }

        if (message is AskRegion { Leaving: { } leaving })
        {
            var losses = await Task.Run(() => Losses.With(leaving, Setup.Settings.Region, Setup.Store));
            view = view with { Losses = losses };
        }

        if (message is not AskRegion ask) return view;
        if (ask.WithActivity) view = view with { Activity = await Activity(view, ask.Watched.OrEmpty()) };
        return ask.MayBeBrief ? BriefView.Of(view, Setup.Clock.GetUtcNow()) : view;
    }

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        Setup.Backlog.BeginLoading();
        if (health is not null && Setup.Settings.Fleet.Length > 1)
        {
            var every = new GrainTimerCreationOptions(TimeSpan.Zero, s_checkStoreEvery) { Interleave = true };
            this.RegisterGrainTimer(cancel => CheckStore(cancel), every);
        }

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

    private protected override async Task Scan(RowScan scan, List<Row> rows, CancellationToken cancel)
    {
        if (scan != TasksAtStart.All)
        {
            await base.Scan(scan, rows, cancel);
            return;
        }

        var unfinished = rows.OfType<JobRow>().Select(row => row.Job).ToHashSet();
        rows.AddRange(await new TasksAtStart(Setup.Store).Read(unfinished, cancel));
    }

    private protected override Task<Reply> Send(Address to, Message message) =>
        DispatchWindow.Limits(to, message) ? _buddyDispatches.Send(to, message, base.Send) : base.Send(to, message);

    private protected override void Scanned(IReadOnlyList<Row> rows) => Setup.Backlog.Load(rows.OfType<JobRow>());

    /// <summary>A region whose cycles keep failing may answer nothing, but can still say why.</summary>
    private async Task<Reply> WhyUnanswered(Reply reply) =>
        await GrainFactory.RecentFailures() is [{ IsRepeating: true } failure, ..]
            ? new Refused(RefusalCode.RegionUnreachable, failure.Degrades(Setup.Settings.Region)) { Failure = failure }
            : reply;

    /// <summary>A database may still take writes on a full disk, so the machine would not notice it.</summary>
    private async Task<string?> CheckStore(CancellationToken cancel)
    {
        var trouble = await health!.Trouble(cancel);
        if (_storeFails != (trouble is not null)) TellMachine(trouble).Ignore();
        return trouble;
    }

    private async Task TellMachine(string? trouble)
    {
        _storeFails = trouble is not null;
        if (await base.Ask(new StoreChanged(trouble)) is not Ack) _storeFails = null;
    }

    private Task<ImmutableArray<NodeActivity>> Activity(RegionView view, ImmutableArray<string> watched)
    {
        if (view.Nodes.Length <= RegionSize.Small) watched = [];
        var since = Setup.Clock.GetElapsedTime(_askedAt);
        if (_activity is { IsFaulted: false } known && since < s_fresh && watched.IsEmpty) return known;
        _askedAt = Setup.Clock.GetTimestamp();
        foreach (var node in watched.IsEmpty ? [] : view.Nodes.Where(node => watched.Contains(node.Node.Name)))
        {
            Send(Address.Of(node.Node), new DescribeNode(node.Node) { WantsMetrics = true }).Ignore();
        }

        _book ??= new(GrainFactory.GetGrain<IActivityGrain>(0).Of);
        return _activity = _book.Look(view.Nodes, watched, since);
    }
}
