using Lepton.Model;
using Lepton.Scheduling.StateMachines.Nodes;

namespace Lepton.Scheduling.Tests.StateMachines.Usage;

/// <summary>A node charges the inputs that come from another region. A byte costs one micro here.</summary>
public sealed class EgressTests
{
    private static readonly RegionId Far = new("far");

    private readonly MachineHarness _node;
    private readonly Dictionary<long, Charge> _charges = [];
    private readonly List<AttemptEnded> _ends = [];
    private int _beats;
    private bool _isHeard = true;

    public EgressTests()
    {
        var settings = Some.Settings() with { ChargeEvery = new(0, 0, 30), NodeLease = TimeSpan.FromDays(9) };
        _node = new MachineHarness(() => new NodeMachine(Some.N1, settings)) { Agrees = Hear }.Activate();
        Beat();
    }

    [Fact]
    public void An_input_is_charged_once_for_all_tasks_of_a_node_and_through_a_restart()
    {
        Run(Reading(0));
        Run(Reading(1));
        _node.Restart();
        Beat();
        Run(Reading(2));

        Assert.Equal([1000, 0, 0], _ends.Select(ended => ended.End.EgressUsdMicros));
        Assert.Equal(1000, Charged());
    }

    [Fact]
    public void An_end_that_is_repeated_after_a_restart_has_the_same_egress()
    {
        _isHeard = false;
        var ended = Run(Reading(0));
        _isHeard = true;
        _node.Restart();
        Beat(ended);

        Assert.Equal([1000, 1000], _ends.Select(one => one.End.EgressUsdMicros));
        Assert.Equal(1000, Charged());
    }

    [Fact]
    public void An_attempt_that_never_began_leaves_the_charge_to_the_next()
    {
        Run(Reading(0), AttemptEnd.Bare(AttemptEndCause.NotStarted, "", MachineHarness.Start));
        Run(Reading(1));

        Assert.Equal([0, 1000], _ends.Select(ended => ended.End.EgressUsdMicros));
    }

    [Fact]
    public void Behind_a_cache_store_a_task_pays_its_share_and_its_own_object()
    {
        Run(Reading(0, sharedBy: 4) with { Input = new InputRef("s3://far/part", Far, 7) { Version = "1" } });
        Run(Reading(1, sharedBy: 4));

        Assert.Equal(250 + 7 + 250, Charged());
    }

    [Fact]
    public void Behind_a_cache_store_only_the_bytes_that_came_from_the_other_region_are_charged()
    {
        var end = Some.End() with { StartedAt = MachineHarness.Start, EndedAt = MachineHarness.Start };
        Run(Reading(0, sharedBy: 1), end with { RemoteBytes = 600 });
        Run(Reading(1, sharedBy: 1), end with { RemoteBytes = 0 });

        Assert.Equal(600, Charged());
    }

    [Fact]
    public void A_dropped_input_is_named_to_the_agent_until_it_is_gone_and_through_a_restart()
    {
        Assert.Empty(Dropped("t/a", "t/b"));
        _node.Ask(new DropInputs(["t/a", "t/c"]));
        _node.Restart();

        Assert.Equal(["t/a"], Dropped("t/a", "t/b"));
        Assert.Empty(Dropped("t/b"));
        Assert.Empty(Dropped("t/a", "t/b"));

        string[] Dropped(params string[] cached)
        {
            var beat = new AgentBeat(Some.N1, 1, ++_beats, Some.Node() with { CachedInputs = [.. cached] }, [], false);
            return [.. ((LeaseReply)_node.Ask(beat)!).DroppedInputs.OrEmpty()];
        }
    }

    [Fact]
    public void Egress_and_work_are_charged_to_the_user_of_the_job()
    {
        Run(Reading(0) with { User = "ada" });

        Assert.Equal(1000, Charged());
        Assert.All(_charges.Values.SelectMany(charge => charge.Spans), span => Assert.Equal("ada", span.Key.Caller));
    }

    private static RunSpec Reading(int index, int sharedBy = 0) => Some.Run(index, Some.Template() with
    {
        Inputs =
        [
            PinnedInput.Of("far", new("s3://far/model", 1000, "1"), Far),
            PinnedInput.Of("near", new("s3://near/model", 50, "1"), Some.East),
        ],
        Routes = [new DataRoute(Some.East, 1000, RouteBar.None) { UsdMicrosPerByte = 1, SharedBy = sharedBy }],
    });

    private AgentAttempt Run(RunSpec run, AttemptEnd? end = null)
    {
        var (attempt, start) = (new AttemptId(run.Task, 1), MachineHarness.Start);
        var granted = Assert.IsType<Granted>(_node.Ask(new Offer(attempt, run, Some.Epoch1)));
        end ??= Some.End() with { StartedAt = start, EndedAt = start };
        var ended = new AgentAttempt(attempt, granted.NodeEpoch, TaskPhase.Running, end.StartedAt, end, []);
        Beat(ended);
        return ended;
    }

    private void Beat(params AgentAttempt[] held)
    {
        var spec = Some.Node();
        _node.Ask(new AgentBeat(Some.N1, 1, ++_beats, spec, [.. held], false));
    }

    private Reply? Hear(Message message)
    {
        if (message is Charge charge) _charges[charge.Number] = charge;
        if (message is AttemptEnded ended && !_ends.Exists(one => ReferenceEquals(one, ended))) _ends.Add(ended);
        return message is AttemptEnded && !_isHeard ? null : Ack.Done;
    }

    private double Charged()
    {
        _node.Pass(TimeSpan.FromMinutes(1));
        return _charges.Values.SelectMany(charge => charge.Spans).Where(span => span.Key.Kind == UsageKinds.Egress)
            .Sum(span => span.Minutes * span.Each.UsdMicros);
    }
}
