using Lepton.Model;
using Lepton.Scheduling.StateMachines.Jobs;
using Lepton.Scheduling.Tests.Maps;

namespace Lepton.Scheduling.Tests.StateMachines.Jobs;

public sealed class JobMapsTests
{
    private static readonly TaskTemplate Worker =
        Some.Template() with { Group = "map", Map = new(MapItems.Count) { Count = 4 } };

    private static readonly JobSpec Spec = new()
    {
        Kind = "Job",
        Name = "job",
        Groups = [new("map", 0, 3, Worker, [], [], []), new("sum", 3, 1, Some.Template(), [], [], ["map"])],
    };

    private readonly MachineHarness _job =
        new MachineHarness(() => new JobMachine(Some.Job, Some.East, Some.Settings()), Some.Settings()).Activate();

    public JobMapsTests()
    {
        _job.Ask(new SubmitJob(Some.Job, Spec, ""));
        _job.Answer<JobReady>(Ack.Done);
    }

    [Fact]
    public void The_last_item_releases_the_next_step_and_the_workers_that_never_began()
    {
        Lease(0);
        _job.Restart();
        Finish(0);

        Assert.Equal(2, _job.Carried(RangeRow.Prefix).Count());
        Assert.Equal([1, 2], _job.Waiting<Withdraw>().Indexes!.Value);
        Assert.Contains(_job.Outbox, send => send.Body is JobReady { Ranges: [{ Group: "sum" }] });
    }

    [Fact]
    public void A_map_succeeds_although_a_worker_has_failed()
    {
        Lease(0);
        _job.Ask(new TaskEnded(Some.Task(0), TaskPhase.Failed, [], "exit code 1"));
        Assert.IsType<Stale>(_job.Ask(new ExchangeItems(Some.Attempt(), Some.East, new(2))));
        Lease(1);
        Finish(1);
        _job.Answer<Withdraw>(new Withdrawn([]));
        foreach (var index in new[] { 1, 3 }) _job.Ask(new TaskEnded(Some.Task(index), TaskPhase.Succeeded, [], ""));

        Assert.Equal((JobPhase.Succeeded, 1), (_job.RowAs<JobRow>().Phase, _job.RowAs<JobRow>().SupersededCount));
    }

    [Fact]
    public void A_failed_item_fails_the_job_and_the_next_step_never_runs()
    {
        Lease(0);
        Finish(0, failed: 2);
        _job.Answer<Withdraw>(new Withdrawn([]));
        _job.Ask(new TaskEnded(Some.Task(0), TaskPhase.Succeeded, [], ""));

        var row = _job.RowAs<JobRow>();
        Assert.Equal((JobPhase.Failed, "map: 1 of 4 items failed; item 2: no"), (row.Phase, row.Message));
        Assert.Equal("sum", Assert.Single(row.DoomedGroups).Group);
    }

    [Fact]
    public void A_map_fails_when_no_worker_is_left()
    {
        foreach (var index in new[] { 0, 1, 2 }) _job.Ask(new TaskEnded(Some.Task(index), TaskPhase.Failed, [], "no"));

        var row = _job.RowAs<JobRow>();
        Assert.Equal((JobPhase.Failed, "task 0 (map/0): no"), (row.Phase, row.Message));
    }

    [Fact]
    public void A_half_done_map_leaves_the_row_of_its_job_until_it_is_over()
    {
        Lease(0);
        Assert.True(Commit(2, 0, 1).TakesLines);
        var writes = _job.Writes;

        Commit(3, 1, 2);
        Assert.Equal(writes, _job.Writes);
        _job.Restart();
        Assert.Equal(3, Read().Counts.Succeeded);
        Commit(4, 3, 1);

        Assert.Equal((writes + 1, true), (_job.Writes, _job.RowAs<JobRow>().Maps[0].IsOver));
    }

    [Fact]
    public void Idle_workers_stay_only_while_another_holds_more_than_one_request()
    {
        Lease(0);

        Assert.True(Commit(2, 0, 2) is { MayRefill: true, HasPeers: true });
        Assert.False(Commit(3, 2, 1).MayRefill);
    }

    [Fact]
    public void The_rate_gives_the_end()
    {
        Lease(0);
        _job.Pass(TimeSpan.FromSeconds(10));
        Commit(2, 0, 1);

        Assert.Equal((0.1, _job.Now.AddSeconds(30)), (Read().ItemsPerSecond, Read().EstimatedEnd));
    }

    private MapRanges Read() => Assert.IsType<MapRanges>(_job.Ask(new ReadMap("map", IsOrdered: true, 0)));

    private ItemLeases Commit(int number, int first, int count)
    {
        var ask = new ItemExchange(number) { Finished = [ItemLedgerTests.Done(first, count)] };
        return (ItemLeases)_job.Ask(new ExchangeItems(Some.Attempt(), Some.East, ask) { AllowsSegments = true })!;
    }

    private void Lease(int worker)
    {
        var ask = new ItemExchange(1) { Leases = 1, LeastItems = 4, MostItems = 4 };
        var leases = Assert.IsType<ItemLeases>(_job.Ask(new ExchangeItems(Some.Attempt(1, worker), Some.East, ask)));
        Assert.Equal([new(0, 4)], leases.Held);
    }

    private void Finish(int worker, params int[] failed)
    {
        var ask = new ItemExchange(2)
        {
            Finished = [ItemLedgerTests.Done(0, 4) with { Failed = [.. failed] }],
            FirstError = failed is [var item] ? $"item {item}: no" : null,
        };
        Assert.IsType<ItemLeases>(_job.Ask(new ExchangeItems(Some.Attempt(1, worker), Some.East, ask)));
    }
}
