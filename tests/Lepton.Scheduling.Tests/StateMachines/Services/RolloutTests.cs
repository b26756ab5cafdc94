using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Services;

/// <summary>Updates, rollbacks and canaries keep what works until something else is proven.</summary>
public sealed class RolloutTests
{
    private readonly PlayedService _service =
        PlayedService.Running(new ServiceRules { Min = 2, Max = 2, Notify = new(["chat"]) });

    private int Current => _service.Definition.Find(_service.Definition.Current)!.Number;

    private IEnumerable<string> Calls => _service.Machine.AllSent.Select(sent => sent.Body)
        .OfType<CallServiceWebhook>().Select(call => $"{call.Type} {call.Revision}").Distinct();

    [Theory]
    [InlineData(20, 0, 1)]
    [InlineData(1, 0, 1)]
    [InlineData(10, 10, 2)]
    [InlineData(20, 20, 2)]
    [InlineData(0, 20, 2)]
    public void A_revision_is_rolled_back_if_it_fails_more_requests_than_the_old_one(int errors, int old, int stays)
    {
        for (var second = 0; second < 100; second++) _service.Serve(_ => 0);
        _service.Update();
        _service.Tell(_service.Newest);

        for (var second = 0; second < 31; second++) _service.Serve(replica => IsFirst(replica) ? old : errors);

        Assert.Equal(stays, Current);
        Assert.Equal(stays == 1 ? 2 : 1, _service.Live.Count(IsFirst));
    }

    [Fact]
    public void A_revision_that_serves_alone_is_compared_with_the_past()
    {
        var service = PlayedService.Running(new ServiceRules());
        service.Serve(_ => 1, requests: 100);
        service.Update();
        service.End(service.Live[0]);
        service.Tell(service.Newest);

        service.Serve(_ => 10);

        Assert.EndsWith("and the revision before 1 of 100", service.Definition.Revisions[1].Failure);
        Assert.Equal(service.Live[0].Job, service.Newest.Replaces);
    }

    [Fact]
    public void A_few_errors_delay_an_update_and_a_restart_of_the_silo_proves_nothing()
    {
        _service.Update();
        _service.Tell(_service.Newest);
        _service.Serve(replica => IsFirst(replica) ? 0 : 2, requests: 2);

        _service.Pass(200);
        Assert.Contains("waits for more requests", _service.Status.Waits);
        _service.Machine.Restart().Pass(TimeSpan.FromSeconds(20));

        Assert.Equal("1 ready, 1 ready, 2 ready", _service.Replicas);
    }

    [Fact]
    public void The_settled_revision_replaces_what_crashes_until_the_new_one_is_proven()
    {
        _service.Update();
        _service.Tell(_service.Newest, isReady: false);

        _service.End(_service.Live.Single(replica => replica.Job == _service.Newest.Replaces), JobPhase.Failed);
        Assert.Equal("1 ready, 2 starts, 1 waits", _service.Replicas);
        _service.End(_service.Newest, JobPhase.Failed);

        Assert.Equal("1 ready, 2 starts", _service.Replicas);
        _service.Pass(1);
        Assert.Equal("1 ready, 2 starts, 1 waits", _service.Replicas);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_change_that_has_displaced_a_replica_is_undone_at_its_first_failure(bool isRollback)
    {
        _service.Update();
        Settle();
        if (isRollback) _service.Change(next => next.BackTo(next.Revisions[0]));
        else _service.Update();
        _service.End(_service.Live.Single(replica => replica.Job == _service.Newest.Replaces));

        _service.End(_service.Newest, JobPhase.Failed);

        Assert.Equal((2, "2 ready, 2 waits"), (Current, _service.Replicas));
    }

    [Fact]
    public void An_update_continues_when_the_only_old_replica_left_is_the_one_that_the_new_replica_names()
    {
        _service.Update();
        var first = _service.Newest;
        _service.Tell(first, isReady: false);
        _service.End(_service.Live.Single(replica => IsFirst(replica) && replica.Job != first.Replaces));

        _service.Tell(first);
        _service.Pass(200);

        Assert.Equal(2, _service.Live.Count(replica => !IsFirst(replica)));
    }

    [Fact]
    public void A_canary_runs_beside_all_stable_replicas_until_a_person_promotes_it()
    {
        StartCanary(promoteAfter: null);
        for (var second = 0; second < 100; second++) _service.Serve(_ => 0);
        _service.End(_service.Live[0], JobPhase.Failed);
        _service.Machine.Restart();
        Assert.Equal("1 ready, 2 ready, 1 waits", _service.Replicas);

        _service.Change(next => next.Promoted());
        Settle();

        Assert.Equal("2 ready, 2 ready", _service.Replicas);
        Assert.Equal(["updated 1", "canary 2", "promoted 2", "updated 2"], Calls);
    }

    [Theory]
    [InlineData(0, "promoted 2")]
    [InlineData(10, "rolledBack 2")]
    public void A_canary_is_judged_once_it_has_had_requests(int errors, string verdict)
    {
        StartCanary(TimeSpan.FromMinutes(1));
        _service.Load(0, seconds: 120);
        Assert.True(_service.Definition.HasCanary);

        _service.Serve(replica => IsFirst(replica) ? 0 : errors);

        Assert.Equal((false, verdict), (_service.Definition.HasCanary, Calls.Last()));
    }

    [Fact]
    public void A_rollback_wins_against_a_promotion_that_another_region_makes_at_the_same_time()
    {
        StartCanary(TimeSpan.Zero);
        var (known, now) = (_service.Definition, _service.Machine.Now);
        var rolledBack = known.Failed("errors", known.Revisions[0], Some.West, now);

        Assert.True(rolledBack.Version.IsNewerThan(known.Promoted().DecidedBy(Some.East, now).Version));
    }

    private bool IsFirst(Replica replica) => replica.Revision == _service.Definition.Revisions[0].Id;

    private void StartCanary(TimeSpan? promoteAfter)
    {
        _service.Change(next => next.WithRevision(PlayedService.Spec()) with
        {
            Stable = next.Current, Rules = next.Rules with { Canary = new(10, promoteAfter, MinRequests: 20) },
        });
        Assert.Null(_service.Newest.Replaces);
        _service.Tell(_service.Newest);
    }

    private void Settle()
    {
        for (var step = 0; step < 3; step++)
        {
            foreach (var replica in _service.Live) _service.Tell(replica);
            _service.Pass(30);
            _service.EndStopping();
        }
    }
}
