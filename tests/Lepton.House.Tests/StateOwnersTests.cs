using Microsoft.CodeAnalysis.CSharp;

namespace Lepton.House.Tests;

/// <summary>Each piece of a region's state is changed only by the file that declares it, or by its owner.</summary>
public sealed class StateOwnersTests
{
    /// <summary>The owner of a type's members, or of one member. What has no row is changed by no other file.</summary>
    private static readonly Dictionary<string, string> s_owners = new()
    {
        ["Auction"] = "AuctionRules",
        ["Auction.PatientUntil"] = "Auctioneer",
        ["Auction.SeenIn"] = "Auctioneer",
        ["Auction.Shape"] = "Auctioneer",
        ["BadRegions"] = "PeerContact",
        ["BidState"] = "ClaimHost",
        ["BidState.Bid"] = "Bidder",
        ["BidState.Estimate"] = "Bidder",
        ["BuddyTable"] = "BuddyTakeover",
        ["BuddyTable.Leases"] = "BuddyLeases",
        ["BuddyTable.LessorSince"] = "BuddyLeases",
        ["CopyTable"] = "CopyBuyer",
        ["FleetLoad"] = "ShortestFirst",
        ["FleetShares"] = "ShareMoves",
        ["FleetShares.Elsewhere"] = "ShareReporter",
        ["GangMembership"] = "GangGate",
        ["Guest"] = "PeerContact",
        ["Guest.IsTakenBack"] = "GuestRules",
        ["HostedClaims"] = "ClaimHost",
        ["HostedClaims.StandIns"] = "ClaimExchange",
        ["IClaimView.Auctions"] = "AuctionRules",
        ["INotesView.StalledArrays"] = "ArrayGrowth",
        ["NodeLedger.AddIdle"] = "IdleRegion",
        ["NodeLedger.Apply"] = "NodeChanges",
        ["NodeLedger.Load"] = "Restorer",
        ["NodeLedger.Offer"] = "PlacedTaskTable",
        ["NodeLedger.OfferOnTrial"] = "Trial",
        ["NodeLedger.Unoffer"] = "PlacedTaskTable",
        ["NodePrefetch"] = "Prefetcher",
        ["PendingStop"] = "PlacedTaskTable",
        ["PendingStop.StopsBy"] = "SaveStops",
        ["PlacedTask"] = "TaskNews",
        ["PlacedTask.Allocation"] = "Workloads",
        ["PlacedTask.Before"] = "JobUpdates",
        ["PlacedTask.Bids"] = "Auctioneer",
        ["PlacedTask.Devices"] = "PlacedTaskTable",
        ["PlacedTask.HasSucceeded"] = "FailureTable",
        ["PlacedTask.Learns"] = "PlacedTaskTable",
        ["PlacedTask.Priority"] = "PlacedTaskTable",
        ["PlacedTask.QueueName"] = "PlacedTaskTable",
        ["PlacedTask.Update"] = "PlacedTaskTable",
        ["PlacedTaskTable"] = "SaveStops",
        ["QueueUsage.Charge"] = "PlacedTaskTable",
        ["QueueUsage.ChargeOnTrial"] = "Trial",
        ["QueueUsage.Release"] = "PlacedTaskTable",
        ["QueueUsage.Take"] = "PlacedTaskTable",
        ["QuotaCharge"] = "PlacedTaskTable",
        ["ReservationTable"] = "Commit",
        ["RestartPlaces"] = "GangRestarts",
        ["SetupFailures"] = "SetupWaits",
        ["TaskCost"] = "TaskNews",
        ["TaskDelegation"] = "PeerContact",
        ["TaskDelegation.Superseded"] = "JobIntake",
        ["TaskMove"] = "TaskMoves",
        ["TaskReports"] = "ProgressReports",
        ["TaskSaves"] = "TaskNews",
        ["TaskWatch"] = "StallWatch",
        ["TaskWatch.IdleTold"] = "IdleWork",
        ["Tenure.BuddyLeases"] = "BuddyLeases",
        ["Tenure.DiskHold"] = "DiskHolds",
        ["Tenure.Evacuation"] = "EvacuationOrders",
        ["Tenure.IsFenced"] = "NodeFences",
        ["Tenure.LinkRates"] = "LinkRates",
        ["Tenure.Moves"] = "TaskMoves",
        ["Tenure.Outage"] = "Announcement",
        ["Tenure.Promises"] = "PeerLeases",
        ["Tenure.Row"] = "Restarts",
        ["Tenure.ShareTransfers"] = "FleetShares",
        ["Tenure.StartedAt"] = "RegionMachine",
        ["Tenure.StoredCopies"] = "CacheStore",
        ["Tenure.Strikes"] = "StrikeTable",
        ["Tenure.WithheldShares"] = "FleetShares",
    };

    private static readonly (string Piece, string File)[] s_changes =
    [
        .. StateChanges.Sources.SelectMany(tree =>
            StateChanges.In(tree, StateChanges.Project).Distinct().Select(piece => (piece, StateChanges.NameOf(tree)))),
    ];

    [Fact]
    public void Only_its_owner_changes_a_piece() => AssertNone(
        from change in s_changes
        where !MayChange(change.Piece, change.File)
        select $"{change.File} changes {change.Piece}.");

    [Fact]
    public void Every_listed_file_changes_its_piece() => AssertNone(
        from row in s_owners
        where !s_changes.Any(change => change.File == row.Value && RowOf(change.Piece) == row.Key)
        select $"{row.Value} no longer changes {row.Key}.");

    /// <summary>All other files have read-only views of these types.</summary>
    [Theory]
    [InlineData("RegionState", "BadNodes BadRegions IdleRegion RegionMachine RegionRanking ReservationTable")]
    [InlineData("ReservationTable", "Commit RegionState")]
    [InlineData("GuestTable", "Dispatcher RegionMachine RegionState Restorer TaskNews")]
    [InlineData(
        "PlacedTaskTable",
        "BuddyTakeover Commit Dispatcher GangGate JobUpdates NodeChanges NodeFences RegionState ReservationExpiry "
        + "Restorer RoomOffers SaveStops")]
    public void Only_these_files_name(string type, string files) => Assert.Equal(files, string.Join(' ', (
        from tree in StateChanges.Sources
        where StateChanges.NameOf(tree) != type && tree.GetRoot().DescendantTokens().Any(token => token.Text == type)
        select StateChanges.NameOf(tree)).Order(StringComparer.Ordinal)));

    [Theory]
    [InlineData("task.Quota.IsLeaving = true;", "QuotaCharge.IsLeaving")]
    [InlineData("var saves = task.Saves; int n; (saves.SavedSet, n) = (null, 1);", "TaskSaves.SavedSet")]
    [InlineData("task.Priority++;", "PlacedTask.Priority")]
    [InlineData("var all = state.Auctions; all.Remove(task.Task);", "IClaimView.Auctions")]
    [InlineData("state.Auctions[task.Task] = null;", "IClaimView.Auctions")]
    [InlineData("state.QueueUsage.Charge(0, task.Shape, []);", "QueueUsage.Charge")]
    public void Finds_a_planted_change(string code, string piece)
    {
        var planted = CSharpSyntaxTree.ParseText($$"""
            namespace Lepton.Scheduling.StateMachines.Regions.State;
            class Planted { void Act(IClaimView state, PlacedTask task) { {{code}} } }
            """);

        Assert.Equal([piece], StateChanges.In(planted, StateChanges.Project.AddSyntaxTrees(planted)));
        Assert.False(MayChange(piece, "Planted"));
    }

    private static void AssertNone(IEnumerable<string> faults) =>
        Assert.False(faults.Any(), string.Join(Environment.NewLine, faults));

    private static string RowOf(string piece) => s_owners.ContainsKey(piece) ? piece : piece.Split('.')[0];

    private static bool MayChange(string piece, string file) => s_owners.GetValueOrDefault(RowOf(piece)) == file;
}
