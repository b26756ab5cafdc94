using Lepton.Model;
using Lepton.Scheduling.Services;

namespace Lepton.Scheduling.Tests.StateMachines.Services;

/// <summary>Where replicas run when a region or a quota is full, and what an update keeps.</summary>
public sealed class GlobalServiceTests
{
    private static readonly RegionId s_near = new("near"), s_far = new("far");
    private static readonly ServiceRules s_rules = new() { Min = 1, Max = 4, Target = 2, Limit = 2 };

    [Fact]
    public void Demand_goes_to_the_nearest_region_and_what_that_cannot_serve_to_the_next()
    {
        var (overflow, row) = (new Overflow(Some.East), PlayedService.Running(s_rules, [Some.East, s_near, s_far]).Row);
        string Asks(double demand, int? capacity, double admits, int roundTrip)
        {
            ServicePeer near = new(new(s_near, default) { Admits = admits }, default, new(roundTrip));
            ServicePeer far = new(new(s_far, default) { Admits = 1 }, default, new(50));
            overflow.Update(row, demand, capacity, [far, near], MachineHarness.Start);
            return string.Join(", ", overflow.Outgoing.Select(ask => $"{ask.To} {ask.Requests}"));
        }

        Assert.Equal("", Asks(6, null, 1, 10));
        Assert.Equal("near 4", Asks(6, 1, 1, 10));
        Assert.Equal("near 4, far 3", Asks(6, 1, 0.25, 90));
        Assert.Equal("near 4", Asks(6, null, 1, 90));
        row = row with { Replicas = [.. Enumerable.Repeat(row.Replicas[0], 3)] };
        Assert.Equal("", Asks(6, null, 1, 90));
    }

    [Theory]
    [InlineData(1, null, 2, 3)]
    [InlineData(4, null, 4, 3)]
    [InlineData(1, null, 4, 1)]
    [InlineData(3, 0, 5, 1)]
    public void A_region_takes_what_the_others_leave_of_fleetMax(int own, int? capacity, int other, int allowed)
    {
        var service = PlayedService.Running(s_rules with { FleetMax = 6 }, [Some.East, s_near, s_far]).Definition;
        var here = new ServiceStatus(Some.East, default) { Desired = own, Capacity = capacity };

        Assert.Equal(allowed, FleetLimit.Allowed(9, service, here, [new(s_near, default) { Desired = other }]));
    }

    [Fact]
    public void Only_replicas_above_min_borrow_and_a_higher_min_replaces_them()
    {
        var service = PlayedService.Running(s_rules);
        service.Load(4, seconds: 1);
        LackQuota(service);
        var borrower = service.Machine.AllSent.Select(sent => sent.Body).OfType<SubmitJob>().Last();
        Assert.True(borrower.Spec.Groups[0].Template is { Preemptible: true, Grace.TotalSeconds: 45 });
        service.EndStopping();
        service.Tell(service.Newest);

        service.Change(next => next with { Rules = s_rules with { Min = 2 } });
        LackQuota(service);
        service.Tell(service.Newest);

        Assert.Equal([null, null], service.Live.Select(replica => replica.ReclaimBound));
    }

    [Fact]
    public void The_last_old_replica_is_replaced_by_an_old_one_while_the_new_one_starts()
    {
        var service = PlayedService.Running(new ServiceRules());
        var old = service.Newest;
        service.Update();
        service.Tell(service.Newest, isReady: false);

        service.Tell(old, isReady: false);
        service.End(old, JobPhase.Failed);
        service.Pass(2);

        Assert.Equal("2 starts, 1 waits", service.Replicas);
    }

    [Theory]
    [InlineData(0, 20, true)]
    [InlineData(12, 14, false)]
    public void A_canary_with_far_more_4xx_is_rolled_back(int stable, int canary, bool isRolledBack)
    {
        var service = PlayedService.Running(new() { Canary = new(50, TimeSpan.FromSeconds(5), 20) });
        service.Change(next => next.WithRevision(PlayedService.Spec()) with { Stable = next.Current });
        service.Tell(service.Newest);
        var outcomes = service.Live.Zip([stable, canary], (replica, rejected) =>
            new ReplicaOutcomes(replica.Job, replica.Revision, new(20, 0), 0) { Rejected = rejected }).ToList();

        for (var second = 1; second < 40; second++, service.Pass(1))
        {
            service.Machine.Ask(new ReportLoad("door", second, 1) { Outcomes = [.. outcomes] });
        }

        Assert.Equal((isRolledBack, false), (service.Definition.IsRolledBack, service.Definition.HasCanary));
    }

    private static void LackQuota(PlayedService service)
    {
        var waiting = new PendingReplica(service.Newest.Job, PendingReason.QuotaExceeded, null, false);
        service.RegionSays = new([]) { Replicas = [waiting with { ReclaimBound = TimeSpan.FromSeconds(45) }] };
        service.Load(4, seconds: 3);
    }
}
