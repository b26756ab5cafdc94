using Lepton.Model;
using Lepton.Scheduling.StateMachines.Nodes;
using Lepton.Scheduling.StateMachines.Tasks;

namespace Lepton.Scheduling.Tests.StateMachines.Outages;

/// <summary>An outage costs no healthy node, and nobody is charged for an attempt that has died in it.</summary>
public sealed class OutageCostTests
{
    private static readonly RegionSettings s_settings = Some.Settings() with { ChargeEvery = TimeSpan.FromSeconds(30) };
    private static readonly TimeSpan s_weekend = TimeSpan.FromHours(48), s_minute = TimeSpan.FromMinutes(1);

    private static readonly AgentAttempt s_running =
        new(Some.Attempt(), Some.Epoch1, TaskPhase.Running, MachineHarness.Start, null, []);

    private readonly MachineHarness _node;

    private readonly MachineHarness _task = new MachineHarness(
        () => new TaskMachine(Some.Task(), Some.East, s_settings)) { Agrees = static _ => Ack.Done }.Activate();

    private bool _isStarting;
    private long _beats;

    public OutageCostTests() => _node = new MachineHarness(NewNode, s_settings)
    {
        Agrees = static message => message is AttemptEnded ? null : Ack.Done,
    }.Activate();

    /// <summary>A core costs one micro a second.</summary>
    private double TaskSeconds => _task.RowAs<TaskRow>().SpentUsdMicros;

    [Fact]
    public void A_lost_node_is_charged_until_the_end_of_its_lease()
    {
        Run(100);

        _node.Pass(s_minute);

        AssertCharged(115);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_power_cut_is_charged_for_one_lease_after_the_last_charge(bool agentReturns)
    {
        Run(100);

        // The region comes back twice, and each time cannot be reached for a long while.
        _isStarting = true;
        for (var i = 0; i < 2; i++) _node.Restart().Pass(TimeSpan.FromHours(1));
        _node.Ask(new ListenerIsUp());
        if (agentReturns)
        {
            Beat(s_running with { HasExited = true });
            Beat(s_running with { End = AttemptEnd.Bare(AttemptEndCause.NodeLost, "restarted", _node.Now) });
        }

        _node.Pass(s_minute);

        AssertCharged(90 + 15);
    }

    [Fact]
    public void An_attempt_that_has_run_through_the_outage_is_charged_for_all_of_it()
    {
        Run(100);
        _isStarting = true;
        _node.Restart().Pass(TimeSpan.FromSeconds(900));

        Beat(s_running with { End = Some.End() with { EndedAt = _node.Now } });

        AssertCharged(1000);
    }

    [Fact]
    public void A_node_is_not_given_up_before_its_agent_could_connect()
    {
        Run(1);
        _isStarting = true;
        _node.Restart().Pass(5 * s_minute).Ask(new ListenerIsUp());

        _node.Pass(s_settings.NodeLease + s_settings.LeaseMargin - TimeSpan.FromSeconds(1));
        Assert.False(_node.HasWaiting<AttemptEnded>());

        _node.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(NodePhase.Lost, _node.RowAs<NodeRow>().Phase);
    }

    [Fact]
    public void An_attempt_in_a_lost_region_is_charged_until_its_silence_and_later_as_its_node_says()
    {
        _task.Ask(Some.DispatchTo(Some.West) with { UsdMicrosPerHour = 3600 });
        _task.Ask(new AttemptStarted(Some.Attempt(), Some.W1, MachineHarness.Start));
        _task.Pass(s_weekend).Ask(new DelegationLost(Some.Task(), Some.West) { HeardAt = MachineHarness.Start });
        Assert.Equal(15, TaskSeconds, 6);

        var pausedAt = MachineHarness.Start + s_minute;
        var end = Some.End(AttemptEndCause.Superseded) with { EndedAt = _task.Now, RanUntil = pausedAt };
        for (var i = 0; i < 2; i++) Assert.IsType<Stale>(_task.Ask(new AttemptEnded(Some.Attempt(), end, Some.W1)));

        Assert.Equal(60, TaskSeconds, 6);
        Assert.Equal(AttemptEndCause.LeaseExpired, _task.RowAs<TaskRow>().Current!.End!.Cause);
    }

    private NodeMachine NewNode()
    {
        var node = new NodeMachine(Some.N1, s_settings);
        if (_isStarting) node.AwaitListener();
        return node;
    }

    private void Run(int seconds)
    {
        Beat();
        _task.Ask(Some.Dispatch() with { UsdMicrosPerHour = 3600 });
        _node.Ask(new Offer(Some.Attempt(), Some.Run(), Some.Epoch1));
        Beat();
        Beat(s_running);
        for (var second = 0; second < seconds; second++)
        {
            _node.Pass(TimeSpan.FromSeconds(1));
            Beat(s_running);
        }
    }

    private void Beat(params AgentAttempt[] held) =>
        _node.Ask(new AgentBeat(Some.N1, 1, ++_beats, Some.Node(), [.. held], false));

    private void AssertCharged(double seconds)
    {
        _node.Answer<AttemptEnded>(_task.Ask(_node.Waiting<AttemptEnded>())!);
        var charges = _node.Pass(3 * s_minute).AllSent.Select(sent => sent.Body).OfType<Charge>();
        var spans = charges.DistinctBy(charge => charge.Number).SelectMany(charge => charge.Spans);
        Assert.Equal(seconds, spans.Sum(span => span.Minutes * span.Each.CoreSeconds), 6);
        Assert.Equal(seconds, TaskSeconds, 6);
    }
}
