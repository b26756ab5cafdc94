using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement.Renting;
using Lepton.Scheduling.Placement.Rules;

namespace Lepton.Scheduling.Placement;

/// <summary>Another region as this one knows it: its summary, when contact was, and what was sent there.</summary>
internal sealed class Peer(RegionId region, double? roundTripMs = null)
{
    private readonly Queue<(DateTimeOffset At, Capacity Demand, long DeviceMilli)> _recent = new();
    private Capacity _recentSum;
    private ILookup<string, DataCopy>? _copies;

    public RegionId Region => region;

    /// <summary>Round trip to it by the region's own link table; null: not known.</summary>
    public double? RoundTripMs => roundTripMs;

    public RegionSummary? Summary { get; private set; }

    /// <summary>What its pools could rent; null: it has none.</summary>
    public PeerPools? Pools { get; private set; }

    /// <summary>What is left of its quotas, by queue; null if it tells none.</summary>
    public ILookup<string, QueueUse>? Quotas { get; private set; }

    /// <summary>Grows with every summary that says something new.</summary>
    public long Changes { get; private set; }

    /// <summary>When a beat or an answer of it last arrived. After a restart: the time of the restart.</summary>
    public DateTimeOffset HeardAt { get; private set; }

    /// <summary>True once it was heard in this activation.</summary>
    public bool WasHeard { get; private set; }

    /// <summary>When the newest beat of ours that it answered was sent. After a restart: far enough back that running guests stop soon without an answer.</summary>
    public DateTimeOffset AckedAt { get; private set; }

    /// <summary>True once it answered a beat of this activation: only then are its guests started.</summary>
    public bool WasAcked { get; private set; }

    /// <summary>Until when its tasks may run here unheard, by a long lease; null: only for the usual one.</summary>
    public DateTimeOffset? LongLeaseUntil { get; set; }

    /// <summary>Until when it may run this region's tasks unheard, by a long lease; null: it holds none.</summary>
    public DateTimeOffset? PromisedUntil { get; set; }

    /// <summary>Demand of everything delegated there that has not ended.</summary>
    public Capacity Delegated { get; private set; }

    public int DelegatedTasks { get; private set; }

    /// <summary>Thousandths of devices, of whatever model, of everything delegated there that has not ended.</summary>
    public long DelegatedDeviceMilli { get; private set; }

    /// <summary>Thousandths of devices sent there since it said what is free.</summary>
    public long SentDeviceMilli { get; private set; }

    /// <summary>What it says is free, less what was sent since.</summary>
    public Capacity Free => (Summary?.Free ?? Capacity.Zero) - _recentSum;

    /// <summary>The budget for which it holds a team's work; null: it holds none.</summary>
    public BudgetState? HoldOf(TenantId team) => Summary is { HeldTeams.IsDefaultOrEmpty: false }
        ? Summary.HeldTeams.FirstOrDefault(state => state.Budget.Team == team)
        : null;

    public IEnumerable<StoredCopy> StoredCopies =>
        (Summary?.DataCopies ?? []).OrEmpty().Select(copy => copy.Stored).OfType<StoredCopy>();

    public DataCopy? CopyOf(string key) =>
        (_copies ??= (Summary?.DataCopies ?? []).OrEmpty().ToLookup(copy => copy.Key))[key].FirstOrDefault();

    /// <summary>Whether it has a whole copy of a large input.</summary>
    public bool Has(string key) => CopyOf(key)?.IsWhole == true;

    private static IEnumerable<string> WholeCopies(RegionSummary summary) =>
        summary.DataCopies.OrEmpty().Where(copy => copy.IsWhole).Select(copy => copy.Key);

    public void StartClocks(DateTimeOffset heard, DateTimeOffset acked) => (HeardAt, AckedAt) = (heard, acked);

    /// <summary>Takes in a summary unless a newer one is known. Either way it was heard. <paramref name="settle"/>: how long a delegation takes to show in it.</summary>
    /// <returns>True when it says something new, or counts as having more free.</returns>
    public bool Hear(RegionSummary summary, DateTimeOffset now, TimeSpan settle)
    {
        HeardAt = now;
        WasHeard = true;
        if (Summary is not null && (summary.RegionEpoch, summary.Sequence).CompareTo((Summary.RegionEpoch, Summary.Sequence)) <= 0) return false;
        var news = Summary is null || Differ(Summary, summary);
        if (Differ(Pools?.Told ?? [], summary.Rentable))
        {
            (Pools, news) = (summary.Rentable.IsDefaultOrEmpty ? null : new PeerPools(region, summary.Rentable), true);
        }

        if (Differ(Summary?.Load?.Use ?? [], summary.Load?.Use ?? []))
        {
            var quotas = summary.Load?.Use.OrEmpty().Where(use => use.QuotaLeft is not null).ToLookup(use => use.Queue);
            (Quotas, news) = (quotas?.Count > 0 ? quotas : null, true);
        }

        (Summary, _copies) = (summary, null);
        if (news) Changes++;
        while (_recent.TryPeek(out var sent) && sent.At < now - settle)
        {
            _recentSum -= sent.Demand;
            SentDeviceMilli -= sent.DeviceMilli;
            _recent.Dequeue();
            news = true;
        }

        return news;
    }

    /// <summary>Lists are compared by their items, because each summary from a network has lists of its own.</summary>
    /// <remarks>No pass depends on the counts of tasks. A region says in its bids what it would preempt.</remarks>
    private static bool Differ(RegionSummary known, RegionSummary told) =>
        told != known with
        {
            Sequence = told.Sequence, At = told.At, NodeSizes = told.NodeSizes, Devices = told.Devices,
            Labels = told.Labels, Prices = told.Prices, Isolations = told.Isolations, Yields = told.Yields,
            Abilities = told.Abilities, NodeAbilities = told.NodeAbilities, OpenQueues = told.OpenQueues,
            Buddies = told.Buddies, HeldTeams = told.HeldTeams, Rentable = told.Rentable, Load = told.Load,
            Strikes = told.Strikes, DataCopies = told.DataCopies, TaintSets = told.TaintSets,
            BudgetsLeft = told.BudgetsLeft, DiskHold = told.DiskHold,
            LinkRates = told.LinkRates, Pending = told.Pending, Running = told.Running, GuestsHeld = told.GuestsHeld,
        }
        || Differ(known.Devices, told.Devices) || !DiskHold.HoldTheSame(known.DiskHold, told.DiskHold)
        || Differ(known.Strikes, told.Strikes) || Differ(known.HeldTeams, told.HeldTeams)
        || Differ(known.OpenQueues, told.OpenQueues) || Differ(known.LinkRates, told.LinkRates)
        || known.Isolations.IsDefault != told.Isolations.IsDefault || Differ(known.Isolations, told.Isolations)
        || known.Labels.IsDefault != told.Labels.IsDefault || Differ(known.Labels, told.Labels)
        || !AbilitySets.AreSame(known, told) || !TaintSets.AreSame(known.TaintSets, told.TaintSets)
        || (known.DataCopies != told.DataCopies && !WholeCopies(known).SequenceEqual(WholeCopies(told)));

    private static bool Differ<T>(ImmutableArray<T> known, ImmutableArray<T> told) =>
        known != told && !known.AsSpan().SequenceEqual(told.AsSpan());

    /// <summary>From a beat to its answer, most of it the newest ones; null: none was answered.</summary>
    public TimeSpan? Answers { get; private set; }

    public void Acked(DateTimeOffset sentAt, DateTimeOffset now)
    {
        WasAcked = true;
        Answers = Answers is { } before ? (before * 0.75) + ((now - sentAt) * 0.25) : now - sentAt;
        if (sentAt > AckedAt) AckedAt = sentAt;
    }

    public void Delegate(Demand demand, DateTimeOffset now)
    {
        Recall(demand);
        _recent.Enqueue((now, demand.Capacity, DeviceMilli(demand)));
        _recentSum += demand.Capacity;
        SentDeviceMilli += DeviceMilli(demand);
    }

    /// <summary>Counts work that was there before this activation.</summary>
    public void Recall(Demand demand)
    {
        Delegated += demand.Capacity;
        DelegatedDeviceMilli += DeviceMilli(demand);
        DelegatedTasks++;
    }

    public void TakeBack(Demand demand)
    {
        Delegated -= demand.Capacity;
        DelegatedDeviceMilli -= DeviceMilli(demand);
        DelegatedTasks--;
    }

    /// <summary>By its first way: which one the other region takes is not known.</summary>
    public static long DeviceMilli(Demand demand) => demand.NeedsDevices && demand.DeviceAsks()[0] is var ask ? (long)ask.Count * ask.ShareMilli : 0;
}
