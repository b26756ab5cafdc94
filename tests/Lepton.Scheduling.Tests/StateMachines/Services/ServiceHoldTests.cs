using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Services;

/// <summary>What a service does while its replicas fail, or its region cannot start them.</summary>
public sealed class ServiceHoldTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_failing_first_revision_at_zero_waits_for_a_request_or_a_change(bool isRequest)
    {
        var service = new PlayedService();
        service.Change(next =>
            next.WithRevision(PlayedService.Spec()) with { Rules = new() { Min = 0 }, Regions = [Some.East] });
        for (var i = 0; i < 3; i++) FailAll(service);
        service.Machine.Restart().Pass(TimeSpan.FromMinutes(10));
        Assert.Equal("", service.Replicas);
        Assert.Contains("on a request or a change", service.Status.Waits);

        if (isRequest) service.Load(1, seconds: 1);
        else service.Change(next => next);

        service.Load(0, seconds: 10);
        Assert.Equal("1 waits", service.Replicas);
        FailAll(service);
        Assert.Equal("", service.Replicas);
    }

    [Fact]
    public void A_request_since_the_last_sample_keeps_a_replica_that_has_just_started()
    {
        var service = new PlayedService();
        var rules = new ServiceRules { Min = 0, Steady = TimeSpan.Zero, ScaleDownAfter = TimeSpan.FromSeconds(5) };
        service.Change(next => next.WithRevision(PlayedService.Spec()) with { Rules = rules, Regions = [Some.East] });
        service.Load(0, seconds: 20);

        service.Load(1, seconds: 0);
        service.Tell(service.Newest);
        service.Load(1, seconds: 2);

        Assert.Equal("1 ready", service.Replicas);
    }

    [Fact]
    public void Replicas_that_fail_together_count_once_and_only_a_long_run_ends_the_count()
    {
        var service = PlayedService.Running(new ServiceRules { Min = 3, Max = 3 });
        var counts = new List<int>();
        foreach (var seconds in new[] { 40, 40, 600, 40 })
        {
            FailAll(service);
            var submit = service.Machine.AllSent.Select(sent => sent.Body).OfType<SubmitJob>().Last();
            counts.Add(submit.Spec.Groups[0].Template.Replica!.EarlyFailures);
            foreach (var replica in service.Live) service.Tell(replica);
            service.Pass(seconds);
        }

        Assert.Equal([1, 2, 3, 1], counts);
    }

    [Fact]
    public void A_drained_replica_serves_while_a_machine_is_coming_also_through_a_restart()
    {
        var service = PlayedService.Running(new ServiceRules());
        service.Tell(service.Newest, mustLeave: true);
        service.RegionSays = new([]) { Replicas = [new(service.Newest.Job, null, null, ExpectsCapacity: true)] };

        service.Pass(300);
        service.Machine.Restart().Pass(TimeSpan.FromSeconds(5));

        Assert.Equal("1 ready, 1 waits", service.Replicas);
        service.RegionSays = new([]);
        service.Pass(3);
        Assert.Equal("1 stops, 1 waits", service.Replicas);
    }

    [Fact]
    public void An_evacuated_region_wants_no_replica_and_delays_no_update()
    {
        var service = PlayedService.Running(new ServiceRules());
        service.RegionSays = new([]) { IsEvacuated = true };
        service.Tell(service.Newest, mustLeave: true);
        service.Pass(3);
        service.EndStopping();

        service.Update();
        service.Load(50, seconds: 10);

        var status = service.Status;
        Assert.Equal(("", true, service.Definition.Current), (service.Replicas, status.IsSettled, status.Revision));
        service.RegionSays = new([]);
        service.Pass(3);
        Assert.Equal("2 waits", service.Replicas);
    }

    [Fact]
    public void A_replica_that_a_budget_holds_says_so()
    {
        var service = PlayedService.Running(new ServiceRules());
        service.End(service.Newest);
        var held = new PendingReplica(service.Newest.Job, PendingReason.BudgetExhausted, "$5 are spent", false);
        service.RegionSays = new([]) { Replicas = [held] };

        service.Pass(6);

        Assert.StartsWith("A replica is held by a budget: $5 are spent.", service.Status.Waits);
        Assert.True(service.Status.IsHeldByBudget);
    }

    [Theory]
    [InlineData(PendingReason.BudgetExhausted, true)]
    [InlineData(PendingReason.InsufficientCapacity, false)]
    public void A_region_that_is_out_of_budget_delays_no_update(PendingReason reason, bool isSkipped)
    {
        var service = PlayedService.Running(new ServiceRules());
        service.End(service.Newest);
        service.Update();
        service.RegionSays = new([]) { Replicas = [new(service.Newest.Job, reason, "", false)] };

        service.Pass(6);

        Assert.Equal((isSkipped, service.Definition.Current), (service.Status.IsSettled, service.Status.Revision));
    }

    private static void FailAll(PlayedService service)
    {
        foreach (var replica in service.Live) service.End(replica, JobPhase.Failed);
        service.Pass(20);
    }
}
