using Lepton.Model;
using Lepton.Scheduling.StateMachines.Regions;
using Lepton.Scheduling.StateMachines.Tasks;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Roles;

/// <summary>Rank 0 is a server. The gang ends with ranks 1 and 2.</summary>
public sealed class EndsWithTests
{
    private readonly MachineHarness _region = new(() => new RegionMachine(Some.East, Some.Settings()));
    private readonly Dispatch _ofServer;

    public EndsWithTests()
    {
        var task = Role.Template(new(1, 0), new(2, 0));
        task = task with { Gang = task.Gang! with { EndsWith = new(1, 2) } };
        _region.Activate().Answer<ClaimOwnership>(RegionHarness.Seat);
        _region.Ask(Specs.Says(Some.N1, spec: Some.Node() with { Abilities = TaskNeeds.AllOfAgents }));
        _region.Ask(Specs.Ready(Specs.Job(Specs.Group("main", 0, 3, task))));
        _region.AnswerDispatches();
        _ofServer = Sent<Dispatch>()[0];
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_server_stops_when_the_whole_role_has_exited_and_the_role_succeeds_last(bool isLost)
    {
        Exit(1);
        if (isLost) _region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.NodeLost, TimeSpan.Zero));
        Assert.Empty(Sent<SettleMember>());

        Exit(2);
        Assert.Equal([new(Some.Attempt(1, 0), false) { Stops = true }], Sent<SettleMember>());

        _region.Ask(new TaskSettled(Some.Task(0)));
        Assert.Equal([new(Some.Attempt(1, 1), false), new(Some.Attempt(1, 2), false)], Sent<SettleMember>()[1..]);
    }

    [Fact]
    public void All_start_again_if_a_member_of_the_role_is_lost()
    {
        Exit(1);
        _region.Ask(RegionHarness.Waits(2, 1, AttemptEndCause.NodeLost, TimeSpan.Zero));

        Assert.Equal([new(Some.Attempt(1, 1), Restarts: true)], Sent<SettleMember>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_server_succeeds_whether_it_still_runs_or_waits_again(bool waits)
    {
        var task = new MachineHarness(() => new TaskMachine(Some.Task(), Some.East, Some.Settings())).Activate();
        task.Ask(_ofServer);
        task.Answer<Offer>(new Granted(Some.Epoch1));
        var ended = new AttemptEnded(Some.Attempt(), Some.End(AttemptEndCause.Preempted), Some.N1);
        if (waits) task.Ask(ended);

        task.Ask(new SettleMember(Some.Attempt(), false) { Stops = true });
        if (!waits) Assert.Equal(AttemptEndCause.StoppedEarly, task.Restart().Waiting<StopAttempt>().Cause);
        if (!waits) task.Ask(ended);

        Assert.Equal(TaskPhase.Succeeded, task.Waiting<TaskEnded>().Phase);
    }

    private void Exit(int rank) =>
        _region.Ask(new MemberExited(Some.Attempt(1, rank), _ofServer.Run.Gang!, new(Some.Task(rank))));

    private List<T> Sent<T>() => [.. _region.AllSent.Select(sent => sent.Body).OfType<T>().Distinct()];
}
