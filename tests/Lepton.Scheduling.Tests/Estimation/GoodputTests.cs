using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.StateMachines.Jobs;
using Lepton.Scheduling.StateMachines.Tasks;

namespace Lepton.Scheduling.Tests.Estimation;

public sealed class GoodputTests
{
    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 2)]
    [InlineData(1, 0)]
    public void A_gang_counts_once_whichever_member_saves_or_reports(int saver, int reporter)
    {
        var members = Enumerable.Range(0, 3).Select(rank =>
        {
            var startup = rank == reporter ? 5 : (int?)null;
            var (lost, next) = (Ran(10, 100, AttemptEndCause.NodeLost, startup), Ran(120, 200, startup: startup));
            return rank == saver
                ? Row(rank, lost with { Checkpoints = [Set(70)] }, next with { RestoredFrom = Set(70).Reference })
                : Row(rank, lost, next);
        });

        var time = GangTime.Of([.. members], At(0), At(200));

        Assert.Equal(new() { Kept = 130, Redone = 30, Starting = 10, Startup = 10, Waiting = 30, Failures = 1 }, time);
    }

    [Fact]
    public void A_gang_of_shards_keeps_what_all_members_have_saved()
    {
        var lost = Ran(0, 100, AttemptEndCause.NodeLost);
        TaskRow Member(int rank, int saved) =>
            Row(rank, lost with { Checkpoints = [Set(saved)] }) with { Phase = TaskPhase.Failed };

        Assert.Equal(60, GangTime.Of([Member(0, 90), Member(1, 60)], At(0), At(100)).Kept);
    }

    [Fact]
    public void A_save_at_a_preemption_is_no_failure_and_a_setup_counts_as_starting()
    {
        var first = Ran(10, 100, AttemptEndCause.Preempted);
        first = first with { End = first.End! with { CheckpointRef = "a", CheckpointWrittenAt = At(99) } };
        var row = Row(0, Ran(0, 10, AttemptEndCause.SetUp), first, Ran(100, 150) with { RestoredFrom = "a" });

        Assert.Equal(new() { Kept = 139, Redone = 1, Starting = 10 }, TaskTime.Of(row, At(150)));
    }

    [Theory]
    [InlineData(false, 50)]
    [InlineData(true, 150)]
    public void Checkpoints_on_a_volume_count_as_keeping_everything(bool hasVolume, int kept)
    {
        var row = Row(0, Ran(0, 100, AttemptEndCause.NodeLost), Ran(100, 150)) with { SavesToVolume = hasVolume };

        Assert.Equal(kept, TaskTime.Of(row, At(150)).Kept);
    }

    [Fact]
    public void A_stall_counts_while_it_lasts()
    {
        var live = Ran(0, 0) with { End = null, Timing = new() { StartedAt = At(0), StalledSince = At(40) } };

        Assert.Equal(new() { Kept = 40, Stalled = 60 }, TaskTime.Of(Row(0, live), At(100)));
    }

    [Fact]
    public void Estimates_and_goodput_keep_the_same_time_when_a_pause_follows_the_checkpoint()
    {
        var attempt = Ran(0, 100, AttemptEndCause.ExitNonZero) with { Paused = TimeSpan.FromSeconds(30) };
        var row = Row(0, attempt.WithCheckpoint(Set(60), now: At(95)));

        var done = KeptRun.After(row, attempt.End!, null, null)!;

        Assert.Equal((60, 60), (done.Kept.TotalSeconds, TaskTime.Of(row, At(100)).Kept));
    }

    [Fact]
    public void A_stall_is_stored_and_so_survives_a_restart_and_the_loss_of_its_node()
    {
        var task = new MachineHarness(() => new TaskMachine(Some.Task(), Some.East, Some.Settings())).Activate();
        task.Ask(Some.Dispatch());
        task.Ask(new AttemptStarted(Some.Attempt(), Some.N1, At(0)) { StalledSince = At(40) });
        var end = AttemptEnd.Bare(AttemptEndCause.NodeLost, "", At(100));
        task.Pass(TimeSpan.FromSeconds(100)).Restart().Ask(new AttemptEnded(Some.Attempt(), end, Some.N1));

        Assert.Equal(new() { Redone = 40, Stalled = 60, Failures = 1 }, TaskTime.Of(task.RowAs<TaskRow>(), At(100)));
    }

    [Fact]
    public void A_plain_task_is_written_twice()
    {
        var task = new MachineHarness(() => new TaskMachine(Some.Task(), Some.East, Some.Settings())).Activate();
        task.Ask(Some.Dispatch());
        task.Ask(new ConfirmGrant(Some.Attempt(), Some.N1));
        task.Ask(new AttemptStarted(Some.Attempt(), Some.N1, At(0)));
        task.Pass(TimeSpan.FromSeconds(9)).Ask(new AttemptEnded(Some.Attempt(), Ran(0, 9).End!, Some.N1));

        Assert.Equal((2, 9), (task.Writes, TaskTime.Of(task.RowAs<TaskRow>(), At(99)).Kept));
    }

    [Theory]
    [InlineData(null, 100, 15)]
    [InlineData(1, 60, 10)]
    public void A_step_waits_only_after_its_dependencies_have_ended(int? task, int wall, int waiting)
    {
        var job = Job(Group("prepare", 0, 1), Group("train", 1, 1) with { DependsOn = ["prepare"] });
        var rows = new Dictionary<int, TaskRow> { [0] = Row(0, Ran(5, 40)), [1] = Row(1, Ran(50, 100)) };

        var time = new JobTime(job, task).Of(rows, At(500)).Time;

        Assert.Equal((wall, waiting), (time.Wall, time.Waiting));
    }

    [Fact]
    public void Reused_and_withdrawn_tasks_take_no_time_and_queued_ones_wait()
    {
        var job = Job(Group("sweep", 0, 3)) with { CancelledIndexes = [1] };
        var rows = new Dictionary<int, TaskRow> { [0] = Row(0, Ran(-90, -10)) with { TakenFrom = Some.Task() } };

        Assert.Equal(new() { Waiting = 20 }, new JobTime(job).Of(rows, At(20)).Time);
    }

    [Fact]
    public void A_million_tasks_are_estimated_from_a_thousand_rows()
    {
        var job = new JobTime(Job(Group("sweep", 0, 1_000_000)));
        var rows = job.Indexes.ToDictionary(index => index, index => Row(
            index, Ran(0, 100, index % 4 == 0 ? AttemptEndCause.ExitNonZero : AttemptEndCause.Completed)));

        var view = job.Of(rows, At(100));

        Assert.Equal((1000, 1000, 1_000_000, 1e8), (rows.Count, view.RunsRead, view.Runs, view.Time.Wall));
        Assert.InRange(view.Time.Goodput, 0.72, 0.78);
    }

    [Theory]
    [InlineData(10, 86_400)]
    [InlineData(300, 3600)]
    [InlineData(300, 600)]
    public void The_advised_interval_minimises_the_expected_wall_time(double save, double between)
    {
        double WallPerWork(double interval) => (Math.Exp((interval + save) / between) - 1) / interval;
        var best = Enumerable.Range(1, 5000).MinBy(interval => WallPerWork(interval));
        var time = new TimeSpent { Kept = 3 * between, Failures = 3 };

        var advice = CheckpointInterval.Advise("train", time, nodes: 8, (long)(save * 200e6));

        Assert.InRange(advice.Interval / best, 0.99, 1.01);
    }

    [Theory]
    [InlineData(CheckpointRead.Unread, CheckpointRead.NotYet, false)]
    [InlineData(CheckpointRead.NotYet, CheckpointRead.Unread, false)]
    [InlineData(CheckpointRead.Read, CheckpointRead.Unread, true)]
    [InlineData(CheckpointRead.Unread, CheckpointRead.Read, true)]
    [InlineData(CheckpointRead.Unread, CheckpointRead.None, null)]
    [InlineData(CheckpointRead.Unread, CheckpointRead.Unknown, null)]
    internal void A_gang_begins_anew_only_if_no_member_can_have_read(CheckpointRead a, CheckpointRead b, bool? resumed)
    {
        var job = Job(Group("train", 0, 2) with { Template = Some.Template() with { GangSize = 2 } });
        var rows = new Dictionary<int, TaskRow> { [0] = Restarted(0, a, 130), [1] = Restarted(1, b, 130) };
        var plan = new RetryPlan(job.Spec);
        foreach (var row in rows.Values) plan.Meet(row);

        var view = new JobTime(job).Of(rows, At(130));

        Assert.Equal((resumed, resumed == false ? 100 : 10), (view.HasResumed, view.Time.Redone));
        Assert.Equal(resumed == false, view.Warnings.Any(text => text.Contains("checkpoint.resumeArgs")));
        var set = Set(resumed == false ? 90 : 130).Reference;
        Assert.Equal([set, set], plan.TakenFrom(Some.Job).Checkpoints.Values);
    }

    [Theory]
    [InlineData(130, 90)]
    [InlineData(300, 300)]
    public void An_unread_checkpoint_stays_and_a_retry_takes_the_one_with_more_work(int end, int expected)
    {
        var (row, plan) = (Restarted(0, CheckpointRead.Unread, end), new RetryPlan(Job(Group("train", 0, 1)).Spec));
        plan.Meet(row);

        Assert.Equal([Set(90).Reference], CheckpointReads.UnreadSets(row));
        Assert.Equal(Set(expected).Reference, plan.ResumedFrom(Some.Job).Checkpoints[0]);
        Assert.True(KeptRun.After(row, row.Current!.End!, null, null) is { Kept.Ticks: 0, IgnoresCheckpoints: true });
    }

    [Fact]
    public void A_finished_step_continues_in_a_retry_and_the_step_behind_it_begins_anew()
    {
        var plan = new RetryPlan(Job(Group("train", 0, 1), Group("eval", 1, 1) with { DependsOn = ["train"] }).Spec);
        foreach (var index in (int[])[0, 1]) plan.Meet(Row(index, Ran(0, 100) with { Checkpoints = [Set(90)] }));

        Assert.Equal([0], plan.ResumedFrom(Some.Job).Checkpoints.Keys);
    }

    [Fact]
    public void A_member_that_leaves_only_a_log_at_the_success_redoes_no_work()
    {
        var (first, last) = (Ran(0, 100, AttemptEndCause.Preempted), Ran(100, 130));
        var saver = Row(0, first with { Checkpoints = [Set(90)] }, last with { RestoredFrom = Set(90).Reference });
        var logger = Row(1, first, last with { End = last.End! with { CheckpointRef = "us-east/log" } });

        Assert.Equal(10, GangTime.Of([saver, logger], At(0), At(130)).Redone);
    }

    private static TaskRow Restarted(int index, CheckpointRead read, int end) => Row(
        index,
        Ran(0, 100, AttemptEndCause.Preempted) with { GangStart = 1, Checkpoints = [Set(90)] },
        Ran(100, end, AttemptEndCause.Cancelled) with
        {
            GangStart = 2, RestoredFrom = Set(90).Reference, Checkpoints = [Set(end)], Timing = new() { Read = read },
        }) with { Phase = TaskPhase.Cancelled };

    private static DateTimeOffset At(int second) => MachineHarness.Start.AddSeconds(second);

    private static KeptCheckpoint Set(int second) => new($"us-east/{second}", At(second), 0, 1, 1);

    private static TaskGroup Group(string name, int first, int count) =>
        new(name, first, count, Some.Template(), [], [], []);

    private static AttemptRecord Ran(
        int from, int to, AttemptEndCause cause = AttemptEndCause.Completed, int? startup = null) =>
        new(1, Some.East, Some.N1, At(from), AttemptEnd.Bare(cause, "", At(to)) with
        {
            StartedAt = At(from), Progress = new(1, At(to)) { Startup = startup * TimeSpan.FromSeconds(1) },
        });

    private static TaskRow Row(int index, params AttemptRecord[] attempts) => new()
    {
        Task = Some.Task(index), Tenant = TenantId.Default, Name = "train", Phase = TaskPhase.Succeeded,
        Attempt = attempts.Length, Attempts = [.. attempts], SubmittedAt = At(0), EndedAt = attempts[^1].End?.EndedAt,
    };

    private static JobRow Job(params TaskGroup[] groups) => new()
    {
        Job = Some.Job, BodyHash = "hash", SubmittedAt = At(0), Phase = JobPhase.Active,
        Spec = new JobSpec { Kind = "Job", Name = "train", Groups = [.. groups], Source = "kind: Job" },
    };
}
