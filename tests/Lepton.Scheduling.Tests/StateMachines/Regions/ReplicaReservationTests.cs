using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>No reservation counts on the end of a replica. The only node has four cores.</summary>
public sealed class ReplicaReservationTests
{
    private static readonly TaskTemplate s_firm = Some.Template(1000) with { Preemptible = false };
    private static readonly TaskTemplate s_replica = s_firm with { Replica = new("chat", null, TimeSpan.FromHours(1)) };

    private readonly MachineHarness _region = RegionHarness.Confirmed(
        Some.Settings() with { Fleet = [Some.East], MinimumRun = TimeSpan.Zero, ReserveAfter = TimeSpan.Zero });

    private long _version;

    public ReplicaReservationTests() => Report();

    private string Started => string.Join(' ', _region.Dispatches().Select(order => order.Run.Task.Job.Key));

    [Theory]
    [InlineData(4000, 1)]
    [InlineData(2000, 2)]
    public void A_successor_passes_a_task_or_gang_that_needs_the_capacity_of_the_old_replica(long milliCpu, int members)
    {
        Submit("old", 80, s_replica);
        var large = Some.Template(milliCpu);
        Submit("large", 90, members == 1 ? large : large with { GangSize = members }, members);

        Submit("next", 80, s_replica);

        Assert.Equal("old next", Started);
    }

    [Fact]
    public void The_successor_also_preempts_on_that_node()
    {
        Submit("old", 80, s_replica);
        Submit("batch", 1, Some.Template(3000));
        Submit("large", 90, Some.Template(4000));

        Submit("next", 80, s_replica);

        var stop = Assert.Single(_region.AllSent.Select(sent => sent.Body).OfType<StopMember>());
        Assert.Equal("batch", stop.Attempt.Task.Job.Key);
    }

    [Theory]
    [InlineData(4000, "batch old next")]
    [InlineData(3000, "batch old")]
    public void A_reservation_stays_only_if_it_fits_beside_a_replica_that_has_passed_it(long milliCpu, string started)
    {
        Submit("batch", 1, Some.Template(2000) with { Preemptible = false });
        Submit("large", 90, Some.Template(milliCpu));
        Submit("old", 100, s_replica);

        Submit("next", 80, s_replica);

        Assert.Equal(started, Started);
    }

    private void Submit(string name, int priority, TaskTemplate template, int tasks = 1)
    {
        var spec = Specs.Job(Specs.Group("only", 0, tasks, template)) with { Priority = priority };
        _region.Ask(Specs.Ready(spec, new JobId(Some.East, name)));
        _region.AnswerDispatches();
        Report();
        _region.Pass(TimeSpan.FromSeconds(3));
    }

    private void Report()
    {
        var held = _region.Dispatches()
            .Select(order => new Held(new AttemptId(order.Run.Task, 1), order.Run.Template.Demand.Capacity));
        var node = Some.Node() with { Abilities = TaskNeeds.AllOfAgents };
        _region.Ask(Specs.Says(Some.N1, ++_version, node, holds: [.. held]));
    }
}
