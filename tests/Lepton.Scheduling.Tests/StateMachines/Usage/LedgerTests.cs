using Lepton.Model;
using Lepton.Scheduling.StateMachines.Nodes;
using Lepton.Scheduling.StateMachines.Usage;
using Lepton.Scheduling.Usage;

namespace Lepton.Scheduling.Tests.StateMachines.Usage;

/// <summary>Nodes charge what their attempts hold, and the ledger counts it once, at the prices of its time.</summary>
public sealed class LedgerTests
{
    private static readonly UsageKey Key = new("nlp", "default", UsageKinds.Work, "", default);
    private static readonly DateTimeOffset Start = MachineHarness.Start;
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly MachineHarness _ledger;
    private RegionSettings _settings = Priced(Some.Settings(), 1) with
    {
        ChargeEvery = TimeSpan.FromSeconds(30), NodeLease = TimeSpan.FromDays(9), UsageHalfLife = Hour,
    };

    private long _charges;

    public LedgerTests() => _ledger = new MachineHarness(() => new UsageMachine(Some.East, _settings))
    {
        Agrees = static _ => Ack.Done,
    }.Activate();

    private UsageRow Row => _ledger.RowAs<UsageRow>();

    [Fact]
    public void An_attempt_is_charged_while_it_runs_and_in_all_for_its_own_time_through_a_restart()
    {
        var node = new MachineHarness(() => new NodeMachine(Some.N1, _settings))
        {
            Agrees = static message => message is Charge ? null : Ack.Done,
        }.Activate();
        var (beats, started) = (0, Start.AddSeconds(2));
        void Beat(params AgentAttempt[] held) =>
            node.Ask(new AgentBeat(Some.N1, 1, ++beats, Some.Node(), [.. held], false));
        void Run(int seconds)
        {
            for (var i = 0; i < seconds; i++)
            {
                node.Pass(TimeSpan.FromSeconds(1));
                if (!node.HasWaiting<Charge>()) continue;
                _ledger.Ask(node.Answer<Charge>(Ack.Done));
                _ledger.Pass(TimeSpan.FromSeconds(1));
            }
        }

        Beat();
        node.Ask(new Offer(Some.Attempt(), Some.Run(0, Some.Template(2000)), Some.Epoch1));
        var running = new AgentAttempt(Some.Attempt(), Some.Epoch1, TaskPhase.Running, started, null, []);
        Beat(running);
        Run(61);
        Assert.Equal(2 * 58, Assert.Single(Row.Open).Amounts.CoreSeconds, 6);

        // The answer to the last charge is not stored, so the node repeats it. The end comes late.
        node.Restart();
        Beat(running);
        Run(70);
        Beat(running with { End = Some.End() with { StartedAt = started, EndedAt = started.AddSeconds(90) } });
        Run(31);

        var line = Assert.Single(Row.Open);
        Assert.Equal(2 * 90, line.Amounts.CoreSeconds, 6);
        Assert.Equal(1, line.Amounts.Attempts);
        Assert.Equal(2 * 90 / 3600.0 * 1e6, line.UsdMicros, 3);
    }

    [Fact]
    public void A_late_charge_has_the_prices_of_its_time_also_when_they_changed_over_a_restart()
    {
        _ledger.Pass(Hour - TimeSpan.FromSeconds(20));
        _settings = Priced(_settings, 5);
        _ledger.Restart().Pass(2 * Hour);

        Charge(Start, Start + (3 * Hour));

        Assert.Equal((1 + 5 + 5) * 1e6, Assert.Single(Row.Open).UsdMicros, 3);
    }

    [Theory]
    [InlineData("L4", 7)]
    [InlineData("", 1)]
    public void A_team_pays_the_rent_only_for_what_has_no_price(string model, int usd)
    {
        var tally = new UsageTally();
        var held = new UsageAmounts { CoreSeconds = 1, DeviceSeconds = model == "" ? 0 : 1 };
        tally.Add(Key with { Model = model, Rent = 7_000_000 }, Start, Start + Hour, held);

        _ledger.Pass(Hour).Ask(new Charge("node/us-east/n1", 1, tally.Spans));

        Assert.Equal(usd * 1e6, Assert.Single(Row.Totals.Spent).UsdMicros, 3);
    }

    [Fact]
    public void A_day_leaves_the_head_on_a_page_and_a_month_begins_at_zero()
    {
        var february = Start.AddMonths(1);
        _ledger.Pass(february - Start - Hour);
        Charge(february - (3 * Hour), february - Hour);
        Assert.Equal(2e6, Assert.Single(Row.Totals.Spent).UsdMicros, 3);

        _ledger.Pass(5 * Hour);
        Charge(february - Hour, february + (4 * Hour));

        Assert.Equal(1, Row.Pages);
        Assert.Equal(UsageLine.DayOf(february), Assert.Single(Row.Open).Day);
        Assert.Equal(4e6, Assert.Single(Row.Totals.Spent).UsdMicros, 3);
    }

    [Fact]
    public void An_attempt_is_free_if_its_agent_never_reports_a_start()
    {
        var settings = _settings with { NodeLease = TimeSpan.FromSeconds(15) };
        var node = new MachineHarness(() => new NodeMachine(Some.N1, settings)) { Agrees = static _ => Ack.Done };
        node.Activate().Ask(new AgentBeat(Some.N1, 1, 1, Some.Node(), [], false));
        node.Ask(new Offer(Some.Attempt(), Some.Run(), Some.Epoch1));

        node.Pass(TimeSpan.FromSeconds(5)).Restart().Pass(TimeSpan.FromMinutes(2));

        Assert.Empty(node.RowAs<NodeRow>().Grants);
        Assert.DoesNotContain(node.AllSent, sent => sent.Body is Charge);
    }

    [Fact]
    public void A_lost_agent_whose_clock_is_ahead_causes_no_refund()
    {
        var settings = _settings with { NodeLease = TimeSpan.FromSeconds(45) };
        var node = new MachineHarness(() => new NodeMachine(Some.N1, settings)) { Agrees = static _ => Ack.Done };
        node.Activate().Ask(new AgentBeat(Some.N1, 1, 1, Some.Node(), [], false));
        node.Ask(new Offer(Some.Attempt(), Some.Run(), Some.Epoch1));
        var running = new AgentAttempt(Some.Attempt(), Some.Epoch1, TaskPhase.Running, Start + Hour, null, []);
        node.Ask(new AgentBeat(Some.N1, 1, 2, Some.Node(), [running], false));

        node.Pass(TimeSpan.FromSeconds(31)).Restart().Pass(TimeSpan.FromMinutes(5));

        Assert.Empty(node.RowAs<NodeRow>().Grants);
        var spans = node.AllSent.Select(sent => sent.Body).OfType<Charge>().SelectMany(charge => charge.Spans).ToList();
        Assert.NotEmpty(spans);
        Assert.Equal(0, spans.Sum(span => span.Minutes * span.Each.CoreSeconds), 6);
    }

    [Fact]
    public void Recent_usage_is_a_mean_that_halves_with_each_half_life()
    {
        double Cores() => Row.Totals.Recent.Single(used => used.Resource == "cpu").Mean / 1000;
        _ledger.Pass(Hour);
        Charge(Start, Start + Hour);
        Assert.Equal(0.5, Cores(), 3);

        _ledger.Pass(Hour).Restart();

        Assert.Equal(0.25, Cores(), 3);
    }

    [Fact]
    public void Each_mark_of_a_budget_is_told_once()
    {
        _settings = _settings with { Budgets = [new(new TenantId("nlp"), 10_000_000, BudgetAction.Hold, 0.8)] };
        _ledger.Restart();

        for (var hour = 0; hour < 12; hour++)
        {
            _ledger.Pass(Hour);
            Charge(Start.AddHours(hour), Start.AddHours(hour + 1));
        }

        Assert.Equal(["BudgetLow", "BudgetExhausted"], _ledger.Told.Select(told => told.Kind));
        Assert.Equal(
            "Team nlp has spent $10.00 of its monthly $10.00 in us-east. Its work there is held.",
            _ledger.Told[1].Text);
    }

    private static RegionSettings Priced(RegionSettings settings, int usd) =>
        settings with { Prices = new("test", [new Price(PriceBook.Cpu, usd * 1_000_000L, null)]) };

    /// <summary>Charges one core.</summary>
    private void Charge(DateTimeOffset from, DateTimeOffset to)
    {
        var tally = new UsageTally();
        tally.Add(Key, from, to, new UsageAmounts { CoreSeconds = 1 });
        Assert.Equal(Ack.Done, _ledger.Ask(new Charge("node/us-east/n1", ++_charges, tally.Spans)));
    }
}
