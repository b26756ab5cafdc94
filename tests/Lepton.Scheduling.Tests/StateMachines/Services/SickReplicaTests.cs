using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Services;

/// <summary>How a region replaces replicas that crash, fail their probe or fail requests.</summary>
public sealed class SickReplicaTests
{
    [Fact]
    public void Steady_replicas_are_replaced_at_once_and_starts_that_fail_together_are_one_round()
    {
        var service = PlayedService.Running(new ServiceRules { Min = 10, Max = 10 });
        foreach (var pause in new[] { 0, 1, 2, 4 })
        {
            var since = service.Machine.Now;
            foreach (var replica in service.Live) service.End(replica, JobPhase.Failed);
            while (service.Live.Count == 0) service.Pass(1);

            Assert.Equal((pause, 10), ((service.Machine.Now - since).TotalSeconds, service.Live.Count));
        }
    }

    [Theory]
    [InlineData(true, "1 ready, 1 stops")]
    [InlineData(false, "1 waits")]
    public void An_unready_replica_gets_a_replacement_and_stays_until_it_recovers_or_ends(bool recovers, string left)
    {
        var service = PlayedService.Running(new ServiceRules());
        var sick = service.Newest;
        service.Tell(sick, isReady: false);
        service.Load(1, seconds: 60, new ReplicaLoad(sick.Job, 1));
        Assert.Single(service.Live);

        service.Load(0, seconds: 1);
        Assert.Equal(("1 starts, 1 waits", null), (service.Replicas, service.Newest.Replaces));
        if (recovers) service.Tell(sick);
        else service.End(sick, JobPhase.Failed);

        Assert.Equal(left, service.Replicas);
    }

    [Fact]
    public void Outliers_are_replaced_one_at_a_time_from_their_second_ejection()
    {
        var service = PlayedService.Running(new ServiceRules { Min = 4, Max = 4 });
        var sick = service.Live[1..3].ConvertAll(replica => replica.Job);
        service.Serve(replica => sick.Contains(replica.Job) ? 20 : 0, ejections: 1);
        Assert.Equal(4, service.Live.Count);

        for (var i = 0; i < 3; i++) service.Serve(replica => sick.Contains(replica.Job) ? 20 : 0, ejections: 2);
        service.Machine.Restart();
        Assert.Equal((5, sick[0]), (service.Live.Count, service.Newest.Replaces));
        service.Tell(service.Newest);

        Assert.Equal("1 ready, 1 stops, 1 ready, 1 ready, 1 ready", service.Replicas);
        Assert.Contains("error rate", service.Row.LastFailure!.Why);
    }

    [Fact]
    public void A_stopped_service_runs_nothing_whatever_its_demand()
    {
        var service = PlayedService.Running(new ServiceRules());

        service.Change(next => next with { IsStopped = true });
        service.Load(100, seconds: 10);
        Assert.Equal("1 stops", service.Replicas);
        service.Change(next => next with { IsStopped = false });

        Assert.Equal("1 stops, 1 waits", service.Replicas);
    }
}
