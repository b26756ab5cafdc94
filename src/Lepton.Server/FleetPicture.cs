using System.Collections.Concurrent;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Pools;

namespace Lepton.Server;

/// <summary>What all regions say of themselves, asked at once, and what was last known of those that do not answer.</summary>
internal sealed class FleetPicture(MachineAsker asker, RegionDirectory directory, TimeProvider time)
{
    /// <summary>How old a picture may be for a decision that would accept.</summary>
    public static readonly TimeSpan Recent = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<RegionId, (RegionSummary Summary, DateTimeOffset HeardAt)> _last = new();
    private readonly ConcurrentDictionary<RegionId, (RegionView View, DateTimeOffset HeardAt)> _views = new();
    private (IReadOnlyList<RegionAnswer> Answers, DateTimeOffset At)? _picture;

    /// <summary>A region's view, or why there is none and what was last heard.</summary>
    public sealed record RegionAnswer(RegionId Region, RegionView? View, string? Why, RegionSummary? Last, DateTimeOffset? HeardAt)
    {
        /// <summary>Of a region that does not answer: all that it said when it last did, and when.</summary>
        public (RegionView View, DateTimeOffset HeardAt)? Remembered { get; init; }

        /// <summary>It answers, but has no view: its own row could not be written.</summary>
        public bool CannotStore { get; init; }

        /// <summary>See <see cref="RegionView.Failure"/>. A region without a view may tell it too.</summary>
        public CycleFailure? Failure { get => field ?? View?.Failure; init; }
    }

    /// <summary>A picture not older than <see cref="Recent"/>.</summary>
    public async Task<IReadOnlyList<RegionAnswer>> OfLately(CancellationToken cancel) =>
        _picture is { } known && time.GetUtcNow() - known.At < Recent ? known.Answers : await Now(cancel);

    /// <summary>Makes the next decision ask the regions, because the settings of one have changed.</summary>
    public void Expire() => _picture = null;

    /// <summary>When a region was last heard of; null: never.</summary>
    public DateTimeOffset? HeardAt(RegionId region) => _last.TryGetValue(region, out var last) ? last.HeardAt : null;

    /// <summary>Names a region that an answer lacks.</summary>
    public MissingRegion Missing(RegionId region, string why) =>
        new() { Region = region.Value, Why = why, LastHeardAt = HeardAt(region) };

    /// <summary>Asks all regions now. Large ones name only some of their nodes.</summary>
    /// <param name="atWork">What their devices do, too.</param>
    public Task<IReadOnlyList<RegionAnswer>> Now(CancellationToken cancel, bool atWork = false) =>
        AskAll(Brief(atWork), cancel);

    public async Task<IReadOnlyList<RegionAnswer>> AskAll(AskRegion question, CancellationToken cancel)
    {
        var answers = await Ask([.. directory.Regions.Select(r => r.Region)], question, cancel);
        _picture = (answers, time.GetUtcNow());
        return answers;
    }

    /// <summary>Asks some regions now. Large ones name only some of their nodes.</summary>
    public Task<IReadOnlyList<RegionAnswer>> Ask(
        IReadOnlyList<RegionId> regions, CancellationToken cancel, bool atWork = false) =>
        Ask(regions, Brief(atWork), cancel);

    public async Task<IReadOnlyList<RegionAnswer>> Ask(
        IReadOnlyList<RegionId> regions, AskRegion question, CancellationToken cancel)
    {
        var replies = await Task.WhenAll(regions.Select(async region => (Region: region, Reply: await Try(region, question, cancel))));
        var now = time.GetUtcNow();
        foreach (var (region, (view, _, _)) in replies)
        {
            if (view is null) continue;
            _last[region] = (view.Summary, now);
            if (!view.IsBrief) _views[region] = (view, now);
            foreach (var peer in view.Peers) Remember(peer);
        }

        return
        [
            .. replies.Select(r => r.Reply.View is { } view
                ? new RegionAnswer(r.Region, view, null, view.Summary, now)
                : WithoutView(r.Region, r.Reply.Failure!) with { Failure = r.Reply.OfCycles }),
        ];
    }

    private static AskRegion Brief(bool atWork) => new() { WithActivity = atWork, MayBeBrief = true };

    private RegionAnswer WithoutView(RegionId region, LeptonException failure)
    {
        var answer = new RegionAnswer(region, null, failure.Message, null, null)
        {
            CannotStore = failure.Code == ProblemCodes.StoreUnavailable,
            Remembered = _views.TryGetValue(region, out var known) ? known : null,
        };
        if (!_last.TryGetValue(region, out var last)) return answer;
        var why = answer.CannotStore ? failure.Message : PoolMap.WithRent(failure.Message, last.Summary);
        return answer with { Why = why, Last = last.Summary, HeardAt = last.HeardAt };
    }

    private void Remember(PeerView peer)
    {
        if (peer is not { Summary: { } summary, HeardAt: { } heardAt }) return;
        _last.AddOrUpdate(peer.Region, (summary, heardAt), (_, old) => old.HeardAt >= heardAt ? old : (summary, heardAt));
    }

    private async Task<(RegionView? View, LeptonException? Failure, CycleFailure? OfCycles)> Try(
        RegionId region, AskRegion question, CancellationToken cancel)
    {
        var reply = await asker.AskHolder(Address.Of(region), question, cancel);
        try
        {
            return (MachineAsker.Expect<RegionView>(Address.Of(region), question, reply), null, null);
        }
        catch (LeptonException e)
        {
            return (null, e, (reply as Refused)?.Failure);
        }
    }
}
