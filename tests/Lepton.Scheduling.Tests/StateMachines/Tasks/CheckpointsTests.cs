using Lepton.Model;
using Lepton.Scheduling.Queueing.Preempting;
using Lepton.Scheduling.StateMachines.Nodes;
using Lepton.Scheduling.StateMachines.Tasks;

namespace Lepton.Scheduling.Tests.StateMachines.Tasks;

/// <summary>A checkpoint that left its node is what the next attempt begins with, whoever lost the node.</summary>
public sealed class CheckpointsTests
{
    private static readonly Granted s_granted = new(Some.Epoch1);

    [Fact]
    public void A_lost_node_costs_only_the_work_since_the_newest_checkpoint()
    {
        var task = Running();
        foreach (var number in new[] { 1, 2, 3 }) Assert.Equal(Ack.Done, task.Ask(Kept(number)));
        task.Ask(Kept(2));      // a late repeat

        task.Restart();
        var lost = AttemptEnd.Bare(AttemptEndCause.LeaseExpired, "n1 is silent.", MachineHarness.Start.AddHours(1));
        task.Ask(new AttemptEnded(Some.Attempt(), lost, Some.N1));

        Assert.Equal("us-east/3", task.Waiting<TaskWaits>().RestoreFrom);
        var sets = task.RowAs<TaskRow>().Attempts[0].Checkpoints;
        Assert.Equal(["us-east/2", "us-east/3"], sets.Select(s => s.Reference));
    }

    [Fact]
    public void A_damaged_set_gives_way_to_the_one_before_and_costs_no_retry()
    {
        var task = Running();
        foreach (var number in new[] { 1, 2 }) task.Ask(Kept(number));
        var preempted = AttemptEnd.Bare(AttemptEndCause.Preempted, "", MachineHarness.Start);
        task.Ask(new AttemptEnded(Some.Attempt(), preempted, Some.N1));

        FindDamaged(2, "us-east/2");
        Assert.Equal(("us-east/1", 0), (task.Waiting<TaskWaits>().RestoreFrom, task.RowAs<TaskRow>().Retries));
        Assert.Equal("A file is gone. It resumes from the previous checkpoint.", task.RowAs<TaskRow>().Message);

        FindDamaged(3, "us-east/1");
        Assert.Empty(task.RowAs<TaskRow>().CheckpointsNewestFirst());
        Assert.DoesNotContain("previous checkpoint", task.RowAs<TaskRow>().Message, StringComparison.Ordinal);

        void FindDamaged(int attempt, string set)
        {
            Assert.Equal(set, task.Waiting<TaskWaits>().RestoreFrom);
            task.Answer<TaskWaits>(Ack.Done);
            var order = Some.Dispatch() with { Order = attempt };
            task.Ask(order with { Run = order.Run with { RestoreFrom = set } });
            task.Answer<Offer>(s_granted);
            var end = AttemptEnd.Bare(AttemptEndCause.Internal, "A file is gone.", MachineHarness.Start);
            task.Ask(new AttemptEnded(Some.Attempt(attempt), end with { CheckpointIsDamaged = true }, Some.N1));
            task.Restart();
        }
    }

    [Fact]
    public void The_set_that_a_task_began_from_is_one_before_its_own()
    {
        var task = Running();
        var row = task.RowAs<TaskRow>();
        var first = row.Current! with { RestoredFrom = "us-east/earlier", Checkpoints = [Set(1)] };
        var lost = AttemptEnd.Bare(AttemptEndCause.Internal, "", MachineHarness.Start);
        lost = lost with { CheckpointIsDamaged = true };
        var second = row.Current! with { Number = 2, RestoredFrom = "us-east/1", End = lost };

        Assert.Equal(["us-east/earlier"], (row with { Attempts = [first, second] }).CheckpointsNewestFirst());
    }

    [Fact]
    public void The_next_attempt_tells_what_it_went_on_from()
    {
        var task = Task();
        var order = Some.Dispatch();

        task.Ask(order with { Run = order.Run with { RestoreFrom = "us-east/3" } });

        Assert.Equal("us-east/3", task.RowAs<TaskRow>().Current!.RestoredFrom);
    }

    [Fact]
    public void A_checkpoint_of_an_attempt_that_does_not_count_changes_nothing()
    {
        var task = Running();
        var writes = task.Writes;

        Assert.IsType<Stale>(task.Ask(new CheckpointKept(Some.Attempt(0), Some.N1, Set(1))));

        Assert.Equal(writes, task.Writes);
    }

    [Fact]
    public void A_guest_keeps_it_here_and_tells_its_owner()
    {
        var node = new NodeId(Some.West, "w1");
        var settings = Some.Settings();
        var guest = new MachineHarness(() => new GuestMachine(Some.Task(), Some.West, settings), settings).Activate();
        guest.Ask(new GuestOffer(Some.Attempt(), Some.Run()));
        guest.Ask(new Dispatch(Some.Run(), Some.West, node, Some.Epoch1, 1));
        guest.Answer<Offer>(s_granted);

        Assert.Equal(Ack.Done, guest.Ask(new CheckpointKept(Some.Attempt(), node, Set(1))));

        Assert.Equal(Set(1), Assert.Single(guest.RowAs<GuestRow>().Checkpoints));
        Assert.Equal(Set(1), guest.Waiting<CheckpointKept>().Checkpoint);
    }

    [Fact]
    public void Work_is_lost_since_the_newest_checkpoint()
    {
        var start = MachineHarness.Start;
        var task = new RunningTask
        {
            Task = Some.Task(),
            Node = 0,
            Queue = 0,
            Priority = 50,
            StartedAt = start,
            Amounts = [],
            CheckpointEvery = TimeSpan.FromMinutes(10),
        };
        double MinutesLost(DateTimeOffset? saved) =>
            (task with { SavedAt = saved }).WorkLost(start.AddMinutes(25)).TotalMinutes;

        Assert.Equal(5, MinutesLost(null));         // nobody has said when it saved
        Assert.Equal(13, MinutesLost(start.AddMinutes(12)));
        Assert.Equal(25, MinutesLost(start.AddHours(-1)));
    }

    private static KeptCheckpoint Set(int number) =>
        new($"us-east/{number}", MachineHarness.Start.AddMinutes(number), number, 2, 100);

    private static CheckpointKept Kept(int number) => new(Some.Attempt(), Some.N1, Set(number));

    private static MachineHarness Task() =>
        new MachineHarness(() => new TaskMachine(Some.Task(), Some.East, Some.Settings()), Some.Settings()).Activate();

    private static MachineHarness Running()
    {
        var task = Task();
        task.Ask(Some.Dispatch());
        task.Answer<Offer>(s_granted);
        return task;
    }
}
