using Lepton.Model;
using Lepton.Scheduling.StateMachines.Usage;
using Lepton.Scheduling.Usage;

namespace Lepton.Scheduling.Tests.StateMachines.Usage;

/// <summary>A buddy keeps a copy of the ledger, and returns it to a region that has lost its store.</summary>
public sealed class LedgerCopyTests
{
    private static readonly RegionSettings Settings = Some.Settings() with
    {
        Buddies = [Some.West], Prices = new("test", [new Price(PriceBook.Cpu, 1_000_000, null)]),
    };

    private readonly MachineHarness _buddy = new(() => new UsageMachine(Some.West, Some.Settings(Some.West)));
    private MachineHarness _home = null!;
    private bool _isBuddyAway;
    private long _charges;

    public LedgerCopyTests()
    {
        _buddy.Activate();
        StartHome(null, hour: 0);
    }

    private double Spent => _home.RowAs<UsageRow>().Totals.Spent.Sum(team => team.UsdMicros) / 1e6;

    [Fact]
    public void A_region_that_begins_empty_gets_all_its_days_back()
    {
        Charge(-70 * 24, 3);
        _buddy.Restart();

        StartHome(null, hour: 5);
        Charge(5, 6);

        Assert.Equal(4, Spent, 6);
        Assert.Equal((70 * 24) + 4, Sum(_home.Carried(UsagePageRow.Prefix).Append(_home.Stored!.Row)), 6);
        Assert.Equal((70 * 24) + 4, Sum(_buddy.Carried("mirror/us-east/")), 6);
        Assert.Equal("LedgerRecovered", Assert.Single(_home.Told).Kind);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_restore_neither_refills_a_budget_nor_charges_a_running_attempt_twice(bool isBuddyLate)
    {
        Charge(0, 1);
        var backup = _home.Stored;
        Charge(1, 3, cores: 2);
        _isBuddyAway = isBuddyLate;

        // One of the two cores is still held, and its restored node charges it from the backup on.
        StartHome(backup, hour: 4);
        Charge(1, 5);
        for (var starts = 0; starts < 9; starts++) _home.Restart();
        _isBuddyAway = false;
        _home.Pass(TimeSpan.FromMinutes(2));

        // The minute in which the copy ends is not charged again.
        Assert.Equal(1 + 4 + 2 - (1 / 60.0), Spent, 6);
        Assert.Equal(Spent, Sum(_buddy.Carried("mirror/us-east/")), 6);
    }

    [Fact]
    public void A_backup_that_was_made_while_the_buddy_was_away_is_not_counted_twice()
    {
        _isBuddyAway = true;
        _home.Restart();
        Charge(0, 2);
        var backup = _home.Stored! with { Row = _home.RowAs<UsageRow>().Behind() };
        _isBuddyAway = false;
        Charge(2, 3);

        StartHome(backup, hour: 4);
        Charge(4, 5);

        Assert.Equal(4, Spent, 6);
    }

    [Fact]
    public void A_restart_keeps_what_the_buddy_has_not_received()
    {
        Charge(0, 1);
        _isBuddyAway = true;
        Charge(1, 2);
        _isBuddyAway = false;

        _home.Restart().Pass(TimeSpan.FromMinutes(1));

        Assert.Empty(_home.Told);
        Assert.Equal(2, Sum(_buddy.Carried("mirror/us-east/")), 6);
    }

    private static double Sum(IEnumerable<Row> rows) =>
        rows.SelectMany(row => (row as UsageRow)?.Open ?? ((UsagePageRow)row).Lines).Sum(line => line.UsdMicros) / 1e6;

    private void StartHome(StoredMachine? stored, int hour)
    {
        _home = new MachineHarness(() => new UsageMachine(Some.East, Settings), stored: stored)
        {
            Agrees = sent => sent is UsageChanged ? Ack.Done : _isBuddyAway ? new Unanswered("away") : _buddy.Ask(sent),
        };
        _home.Pass(TimeSpan.FromHours(hour)).Activate();
    }

    /// <summary>Charges a dollar for each core and hour, at the end of the span.</summary>
    private void Charge(int fromHour, int toHour, int cores = 1)
    {
        var (tally, to) = (new UsageTally(), MachineHarness.Start.AddHours(toHour));
        var key = new UsageKey("nlp", "default", UsageKinds.Work, "", default);
        tally.Add(key, MachineHarness.Start.AddHours(fromHour), to, new UsageAmounts { CoreSeconds = cores });
        _home.Pass(to - _home.Now).Ask(new Charge("node/us-east/n1", ++_charges, tally.Spans));
        _home.Pass(TimeSpan.FromSeconds(20));
    }
}
