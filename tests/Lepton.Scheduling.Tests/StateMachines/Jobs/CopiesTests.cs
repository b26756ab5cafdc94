using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Jobs;

namespace Lepton.Scheduling.Tests.StateMachines.Jobs;

/// <summary>Several copies of one task run; the result of one counts, and the rest is stopped.</summary>
public sealed class CopiesTests
{
    private static readonly SubmitJob Two = Specs.Submit(Copied("train", 0, 2), Specs.Group("eval", 2, 1, "train"));

    private static readonly ArtifactRef Model = new("model.zip", Some.East, "abc", 10);

    [Fact]
    public void The_first_good_result_counts_and_the_other_copy_is_stopped()
    {
        var job = Submitted(Two);

        job.Ask(Specs.Ended(1, artifacts: [Model]));

        Assert.Equal([1], job.RowAs<JobRow>().Accepted);
        Assert.Equal([0], job.Waiting<Withdraw>().Indexes!.Value);
        Assert.Equal(new ReadyRange("eval", 2, 1), Assert.Single(job.Waiting<JobReady>().Ranges));
        Assert.Equal(("train", 0, Model), job.Waiting<JobReady>().Upstream.Select(u => (u.Group, u.IndexInGroup, u.Artifacts[0])).Single());
        job.Answer<Withdraw>(new Withdrawn([0]));
        Assert.Contains("task 1, another copy of it", job.Waiting<CancelTask>().Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_copy_that_ends_well_too_late_is_superseded_and_the_job_succeeds_once()
    {
        var job = Submitted(Specs.Submit(Copied("train", 0, 2)));
        job.Ask(Specs.Ended(0));
        job.Ask(Specs.Ended(1));

        var row = job.RowAs<JobRow>();

        Assert.Equal((JobPhase.Succeeded, 1, 0, 0, 1), (row.Phase, row.Succeeded, row.Failed, row.CancelledCount, row.SupersededCount));
        Assert.Equal([0], row.Accepted);
        var group = row.Spec.Groups[0];
        Assert.Equal(TaskPhase.Succeeded, group.Seen(0, TaskPhase.Succeeded, row.Accepted, isJobOver: true));
        Assert.Equal(TaskPhase.Superseded, group.Seen(1, TaskPhase.Succeeded, row.Accepted, isJobOver: true));
        Assert.Equal([true, false], new[] { 0, 1 }.Select(i => group.Publishes(i, row.Accepted)));
    }

    [Fact]
    public void A_failed_copy_does_no_harm_as_long_as_another_one_succeeds()
    {
        var job = Submitted(Specs.Submit(Copied("train", 0, 2)));
        job.Ask(Specs.Ended(0, TaskPhase.Failed, "exit code 1"));
        Assert.Null(job.RowAs<JobRow>().EndedAt);
        job.Ask(Specs.Ended(1));

        var row = job.RowAs<JobRow>();

        Assert.Equal((JobPhase.Succeeded, 1, 1, null), (row.Phase, row.Succeeded, row.Failed, row.Message));
    }

    [Fact]
    public void A_job_fails_when_all_copies_of_a_task_have_failed()
    {
        var job = Submitted(Two);
        job.Ask(Specs.Ended(0, TaskPhase.Failed, "exit code 1"));
        Assert.Null(job.RowAs<JobRow>().EndedAt);
        job.Ask(Specs.Ended(1, TaskPhase.Failed, "exit code 2"));

        var row = job.RowAs<JobRow>();

        Assert.Equal((JobPhase.Failed, 2, 1), (row.Phase, row.Failed, row.CancelledCount));
        Assert.Equal("task 1 (train/0): exit code 2", row.Message);
    }

    [Fact]
    public void A_majority_counts_and_the_copy_that_differs_is_named()
    {
        var job = Submitted(Specs.Submit(Voted("train", 0, 3), Specs.Group("eval", 3, 1, "train")));
        job.Ask(Specs.Ended(0, artifacts: [Made("bad")]));
        job.Ask(Specs.Ended(2, artifacts: [Made("good")]));
        Assert.Empty(job.RowAs<JobRow>().Accepted);
        Assert.False(job.HasWaiting<JobReady>());
        job.Ask(Specs.Ended(1, artifacts: [Made("good")]));

        Assert.Equal([1], job.RowAs<JobRow>().Accepted);
        Assert.Equal(Made("good"), Assert.Single(Assert.Single(job.Answer<JobReady>(Ack.Done).Upstream).Artifacts));
        job.Ask(Specs.Ended(3));
        var row = job.RowAs<JobRow>();
        Assert.Equal((JobPhase.Succeeded, 2, 2), (row.Phase, row.Succeeded, row.SupersededCount));
        Assert.StartsWith("task 0 produced a different result", row.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_job_fails_when_no_majority_agrees()
    {
        var job = Submitted(Specs.Submit(Voted("train", 0, 3)));
        job.Ask(Specs.Ended(0, artifacts: [Made("one")]));
        job.Ask(Specs.Ended(1, artifacts: [Made("two")]));
        job.Ask(Specs.Ended(2, TaskPhase.Failed));

        var row = job.RowAs<JobRow>();
        Assert.Equal((JobPhase.Failed, 0, 3), (row.Phase, row.Succeeded, row.Failed));
        Assert.Contains("do not agree on a result", row.Message, StringComparison.Ordinal);
        Assert.Equal(TaskPhase.Failed, row.Spec.Groups[0].Seen(0, TaskPhase.Succeeded, row.Accepted, isJobOver: true));
    }

    [Fact]
    public void Results_that_were_heard_before_a_restart_still_have_their_vote()
    {
        var job = Submitted(Specs.Submit(Voted("train", 0, 3)));
        job.Ask(Specs.Ended(0, artifacts: [Made("good")]));
        var row = Specs.TaskRow(0, TaskPhase.Succeeded);
        job.WithRows(row with { Attempts = [row.Current! with { End = Some.End() with { Artifacts = [Made("good")] } }] }).Restart();
        job.Ask(Specs.Ended(2, artifacts: [Made("good")]));

        Assert.Equal([0], job.RowAs<JobRow>().Accepted);
        Assert.Equal([1], job.Waiting<Withdraw>().Indexes!.Value);
    }

    [Fact]
    public void A_restart_does_not_choose_another_copy()
    {
        var job = Submitted(Specs.Submit(Copied("train", 0, 3)));
        job.Ask(Specs.Ended(1));
        job.WithRows(Specs.TaskRow(1, TaskPhase.Succeeded), Specs.TaskRow(0, TaskPhase.Running)).Restart();

        job.Ask(Specs.Ended(0));
        Assert.Equal([0, 2], job.Answer<Withdraw>(new Withdrawn([0])).Indexes!.Value);

        var row = job.RowAs<JobRow>();
        Assert.Equal([1], row.Accepted);
        Assert.Equal(TaskPhase.Superseded, TaskDerivation.Of(row, 2, hasRow: false)!.Value.Phase);
    }

    [Fact]
    public void A_job_that_runs_again_what_failed_takes_over_the_copy_that_counted()
    {
        var spec = Specs.Submit(Copied("train", 0, 2), Specs.Group("eval", 2, 1, "train")).Spec;
        var plan = new RetryPlan(spec) { Accepted = [1] };
        foreach (var index in new[] { 0, 1 }) plan.Meet(Specs.TaskRow(index, TaskPhase.Succeeded));

        var earlier = plan.TakenFrom(Some.Job);
        var progress = JobProgress.After(spec with { Earlier = earlier }, plan.Outputs());

        Assert.Equal([1], earlier.Indexes);
        Assert.Equal([1], progress.Accepted);
        Assert.Equal([TaskMark.Superseded, TaskMark.Succeeded, TaskMark.Open], Enumerable.Range(0, 3).Select(progress.MarkOf));
        Assert.True(progress.IsReady("eval"));
    }

    [Fact]
    public void A_queue_that_demands_copies_refuses_a_task_that_runs_once()
    {
        var settings = Some.Settings() with { Queues = [new QueueSettings { Name = "default", Copies = 2 }] };
        var job = new MachineHarness(() => new JobMachine(Some.Job, Some.East, settings)).Activate();

        var refused = Assert.IsType<Refused>(job.Ask(Specs.Submit(Copied("train", 0, 2), Specs.Group("eval", 2, 1, "train"))));

        Assert.Contains("at least 2 copies; eval runs in 1", refused.Text, StringComparison.Ordinal);
        Assert.IsType<JobAccepted>(job.Ask(Specs.Submit(Copied("train", 0, 2))));
    }

    private static TaskGroup Copied(string name, int first, int copies) =>
        Specs.Group(name, first, copies) with { Copies = new CopyRule(copies, CopyChoice.First) };

    private static TaskGroup Voted(string name, int first, int copies) =>
        Specs.Group(name, first, copies) with { Copies = new CopyRule(copies, CopyChoice.Majority) { Result = "r" } };

    private static ArtifactRef Made(string digest) => new("r", Some.East, digest, 1);

    private static MachineHarness Submitted(SubmitJob submit)
    {
        var job = new MachineHarness(() => new JobMachine(Some.Job, Some.East, Some.Settings())).Activate();
        Assert.IsType<JobAccepted>(job.Ask(submit));
        job.Answer<JobReady>(Ack.Done);
        return job;
    }
}
