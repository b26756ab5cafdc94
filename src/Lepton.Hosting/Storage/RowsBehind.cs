using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// Rewrites the rows of a store that has gone back in time. The region goes on behind the epochs and attempts that
/// others may have seen, and its nodes refuse orders from before.
/// </summary>
internal sealed class RowsBehind
{
    private Epoch _epoch = Epoch.None;

    /// <summary>The rows to rewrite, in this order.</summary>
    public static IReadOnlyList<string> Prefixes { get; } = ["region/", "node/", "usage/", "seat/"];

    public StoredMachine Of(StoredMachine stored)
    {
        if (stored.Row is NodeRow node) return stored with { Row = node.Behind(_epoch) };
        if (stored.Row is UsageRow ledger) return stored with { Row = ledger.Behind() };
        if (stored.Row is SeatRow seat) return stored with { Row = seat with { IsConfirmed = false } };
        if (stored.Row is not RegionRow region) return stored;
        var behind = region.Behind(Epoch.None);
        _epoch = behind.Epoch;
        return stored with { Row = behind };
    }
}
