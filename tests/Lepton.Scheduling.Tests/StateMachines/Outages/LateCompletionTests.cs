using Lepton.Model;
using Lepton.Scheduling.StateMachines.Nodes;
using Lepton.Scheduling.StateMachines.Tasks;

namespace Lepton.Scheduling.Tests.StateMachines.Outages;

/// <summary>Work that completed while its node was lost does not run again, and is charged for its own time.</summary>
public sealed class LateCompletionTests
{
    private static readonly RegionSettings s_settings = Some.Settings() with { ChargeEvery = TimeSpan.FromMinutes(1) };
    private static readonly TimeSpan s_silence = s_settings.NodeLease + s_settings.LeaseMargin;
    private static readonly AttemptEnd s_completed = Some.End() with { EndedAt = MachineHarness.Start.AddSeconds(7) };

    private static readonly AgentAttempt s_running =
        new(Some.Attempt(), Some.Epoch1, TaskPhase.Running, MachineHarness.Start, null, []);

    private readonly MachineHarness _node = new MachineHarness(() => new NodeMachine(Some.N1, s_settings), s_settings)
    {
        Agrees = static message => message is AttemptEnded or AttemptStarted ? null : Ack.Done,
    }.Activate();

    private readonly MachineHarness _task = new MachineHarness(
        () => new TaskMachine(Some.Task(), Some.East, s_settings)) { Agrees = static _ => Ack.Done }.Activate();

    private long _beats;

    private NodePhase Phase => _node.RowAs<NodeRow>().Phase;

    private TaskRow Task => _task.RowAs<TaskRow>();

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void A_completion_replaces_the_expiry_before_the_node_takes_work(bool heardStart, bool restarts)
    {
        Expire(heardStart);
        Assert.Equal((TaskPhase.Pending, 1), (Task.Phase, Task.Retries));
        if (restarts) _node.Restart();

        var uploading = Beat(s_running with { HasExited = true });
        var ended = Beat(s_running with { End = s_completed });
        Assert.Equal((0, 0, NodePhase.Joining), (uploading.Stop.Length, ended.Forget.Length, Phase));
        Relay();

        Assert.Equal(TaskPhase.Succeeded, Task.Phase);
        Assert.Equal(AttemptEndCause.Completed, Assert.Single(Task.Attempts).End!.Cause);
        Assert.Contains(_task.AllSent, sent => sent.Body is TaskEnded { Phase: TaskPhase.Succeeded });
        Assert.Single(Beat(s_running with { End = s_completed }).Forget);
        Assert.Equal((NodePhase.Ready, true), (Phase, _node.RowAs<NodeRow>().Expired.IsDefaultOrEmpty));
        Assert.Equal(7, ChargedSeconds(), 6);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_pool_waits_for_the_files_of_an_expired_attempt_but_not_for_ever(bool returns)
    {
        var replace = new RetireNode(Some.N1, MachineEnd.Replaced);
        Expire();
        Assert.IsType<Refused>(_node.Pass(TimeSpan.FromMinutes(4)).Ask(replace));

        if (returns)
        {
            Beat(s_running);
            Assert.IsType<Refused>(_node.Ask(replace));
            Beat();
        }
        else
        {
            _node.Pass(TimeSpan.FromMinutes(1));
        }

        Assert.True(Assert.IsType<NodeRetired>(_node.Ask(replace)).IsEmpty);
    }

    [Fact]
    public void The_agent_may_return_before_the_task_has_heard_of_the_expiry()
    {
        Start(heardStart: true);
        _node.Pass(s_silence);

        Assert.Empty(Beat(s_running with { HasExited = true }).Stop);
        Relay();
        Beat(s_running with { End = s_completed });
        Relay();

        Assert.Equal(TaskPhase.Succeeded, Task.Phase);
    }

    [Fact]
    public void A_completion_does_not_count_once_the_next_attempt_is_placed()
    {
        Expire();
        _task.Ask(Some.Dispatch(order: 2, node: Some.N2));

        Beat(s_running with { End = s_completed });
        Relay();

        Assert.Equal((TaskPhase.Leased, AttemptEndCause.LeaseExpired), (Task.Phase, Task.Attempts[0].End!.Cause));
        Assert.Single(Beat(s_running with { End = s_completed }).Forget);
        Assert.Equal(NodePhase.Ready, Phase);
    }

    [Theory]
    [InlineData("another node")]
    [InlineData("a failure")]
    [InlineData("a map's worker")]
    [InlineData("cancelled")]
    public void Other_late_ends_do_not_count(string what)
    {
        var map = what == "a map's worker" ? new MapSpec(MapItems.Count) { Count = 4 } : null;
        Expire(template: Some.Template() with { Map = map });
        if (what == "cancelled") _task.Ask(new CancelTask(Some.Task(), "", false));
        var end = what == "a failure" ? Some.End(AttemptEndCause.ExitNonZero, 1) : s_completed;

        var reply = _task.Ask(new AttemptEnded(Some.Attempt(), end, what == "another node" ? Some.N2 : Some.N1));

        Assert.IsType<Stale>(reply);
        Assert.Equal(AttemptEndCause.LeaseExpired, Task.Current!.End!.Cause);
    }

    [Fact]
    public void An_attempt_that_still_runs_is_killed_and_the_node_is_ready_at_once()
    {
        Expire();

        Assert.Single(Beat(s_running).Stop);
        Assert.Equal((NodePhase.Ready, true), (Phase, _node.RowAs<NodeRow>().Expired.IsDefaultOrEmpty));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_endless_upload_or_a_silent_owner_keeps_the_node_idle_for_a_bounded_time(bool uploads)
    {
        Expire();
        var held = uploads ? s_running with { HasExited = true } : s_running with { End = s_completed };
        var returnedAt = _node.Now;

        for (Beat(held); Phase == NodePhase.Joining && _node.Now < returnedAt.AddHours(1); Beat(held))
        {
            _node.Pass(TimeSpan.FromSeconds(1));
        }

        var limit = s_settings.NodeLease + (uploads ? ExpiredAttempts.UploadLimit : TimeSpan.Zero);
        Assert.InRange(_node.Now - returnedAt, limit - TimeSpan.FromSeconds(1), limit);
        Assert.Equal((NodePhase.Ready, false), (Phase, _node.HasWaiting<AttemptEnded>()));
    }

    [Fact]
    public void A_node_that_restarts_and_loses_its_agent_charges_the_work_that_it_had_reported()
    {
        Start(heardStart: false);
        Beat(s_running with { End = s_completed });
        Assert.Equal(Ack.Done, _task.Ask(_node.Waiting<AttemptEnded>()));

        _node.Restart().Pass(s_silence);
        Assert.Null(_node.Waiting<AttemptEnded>().End.StartedAt);
        Relay();

        Assert.Equal(7, ChargedSeconds(), 6);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_late_copy_of_an_offer_does_not_charge_its_attempt_again(bool restarts)
    {
        _task.Ask(Some.Dispatch());
        _task.Ask(new AttemptEnded(Some.Attempt(), s_completed, Some.N1));
        Beat();
        _node.Ask(new Offer(Some.Attempt(), Some.Run(), Some.Epoch1));

        _node.Ask(new StopAttempt(Some.Attempt(), AttemptEndCause.LeaseExpired, false));
        if (restarts) _node.Restart().Pass(s_silence);
        Relay();

        Assert.Equal(0, ChargedSeconds());
    }

    [Fact]
    public void Nor_does_it_when_node_and_agent_restart_before_the_task_has_refused_it()
    {
        _task.Ask(Some.Dispatch());
        _task.Ask(new AttemptEnded(Some.Attempt(), s_completed, Some.N1));
        _node.Pass(TimeSpan.FromMinutes(1));
        Beat();
        _node.Ask(new Offer(Some.Attempt(), Some.Run(), Some.Epoch1));

        _node.Restart().Ask(new AgentBeat(Some.N1, 2, 1, Some.Node(), [], false));
        Relay();

        Assert.Equal(0, ChargedSeconds());
    }

    [Fact]
    public void A_guest_tells_such_a_node_when_the_attempt_ran()
    {
        var guest = new MachineHarness(() => new GuestMachine(Some.Task(), Some.West, Some.Settings(Some.West)));
        guest.Activate().Ask(new GuestOffer(Some.Attempt(), Some.Run()));
        guest.Ask(new Dispatch(Some.Run(), Some.West, Some.W1, Some.Epoch1, 1));
        guest.Ask(new AttemptEnded(Some.Attempt(), s_completed, Some.W1));

        var expiry = AttemptEnd.Bare(AttemptEndCause.LeaseExpired, "", guest.Now);
        var reply = guest.Ask(new AttemptEnded(Some.Attempt(), expiry, Some.W1));

        Assert.Equal((MachineHarness.Start, s_completed.EndedAt), Assert.IsType<Stale>(reply).Ran);
    }

    [Fact]
    public void An_attempt_that_loses_its_lease_before_it_starts_uses_no_retry()
    {
        _node.Pass(TimeSpan.FromSeconds(1));
        Start(heardStart: false, Some.Template(retry: RetryPolicy.Default with { Max = 0 }));

        var end = AttemptEnd.Bare(AttemptEndCause.LeaseExpired, "stopped before it was started", _node.Now);
        Beat(s_running with { StartedAt = null, End = end });
        Relay();

        Assert.Equal((TaskPhase.Pending, 0), (Task.Phase, Task.Retries));
    }

    private void Start(bool heardStart, TaskTemplate? template = null)
    {
        Beat();
        _task.Ask(Some.Dispatch(template: template));
        _node.Ask(new Offer(Some.Attempt(), Some.Run(), Some.Epoch1));
        Assert.Single(Beat().Assign);
        if (heardStart) Beat(s_running);
    }

    private void Expire(bool heardStart = true, TaskTemplate? template = null)
    {
        Start(heardStart, template);
        _node.Pass(s_silence);
        Relay();
    }

    private LeaseReply Beat(params AgentAttempt[] held) =>
        Assert.IsType<LeaseReply>(_node.Ask(new AgentBeat(Some.N1, 1, ++_beats, Some.Node(), [.. held], false)));

    /// <summary>Takes the node's report of an end to the task, and the reply back.</summary>
    private void Relay() => _node.Answer<AttemptEnded>(_task.Ask(_node.Waiting<AttemptEnded>())!);

    private double ChargedSeconds() => _node.Pass(TimeSpan.FromMinutes(3)).AllSent.Select(sent => sent.Body)
        .OfType<Charge>().DistinctBy(charge => charge.Number).SelectMany(charge => charge.Spans)
        .Sum(span => span.Minutes * span.Each.CoreSeconds);
}
