using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>What the seat has said of an activation.</summary>
internal enum Standing
{
    Claiming,
    Confirmed,
    Replaced,
}

/// <summary>This activation of a region: its row, since when it stands, and by what right it plans.</summary>
internal sealed class Tenure
{
    private RegionRow? _row;

    /// <summary>Null until the region was restored.</summary>
    public RegionRow? RowOrNone => _row;

    /// <summary>Only a restart replaces the whole row. Each other part stores its field by a setter below.</summary>
    public RegionRow Row
    {
        get => _row ?? throw new InvalidOperationException("The region was not restored yet.");
        set => _row = value;
    }

    public Epoch Epoch => Row.Epoch;

    public AnnouncedOutage Outage { set => Row = Row with { Outage = value }; }

    public ImmutableArray<LeasePromise> Promises { set => Row = Row with { Promises = value }; }

    public ImmutableArray<BuddyLease> BuddyLeases { set => Row = Row with { BuddyLeases = value }; }

    public Evacuate Evacuation { set => Row = Row with { IsEvacuated = value.IsOn, EvacuationNumber = value.Number }; }

    public ImmutableArray<NodeStrikes> Strikes { set => Row = Row with { Strikes = value }; }

    public ImmutableArray<LinkRate> LinkRates { set => Row = Row with { LinkRates = value }; }

    public ImmutableArray<PendingMove> Moves { set => Row = Row with { Moves = value }; }

    public ImmutableArray<ShareTransfer> ShareTransfers { set => Row = Row with { ShareTransfers = value }; }

    public ImmutableArray<ShareAmount> WithheldShares { set => Row = Row with { WithheldShares = value }; }

    public ImmutableArray<StoredCopy> StoredCopies { set => Row = Row with { StoredCopies = value }; }

    public DiskHold? DiskHold { set => Row = Row with { DiskHold = value }; }

    public DateTimeOffset StartedAt { get; set; }

    public Standing Standing { get; private set; } = Standing.Claiming;

    /// <summary>Nothing that an earlier activation ordered can be under way without being in the state.</summary>
    public bool IsFenced { get; set; }

    /// <summary>It may start work: nobody else does for this region, and the state is whole.</summary>
    public bool MayStart => IsFenced && Standing == Standing.Confirmed;

    public void EndOutage() => Row = Row with { Outage = null };

    public void Confirm() => Standing = Standing.Confirmed;

    /// <summary>Another activation counts from now on.</summary>
    public void Replace() => Standing = Standing.Replaced;
}
