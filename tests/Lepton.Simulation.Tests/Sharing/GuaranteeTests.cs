using Lepton.Model;
using static Lepton.Simulation.Tests.Sharing.Cohort;

namespace Lepton.Simulation.Tests.Sharing;

/// <summary>Fixed situations in which a queue must get its quota, or a priority its turn.</summary>
public sealed class GuaranteeTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(40)]
    public void An_owner_gets_all_its_GPUs_back_in_one_grace_period(int nodes)
    {
        var jobs = new Cohort(Queue("owner", nodes * 8), Queue("other", 0)).Nodes(nodes, 8)
            .Job(0, "other", nodes * 8).Job(100, "owner", nodes * 8).After(300);

        Assert.InRange(jobs[1].Wait, Grace, Grace + 5);
        Assert.Equal(nodes * 8, jobs[0].Stops);
    }

    [Fact]
    public void Requests_that_cannot_succeed_do_not_keep_others_from_preempting()
    {
        var cohort = new Cohort(Queue("a", 8), Queue("b", 0)).Nodes(1, 8).Job(0, "a", 8, priority: 0);
        for (var i = 0; i < 100; i++) cohort.Job(10, "b", 1, 1 + (i % 8), i);

        var jobs = cohort.Job(100, "a", 1, priority: 100).After(200);

        Assert.InRange(jobs[^1].Wait, Grace, Grace + 5);
        Assert.Equal(1, jobs[0].Stops);
    }

    [Fact]
    public void Victims_do_not_take_the_freed_quota_on_another_node()
    {
        var limited = Queue("a", 2) with { Quotas = [new QuotaSettings("gpu", 2000, 0)] };

        var jobs = new Cohort(limited).Nodes(2, 4)
            .Job(0, "a", 2, priority: 0).Job(100, "a", 1, 2, priority: 100).After(600);

        Assert.Equal((0, 2, 1), (jobs[0].Running, jobs[0].Stops, jobs[1].Running));
    }

    [Fact]
    public void Small_tasks_do_not_overtake_a_large_one_for_ever_at_the_quota()
    {
        var jobs = new Cohort(Queue("a", 4)).Nodes(2, 4).Job(0, "a", 4, seconds: i => 40 + (i * 17))
            .Job(1, "a", 1, 4).Job(2, "a", 500, seconds: i => 40 + (i % 7 * 9)).After(600);

        Assert.InRange(jobs[1].Wait, 90, 200);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void A_colleague_gets_a_turn_in_a_queue_at_its_quota(int gpus)
    {
        var jobs = new Cohort(Queue("a", 4) with { Order = QueueOrder.UserTurns }).Nodes(2, 4)
            .Job(0, "a", 500, seconds: i => 40 + (i % 7 * 9), user: "ada").Job(200, "a", 1, gpus, user: "bob")
            .After(600);

        Assert.InRange(jobs[1].Wait, 0, 120);
    }

    [Fact]
    public void Owners_start_before_borrowers()
    {
        var jobs = new Cohort(Queue("owner", 4) with { Reclaim = ReclaimPolicy.Never }, Queue("other", 0)).Nodes(1, 4)
            .Job(0, "owner", 1, 4, seconds: _ => 5).Job(1, "other", 4).Job(2, "owner", 4).After(20);

        Assert.Equal((0, 4), (jobs[1].Running, jobs[2].Running));
    }

    [Fact]
    public void A_task_that_holds_own_and_borrowed_GPUs_gives_way_once()
    {
        var jobs = new Cohort(Queue("owner", 7), Queue("other", 1)).Nodes(1, 8)
            .Job(0, "other", 1, 8).Job(100, "owner", 1).After(1000);

        Assert.Equal((1, 1), (jobs[0].Stops, jobs[1].Running));
    }

    [Fact]
    public void Victims_from_two_levels_are_combined()
    {
        QueueSettings[] queues =
        [
            new() { Name = "lab", Parent = "all" }, Queue("owner", 2, "lab"), Queue("near", 0, "lab"), Queue("far", 0),
        ];

        var jobs = new Cohort(queues).Nodes(1, 2).Job(0, "near", 1).Job(0, "far", 1).Job(100, "owner", 1, 2).After(200);

        Assert.Equal([0, 0, 1], jobs.Select(job => job.Running));
    }

    [Fact]
    public void The_protection_of_a_victim_does_not_grow_with_its_preemptions()
    {
        var cohort = new Cohort(Queue("owner", 1), Queue("other", 0)).Nodes(1, 1).Job(0, "other", 1);
        for (var i = 1; i <= 10; i++) cohort.Job(i * 150, "owner", 1, seconds: _ => 10);

        Assert.All(cohort.After(1600)[1..], job => Assert.Equal(Grace, job.Wait));
    }

    [Fact]
    public void Short_tasks_that_follow_each_other_do_not_keep_an_owner_waiting()
    {
        var jobs = new Cohort(Queue("owner", 4), Queue("other", 0)).Nodes(1, 4)
            .Job(0, "other", 500, seconds: i => 20 + (i % 5 * 7)).Job(100, "owner", 1, 4).After(400);

        Assert.InRange(jobs[1].Wait, 0, 60 + Grace + 20);
    }

    [Fact]
    public void A_borrower_loses_its_lowest_priority()
    {
        var jobs = new Cohort(Queue("owner", 1), Queue("other", 1)).Nodes(1, 2)
            .Job(0, "other", 1, priority: 0).Job(5, "other", 1, priority: 100).Job(100, "owner", 1).After(600);

        Assert.Equal([1, 0, 0], jobs.Select(job => job.Stops));
    }

    [Fact]
    public void A_gang_reclaims_one_rack()
    {
        var cohort = new Cohort(Queue("owner", 2), Queue("other", 2));
        for (var i = 0; i < 4; i++) cohort.Nodes(1, 1, rack: $"r{i % 2}").Job(i * 10, "other", 1);

        var gang = cohort.Job(200, "owner", 2, change: task => task with { GangSize = 2 }).After(300)[^1];

        Assert.Matches("^(n000 n002|n001 n003)$", string.Join(' ', gang.Nodes.Select(node => node.Name).Order()));
    }

    [Fact]
    public void A_gang_that_must_mix_models_preempts()
    {
        var queue = Queue("owner", 0) with { Quotas = [new("H100", 1000, 0), new("A100", 1000, 0)] };

        var jobs = new Cohort(queue).Nodes(1, 1).Nodes(1, 1, "A100").Job(0, "owner", 2, priority: 0)
            .Job(100, "owner", 2, change: task => task with { GangSize = 2, Speed = new() { MixesModels = true } })
            .After(200);

        Assert.Equal((0, 2), (jobs[0].Running, jobs[1].Running));
    }

    [Theory]
    [InlineData(100, 100)]
    [InlineData(50, 300)]
    public void A_task_preempts_and_reserves_for_a_smaller_alternative(int priority, int within)
    {
        DeviceAsk[] asks = [new() { Models = ["H100"], Count = 4 }, new() { Models = ["A100"], Count = 2 }];

        var jobs = new Cohort(new QueueSettings { Name = "a", Parent = "all" }).Nodes(1, 4).Nodes(1, 2, "A100")
            .Job(0, "a", 1, 4, 100, change: task => task with { TimeLimit = TimeSpan.FromHours(10) })
            .Job(1, "a", 2, seconds: i => 200 + (i * 30), change: Limited)
            .Job(2, "a", 1, 1, priority, change: task => task with { Demand = task.Demand with { Asks = [.. asks] } })
            .Job(3, "a", 200, seconds: i => 100 + (i % 3 * 35), change: Limited).After(1000);

        Assert.InRange(jobs[2].Wait, 0, within);

        static TaskTemplate Limited(TaskTemplate task) => task with { TimeLimit = TimeSpan.FromSeconds(240) };
    }

    [Fact]
    public void An_elastic_job_keeps_and_reclaims_the_quota_of_its_queue()
    {
        var jobs = new Cohort(Queue("owner", 4), Queue("other", 0)).Nodes(1, 4).Job(0, "other", 4, priority: 0)
            .Job(100, "owner", 4, change: task => task with { Elastic = new(1, 4) }).After(1000);

        Assert.Equal((0, 4, 0), (jobs[0].Running, jobs[1].Running, jobs[1].Stops));
    }

    [Theory]
    [InlineData(false, 8, 0)]
    [InlineData(true, 2, 6)]
    public void Borrowers_preempt_each_other_to_their_weights_only_if_the_cohort_says_so(bool isOn, int a, int b)
    {
        var cohort = new Cohort(Queue("idle", 8), Queue("a", 0), Queue("b", 0) with { Weight = 3 })
        {
            FairSharePreemption = isOn,
        };

        var jobs = cohort.Nodes(1, 8).Job(0, "a", 8).Job(100, "b", 8).After(3000);

        Assert.Equal((a, b, b, 0), (jobs[0].Running, jobs[1].Running, jobs[0].Stops, jobs[1].Stops));
    }
}
